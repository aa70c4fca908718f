using System.Numerics;

namespace Holdfast.Primitives;

/// <summary>
/// Buckets to count numbers in that differ widely: each power of two has as many, of equal width, and small numbers have one each (HdrHistogram's).
/// </summary>
/// <param name="bits">A power of two has 2 to the power of this many.</param>
public readonly struct LogBuckets(int bits)
{
    /// <summary>The bucket of a number, which is not negative.</summary>
    public int IndexOf(long value)
    {
        int shift = Math.Max(0, BitOperations.Log2((ulong)value) - bits);
        return (shift << bits) + (int)(value >> shift);
    }

    /// <summary>The highest number of a bucket.</summary>
    public long HighestOf(int index)
    {
        int shift = Math.Max(0, (index >> bits) - 1);
        return ((long)(index - (shift << bits) + 1) << shift) - 1;
    }

    /// <summary>The highest number of the bucket that the share (0 to 1) of all does not exceed; null when there is none.</summary>
    public long? Quantile(ReadOnlySpan<long> counts, double share)
    {
        long count = 0;
        foreach (long each in counts)
        {
            count += each;
        }

        long wanted = Math.Clamp((long)Math.Ceiling(share * count), 1, Math.Max(1, count));
        for (int i = 0; i < counts.Length; i++)
        {
            wanted -= counts[i];
            if (wanted <= 0)
            {
                return HighestOf(i);
            }
        }

        return null;
    }
}
