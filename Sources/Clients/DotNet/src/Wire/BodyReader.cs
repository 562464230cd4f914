using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;

namespace Kho.Wire;

/// <summary>Reads the notation of the protocol's section 2. Malformed input throws BAD_BODY.</summary>
internal sealed class BodyReader(ReadOnlyMemory<byte> bytes)
{
    private int _offset;

    public int Remaining => bytes.Length - _offset;

    public bool HasMore => Remaining > 0;

    /// <summary>Returns a slice, without copying it.</summary>
    public ReadOnlyMemory<byte> Take(long count)
    {
        if (count < 0 || count > Remaining) throw Errors.Broken("a body ends early");
        var slice = bytes.Slice(_offset, (int)count);
        _offset += slice.Length;
        return slice;
    }

    public byte U8() => Take(1).Span[0];

    public ushort U16() => BinaryPrimitives.ReadUInt16BigEndian(Take(2).Span);

    public uint U32() => (uint)I32();

    public int I32() => BinaryPrimitives.ReadInt32BigEndian(Take(4).Span);

    public long I64() => BinaryPrimitives.ReadInt64BigEndian(Take(8).Span);

    public bool Bool() => U8(0, 1) == 1;

    public byte U8(byte first, byte last) => (byte)InRange(U8(), first, last);

    public ReadOnlyMemory<byte> Bytes16() => Take(U16());

    public ReadOnlyMemory<byte> Bytes32() => Take(U32());

    public string String16() => Decode(Bytes16());

    /// <summary>Reads a list. It refuses a count that the remaining bytes cannot hold, before it allocates.</summary>
    public T[] List<T>(uint count, int elementBytesMin, Func<BodyReader, T> read)
    {
        if (count > Remaining / elementBytesMin) throw Errors.Broken("a count exceeds its body");
        var elements = new T[count];
        for (var index = 0; index < elements.Length; index++) elements[index] = read(this);
        return elements;
    }

    /// <summary>Reads a list with a 16-bit count, which is empty if the body ends before it.</summary>
    public T[] OptionalList<T>(int elementBytesMin, Func<BodyReader, T> read) =>
        HasMore ? List(U16(), elementBytesMin, read) : [];

    public static string Decode(ReadOnlyMemory<byte> text) =>
        Utf8.IsValid(text.Span) ? Encoding.UTF8.GetString(text.Span) : throw Errors.Broken("a text is not UTF-8");

    public static long InRange(long number, long first, long last) =>
        number >= first && number <= last ? number : throw Errors.Broken("a number is outside its range");
}
