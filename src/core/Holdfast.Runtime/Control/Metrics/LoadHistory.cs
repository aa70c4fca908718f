using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Metrics;

/// <summary>
/// What the nodes of a cluster had to do, as they told it each second. Each process keeps it for itself, so that what a node did before it died is known
/// wherever one asks.
/// </summary>
/// <param name="unixOffsetMs">Added to the engine's time in ms, this gives Unix time.</param>
internal sealed class LoadHistory(long unixOffsetMs)
{
    /// <summary>A report that follows another sooner says too little by itself; the next one says it too.</summary>
    private const long LeastMicros = 900_000;

    private readonly Dictionary<uint, Last> _last = [];
    private readonly ReportedLoad _heard = new();
    private readonly LoadSeries[] _series = [new("15m", stepMs: 7_500), new("6h", stepMs: 180_000), new("7d", stepMs: 5_040_000)];
    private IReadOnlyList<LoadSpan> _spans = [];
    private long _spansMicros = long.MinValue;

    /// <summary>A node told what it was asked. This node tells itself, too.</summary>
    public void Hear(NodeId node, NodeReport report, long nowMicros)
    {
        if (report.Load is not { } load)
        {
            return;
        }

        if (!_last.TryGetValue(node.Value, out Last last))
        {
            // What it did before it was heard first may have been long ago.
            ForgetSilent(nowMicros);
            _last.Add(node.Value, new Last(load, report.EvictedKeys, nowMicros, null));
            return;
        }

        NodeLoad before = last.Load;
        bool isSameStart = before.BeganUs == load.BeganUs;
        if (load.ToldUs < (isSameStart ? before.ToldUs : load.BeganUs) + LeastMicros)
        {
            return;
        }

        _heard.Read(load, isSameStart ? before : null);
        long evicted = report.EvictedKeys - (isSameStart ? last.EvictedKeys : 0);
        _last[node.Value] = new Last(load, report.EvictedKeys, nowMicros, _heard.Traffic);
        foreach (LoadSeries series in _series)
        {
            series.Add(node, _heard, evicted, report, UnixMsOf(nowMicros));
        }
    }

    /// <summary>How many reads and writes a second a node was last asked for; null when that isn't known.</summary>
    public double? RateOf(uint node) => _last.GetValueOrDefault(node).Traffic?.Total;

    /// <summary>The traffic that a node last reported; all zeros if that isn't known.</summary>
    public TrafficSample TrafficOf(uint node) => _last.GetValueOrDefault(node).Traffic ?? default;

    /// <summary>All spans, from the shortest on. They change once a second at most.</summary>
    public IReadOnlyList<LoadSpan> Look(long nowMicros)
    {
        if (nowMicros - LeastMicros >= _spansMicros)
        {
            _spansMicros = nowMicros;
            _spans = [.. _series.Select(series => series.Look(UnixMsOf(nowMicros)))];
        }

        return _spans;
    }

    /// <summary>Nodes come and go. What one did since a time that is longer ago than any step would not count.</summary>
    private void ForgetSilent(long nowMicros)
    {
        foreach (uint node in _last.Keys.Where(node => nowMicros - _last[node].HeardMicros > _series[^1].StepMicros).ToArray())
        {
            _last.Remove(node);
        }
    }

    private long UnixMsOf(long nowMicros) => (nowMicros / 1_000) + unixOffsetMs;

    /// <summary>A node's last report, and its traffic since the one before.</summary>
    private readonly record struct Last(NodeLoad Load, long EvictedKeys, long HeardMicros, TrafficSample? Traffic);
}
