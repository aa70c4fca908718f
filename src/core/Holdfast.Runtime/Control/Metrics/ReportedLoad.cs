using Google.Protobuf.Collections;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Metrics;

/// <summary>The requests that a node served between two of its reports.</summary>
internal sealed class ReportedLoad
{
    private readonly long[] _latencies = new long[LatencyCounts.BucketCount];

    /// <summary>How long that was, by the node's clock.</summary>
    public long Micros { get; private set; }

    /// <summary>How many reads there were.</summary>
    public long Reads { get; private set; }

    /// <summary>How many writes.</summary>
    public long Writes { get; private set; }

    /// <summary>How long they took, by <see cref="LatencyCounts.Buckets"/>.</summary>
    public ReadOnlySpan<long> Latencies => _latencies;

    /// <summary>Reads and writes a second.</summary>
    public double Rate => PerSecond(Reads + Writes);

    /// <summary>The node's part of the traffic that decides where leaders are placed.</summary>
    public TrafficSample Traffic { get; private set; }

    /// <summary>Puts it into a report.</summary>
    public static NodeLoad Tell(RequestCounts counts, long beganMicros, long nowMicros)
    {
        var load = new NodeLoad
        {
            BeganUs = (ulong)beganMicros,
            ToldUs = (ulong)nowMicros,
            Spanning = (ulong)counts.Spanning,
            Directed = (ulong)counts.Directed,
        };
        Write(counts.Reads.Counts, load.Reads);
        Write(counts.Writes.Counts, load.Writes);
        return load;
    }

    /// <summary>Reads what came between two reports; without an earlier one of the same start, what came since that.</summary>
    public void Read(NodeLoad load, NodeLoad? before)
    {
        Micros = (long)(load.ToldUs - (before?.ToldUs ?? load.BeganUs));
        Array.Clear(_latencies);
        Reads = Read(load.Reads, before?.Reads);
        Writes = Read(load.Writes, before?.Writes);
        Traffic = new TrafficSample(
            Rate, PerSecond(load.Spanning - (before?.Spanning ?? 0)), PerSecond(load.Directed - (before?.Directed ?? 0)));
    }

    private double PerSecond(double count) => count * 1e6 / Micros;

    private static void Write(ReadOnlySpan<long> counts, RepeatedField<ulong> told)
    {
        foreach (long count in counts[..(counts.LastIndexOfAnyExcept(0) + 1)])
        {
            told.Add((ulong)count);
        }
    }

    private long Read(RepeatedField<ulong> told, RepeatedField<ulong>? before)
    {
        long sum = 0;
        for (int i = 0; i < Math.Min(told.Count, _latencies.Length); i++)
        {
            long count = (long)(told[i] - (i < before?.Count ? before[i] : 0));
            _latencies[i] += count;
            sum += count;
        }

        return sum;
    }
}
