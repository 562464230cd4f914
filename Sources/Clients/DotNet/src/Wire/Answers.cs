namespace Kho.Wire;

// The bodies that a node sends (protocol, section 8). Each ignores what a newer node has appended.

/// <summary>WELCOME: a node's identity and limits.</summary>
internal sealed record Welcome(
    byte Version, Features Features, uint FrameBytes, uint RequestsInFlight, uint Handles, string Node,
    string NodeVersion, string Cluster, Guid ClusterId, long Time, string[] QueryNodes, bool IsImpaired)
{
    public static Welcome Read(BodyReader body) => new(
        body.U8(), (Features)body.I64(), body.U32(), body.U32(), body.U32(), body.String16(), body.String16(),
        body.String16(), new Guid(body.Take(16).Span, bigEndian: true), body.I64(),
        body.OptionalList(2, list => list.String16()), body.HasMore && body.U8() == 1);

    /// <summary>Throws UNSUPPORTED if the node lacks a feature, and would misread some requests.</summary>
    public void RequireFeatures()
    {
        if (Features.HasFlag(Features.All)) return;
        throw Errors.Unsupported(
            $"node {Node} has version {NodeVersion}, and this port lacks features: "
            + "use a client port, or upgrade the cluster");
    }
}

/// <summary>BOUND. The handle ends at <c>Ends</c>, in milliseconds since 1970, unless that is 0.</summary>
internal sealed record Bound(uint Handle, string Principal, long Ends)
{
    public static Bound Read(BodyReader body) => new(body.U32(), body.String16(), body.Remaining >= 8 ? body.I64() : 0);
}

/// <summary>SESSION. The cluster keeps the answers to the highest <c>Answers</c> sequence numbers.</summary>
internal sealed record OpenedSession(long Session, uint Answers, long IdleMilliseconds)
{
    public static OpenedSession Read(BodyReader body) => new(body.I64(), body.U32(), body.I64());
}

/// <summary>The beginning of every answer about records.</summary>
internal readonly record struct Info(
    long AppliedIndex, long PolicyIndex, uint StalenessMilliseconds, uint SchemaVersion, long Disclosure)
{
    public static Info Read(BodyReader body) => new(body.I64(), body.I64(), body.U32(), body.U32(), body.I64());
}

/// <summary>RECORD.</summary>
internal readonly record struct Found(Info Info, ReadOnlyMemory<byte>? Record)
{
    public static Found Read(BodyReader body) => new(Info.Read(body), ReadRecord(body));

    // A plain null would be converted to an empty memory.
    public static ReadOnlyMemory<byte>? ReadRecord(BodyReader body) =>
        body.Bool() ? body.Bytes32() : default(ReadOnlyMemory<byte>?);
}

/// <summary>RECORDS, in the order of the keys. It may answer only the first ones.</summary>
internal sealed record FoundMany(Info Info, ReadOnlyMemory<byte>?[] Records)
{
    public static FoundMany Read(BodyReader body) => new(Info.Read(body), body.List(body.U16(), 1, Found.ReadRecord));
}

/// <summary>The number of records that have one value.</summary>
internal sealed record Group(object? Value, long Records)
{
    public static Group Read(BodyReader body)
    {
        var kind = (KhoFieldKind)body.U8();
        var length = body.I32();
        if (length == -1) return new(null, body.I64());
        return kind is KhoFieldKind.Bool or KhoFieldKind.Int64 or KhoFieldKind.Date or KhoFieldKind.String
            ? new(ValueDecoder.Read(body, kind, length), body.I64())
            : throw Errors.Broken("a group has a kind that cannot be counted");
    }
}

/// <summary>COUNTED: one step of a count, which is the last if its token is empty.</summary>
internal sealed record Counted(Info Info, long Records, ReadOnlyMemory<byte> Token, Group[] Groups)
{
    public static Counted Read(BodyReader body, bool isGrouped) => new(
        Info.Read(body), body.I64(), body.Bytes16(),
        isGrouped && body.HasMore ? body.List(body.U32(), 13, Group.Read) : []);
}

/// <summary>A key and its record. Only CHANGES has rows without one.</summary>
internal readonly record struct Row(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte>? Record);

internal enum Progress { More, Complete, Paused }

/// <summary>SCAN_BATCH.</summary>
internal sealed record ScanBatch(Info Info, Row[] Rows, Progress Progress, ReadOnlyMemory<byte> Token)
{
    public static ScanBatch Read(BodyReader body) => new(
        Info.Read(body), body.List(body.U32(), 6, row => new Row(row.Bytes16(), row.Bytes32())),
        (Progress)body.U8(0, 2), body.Bytes16());

    /// <summary>Whether this batch ends its stream. Reads only the lengths of its rows.</summary>
    public static bool IsLast(BodyReader body)
    {
        Info.Read(body);
        for (var rows = body.U32(); rows > 0; rows--)
        {
            body.Bytes16();
            body.Bytes32();
        }
        return (Progress)body.U8() != Progress.More;
    }
}

/// <summary>CHANGES.</summary>
internal sealed record Changed(Info Info, bool Begins, Row[] Rows, bool Whole, ReadOnlyMemory<byte> Position)
{
    public static Changed Read(BodyReader body) => new(
        Info.Read(body), body.Bool(), body.List(body.U32(), 3, row => new Row(row.Bytes16(), Found.ReadRecord(row))),
        body.Bool(), body.Bytes16());
}

/// <summary>MATCHED.</summary>
internal readonly record struct Matched(Info Info, bool Yes)
{
    public static Matched Read(BodyReader body) => new(Info.Read(body), body.Bool());
}

/// <summary>WRITTEN.</summary>
internal readonly record struct Written(Info Info, long Index)
{
    public static Written Read(BodyReader body) => new(Info.Read(body), body.I64());
}
