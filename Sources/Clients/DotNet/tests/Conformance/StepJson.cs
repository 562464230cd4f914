using System.Text.Json;
using System.Text.Json.Nodes;
using static System.Globalization.CultureInfo;

namespace Kho.Conformance;

/// <summary>Converts between the client's types and the JSON of steps and answers.</summary>
internal static class StepJson
{
    public static KhoWrite Write(JsonNode step)
    {
        var dataset = (string)step["dataset"]!;
        var key = (string)step["key"]!;
        var fields = Values(step);
        var write = (string?)step["do"] switch
        {
            "put" => KhoWrite.Put(dataset, key, fields),
            "update" => KhoWrite.Update(dataset, key, fields),
            "erase" => KhoWrite.Erase(dataset, key),
            _ => KhoWrite.Delete(dataset, key),
        };
        return step["if"]?.ToString() switch
        {
            null => write,
            "absent" => write.IfAbsent(),
            "present" => write.IfPresent(),
            var index => write.IfModifiedAt(long.Parse(index, InvariantCulture)),
        };
    }

    public static Dictionary<string, object?> Values(JsonNode step) =>
        (step["record"]?.AsObject() ?? []).ToDictionary(field => field.Key, field => Parse(field.Value));

    public static Dictionary<string, object?>? Record(KhoRecord? record)
    {
        if (record is null) return null;
        var fields = record.Fields.ToDictionary(field => field.Key, field => Value(field.Value));
        foreach (var name in record.Withheld) fields[name] = new { state = "withheld" };
        return fields;
    }

    public static object? Value(object? value) => value switch
    {
        long number => new { int64 = number.ToString(InvariantCulture) },
        double number => new { @double = number.ToString(InvariantCulture) },
        decimal number => new { @decimal = number.ToString(InvariantCulture) },
        DateOnly date => new { date = date.ToString("O", InvariantCulture) },
        DateTimeOffset time => new { timestamp = $"{time:s}.{time:fff}Z".Replace(".000", "") },
        byte[] bytes => new { bytes = Hex(bytes) },
        string[] list => new { list },
        _ => value,
    };

    public static object Description(KhoDataset? found) => new
    {
        dataset = found is null ? null : new
        {
            code = found.Code,
            name = found.Name,
            owner = found.Owner,
            keyName = found.KeyName,
            @class = (int)found.Sharing,
            actions = (int)found.Actions,
            fields = found.Fields.ToDictionary(field => field.Name, field => field.Kind.ToString().ToLowerInvariant()),
            writeOnly = found.Fields.Where(field => field.IsWriteOnly).Select(field => field.Name),
        },
        changes = found?.KeepsChanges ?? false,
        orders = found?.Orders ?? [],
    };

    public static object Error(KhoException error) => new Dictionary<string, object?>
    {
        ["error"] = (int)error.Code,
        ["operation"] = error.Operation,
        ["rule"] = error.Rule,
        ["field"] = error.Field,
        ["position"] = error.Position,
        ["text"] = error.Position is null ? null : error.Message.Split(' ', 2)[1],
    }.Where(member => member.Value is not null).ToDictionary();

    public static string Disclosure(KhoRecord? record) => $"{record?.Disclosure ?? 0:x}";

    public static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes).ToLowerInvariant();

    private static object? Parse(JsonNode? value)
    {
        if (value is null) return null;
        if (value is JsonValue plain) return plain.TryGetValue(out bool truth) ? truth : (string?)plain;
        var (kind, content) = value.AsObject().Single();
        var text = content!.ToString();
        return kind switch
        {
            "int64" => long.Parse(text, InvariantCulture),
            "double" => double.Parse(text, InvariantCulture),
            "decimal" => decimal.Parse(text, InvariantCulture),
            "date" => DateOnly.Parse(text, InvariantCulture),
            "timestamp" => DateTimeOffset.Parse(text, InvariantCulture),
            "bytes" => Convert.FromHexString(text),
            _ => content.Deserialize<string[]>(),
        };
    }
}
