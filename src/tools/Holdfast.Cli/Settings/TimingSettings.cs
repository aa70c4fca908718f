using System.Globalization;
using Holdfast.Cli.Hosting;
using Holdfast.Server;

namespace Holdfast.Cli.Settings;

/// <summary>The settings that decide how quickly a failed leader is replaced.</summary>
internal static class TimingSettings
{
    /// <summary>Raft's timers count in ticks of this length.</summary>
    private const int TickMs = 10;

    /// <summary>So that one late heartbeat doesn't start an election.</summary>
    private const int HeartbeatsPerTimeout = 3;

    private static readonly Setting<TimeSpan> HeartbeatInterval = new(
        "heartbeat-interval",
        new(Subject.Cluster, "time", "How often leaders send heartbeats, 10ms to 1s and at most a third of --election-timeout", "50ms"),
        TimingOptions.Default.HeartbeatInterval, Between(TimeSpan.FromMilliseconds(TickMs), TimeSpan.FromSeconds(1)),
        "a duration from 10ms to 1s in steps of 10ms, such as 100ms");

    private static readonly Setting<TimeSpan> ElectionTimeout = new(
        "election-timeout",
        new(
            Subject.Cluster, "time",
            "Shortest time without a heartbeat before an election, 300ms to 10s. The node raises it while the cluster is slow.",
            "300ms"),
        TimingOptions.Default.ElectionTimeout, Between(TimingOptions.Default.ElectionTimeout, TimeSpan.FromSeconds(10)),
        "a duration from 300ms to 10s in steps of 10ms, such as 1s; lease reads on other nodes rely on at least 300ms");

    public static IReadOnlyList<Setting> All { get; } = [HeartbeatInterval, ElectionTimeout];

    /// <exception cref="UsageException">A setting can't be read, or contradicts the other.</exception>
    public static TimingOptions Options(SettingSources sources)
    {
        var options = new TimingOptions(HeartbeatInterval.In(sources), ElectionTimeout.In(sources));
        (double heartbeatMs, double timeoutMs) = (options.HeartbeatInterval.TotalMilliseconds, options.ElectionTimeout.TotalMilliseconds);
        return timeoutMs >= HeartbeatsPerTimeout * heartbeatMs
            ? options
            : throw new UsageException(string.Create(
                CultureInfo.InvariantCulture,
                $"--heartbeat-interval {heartbeatMs}ms is more than a third of --election-timeout {timeoutMs}ms; shorten the interval, "
                + $"or raise --election-timeout to at least {HeartbeatsPerTimeout * heartbeatMs}ms on all nodes"));
    }

    private static SettingParser<TimeSpan> Between(TimeSpan min, TimeSpan max) => (string text, out TimeSpan value) =>
        Parsers.Duration(text, out value) && value >= min && value <= max && value.Milliseconds % TickMs == 0;
}
