using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Holdfast.Primitives;

/// <summary>
/// Reads little-endian fields one after another, in place. Past the end it gives zeros and <see cref="Failed"/> stays set, so that a decoder
/// checks once, at its end.
/// </summary>
public ref struct ByteReader(ReadOnlySpan<byte> source)
{
    private ReadOnlySpan<byte> _rest = source;

    /// <summary>Whether the bytes ended too early, or a varint was too long.</summary>
    public bool Failed { get; private set; }

    /// <summary>Whether all was read.</summary>
    public readonly bool IsAtEnd => _rest.IsEmpty;

    /// <summary>The bytes not read yet.</summary>
    public readonly int Remaining => _rest.Length;

    /// <summary>A byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte Byte() => TryTake(sizeof(byte), out ReadOnlySpan<byte> bytes) ? bytes[0] : (byte)0;

    /// <summary>A u16.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ushort UInt16() => TryTake(sizeof(ushort), out ReadOnlySpan<byte> bytes) ? BinaryPrimitives.ReadUInt16LittleEndian(bytes) : (ushort)0;

    /// <summary>A u32.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public uint UInt32() => TryTake(sizeof(uint), out ReadOnlySpan<byte> bytes) ? BinaryPrimitives.ReadUInt32LittleEndian(bytes) : 0;

    /// <summary>A u64.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong UInt64() => TryTake(sizeof(ulong), out ReadOnlySpan<byte> bytes) ? BinaryPrimitives.ReadUInt64LittleEndian(bytes) : 0;

    /// <summary>An unsigned number in 7 bits a byte, the lowest first.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong Varint() => Byte() is var first && first < 0x80 ? first : RestOfVarint(first);

    /// <summary>A signed number, as <see cref="ByteWriter.SignedVarint"/> writes it.</summary>
    public long SignedVarint()
    {
        ulong value = Varint();
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    /// <summary>So many bytes.</summary>
    public ReadOnlySpan<byte> Bytes(ulong count) => TryTake(count, out ReadOnlySpan<byte> bytes) ? bytes : default;

    /// <summary>A u8 length and so many bytes.</summary>
    public ReadOnlySpan<byte> Bytes8() => Bytes(Byte());

    /// <summary>A u16 length and so many bytes.</summary>
    public ReadOnlySpan<byte> Bytes16() => Bytes(UInt16());

    /// <summary>A u32 length and so many bytes.</summary>
    public ReadOnlySpan<byte> Bytes32() => Bytes(UInt32());

    private ulong RestOfVarint(byte first)
    {
        ulong value = first & 0x7FUL;
        for (int shift = 7; shift < 64; shift += 7)
        {
            byte next = Byte();
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value;
            }
        }

        Failed = true;
        return 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryTake(ulong count, out ReadOnlySpan<byte> taken)
    {
        if (Failed || count > (uint)_rest.Length)
        {
            Failed = true;
            taken = default;
            return false;
        }

        taken = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return true;
    }
}
