using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Taking;

/// <summary>Converts the times to live in a listing to deadlines by the cluster's own time.</summary>
/// <param name="Local">This node's clock.</param>
/// <param name="AheadMs">How far the cluster's time is ahead of it.</param>
internal readonly record struct ClusterClock(TimeProvider Local, long AheadMs)
{
    /// <summary>The clock as a moment with <see cref="Moment.ClusterMs"/> shows it.</summary>
    public static ClusterClock At(Moment moment, TimeProvider local) =>
        new(local, (long)moment.ClusterMs - moment.Time.ToUnixTimeMilliseconds());

    /// <summary>The deadline in ms since the Unix epoch; zero for a key that doesn't expire.</summary>
    public ulong DeadlineOf(ulong timeToLiveMs) =>
        timeToLiveMs == 0 ? 0 : (ulong)(Local.GetUtcNow().ToUnixTimeMilliseconds() + AheadMs) + timeToLiveMs;
}
