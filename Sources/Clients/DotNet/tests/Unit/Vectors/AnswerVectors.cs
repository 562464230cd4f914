using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Kho.Tests;

/// <summary>Compares each member of a vector's value with the decoded property of that name.</summary>
internal static class AnswerVectors
{
    private static readonly Dictionary<string, string> Synonyms = new()
    {
        ["id"] = "Number",
        ["number"] = "Code",
        ["class"] = "Sharing",
        ["required"] = "IsRequired",
        ["impaired"] = "IsImpaired",
    };

    public static object Decode(Frame frame)
    {
        var body = new BodyReader(frame.Body);
        return frame.Opcode switch
        {
            Opcode.Welcome => Welcome.Read(body),
            Opcode.Bound => Bound.Read(body),
            Opcode.Session => OpenedSession.Read(body),
            Opcode.Description => Description.Read(body),
            Opcode.Record => Found.Read(body),
            Opcode.Records => FoundMany.Read(body),
            Opcode.ScanBatch => ScanBatch.Read(body),
            Opcode.Counted => Counted.Read(body, isGrouped: true),
            Opcode.Matched => Matched.Read(body),
            Opcode.Written => Written.Read(body),
            Opcode.Changes => Changed.Read(body),
            Opcode.StewardReply => new { Body = Document.Read(body) },
            _ => ErrorBody.Read(body),
        };
    }

    public static void Compare(JsonNode? expected, object? actual, string path)
    {
        switch (expected, actual)
        {
            case (_, JsonNode document):
                Check.That(JsonNode.DeepEquals(expected, document), path);
                break;
            case (JsonObject, DateOnly date):
                Check.Equal(expected.Text("date"), RecordJson.Text(date), path);
                break;
            case (JsonObject members, not null):
                foreach (var (name, value) in members) CompareMember(name, value, actual, $"{path}.{name}");
                break;
            case (JsonArray elements, IList list):
                Check.Equal(elements.Count, list.Count, path);
                for (var index = 0; index < list.Count; index++) Compare(elements[index], list[index], path);
                break;
            default:
                Check.Equal(expected?.ToString(), Text(actual, expected?.GetValueKind()), path);
                break;
        }
    }

    private static void CompareMember(string name, JsonNode? expected, object owner, string path)
    {
        const BindingFlags Flags = BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase;
        switch (name, owner)
        {
            case ("summary", KhoDataset dataset):
                // The client skips the rest of a summary.
                Check.Equal((bool?)expected?["changes"] ?? false, dataset.KeepsChanges, path);
                Compare(expected?["orders"] ?? new JsonArray(), dataset.Orders, path);
                break;
            case ("key", Row row):
                Compare(expected, BodyReader.Decode(row.Key), path);
                break;
            default:
                var property = owner.GetType().GetProperty(name, Flags) ?? owner.GetType().GetProperty(Synonyms[name]);
                Compare(expected, property!.GetValue(owner), path);
                break;
        }
    }

    private static string? Text(object? value, JsonValueKind? form) => value switch
    {
        Enum choice when form == JsonValueKind.Number => choice.ToString("D"),
        Enum or bool => $"{value}".ToLowerInvariant(),
        Guid id => id.ToString("N"),
        ReadOnlyMemory<byte> bytes => RecordJson.Text(bytes.ToArray()),
        _ => RecordJson.Text(value),
    };
}
