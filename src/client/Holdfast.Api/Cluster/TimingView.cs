namespace Holdfast.Api;

/// <summary>The timing of the node that made a view.</summary>
/// <param name="ElectionTimeout">The longest among its engines.</param>
/// <param name="RoundTrips">To the other nodes that are up, once they are measured.</param>
public sealed record TimingView(ElectionTimeoutView ElectionTimeout, IReadOnlyList<RoundTripView> RoundTrips)
{
    /// <summary>For each other node: the times of all probes that returned, and the number of probes sent while it was down.</summary>
    public IReadOnlyList<(uint Node, LatencyCounts RoundTrips, long Failures)> Probes { get; init; } = [];
}

/// <summary>The shortest election timeout that is in effect.</summary>
/// <param name="Milliseconds">The timeout.</param>
/// <param name="Reason">Why it last changed, to follow "because"; null if it never has.</param>
public readonly record struct ElectionTimeoutView(int Milliseconds, string? Reason);

/// <summary>The recent round-trip time to another node.</summary>
/// <param name="Node">That node.</param>
/// <param name="Micros">The time.</param>
public readonly record struct RoundTripView(uint Node, long Micros);
