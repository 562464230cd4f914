using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Kho.Tests;

/// <summary>Passes the value of a vector to the client's encoders.</summary>
internal static class RequestVectors
{
    public static BodyWriter Encode(Opcode opcode, JsonNode value) => opcode switch
    {
        Opcode.Hello => Request.Hello(
            [.. value.List("versions").Select(version => (byte)version)], (Features)value.Number("features"),
            (int)value.Number("frameBytes"), value.Text("client"), value.Text("clientVersion")),
        Opcode.Bind => Request.Bind(BodyReader.Decode(value.Hex("token"))),
        Opcode.Ping => Request.Ping(value.Number("number")),
        Opcode.Cancel => new BodyWriter(),
        Opcode.ScanCredit => Request.ScanCredit((ushort)value.Number("batches")),
        _ => WithHandle(opcode, value),
    };

    private static BodyWriter WithHandle(Opcode opcode, JsonNode value)
    {
        var preamble = ToPreamble(value["preamble"]);
        var selection = ToSelection(value["selection"]);
        var request = opcode switch
        {
            Opcode.OpenSession => Request.OpenSession,
            Opcode.Describe => Request.Describe(preamble, value.Text("code"), (uint)value.Number("after")),
            Opcode.Get => Request.Get(preamble, value.Utf8("key")),
            Opcode.MultiGet =>
                Request.MultiGet(preamble, [.. value.List("keys").Select(key => Texts.Encode($"{key}"))]),
            Opcode.Match => Request.Match(
                preamble, value.Utf8("key"),
                [.. value.List("values").Select(pair => (pair.Text("name"), pair.Text("text")))]),
            Opcode.Count => Request.Count(preamble, selection, value.Hex("token"), value.Text("group")),
            Opcode.Scan => Request.Scan(
                preamble, selection, (uint)value.Number("limit"), value.Hex("token"), value.Text("order"),
                (ushort)value.Number("batchRecords"), (ushort)value.Number("credit")),
            Opcode.Watch => Request.Watch(
                preamble, value.Utf8("prefix"), (bool)value["fromNow"]!, () => (int)value.Number("waitMilliseconds"),
                (int)value.Number("rows"), value.Hex("position")),
            Opcode.Steward => Request.Steward(
                value.Text("endUser"), value.Text("method"),
                value["body"]?.AsObject().Select(member => (member.Key, (object?)$"{member.Value}")).ToArray()),
            _ => Request.Write(
                preamble, value.Number("session"), value.Number("sequence"),
                [.. value.List("operations").Select(ToOperation)], value.Number("describedAt")),
        };
        Check.Equal(opcode, request.Opcode);
        return request.Encode((uint)(value["preamble"] ?? value).Number("handle"));
    }

    private static Preamble ToPreamble(JsonNode? value)
    {
        var texts = value?["context"];
        var context = new RequestContext(
            (uint)value.Number("staleMilliseconds"), texts.Text("purpose"), texts.Text("case"), texts.Text("endUser"));
        return new(context, (uint)value.Number("dataset"), value?["fields"].Deserialize<int[]>());
    }

    private static Selection ToSelection(JsonNode? value) => new KhoQuery
    {
        Prefix = value.Text("prefix"),
        From = value.Text("from"),
        To = (string?)value?["to"],
        Where = value.Text("filter"),
    }.ToSelection();

    private static Operation ToOperation(JsonNode value)
    {
        var fields = new BodyWriter().U16(value.List("fields").Length);
        foreach (var field in value.List("fields")) WriteField(fields, field);
        var (condition, index) = value.Text("condition") switch
        {
            _ when value["noErasureAfter"] is { } after => ((Condition)4, (long)after),
            "" => (Condition.None, 0),
            "absent" => (Condition.Absent, 0),
            "present" => (Condition.Present, 0),
            _ => (Condition.ModifiedAt, value.Number("condition")),
        };
        var kind = Enum.Parse<OperationKind>(value.Text("kind"), ignoreCase: true);
        return new(kind, (uint)value.Number("dataset"), value.Utf8("key"), condition, index, fields.Body);
    }

    private static void WriteField(BodyWriter body, JsonNode value)
    {
        var field = new KhoField
        {
            Number = (int)value.Number("id"),
            Kind = Enum.Parse<KhoFieldKind>((string?)value["kind"] ?? "string", ignoreCase: true),
            Scale = (int)value.Number("scale"),
        };
        var text = (string?)value["text"];
        ValueEncoder.Write(body, field, text is null ? null : field.Kind switch
        {
            KhoFieldKind.Bool => bool.Parse(text),
            KhoFieldKind.Double => double.Parse(text, CultureInfo.InvariantCulture),
            KhoFieldKind.List => text.Split('|'),
            _ => text,
        });
    }
}
