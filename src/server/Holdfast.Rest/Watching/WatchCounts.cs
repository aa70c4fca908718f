namespace Holdfast.Rest.Watching;

/// <summary>What a node counts of its watchers. Thread-safe.</summary>
internal sealed class WatchCounts
{
    private int _watchers;
    private long _events;
    private long _fallenBehind;
    private long _gaps;

    /// <summary>The watchers that are connected.</summary>
    public int Watchers => Volatile.Read(ref _watchers);

    /// <summary>The changes that were written to watchers.</summary>
    public long Events => Interlocked.Read(ref _events);

    /// <summary>How often a watcher had more to take than its queue holds, and went back to the history.</summary>
    public long FallenBehind => Interlocked.Read(ref _fallenBehind);

    /// <summary>The gaps that were written to watchers.</summary>
    public long Gaps => Interlocked.Read(ref _gaps);

    /// <summary>A watcher came (1) or went (-1).</summary>
    public void CountWatchers(int by) => Interlocked.Add(ref _watchers, by);

    /// <summary>A change was written to a watcher.</summary>
    public void CountEvent() => Interlocked.Increment(ref _events);

    /// <summary>A watcher had more to take than its queue holds.</summary>
    public void CountFallenBehind() => Interlocked.Increment(ref _fallenBehind);

    /// <summary>A gap was written to a watcher.</summary>
    public void CountGap() => Interlocked.Increment(ref _gaps);
}
