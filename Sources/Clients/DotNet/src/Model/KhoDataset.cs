using Kho.Wire;

namespace Kho;

/// <summary>A dataset's class: who sees it without an agreement.</summary>
public enum KhoSharing
{
    /// <summary>Everybody.</summary>
    Open = 1,
    /// <summary>State agencies.</summary>
    SharedByDefault,
    /// <summary>Only its owner.</summary>
    SharedOnRequest,
}

/// <summary>What a caller may do with a dataset.</summary>
[Flags]
public enum KhoActions
{
    /// <summary>Nothing.</summary>
    None = 0,
    /// <summary>Read records by key.</summary>
    Get = 1,
    /// <summary>List records.</summary>
    Scan = 2,
    /// <summary>Count records.</summary>
    Count = 4,
    /// <summary>Follow changes.</summary>
    Watch = 8,
    /// <summary>Download files.</summary>
    Export = 16,
    /// <summary>Write records.</summary>
    Write = 32,
    /// <summary>Write unique fields, and so learn whether a value is taken.</summary>
    Probe = 64,
    /// <summary>Ask whether a record has given values. The owner may ask without it.</summary>
    Match = 128,
}

/// <summary>A dataset as one caller sees it. A program's tests may make their own.</summary>
public sealed class KhoDataset
{
    private Dictionary<string, KhoField>? _byName;

    /// <summary>The dataset's number in the protocol.</summary>
    public uint Number { get; init; }

    /// <summary>The name for programs.</summary>
    public string Code { get; init; } = "";

    /// <summary>The name for people.</summary>
    public string Name { get; init; } = "";

    /// <summary>The code of the owning agency.</summary>
    public string Owner { get; init; } = "";

    /// <summary>What the key of its records is called.</summary>
    public string KeyName { get; init; } = "";

    /// <summary>Who sees it without an agreement.</summary>
    public KhoSharing Sharing { get; init; }

    /// <summary>What the caller may do with at least some records.</summary>
    public KhoActions Actions { get; init; }

    /// <summary>The schema's version, or 0 if the caller does not see every field.</summary>
    public uint SchemaVersion { get; init; }

    /// <summary>The fields that the caller may see or write, ascending by number.</summary>
    public IReadOnlyList<KhoField> Fields { get; init; } = [];

    /// <summary>Whether <see cref="KhoCaller.WatchAsync"/> can follow it.</summary>
    public bool KeepsChanges { get; internal set; }

    /// <summary>The columns for which an index serves <see cref="KhoQuery.Order"/> without a filter.</summary>
    public IReadOnlyList<string> Orders { get; internal set; } = [];

    /// <summary>Whether a pause is announced or in force. It begins and ends without a new policy index.</summary>
    internal bool HasPause { get; set; }

    internal List<PausedFields> Paused { get; } = [];

    /// <summary>Returns the field of this name, or null if the caller neither sees nor writes it.</summary>
    public KhoField? FindField(string name) =>
        (_byName ??= Fields.ToDictionary(field => field.Name)).GetValueOrDefault(name);

    /// <summary>Returns the ascending numbers of fields to read. Null stands for all of them.</summary>
    internal int[]? Numbers(IReadOnlyList<string>? names) =>
        names?.Select(name => FieldToSend(name).Number).Distinct().Order().ToArray();

    /// <summary>Includes paused fields, so that the node refuses the request and logs that.</summary>
    internal KhoField FieldToSend(string name) => FindField(name)
        ?? Paused.SelectMany(pause => pause.Fields).FirstOrDefault(field => field.Name == name)
        ?? throw Missing(name);

    internal KhoException Missing(string name) =>
        Paused.Find(pause => pause.Fields.Any(field => field.Name == name)) is { } paused
            ? Errors.Paused(paused.Until)
            : Errors.UnknownField(Code, name);

    /// <summary>Whether both read and write records alike. Titles and actions do not count.</summary>
    internal bool HasLayoutOf(KhoDataset other) =>
        this == other || (Number == other.Number && Fields.Select(Layout).SequenceEqual(other.Fields.Select(Layout)));

    private static (int, string, KhoFieldKind, int, bool) Layout(KhoField field) =>
        (field.Number, field.Name, field.Kind, field.Scale, field.IsWriteOnly);
}
