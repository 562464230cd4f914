using Kho.Wire;

namespace Kho;

/// <summary>Selects the records of a scan or a count. A record must meet every part that is set.</summary>
public sealed record KhoQuery
{
    /// <summary>A filter as in SQL's WHERE. Pass user input through <see cref="Quote"/>.</summary>
    public string? Where { get; init; }

    /// <summary>The beginning of the keys.</summary>
    public string? Prefix { get; init; }

    /// <summary>The first key, in the order of UTF-8 bytes.</summary>
    public string? From { get; init; }

    /// <summary>The first key after the range.</summary>
    public string? To { get; init; }

    /// <summary>A scan's order, such as <c>capital DESC</c> or <c>vi(owner)</c>. The default is by key.</summary>
    public string? Order { get; init; }

    /// <summary>The fields that a scan returns. The default is all visible ones.</summary>
    public IReadOnlyList<string>? Fields { get; init; }

    /// <summary>The most records that a scan returns, at least 1.</summary>
    public int? Limit { get; init; }

    /// <summary>Returns a literal for <see cref="Where"/>, so that user input cannot change the condition.</summary>
    public static string Quote(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return $"'{value.Replace("'", "''")}'";
    }

    /// <summary>Names only the type, since keys and literals must stay out of logs.</summary>
    public override string ToString() => nameof(KhoQuery);

    internal Selection ToSelection() => new(
        Texts.KeyBound(Prefix), Texts.KeyBound(From), To is null ? null : Texts.KeyBound(To),
        Texts.Bounded(Texts.Normalize(Where ?? ""), "a filter", Limits.FilterBytes));
}
