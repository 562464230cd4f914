using System.Text.Json.Nodes;

namespace Kho.Tests;

/// <summary>Reads the members of a vector. A missing one is 0 or empty.</summary>
internal static class VectorJson
{
    public static long Number(this JsonNode? node, string name) => (long?)node?[name] ?? 0;

    public static string Text(this JsonNode? node, string name) => node?[name]?.ToString() ?? "";

    public static byte[] Utf8(this JsonNode? node, string name) => Texts.Encode(node.Text(name));

    public static byte[] Hex(this JsonNode? node, string name) => Convert.FromHexString(node.Text(name));

    public static JsonNode[] List(this JsonNode? node, string name) =>
        [.. (node?[name]?.AsArray() ?? []).OfType<JsonNode>()];
}
