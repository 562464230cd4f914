using System.Text.Json.Nodes;

namespace Kho.Tests;

/// <summary>The vectors of Tests/Vectors and of the last release. Requests are encoded, and answers decoded.</summary>
internal static class VectorTests
{
    public static async Task Frames()
    {
        var vectors = Vectors("*.json").Where(vector => vector["opcode"] is not null).ToList();
        Check.That(vectors.Count > 80);
        foreach (var vector in vectors)
        {
            var what = vector.Text("description");
            var frame = await ReadAsync(vector);
            Check.Equal((vector.Number("stream"), vector.Number("flags")), (frame.Stream, frame.Flags), what);
            // The client has no calls for the administration port, or for loads.
            if (vector.Text("opcode") is "ADMIN_REQUEST" or "ADMIN_REPLY" or "LOAD" or "LOADED") continue;
            Check.Equal(Named<Opcode>(vector.Text("opcode")), frame.Opcode, what);
            if (frame.Opcode < Opcode.Welcome) CheckRequest(vector, frame, what);
            else CheckAnswer(vector, frame, what);
        }
    }

    public static async Task MalformedFrames()
    {
        foreach (var vector in Vectors("malformed.json"))
        {
            var error = vector.Text("error");
            if (error == "INCOMPLETE")
            {
                await Check.ThrowsAsync<EndOfStreamException>(ReadAsync(vector));
            }
            else if (error != "BAD_BODY")
            {
                await Check.FailsAsync(Named<KhoErrorCode>(error), ReadAsync(vector));
            }
            else if (await ReadAsync(vector) is { Opcode: >= Opcode.Welcome } answer)
            {
                Check.Fails(KhoErrorCode.BadBody, () => AnswerVectors.Decode(answer));
            }
        }
    }

    public static void Records()
    {
        foreach (var vector in Vectors("records.json"))
        {
            var record = WireRecord.Read(vector.Utf8("key"), vector.Hex("hex"));
            Check.Equal((bool)vector["filtered"]!, record.IsFiltered);
            Check.Equal(vector.Number("schemaVersion"), record.SchemaVersion);
            var shown = new KhoRecord(vector.Utf8("key"), vector.Hex("hex"), new(), null, default);
            Check.Equal(vector.Number("modifiedAt"), shown.Index);
            Check.Equal((long?)vector["version"] ?? shown.Index, shown.Version);
            Check.Equal(vector.Number("modifiedTime"), record.Time.ToUnixTimeMilliseconds());
            var fields = vector.List("fields").Select(field => $"{field["id"]}={field["text"] ?? field["state"]}");
            Check.Lists(string.Join(' ', fields), record.Fields.Select(field => $"{field.Number}={Text(field.Value)}"));
            Check.Fails(KhoErrorCode.BadBody, () => WireRecord.Read("another key"u8, vector.Hex("hex")));
        }
    }

    public static void Sessions()
    {
        foreach (var path in Files("session", "client-*.txt"))
        {
            var state = new ConnectionState();
            foreach (var line in File.ReadLines(path).Where(line => line is not ("" or "client" or ['#', ..])))
            {
                var sides = line.Split(" → ");
                var outcome = Apply(state, sides[0].Split());
                Check.Equal(sides.ElementAtOrDefault(1)?.ToUpperInvariant(), outcome?.ToUpperInvariant(), line);
            }
        }
    }

    private static void CheckRequest(JsonNode vector, Frame frame, string what)
    {
        var body = RequestVectors.Encode(frame.Opcode, vector["value"]!);
        body.Raw(frame.Body.Span[^(int)vector.Number("trailingBytes")..]);
        Check.Equal(Convert.ToHexString(frame.Body.Span), Convert.ToHexString(body.Body.Span), what);
        // The client sets no flag.
        if (frame.Flags != 0) return;
        Check.That(body.ToFrame(frame.Opcode, frame.Stream).Span.SequenceEqual(vector.Hex("hex")), what);
    }

    private static void CheckAnswer(JsonNode vector, Frame frame, string what)
    {
        // Nothing in these two bodies changes what the client does.
        if (frame.Opcode is Opcode.Pong or Opcode.GoAway) return;
        AnswerVectors.Compare(vector["value"], AnswerVectors.Decode(frame), what);
        var needed = frame.Body.Length - vector.Number("trailingBytes") - vector.Number("optionalBytes");
        for (var length = 0; length < needed; length++)
        {
            Check.Fails(KhoErrorCode.BadBody, () => AnswerVectors.Decode(frame with { Body = frame.Body[..length] }));
        }
        // A newer node appends its bytes after the optional parts, which are empty here.
        byte[] longer = [.. frame.Body.Span, .. new byte[16], 0xDE, 0xAD];
        AnswerVectors.Compare(vector["value"], AnswerVectors.Decode(frame with { Body = longer }), what);
    }

    private static string? Apply(ConnectionState state, string[] words)
    {
        switch (words)
        {
            case ["open"]:
                return state.Open() is { } opened ? $"{opened}" : "none";
            case ["welcomed", var streams]:
                state.Welcomed(Convert.ToInt32(streams, 10));
                return null;
            case ["finish", var stream]:
                state.Finish(Convert.ToUInt32(stream, 10));
                return null;
            case ["drained", var answer]:
                Check.Equal(answer == "yes", state.IsDrained);
                return null;
            case ["receive", var name, var stream, .. var flags]:
                var opcode = name.Length == 2 ? (Opcode)Convert.ToByte(name, 16) : Named<Opcode>(name);
                var bits = Convert.ToUInt16(flags.FirstOrDefault(), 16);
                try
                {
                    return $"{state.Receive(new Frame(opcode, bits, Convert.ToUInt32(stream, 10), default))}";
                }
                catch (KhoException violation)
                {
                    return $"violation {violation.Name}";
                }
            default:
                return "an unknown line";
        }
    }

    private static string? Text(object? value) => value switch
    {
        null => "null",
        bool or Hidden => $"{value}".ToLowerInvariant(),
        string[] list => string.Join('|', list),
        _ => RecordJson.Text(value),
    };

    private static T Named<T>(string name) where T : struct => Enum.Parse<T>(name.Replace("_", ""), ignoreCase: true);

    private static Task<Frame> ReadAsync(JsonNode vector) =>
        new FrameReader(new MemoryStream(vector.Hex("hex"))).ReadAsync(Limits.FrameBytes, default).AsTask();

    private static IEnumerable<JsonNode> Vectors(string pattern) =>
        Files("codec", pattern).SelectMany(path => JsonNode.Parse(File.ReadAllText(path))!.AsArray())!;

    private static List<string> Files(string kind, string pattern)
    {
        string[] folders = ["Released/edef6791/vectors", "Vectors"];
        var files = folders
            .SelectMany(vectors => Directory.GetFiles($"{Program.Checkout}/Tests/{vectors}/{kind}", pattern)).ToList();
        Check.That(files.Count > 0);
        return files;
    }
}
