using Holdfast.Primitives;

namespace Holdfast.EtcdWatch;

/// <summary>The limits of a <see cref="WatchHub"/>. Sizes are estimates of heap memory, including the objects around events.</summary>
public sealed record WatchOptions
{
    /// <summary>The most watchers of all streams. Further ones are refused.</summary>
    public int MaxWatchers { get; init; } = 100_000;

    /// <summary>The size at which a response ends. Only a single revision, or with fragments a single event, makes it larger.</summary>
    public int ResponseBytes { get; init; } = 512 * 1024;

    /// <summary>The backlog of a stream at which its watchers leave the feed, to read the history at the client's pace.</summary>
    public int StreamBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>The backlog of all streams. An event that several streams share counts once.</summary>
    public long TotalBytes { get; init; } = 128L * 1024 * 1024;

    /// <summary>The largest revision for a watcher without fragments. One stream at a time may pass the other limits by it.</summary>
    public long RevisionBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>The most concurrent reads of the history.</summary>
    public int MaxReads { get; init; } = 8;

    /// <summary>The fewest watchers that read the history together.</summary>
    public int MinSharedWatchers { get; init; } = 8;

    /// <summary>How often watchers start to read the history. Those that arrive in between can share their reads.</summary>
    public int AdmissionIntervalMs { get; init; } = 100;

    /// <summary>How long a client may take no response before its stream is ended, if other streams need the memory.</summary>
    public int StallMs { get; init; } = 5000;

    /// <summary>How long a watcher with <see cref="WatchSpec.NotifiesProgress"/> is quiet before it gets a notification.</summary>
    public int ProgressIntervalMs { get; init; } = 5000;

    /// <summary>How long calls must fail before the streams that require a leader end.</summary>
    public int NoLeaderMs { get; init; } = 3000;

#if SHIPPING
    internal PlantedBugs Bugs { get; } = PlantedBugs.None;
#else
    /// <summary>The bugs that the simulator plants.</summary>
    public PlantedBugs Bugs { get; init; } = PlantedBugs.None;
#endif
}
