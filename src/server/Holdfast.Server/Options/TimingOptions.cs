namespace Holdfast.Server;

/// <summary>How quickly a node detects a failed leader. Nodes may have different values. The caller checks the ranges.</summary>
/// <param name="HeartbeatInterval">How often leaders send heartbeats.</param>
/// <param name="ElectionTimeout">The shortest election timeout.</param>
public sealed record TimingOptions(TimeSpan HeartbeatInterval, TimeSpan ElectionTimeout)
{
    /// <summary>The defaults. No node may have a shorter election timeout, since leases rely on it (docs/adr/0068).</summary>
    public static TimingOptions Default { get; } = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(300));
}
