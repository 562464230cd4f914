namespace Kho.Wire;

/// <summary>Stands in place of a value that the caller is not shown.</summary>
internal enum Hidden { Withheld, Masked }

/// <summary>A record by field numbers (protocol, section 9). It keeps no reference to its frame.</summary>
internal readonly record struct WireRecord(
    bool IsFiltered, uint SchemaVersion, long Version, DateTimeOffset Time, (int Number, object? Value)[] Fields)
{
    private const int ChecksumOffset = 24;
    private const int EntryBytes = 8;

    /// <summary>Decodes a record, and checks that it belongs to this key.</summary>
    public static WireRecord Read(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> bytes)
    {
        var body = new BodyReader(bytes);
        if (body.U8() != 1) throw Errors.Broken("a record has an unknown format");
        var isFiltered = (body.U8() & 1) != 0;
        var count = body.U16();
        var schemaVersion = body.U32();
        var version = body.I64();
        var time = ValueDecoder.Timestamp(body.I64());
        if (body.U32() != Crc32C.Of(bytes.Span, ChecksumOffset, key)) throw Errors.Broken("a record is damaged");
        var contentBytes = body.U32();
        var table = new BodyReader(body.Take(count * EntryBytes));
        if (body.Remaining != contentBytes) throw Errors.Broken("a record has a wrong length");
        return new(isFiltered, schemaVersion, version, time, ReadFields(table, body));
    }

    private static (int, object?)[] ReadFields(BodyReader table, BodyReader content)
    {
        var fields = new (int, object?)[table.Remaining / EntryBytes];
        var number = 0;
        foreach (ref var field in fields.AsSpan())
        {
            number = (int)BodyReader.InRange(table.U16(), number + 1, Limits.FieldNumber);
            var kind = (KhoFieldKind)table.U8(0, 9);
            table.U8();
            var value = table.I32() switch
            {
                -1 => null,
                -2 => Hidden.Withheld,
                -3 => Hidden.Masked,
                var length => ValueDecoder.Read(content, kind, length),
            };
            field = (number, value);
        }
        return content.HasMore ? throw Errors.Broken("a record has content that belongs to no field") : fields;
    }
}
