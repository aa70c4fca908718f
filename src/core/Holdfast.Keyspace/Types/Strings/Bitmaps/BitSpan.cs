using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>The operations of BITOP.</summary>
internal enum BitOperation
{
    And,
    Or,
    Xor,
    OnlyFirst,
    OnlySecond,

    /// <summary>Inverts the second value and ignores the first.</summary>
    Not,
}

/// <summary>Operations on the bits of a value. Bit 0 is the highest bit of the first byte.</summary>
internal static class BitSpan
{
    /// <summary>A field of 64 bits may begin at the last bit of a byte.</summary>
    public const int MaxFieldBytes = 9;

    /// <summary>The number of bits that are 1.</summary>
    public static long Count(ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(value);
        long count = 0;
        foreach (ulong word in words)
        {
            count += BitOperations.PopCount(word);
        }

        foreach (byte rest in value[(words.Length * sizeof(ulong))..])
        {
            count += BitOperations.PopCount(rest);
        }

        return count;
    }

    /// <summary>Combines a value with another one of at most its length, which counts as padded with zeros.</summary>
    public static void Combine(BitOperation operation, Span<byte> into, ReadOnlySpan<byte> with)
    {
        Span<Vector<byte>> wide = MemoryMarshal.Cast<byte, Vector<byte>>(into[..with.Length]);
        ReadOnlySpan<Vector<byte>> wideWith = MemoryMarshal.Cast<byte, Vector<byte>>(with);
        for (int i = 0; i < wide.Length; i++)
        {
            wide[i] = Combine(operation, wide[i], wideWith[i]);
        }

        for (int i = wide.Length * Vector<byte>.Count; i < with.Length; i++)
        {
            into[i] = Combine(operation, Vector.Create(into[i]), Vector.Create(with[i]))[0];
        }

        if (operation == BitOperation.And)
        {
            into[with.Length..].Clear();
        }
    }

    /// <summary>Adds the bits of a value to those that were seen at least once, and at least twice.</summary>
    public static void AddCounting(Span<byte> seen, Span<byte> seenTwice, ReadOnlySpan<byte> value)
    {
        Span<byte> buffer = stackalloc byte[4096];
        for (int at = 0; at < value.Length; at += buffer.Length)
        {
            Span<byte> repeated = buffer[..Math.Min(buffer.Length, value.Length - at)];
            value.Slice(at, repeated.Length).CopyTo(repeated);
            Combine(BitOperation.And, repeated, seen.Slice(at, repeated.Length));
            Combine(BitOperation.Or, seenTwice[at..], repeated);
        }

        Combine(BitOperation.Or, seen, value);
    }

    /// <summary>The number of bits of a range that are 1.</summary>
    public static long Count(ReadOnlySpan<byte> value, in BitRange range)
    {
        if (range.IsEmpty)
        {
            return 0;
        }

        int first = (int)(range.First >> 3);
        int last = (int)(range.Last >> 3);
        int before = value[first] >> (8 - (int)(range.First & 7));
        int after = value[last] & (0x7F >> (int)(range.Last & 7));
        return Count(value[first..(last + 1)]) - BitOperations.PopCount((uint)before) - BitOperations.PopCount((uint)after);
    }

    /// <summary>The first bit of a range that is 1, or that is 0; -1 if there is none.</summary>
    public static long Find(ReadOnlySpan<byte> value, bool one, in BitRange range)
    {
        if (range.IsEmpty)
        {
            return -1;
        }

        byte other = one ? (byte)0 : (byte)0xFF;
        int at = (int)(range.First >> 3);
        int wanted = (value[at] ^ other) & (0xFF >> (int)(range.First & 7));
        if (wanted == 0)
        {
            int next = value[(at + 1)..((int)(range.Last >> 3) + 1)].IndexOfAnyExcept(other);
            if (next < 0)
            {
                return -1;
            }

            at += 1 + next;
            wanted = value[at] ^ other;
        }

        long found = (at * 8L) + BitOperations.LeadingZeroCount((uint)wanted << 24);
        return found <= range.Last ? found : -1;
    }

    /// <summary>The unsigned number of up to 64 bits at an offset. Bits after the end are 0.</summary>
    public static ulong Read(ReadOnlySpan<byte> value, long offset, int bits)
    {
        long at = offset >> 3;
        return at >= value.Length ? 0 : (ulong)((Window(value, (int)at) << (int)(offset & 7)) >> (128 - bits));
    }

    /// <summary>Writes the low bits of a number, up to 64, at an offset. The value must be long enough.</summary>
    public static void Write(Span<byte> value, long offset, int bits, ulong number)
    {
        int at = (int)(offset >> 3);
        int shift = 128 - bits - (int)(offset & 7);
        UInt128 mask = ((UInt128.One << bits) - 1) << shift;
        UInt128 window = (Window(value, at) & ~mask) | (((UInt128)number << shift) & mask);
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, window);
        bytes[..Math.Min(MaxFieldBytes, value.Length - at)].CopyTo(value[at..]);
    }

    private static Vector<byte> Combine(BitOperation operation, Vector<byte> left, Vector<byte> right) => operation switch
    {
        BitOperation.And => left & right,
        BitOperation.Or => left | right,
        BitOperation.Xor => left ^ right,
        BitOperation.OnlyFirst => left & ~right,
        BitOperation.OnlySecond => ~left & right,
        _ => ~right,
    };

    private static UInt128 Window(ReadOnlySpan<byte> value, int at)
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes.Clear();
        value.Slice(at, Math.Min(MaxFieldBytes, value.Length - at)).CopyTo(bytes);
        return BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }
}
