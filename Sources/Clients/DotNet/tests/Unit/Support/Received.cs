using System.Buffers.Binary;

namespace Kho.Tests;

/// <summary>A frame at a <see cref="ScriptedNode"/>, and the ways to answer it.</summary>
internal sealed record Received(ScriptedNode Node, Stream Tls, string Thumbprint, Frame Frame)
{
    public uint Handle => new BodyReader(Frame.Body).U32();

    /// <summary>The body after a preamble without optional parts.</summary>
    public BodyReader Rest => new(Frame.Body[9..]);

    /// <summary>A write's <c>session/sequence</c>.</summary>
    public string Ticket => string.Join('/', Rest.List(2, 8, body => body.I64()));

    /// <summary>A scan's <c>first key/limit/token</c>.</summary>
    public string Start
    {
        get
        {
            var body = Rest;
            var (_, from, _, _, limit, _) =
                (body.Bytes16(), body.String16(), body.Bool(), body.Bytes16(), body.U32(), body.U32());
            return $"{from}/{limit}/{body.String16()}";
        }
    }

    public BodyWriter Info => new BodyWriter().I64(9).I64(Node.Policy).U32(0).U32(0).I64(0);

    public static void Drop(Received request) => request.Tls.Dispose();

    public static void Hold(Received request) { }

    public static Action<Received> Refusal(KhoErrorCode code, ErrorClass kind, Retry retry = 0, string detail = "") =>
        request => request.Refuse(code, kind, retry, detail);

    public void Send(ReadOnlyMemory<byte> bytes)
    {
        lock (Tls) Tls.Write(bytes.Span);
    }

    public void Reply(BodyWriter body) => Send(body.ToFrame(Request.AnswerTo(Frame.Opcode), Frame.Stream));

    public void Refuse(KhoErrorCode code, ErrorClass kind, Retry retry = 0, string detail = "") => Send(
        new BodyWriter().U16((int)code).U8((byte)kind).U8((byte)retry).U32(0).U16(0xFFFF).U16(0).U8(0).I32(-1)
            .String16("refused").String16("").String16("").String16(detail).ToFrame(Opcode.Error, Frame.Stream));

    public void GoAway() => Send(new BodyWriter().U16((int)KhoErrorCode.GoingAway).ToFrame(Opcode.GoAway, 0));

    /// <summary>Sends a batch whose token is "after" and its last key.</summary>
    public Received Batch(Progress progress, params string[] keys)
    {
        var body = Info.I32(keys.Length);
        foreach (var key in keys) body.String16(key).Bytes32(Record(key));
        Reply(body.U8((byte)progress).String16($"after{keys.LastOrDefault()}"));
        return this;
    }

    /// <summary>Answers as a healthy node. Handles and sessions are counted from 1.</summary>
    public void Answer()
    {
        var body = Frame.Opcode switch
        {
            Opcode.Hello => Welcome(),
            Opcode.Ping => new BodyWriter().Raw(Frame.Body.Span),
            Opcode.Bind => new BodyWriter().I32(Node[Opcode.Bind].Length).String16("consumer/agency/system"),
            Opcode.OpenSession => new BodyWriter().I64(Node[Opcode.OpenSession].Length).U32(Node.SessionAnswers).I64(0),
            Opcode.Describe => Description(),
            Opcode.Get => Info.Bool(true).Bytes32(Record(Rest.String16())),
            Opcode.MultiGet => Info.U16(1).Bool(false),
            Opcode.Scan => Info.U32(0).U8((byte)Progress.Complete).String16(""),
            Opcode.Count => Info.I64(3).String16(""),
            Opcode.Watch => Info.Bool(false).U32(0).Bool(true).String16($"at{Node[Opcode.Watch].Length}"),
            >= Opcode.Put and <= Opcode.Batch => Info.I64(7),
            _ => null,
        };
        if (body is not null) Reply(body);
    }

    /// <summary>It grants no action, so every test shows that the client leaves that refusal to the node.</summary>
    public BodyWriter Description() => Field(
        Info.U16(1).U32(7).String16("shops").String16("").String16("").String16("").U8(1).U8(0).U32(0).U16(1),
        Node.FieldNumber, "name").Bool(false);

    public static BodyWriter Field(BodyWriter body, int number, string name) =>
        body.U16(number).String16(name).String16("").U8(7).U8(0).Bool(false).U8(1).U32(0).U32(0);

    private BodyWriter Welcome()
    {
        var body = new BodyWriter().U8(1).I64((long)Node.Features).I32(Limits.FrameBytes).U32(Node.Streams)
            .U32(Node.Handles).String16("q").String16("1").String16("test").Raw(Node.Cluster.ToByteArray()).I64(0)
            .U16(Node.Others.Length);
        foreach (var address in Node.Others) body.String16(address);
        return body.Bool(Node.IsImpaired);
    }

    private byte[] Record(string key)
    {
        var text = Texts.Encode(key);
        var record = new BodyWriter().U8(1).U8(0).U16(1).U32(1).I64(5).I64(0).U32(0).I32(text.Length)
            .U16(Node.FieldNumber).U8(7).U8(0).Bytes32(text).Body.ToArray();
        BinaryPrimitives.WriteUInt32BigEndian(record.AsSpan(24), Crc32C.Of(record, 24, text));
        return record;
    }
}
