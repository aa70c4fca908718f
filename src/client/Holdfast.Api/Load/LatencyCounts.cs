using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>How long things took, counted in <see cref="Buckets"/> of microseconds. One thread writes, any may read.</summary>
public sealed class LatencyCounts
{
    /// <summary>What takes longer counts as this: 67 s.</summary>
    public const long LongestMicros = (1L << 26) - 1;

    private readonly long[] _counts = new long[BucketCount];

    /// <summary>Four buckets to a power of two: what is read from them is at most a quarter too high.</summary>
    public static LogBuckets Buckets => new(bits: 2);

    /// <summary>How many buckets there are.</summary>
    public static int BucketCount { get; } = Buckets.IndexOf(LongestMicros) + 1;

    /// <summary>How many there were in each bucket.</summary>
    public ReadOnlySpan<long> Counts => _counts;

    /// <summary>How long they took together, in µs.</summary>
    public long SumMicros { get; private set; }

    /// <summary>What a share of them took at most, in µs, as far as the buckets tell; zero where there were none.</summary>
    public long Percentile(double share)
    {
        long total = 0;
        foreach (long count in _counts)
        {
            total += count;
        }

        long left = Math.Max(1, (long)Math.Ceiling(total * share));
        for (int i = 0; i < _counts.Length; i++)
        {
            left -= _counts[i];
            if (left <= 0)
            {
                return Buckets.HighestOf(i);
            }
        }

        return 0;
    }

    /// <summary>Counts one.</summary>
    public void Add(long micros)
    {
        long counted = Math.Clamp(micros, 0, LongestMicros);
        _counts[Buckets.IndexOf(counted)]++;
        SumMicros += counted;
    }

    /// <summary>All that several have counted.</summary>
    public static LatencyCounts Sum(IEnumerable<LatencyCounts> parts)
    {
        var sum = new LatencyCounts();
        foreach (LatencyCounts part in parts)
        {
            sum.SumMicros += part.SumMicros;
            for (int i = 0; i < BucketCount; i++)
            {
                sum._counts[i] += part._counts[i];
            }
        }

        return sum;
    }
}
