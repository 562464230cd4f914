using System.Buffers.Binary;

namespace Kho.Wire;

/// <summary>A received frame whose checksum is correct (protocol, section 4).</summary>
internal readonly record struct Frame(Opcode Opcode, ushort Flags, uint Stream, ReadOnlyMemory<byte> Body)
{
    public const byte Version = 1;
    public const int HeaderBytes = 16;
    public const int ChecksumOffset = 12;

    /// <summary>Checks a header, and returns the bytes of its whole frame.</summary>
    public static int Size(ReadOnlySpan<byte> header, int bytesMax)
    {
        if (header[4] != Version) throw Errors.Broken("a frame of another version", KhoErrorCode.UnsupportedVersion);
        var size = HeaderBytes + (long)BinaryPrimitives.ReadUInt32BigEndian(header);
        return size <= bytesMax ? (int)size : throw Errors.Broken("an oversized frame", KhoErrorCode.FrameTooLarge);
    }

    /// <summary>Checks a whole frame. Its body is a slice of <paramref name="bytes"/>.</summary>
    public static Frame Parse(byte[] bytes)
    {
        if (BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(ChecksumOffset)) != Crc32C.Of(bytes, ChecksumOffset))
        {
            throw Errors.Broken("a frame with a wrong checksum", KhoErrorCode.BadChecksum);
        }
        var flags = BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(6));
        var stream = BinaryPrimitives.ReadUInt32BigEndian(bytes.AsSpan(8));
        return new Frame((Opcode)bytes[5], flags, stream, bytes.AsMemory(HeaderBytes));
    }
}
