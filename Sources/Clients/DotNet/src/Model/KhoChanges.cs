namespace Kho;

/// <summary>Selects the changes to follow. A position is valid only with the same prefix and fields.</summary>
public sealed class KhoWatchOptions
{
    /// <summary>The beginning of the keys.</summary>
    public string? Prefix { get; init; }

    /// <summary>The fields whose changes are reported. The default is all visible ones.</summary>
    public IReadOnlyList<string>? Fields { get; init; }

    /// <summary>Whether a new copy gets only later changes, instead of every record first.</summary>
    public bool FromNow { get; init; }

    /// <summary>The most rows in one answer, 1 to 4,096. The default is 512.</summary>
    public int? Rows { get; init; }
}

/// <summary>A record that has changed for the caller.</summary>
/// <param name="Key">The record's key.</param>
/// <param name="Record">Its current state, or null if it was deleted or the caller no longer sees it.</param>
public readonly record struct KhoChange(string Key, KhoRecord? Record)
{
    /// <summary>Names only the type, since keys must stay out of logs.</summary>
    public override string ToString() => nameof(KhoChange);
}

/// <summary>One answer of the change feed.</summary>
/// <param name="Begins">Whether a new copy begins, so that earlier answers no longer count.</param>
/// <param name="Rows">The changes, to be applied in order. A key may occur more than once.</param>
/// <param name="IsWhole">Whether the copy now equals what the caller may see at <paramref name="Index"/>.</param>
/// <param name="Position">Where to continue. Store it in one transaction with the rows.</param>
/// <param name="Index">How far the node had applied the log.</param>
/// <param name="HasSkipped">
/// Whether the request's position was outdated. With <see cref="KhoWatchOptions.FromNow"/>, the changes since then are
/// never reported.
/// </param>
public sealed record KhoChanges(
    bool Begins, IReadOnlyList<KhoChange> Rows, bool IsWhole, ReadOnlyMemory<byte> Position, long Index,
    bool HasSkipped);
