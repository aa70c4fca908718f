using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>The first 16 bytes of an item, so that most comparisons with it need not look at it. What a shorter one lacks is zero.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly struct ItemPrefix(ulong high, ulong low)
{
    public const int Size = 2 * sizeof(ulong);

    private readonly ulong _high = high;
    private readonly ulong _low = low;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ItemPrefix Of(ReadOnlySpan<byte> item)
    {
        if (item.Length <= sizeof(ulong))
        {
            return new ItemPrefix(Pad(item), 0);
        }

        // In a short item the two reads overlap, and the shift drops the repeated bytes.
        int length = Math.Min(item.Length, Size);
        return new ItemPrefix(
            BinaryPrimitives.ReadUInt64BigEndian(item),
            BinaryPrimitives.ReadUInt64BigEndian(item.Slice(length - sizeof(ulong), sizeof(ulong))) << (8 * (Size - length)));
    }

    /// <summary>A mask for <see cref="Compare"/> that keeps so many bytes.</summary>
    public static ItemPrefix Mask(int bytes) => new(HighBytes(bytes), HighBytes(bytes - sizeof(ulong)));

    /// <summary>Compares it with the masked bytes of another prefix.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Compare(in ItemPrefix other, in ItemPrefix mask)
    {
        (ulong otherHigh, ulong otherLow) = (other._high & mask._high, other._low & mask._low);
        return _high < otherHigh ? -1 : _high > otherHigh ? 1 : _low < otherLow ? -1 : _low > otherLow ? 1 : 0;
    }

    private static ulong HighBytes(int count) => count >= sizeof(ulong) ? ulong.MaxValue : ~(ulong.MaxValue >> (8 * Math.Max(count, 0)));

    private static ulong Pad(ReadOnlySpan<byte> item)
    {
        ulong padded = 0;
        foreach (byte next in item)
        {
            padded = (padded << 8) | next;
        }

        return padded << (8 * (sizeof(ulong) - item.Length));
    }
}
