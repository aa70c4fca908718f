namespace Holdfast.Runtime.Control.Time;

/// <summary>
/// Another node's wall clock and cluster time, as offsets from this node's monotonic clock. A report that has waited in a queue, or for a
/// paused process, shows both too early by the same amount. That delay is added back, or keys would expire early (docs/adr/0007).
/// </summary>
internal sealed class PeerClock
{
    /// <summary>A report is used for this long, and compared only with one that was sent at most this much earlier.</summary>
    private const long FreshMs = 10_000;

    // A delay that so many separate arrivals share is taken for drift. The reports that queued during one pause count once.
    private const int ArrivalsPerWindow = 4;
    private const long MinArrivalGapMs = 500;

    private long _sentMs;
    private long _arrivedMs;
    private long _countedMs;
    private long _uncorrectedUntilMs;
    private long _minDelayMs = long.MaxValue;
    private int _arrivals;

    public long WallOffsetMs { get; private set; }

    /// <summary>Null while that node doesn't know the cluster time.</summary>
    public long? ClusterOffsetMs { get; private set; }

    public bool IsFresh(long nowMs) => nowMs - _arrivedMs <= FreshMs;

    /// <summary>This node's clock was set back. The other's may follow, which would look like a delay.</summary>
    public void ExpectStepBack(long nowMs) => _uncorrectedUntilMs = nowMs + FreshMs;

    /// <summary>Takes a report, with a monotonic time that is not before its arrival.</summary>
    public void Add(long unixMs, long clusterMs, long nowMs)
    {
        long delayMs = clusterMs != 0 && ClusterOffsetMs is { } clusterOffsetMs && Math.Abs(unixMs - _sentMs) <= FreshMs
            && nowMs >= _uncorrectedUntilMs
            ? Math.Max(0, Math.Min(nowMs + WallOffsetMs - unixMs, nowMs + clusterOffsetMs - clusterMs))
            : 0;
        delayMs -= TakeDrift(delayMs, nowMs);
        (_sentMs, _arrivedMs) = (unixMs, nowMs);
        WallOffsetMs = unixMs + delayMs - nowMs;
        ClusterOffsetMs = clusterMs == 0 ? null : clusterMs + delayMs - nowMs;
    }

    private long TakeDrift(long delayMs, long nowMs)
    {
        long driftMs = _minDelayMs = Math.Min(_minDelayMs, delayMs);
        if (nowMs - _countedMs >= MinArrivalGapMs)
        {
            (_countedMs, _arrivals) = (nowMs, _arrivals + 1);
        }

        if (_arrivals < ArrivalsPerWindow)
        {
            return 0;
        }

        (_arrivals, _minDelayMs) = (0, long.MaxValue);
        return driftMs;
    }
}
