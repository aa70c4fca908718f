using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>The settings of a <see cref="PeerTransport"/>.</summary>
public sealed record PeerTransportOptions
{
    /// <summary>The largest frame, in bytes, that is sent or accepted.</summary>
    public const int MaxFrameBytes = ITransport.MaxFrameBytes;

    /// <summary>The first wait before connecting again, in microseconds; it doubles with each failure.</summary>
    public long BackoffMinMicros { get; init; } = 50_000;

    /// <summary>The longest wait before connecting again, in microseconds.</summary>
    public long BackoffMaxMicros { get; init; } = 1_000_000;

    /// <summary>The cluster's secret; null when it has none.</summary>
    public ClusterSecret? Secret { get; init; }

    /// <summary>How to speak TLS; null never does.</summary>
    public TlsSettings? Tls { get; init; }

    /// <summary>How long one attempt to connect may take, proofs included, in microseconds.</summary>
    public long ConnectTimeoutMicros { get; init; } = 2_000_000;

    /// <summary>How often the engine renews the frames that it keeps as signs of life, in microseconds.</summary>
    public long HeartbeatMicros { get; init; } = 50_000;

    /// <summary>
    /// How many bytes may wait on a lane's connection before a frame of that lane is dropped, and its sender told so. A frame is
    /// always taken by an empty queue. Requests and replies are never dropped for that: who sends them looks how much waits.
    /// </summary>
    public Func<TransportLane, long> QueueBytes { get; init; } = DefaultQueueBytes;

    /// <summary>A peer's part of the node's budget (<see cref="ITransport.PeerBytes"/>). It also caps <see cref="QueueBytes"/>.</summary>
    public long PeerBytes { get; init; } = long.MaxValue / 8;

    /// <summary>The bytes that may wait on a connection before a frame of this lane is dropped.</summary>
    internal long MaxQueuedBytes(TransportLane lane) =>
        lane == TransportLane.Requests ? QueueBytes(lane) : Math.Min(QueueBytes(lane), 4 * PeerBytes);

    private static long DefaultQueueBytes(TransportLane lane) => lane switch
    {
        TransportLane.Liveness => 1L << 20,
        TransportLane.Entries => 64L << 20,
        TransportLane.Requests => long.MaxValue,
        TransportLane.Bulk => 64L << 20,
        _ => throw Invariant.Unreachable("every lane has a bound"),
    };
}
