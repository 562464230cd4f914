using Kho.Wire;

namespace Kho;

/// <summary>What a <see cref="KhoWrite"/> does to its record.</summary>
public enum KhoWriteKind
{
    /// <summary>Creates or replaces it.</summary>
    Put = OperationKind.Put,
    /// <summary>Sets some of its fields.</summary>
    Update = OperationKind.Update,
    /// <summary>Deletes it.</summary>
    Delete = OperationKind.Delete,
    /// <summary>Deletes it so that no restore or undo brings it back.</summary>
    Erase = OperationKind.Erase,
}

/// <summary>A change of one record, for <see cref="KhoCaller.WriteAsync"/>.</summary>
/// <remarks>
/// Values have the types that <see cref="KhoFieldKind"/> names. Integers, decimals, dates, timestamps and bytes may
/// also be texts. A date may be a <see cref="DateTime"/> at midnight, and any value may be a
/// <see cref="System.Text.Json.JsonElement"/>. An integer, decimal or timestamp that would need rounding is refused.
/// </remarks>
public sealed class KhoWrite
{
    private readonly Operation _template;
    private readonly KeyValuePair<string, object?>[] _fields;

    private KhoWrite(string dataset, Operation template, KeyValuePair<string, object?>[] fields)
    {
        Dataset = dataset;
        _template = template;
        _fields = fields;
    }

    /// <summary>What it does to the record.</summary>
    public KhoWriteKind Kind => (KhoWriteKind)_template.Kind;

    /// <summary>The dataset's code.</summary>
    public string Dataset { get; }

    /// <summary>The record's key, in normalisation form C.</summary>
    public string Key => BodyReader.Decode(_template.Key);

    /// <summary>A copy of the fields, with the values as they were given.</summary>
    public IReadOnlyDictionary<string, object?> Fields => _fields.ToDictionary();

    /// <summary>Creates or replaces a record. A field that is not given becomes null.</summary>
    public static KhoWrite Put(string dataset, string key, IReadOnlyDictionary<string, object?> fields) =>
        Create(OperationKind.Put, dataset, key, fields.ToArray());

    /// <summary>Sets some fields of an existing record.</summary>
    public static KhoWrite Update(string dataset, string key, IReadOnlyDictionary<string, object?> fields) =>
        Create(OperationKind.Update, dataset, key, fields.ToArray());

    /// <summary>Deletes a record, if it exists.</summary>
    public static KhoWrite Delete(string dataset, string key) => Create(OperationKind.Delete, dataset, key, []);

    /// <summary>Deletes a record so that no restore or undo brings it back. Only the dataset's owner may.</summary>
    /// <seealso cref="KhoCaller.WaitForArchiveAsync"/>
    public static KhoWrite Erase(string dataset, string key) => Create(OperationKind.Erase, dataset, key, []);

    /// <summary>Returns this write with the condition that the record does not exist.</summary>
    public KhoWrite IfAbsent() => With(Condition.Absent, 0);

    /// <summary>Returns this write with the condition that the record exists.</summary>
    public KhoWrite IfPresent() => With(Condition.Present, 0);

    /// <summary>Returns this write with the condition that <see cref="KhoRecord.Version"/> is unchanged.</summary>
    public KhoWrite IfModifiedAt(long index) => index > 0
        ? With(Condition.ModifiedAt, index)
        : throw Errors.Invalid($"no record was modified at {index}; this caller gets no version of the record");

    /// <summary>Turns names into the numbers of this description, and encodes the values.</summary>
    internal Operation Resolve(KhoDataset dataset)
    {
        var body = new BodyWriter().U16(_fields.Length);
        foreach (var (name, value) in _fields) ValueEncoder.Write(body, dataset.FieldToSend(name), value);
        return _template with { Dataset = dataset.Number, Fields = body.Body };
    }

    private static KhoWrite Create(
        OperationKind kind, string dataset, string key, KeyValuePair<string, object?>[] fields)
    {
        ArgumentNullException.ThrowIfNull(dataset);
        if (fields.Length > Limits.FieldNumber) throw Errors.Invalid("a record has at most 255 fields");
        return new(dataset, new Operation(kind, 0, Texts.Key(key), Condition.None, 0, default), fields);
    }

    private KhoWrite With(Condition condition, long index) =>
        new(Dataset, _template with { Condition = condition, Index = index }, _fields);
}
