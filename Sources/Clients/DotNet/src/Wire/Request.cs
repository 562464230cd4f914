using System.Text;

namespace Kho.Wire;

/// <summary>A request that can be sent on any connection (protocol, section 8).</summary>
/// <param name="Opcode">Its kind.</param>
/// <param name="WriteBody">Writes what follows the handle. It is called for each attempt.</param>
internal sealed record Request(Opcode Opcode, Action<BodyWriter> WriteBody)
{
    public static Request OpenSession { get; } = new(Opcode.OpenSession, _ => { });

    public bool IsWrite => AnswerTo(Opcode) == Opcode.Written;

    public BodyWriter Encode(uint handle)
    {
        var body = new BodyWriter().U32(handle);
        WriteBody(body);
        return body;
    }

    public static Opcode AnswerTo(Opcode request) =>
        request is >= Opcode.Put and <= Opcode.Batch ? Opcode.Written : (Opcode)((byte)request | 0x80);

    public static BodyWriter Hello(byte[] versions, Features features, int frameBytes, string name, string version) =>
        new BodyWriter().Raw("KHO/"u8).U8((byte)versions.Length).Raw(versions).I64((long)features).I32(frameBytes)
            .String16(name).String16(version);

    public static BodyWriter Bind(string token) => new BodyWriter().String16(token);

    public static BodyWriter Ping(long number) => new BodyWriter().I64(number);

    public static BodyWriter ScanCredit(ushort batches) => new BodyWriter().U16(batches);

    /// <summary>Names the field for want of which a call was refused, if any, so that the node logs that.</summary>
    public static Request Describe(Preamble preamble, string code, uint after, string? missing = null) =>
        new(Opcode.Describe, body =>
        {
            preamble.Write(body).String16(code).U32(after);
            if (missing is null) return;
            var name = Encoding.UTF8.GetBytes(missing);
            body.U8(0).U8(0).Bytes16(name.AsSpan(0, Math.Min(name.Length, Limits.NameBytes)));
        });

    public static Request Get(Preamble preamble, byte[] key) =>
        new(Opcode.Get, body => preamble.Write(body).Bytes16(key));

    public static Request MultiGet(Preamble preamble, byte[][] keys) => new(Opcode.MultiGet, body =>
    {
        preamble.Write(body).U16(keys.Length);
        foreach (var key in keys) body.Bytes16(key);
    });

    public static Request Match(Preamble preamble, byte[] key, (string Name, string Text)[] values) =>
        new(Opcode.Match, body =>
        {
            preamble.Write(body).Bytes16(key).U16(values.Length);
            foreach (var (name, text) in values) body.String16(name).String16(text);
        });

    public static Request Count(Preamble preamble, Selection selection, ReadOnlyMemory<byte> token, string group)
    {
        return new(Opcode.Count, WriteCount);

        void WriteCount(BodyWriter body)
        {
            selection.Write(preamble.Write(body)).Bytes16(token.Span);
            if (group.Length > 0) body.String16(group);
        }
    }

    public static Request Scan(
        Preamble preamble, Selection selection, uint limit, ReadOnlyMemory<byte> token, string order,
        ushort batchRecords = 0, ushort credit = Limits.ScanCredit)
    {
        return new(Opcode.Scan, WriteScan);

        void WriteScan(BodyWriter body)
        {
            selection.Write(preamble.Write(body)).U32(limit).U16(batchRecords).U16(credit).Bytes16(token.Span);
            if (order.Length > 0) body.String16(order);
        }
    }

    /// <summary>The wait is a function, because a retry asks only for the rest of it.</summary>
    public static Request Watch(
        Preamble preamble, byte[] prefix, bool fromNow, Func<int> waitMilliseconds, int rows,
        ReadOnlyMemory<byte> position)
    {
        return new(Opcode.Watch, WriteWatch);

        void WriteWatch(BodyWriter body) =>
            preamble.Write(body).Bytes16(prefix).Bool(fromNow).U16(waitMilliseconds()).U16(rows).Bytes16(position.Span);
    }

    public static Request Write(
        Preamble preamble, long session, long sequence, Operation[] operations, long describedAt)
    {
        var opcode = operations.Length > 1 ? Opcode.Batch : operations[0].Kind switch
        {
            OperationKind.Put => Opcode.Put,
            OperationKind.Update => Opcode.Update,
            _ => Opcode.Delete,
        };
        return new(opcode, WriteOperations);

        void WriteOperations(BodyWriter body)
        {
            preamble.Write(body).I64(session).I64(sequence).U16(operations.Length);
            foreach (var operation in operations) operation.Write(body);
            if (describedAt != 0) body.I64(describedAt);
        }
    }

    public static Request Steward(string endUser, string method, object? document) =>
        new(Opcode.Steward, body => Document.Write(body.String16(endUser).String16(method), document));
}
