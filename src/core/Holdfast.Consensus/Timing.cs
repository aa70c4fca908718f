namespace Holdfast.Consensus;

/// <summary>
/// How a node departs from the timing of a local network. Nodes may disagree on it, so safety never depends on it (docs/adr/0068).
/// </summary>
/// <param name="ExtraElectionTicks">Added to <see cref="RaftOptions.ElectionTicksMin"/>. Longer timeouts grow in proportion.</param>
/// <param name="RoundTripMicros">The measured round-trip time to other nodes.</param>
public readonly record struct Timing(int ExtraElectionTicks, long RoundTripMicros)
{
    private const long SlowMicros = 8_000;

    /// <summary>This makes 4 MiB of a partition's window, which is also the largest socket buffer that Linux allows by default.</summary>
    private const int MaxWindowScale = 4;

    /// <summary>Whether a round trip costs so much that it pays to send more messages in order to save one.</summary>
    public bool IsSlow => RoundTripMicros >= SlowMicros;

    /// <summary>The factor for limits on the data in flight, since a slower link needs more of it for the same throughput.</summary>
    public int WindowScale => IsSlow ? (int)Math.Min(1 + (RoundTripMicros / SlowMicros), MaxWindowScale) : 1;

    /// <summary>The shortest recent round trip. Unlike <see cref="RoundTripMicros"/>, it doesn't grow with the load.</summary>
    public long IdleRoundTripMicros { get; init; }

    /// <summary>As <see cref="WindowScale"/>, for bulk data, of which more in flight would only lengthen a busy node's queues.</summary>
    public int BulkWindowScale => (this with { RoundTripMicros = IdleRoundTripMicros }).WindowScale;

    /// <summary><see cref="ExtraElectionTicks"/> in µs.</summary>
    public long ExtraElectionMicros => ExtraElectionTicks * RaftOptions.TickMicros;

    /// <summary>Extends a timeout that suits a local network by a number of round trips.</summary>
    public long Extend(long micros, int roundTrips) => micros + (roundTrips * RoundTripMicros);
}
