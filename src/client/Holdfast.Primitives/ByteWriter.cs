using System.Buffers.Binary;
using System.Numerics;

namespace Holdfast.Primitives;

/// <summary>Writes little-endian fields one after another into a span that has room for them.</summary>
public ref struct ByteWriter(Span<byte> output)
{
    /// <summary>The most bytes that a varint takes.</summary>
    public const int MaxVarintSize = 10;

    private readonly Span<byte> _output = output;

    /// <summary>The bytes written.</summary>
    public int Written { get; private set; }

    /// <summary>The bytes that an unsigned number takes as a varint.</summary>
    public static int SizeOfVarint(ulong value) => (70 - BitOperations.LeadingZeroCount(value | 1)) / 7;

    /// <summary>A byte.</summary>
    public void Byte(byte value) => _output[Written++] = value;

    /// <summary>A u16.</summary>
    public void UInt16(ushort value) => BinaryPrimitives.WriteUInt16LittleEndian(Take(sizeof(ushort)), value);

    /// <summary>A u32.</summary>
    public void UInt32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Take(sizeof(uint)), value);

    /// <summary>A u64.</summary>
    public void UInt64(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Take(sizeof(ulong)), value);

    /// <summary>An unsigned number in 7 bits a byte, the lowest first, so that small ones are short.</summary>
    public void Varint(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            Byte((byte)(value | 0x80));
        }

        Byte((byte)value);
    }

    /// <summary>A signed number as a varint, those near zero short.</summary>
    public void SignedVarint(long value) => Varint(((ulong)value << 1) ^ (ulong)(value >> 63));

    /// <summary>Bytes as they are: who reads them knows how many.</summary>
    public void Bytes(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Take(bytes.Length));

    /// <summary>A u8 length and so many bytes.</summary>
    public void Bytes8(ReadOnlySpan<byte> bytes)
    {
        Byte(checked((byte)bytes.Length));
        Bytes(bytes);
    }

    /// <summary>A u16 length and so many bytes.</summary>
    public void Bytes16(ReadOnlySpan<byte> bytes)
    {
        UInt16(checked((ushort)bytes.Length));
        Bytes(bytes);
    }

    /// <summary>A u32 length and so many bytes.</summary>
    public void Bytes32(ReadOnlySpan<byte> bytes)
    {
        UInt32((uint)bytes.Length);
        Bytes(bytes);
    }

    private Span<byte> Take(int count)
    {
        Span<byte> taken = _output.Slice(Written, count);
        Written += count;
        return taken;
    }
}
