using System.Text.Json;
using Kho.Wire;

namespace Kho;

/// <summary>A record as the caller may see it.</summary>
/// <remarks>
/// A field that the caller may see in other records but not in this one is <em>withheld</em>. Reading it throws, so
/// that a missing right is never mistaken for null.
/// </remarks>
public sealed class KhoRecord
{
    private readonly WireRecord _record;
    private readonly int[]? _asked;
    private IReadOnlyDictionary<string, object?>? _fields;

    /// <summary>Makes a record for a program's tests.</summary>
    /// <param name="key">The record's key.</param>
    /// <param name="fields">Values of the types that <see cref="KhoFieldKind"/> names, <c>int</c> or null.</param>
    /// <param name="withheld">The names of further fields, which are withheld.</param>
    /// <param name="index">The <see cref="Index"/> and the <see cref="Version"/>.</param>
    /// <param name="modified">The time for <see cref="Modified"/>.</param>
    /// <exception cref="ArgumentException">A value has another type, or a name is given twice.</exception>
    public KhoRecord(
        string key, IReadOnlyDictionary<string, object?> fields, IEnumerable<string>? withheld = null, long index = 0,
        DateTimeOffset? modified = null)
    {
        var values = fields.ToDictionary(each => each.Key, each => AsRead(each.Value));
        foreach (var name in withheld ?? []) values.Add(name, (KhoFieldKind.String, Hidden.Withheld));
        var numbered = values.Select((each, at) => (Number: at + 1, Name: each.Key, each.Value.Kind, each.Value.Value));
        _record = new(
            IsFiltered: modified is null, SchemaVersion: 0, index, modified.GetValueOrDefault().ToUniversalTime(),
            [.. numbered.Select(each => (each.Number, each.Value))]);
        Key = key;
        Index = index;
        var schema = numbered.Select(each => new KhoField { Number = each.Number, Name = each.Name, Kind = each.Kind });
        Dataset = new() { Code = "test", Fields = [.. schema] };
    }

    internal KhoRecord(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> bytes, KhoDataset dataset, int[]? asked, Info info)
    {
        _record = WireRecord.Read(key.Span, bytes);
        _asked = asked;
        Key = BodyReader.Decode(key);
        Index = _record.IsFiltered ? 0 : _record.Version;
        Dataset = dataset;
        Disclosure = info.Disclosure;
    }

    /// <summary>The record's key, in normalisation form C.</summary>
    public string Key { get; }

    /// <summary>The description by which the record was read.</summary>
    public KhoDataset Dataset { get; }

    /// <summary>The id of its answer in the disclosure log, or 0 if the answer was not logged.</summary>
    public long Disclosure { get; }

    /// <summary>The log index of its last change, or 0 if part of the dataset is hidden from the caller.</summary>
    public long Index { get; }

    /// <summary>What <see cref="KhoWrite.IfModifiedAt"/> takes, or 0 if the caller gets no version.</summary>
    /// <remarks>
    /// It is <see cref="Index"/>, or else an opaque number if the caller has read the record by its key, and may read
    /// and write all of its fields.
    /// </remarks>
    public long Version => _record.Version;

    /// <summary>The time of its last change, or null if part of the dataset is hidden from the caller.</summary>
    public DateTimeOffset? Modified => _record.IsFiltered ? null : _record.Time;

    /// <summary>The values that were asked for and are not withheld, including nulls.</summary>
    public IReadOnlyDictionary<string, object?> Fields => _fields ??= Dataset.Fields
        .Where(each => IsAsked(each) && ValueOf(each) is not Hidden).ToDictionary(each => each.Name, ValueOf);

    /// <summary>The names of the fields that were asked for and are withheld.</summary>
    public IReadOnlyList<string> Withheld =>
        [.. Dataset.Fields.Where(each => IsAsked(each) && ValueOf(each) is Hidden).Select(each => each.Name)];

    /// <summary>A field's value, of the type that its <see cref="KhoFieldKind"/> names, or null.</summary>
    /// <exception cref="KhoException">The field is withheld or unknown, or was not asked for.</exception>
    public object? this[string field] => Find(field) is var value and not Hidden
        ? value
        : throw Errors.Denied($"field {field} is withheld in this record: check IsWithheld first");

    /// <summary>Returns a field's value as its type, such as <c>string</c>, <c>long?</c> or <c>DateOnly?</c>.</summary>
    /// <exception cref="KhoException">The field is withheld or unknown, or was not asked for.</exception>
    /// <exception cref="InvalidCastException">The value, or null, does not fit <typeparamref name="T"/>.</exception>
    public T? Get<T>(string field) => this[field] switch
    {
        T value => value,
        null when default(T) is null => default,
        var other => throw new InvalidCastException(
            $"field {field} holds {other?.GetType().Name ?? "null"}, not {typeof(T)}"),
    };

    /// <summary>Returns whether this record hides the field's value from the caller.</summary>
    /// <exception cref="KhoException">The field is unknown, or was not asked for.</exception>
    public bool IsWithheld(string field) => Find(field) is Hidden;

    /// <summary>Returns the fields as an object of the program's class, by <c>System.Text.Json</c>.</summary>
    /// <param name="options">By default names are in snake case: the field <c>due_on</c> is <c>DueOn</c>.</param>
    /// <exception cref="KhoException">
    /// A field is withheld, or a member without <c>[JsonIgnore]</c> has no field that was asked for.
    /// </exception>
    /// <exception cref="JsonException">A value does not fit its member.</exception>
    /// <seealso cref="KhoFields.From"/>
    public T To<T>(JsonSerializerOptions? options = null) => ClassMapping.Read<T>(this, options);

    /// <summary>Returns <c>{"key": "…", "fields": {…}, "withheld": […]}</c>.</summary>
    /// <remarks>Decimals, dates and timestamps are texts, and bytes are hexadecimal digits.</remarks>
    public string ToJson() => RecordJson.Format(this);

    /// <summary>Names only the dataset, since keys and values must stay out of logs.</summary>
    public override string ToString() => $"record of {Dataset.Code}";

    /// <summary>Returns a test's value as a node would give it. Null has no kind, and counts as a string.</summary>
    private static (KhoFieldKind Kind, object? Value) AsRead(object? value) => value switch
    {
        null or string => (KhoFieldKind.String, value),
        bool => (KhoFieldKind.Bool, value),
        int whole => (KhoFieldKind.Int64, (long)whole),
        long => (KhoFieldKind.Int64, value),
        double => (KhoFieldKind.Double, value),
        decimal => (KhoFieldKind.Decimal, value),
        DateOnly => (KhoFieldKind.Date, value),
        DateTimeOffset time => (KhoFieldKind.Timestamp, time.ToUniversalTime()),
        byte[] => (KhoFieldKind.Bytes, value),
        IEnumerable<string> texts => (KhoFieldKind.List, texts.ToArray()),
        _ => throw new ArgumentException($"no field of a record holds a {value.GetType().Name}"),
    };

    private bool IsAsked(KhoField field) => _asked is null || _asked.Contains(field.Number);

    private object? Find(string name)
    {
        var field = Dataset.FindField(name) ?? throw Dataset.Missing(name);
        return IsAsked(field) ? ValueOf(field) : throw Errors.Invalid($"field {name} was not asked for");
    }

    private object? ValueOf(KhoField field)
    {
        foreach (var (number, value) in _record.Fields)
        {
            if (number == field.Number) return value;
        }
        return field.IsWriteOnly ? Hidden.Withheld : null;
    }
}
