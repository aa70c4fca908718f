using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Metrics;

/// <summary>One span of the history: its steps are those of Unix time, so that all processes have the same.</summary>
/// <param name="name">What users call it.</param>
/// <param name="stepMs">The length of a step.</param>
internal sealed class LoadSeries(string name, long stepMs)
{
    private const int Points = 120;

    /// <summary>Until all nodes have told of it, a step that has just begun would show too little.</summary>
    private const long HeardAfterMs = 2_000;

    private readonly LoadPoint?[] _over = new LoadPoint?[Points];
    private readonly SortedDictionary<uint, NodeStep> _nodes = [];
    private readonly long[] _latencies = new long[LatencyCounts.BucketCount];
    private long _step;

    /// <summary>The length of a step.</summary>
    public long StepMicros => stepMs * 1_000;

    /// <summary>A node told what it did since its last report. When within a longer time than a step that was, nobody knows.</summary>
    public void Add(NodeId node, ReportedLoad load, long evicted, NodeReport report, long unixMs)
    {
        GoTo(unixMs / stepMs);
        if (load.Micros > StepMicros)
        {
            return;
        }

        NodeStep before = _nodes.GetValueOrDefault(node.Value);
        _nodes[node.Value] = new NodeStep(before.Reads + load.Reads, before.Writes + load.Writes, before.Evicted + evicted, before.Micros + load.Micros, report);
        for (int i = 0; i < _latencies.Length; i++)
        {
            _latencies[i] += load.Latencies[i];
        }
    }

    /// <summary>The span as it is now.</summary>
    public LoadSpan Look(long unixMs)
    {
        GoTo(unixMs / stepMs);
        long last = (unixMs - HeardAfterMs) / stepMs;
        var points = new LoadPoint?[Points];
        for (int i = 0; i < Points; i++)
        {
            long step = last - Points + 1 + i;
            points[i] = step == _step ? Sum() : step < 0 ? null : _over[step % Points];
        }

        return new LoadSpan(name, stepMs, DateTimeOffset.FromUnixTimeMilliseconds((last + 1) * stepMs), points);
    }

    private void GoTo(long step)
    {
        if (step <= _step)
        {
            return;
        }

        _over[_step % Points] = Sum();
        for (long passed = Math.Max(_step + 1, step - Points); passed < step; passed++)
        {
            _over[passed % Points] = null;
        }

        _step = step;
        _nodes.Clear();
        Array.Clear(_latencies);
    }

    /// <summary>What is known of the step that is under way; null when nothing is.</summary>
    private LoadPoint? Sum() => _nodes.Count == 0 ? null : new LoadPoint
    {
        Reads = _nodes.Values.Sum(node => node.Reads * 1e6 / node.Micros),
        Writes = _nodes.Values.Sum(node => node.Writes * 1e6 / node.Micros),
        P50Us = LatencyCounts.Buckets.Quantile(_latencies, 0.5),
        P99Us = LatencyCounts.Buckets.Quantile(_latencies, 0.99),
        MemoryBytes = _nodes.Values.Sum(node => node.Last.MemoryBytes),
        MaxMemoryBytes = _nodes.Values.All(node => node.Last.MaxMemoryBytes > 0) ? _nodes.Values.Sum(node => node.Last.MaxMemoryBytes) : 0,
        Evictions = _nodes.Values.Sum(node => node.Evicted * 1e6 / node.Micros),
        DiskUsedBytes = _nodes.Values.Sum(node => Math.Max(0, node.Last.DiskTotalBytes - node.Last.DiskFreeBytes)),
        DiskTotalBytes = _nodes.Values.Sum(node => node.Last.DiskTotalBytes),
        Nodes = [.. _nodes.Select(node => new NodeRate(node.Key, (float)((node.Value.Reads + node.Value.Writes) * 1e6 / node.Value.Micros)))],
    };

    /// <summary>What a node did in the step, and its last report.</summary>
    private readonly record struct NodeStep(long Reads, long Writes, long Evicted, long Micros, NodeReport Last);
}
