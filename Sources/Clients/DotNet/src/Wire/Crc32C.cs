using System.Buffers.Binary;
using System.Numerics;

namespace Kho.Wire;

/// <summary>The checksum of frames and records (RFC 3720, appendix B.4).</summary>
internal static class Crc32C
{
    /// <summary>Covers <paramref name="prefix"/>, then the bytes with their own checksum taken as zero.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes, int checksumOffset, ReadOnlySpan<byte> prefix = default)
    {
        var crc = Append(Append(uint.MaxValue, prefix), bytes[..checksumOffset]);
        return ~Append(BitOperations.Crc32C(crc, 0u), bytes[(checksumOffset + sizeof(uint))..]);
    }

    private static uint Append(uint crc, ReadOnlySpan<byte> bytes)
    {
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }
        foreach (var next in bytes) crc = BitOperations.Crc32C(crc, next);
        return crc;
    }
}
