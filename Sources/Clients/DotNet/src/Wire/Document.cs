using System.Text.Json.Nodes;

namespace Kho.Wire;

/// <summary>The documents of STEWARD: the data model of JSON in a binary form.</summary>
internal static class Document
{
    private enum Tag : byte { Null, False, True, Integer, Double, Text, List, Object }

    public static JsonNode? Read(BodyReader body, int depth = Limits.DocumentDepth) => (Tag)body.U8() switch
    {
        Tag.Null => null,
        Tag.False => JsonValue.Create(false),
        Tag.True => JsonValue.Create(true),
        Tag.Integer => JsonValue.Create(body.I64()),
        Tag.Double => JsonValue.Create(BitConverter.Int64BitsToDouble(body.I64())),
        Tag.Text => JsonValue.Create(BodyReader.Decode(body.Bytes32())),
        Tag.List when depth > 0 => new JsonArray(body.List(body.U32(), 1, list => Read(list, depth - 1))),
        Tag.Object when depth > 0 => ReadObject(body, depth - 1),
        _ => throw Errors.Broken("a document has an unknown kind, or is nested too deeply"),
    };

    /// <summary>Writes null, a truth value, a text, or an array of names with such values.</summary>
    public static BodyWriter Write(BodyWriter body, object? value) => value switch
    {
        null => body.U8((byte)Tag.Null),
        bool truth => body.U8((byte)(truth ? Tag.True : Tag.False)),
        string text => body.U8((byte)Tag.Text).Bytes32(Texts.Encode(text)),
        _ => WriteObject(body, ((string, object?)[])value),
    };

    private static JsonObject ReadObject(BodyReader body, int depth)
    {
        var members = new JsonObject();
        for (var left = body.U32(); left > 0; left--) members[body.String16()] = Read(body, depth);
        return members;
    }

    private static BodyWriter WriteObject(BodyWriter body, (string, object?)[] members)
    {
        body.U8((byte)Tag.Object).I32(members.Length);
        foreach (var (name, value) in members) Write(body.String16(name), value);
        return body;
    }
}
