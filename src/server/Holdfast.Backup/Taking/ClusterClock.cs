using Holdfast.Api;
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

    /// <inheritdoc cref="DeadlineReader"/>
    /// <remarks>During an upgrade, a leader may not send the time of its listing. The deadline is then late by the reply's delay.</remarks>
    public ulong DeadlineOf(in PageItem pair, in Reply listing) => pair.TimeToLiveMs == 0 ? 0
        : listing.TimeToLiveMs != 0 ? listing.TimeToLiveMs + pair.TimeToLiveMs
        : (ulong)(Local.GetUtcNow().ToUnixTimeMilliseconds() + AheadMs) + pair.TimeToLiveMs;
}
