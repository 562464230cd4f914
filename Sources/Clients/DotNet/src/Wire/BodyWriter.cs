using System.Buffers.Binary;

namespace Kho.Wire;

/// <summary>Writes the notation of the protocol's section 2, after space for a frame's header.</summary>
internal sealed class BodyWriter
{
    private byte[] _bytes = new byte[64];

    /// <summary>The bytes written so far, including the header.</summary>
    public int FrameBytes { get; private set; } = Frame.HeaderBytes;

    public ReadOnlyMemory<byte> Body => _bytes.AsMemory(Frame.HeaderBytes..FrameBytes);

    public BodyWriter U8(byte value)
    {
        Append(1)[0] = value;
        return this;
    }

    public BodyWriter U16(int value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(Append(2), checked((ushort)value));
        return this;
    }

    public BodyWriter I32(int value)
    {
        BinaryPrimitives.WriteInt32BigEndian(Append(4), value);
        return this;
    }

    public BodyWriter I64(long value)
    {
        BinaryPrimitives.WriteInt64BigEndian(Append(8), value);
        return this;
    }

    public BodyWriter Raw(ReadOnlySpan<byte> value)
    {
        value.CopyTo(Append(value.Length));
        return this;
    }

    public BodyWriter U32(uint value) => I32((int)value);

    public BodyWriter Bool(bool value) => U8(value ? (byte)1 : (byte)0);

    public BodyWriter Bytes16(ReadOnlySpan<byte> value) => U16(value.Length).Raw(value);

    public BodyWriter Bytes32(ReadOnlySpan<byte> value) => I32(value.Length).Raw(value);

    public BodyWriter String16(string value) => Bytes16(Texts.Encode(value));

    /// <summary>Fills in the header. The frame shares this writer's buffer.</summary>
    public ReadOnlyMemory<byte> ToFrame(Opcode opcode, uint stream)
    {
        var frame = _bytes.AsSpan(0, FrameBytes);
        BinaryPrimitives.WriteInt32BigEndian(frame, FrameBytes - Frame.HeaderBytes);
        frame[4] = Frame.Version;
        frame[5] = (byte)opcode;
        BinaryPrimitives.WriteUInt32BigEndian(frame[8..], stream);
        BinaryPrimitives.WriteUInt32BigEndian(frame[Frame.ChecksumOffset..], Crc32C.Of(frame, Frame.ChecksumOffset));
        return _bytes.AsMemory(0, FrameBytes);
    }

    private Span<byte> Append(int count)
    {
        if (count > Limits.FrameBytes - FrameBytes) throw Errors.TooLarge();
        FrameBytes += count;
        if (FrameBytes > _bytes.Length) Array.Resize(ref _bytes, Math.Max(FrameBytes, 2 * _bytes.Length));
        return _bytes.AsSpan(FrameBytes - count, count);
    }
}
