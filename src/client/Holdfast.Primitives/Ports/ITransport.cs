namespace Holdfast.Primitives;

/// <summary>
/// The way to other nodes: frames, delivered at most once and in order within a lane while a connection lasts, or not at
/// all. The engine's thread alone calls it; nothing blocks. Incoming frames reach the engine as inputs.
/// </summary>
public interface ITransport
{
    /// <summary>The longest frame for <see cref="Send"/>, in bytes.</summary>
    const int MaxFrameBytes = 32 * 1024 * 1024;

    /// <summary>How many bytes senders that can wait should keep queued for one peer at most.</summary>
    long PeerBytes => long.MaxValue;

    /// <summary>Starts to keep connections to the node at <paramref name="address"/> (<c>host:port</c>), for ever.</summary>
    PeerHandle Open(string address);

    /// <summary>Ends what <see cref="Open"/> started.</summary>
    void Close(PeerHandle peer);

    /// <summary>
    /// Queues one frame. The bytes are copied before this returns. False when it was dropped at once because there is no
    /// connection or the lane's queue is full; true promises nothing.
    /// </summary>
    bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame);

    /// <summary>
    /// How many bytes wait to be sent on a lane's connection; the largest number while there is none. Who has a choice lets them go first:
    /// requests and their replies are not dropped for being many, so that nobody waits in vain for an answer.
    /// </summary>
    long Unsent(PeerHandle peer, TransportLane lane);

    /// <summary>
    /// Queues a frame of any size behind those on <see cref="TransportLane.Requests"/>, and takes over its memory. It travels in pieces,
    /// and later frames from <see cref="Send"/> may pass it.
    /// </summary>
    /// <param name="peer">The receiver.</param>
    /// <param name="head">The start of the frame.</param>
    /// <param name="rest">The bytes that follow, which may be in another array.</param>
    bool SendInPieces(PeerHandle peer, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest) =>
        Send(peer, TransportLane.Requests, (byte[])[.. head.Span, .. rest.Span]);

    /// <summary>The bytes from <see cref="SendInPieces"/> that other frames can still pass.</summary>
    long UnsentPieces(PeerHandle peer) => 0;

    /// <summary>
    /// Keeps a frame that was sent on the liveness lane, in place of the last one of its kind, to send it again while the engine has no turn for long;
    /// with an empty frame there is nothing to say any more. It has to bear that a frame comes twice, and late.
    /// </summary>
    void Keep(PeerHandle peer, LifeSign sign, ReadOnlySpan<byte> frame)
    {
        // What has no thread beside the engine's has nobody to send it.
    }

    /// <summary>The engine is advancing within a long turn, so the frames from <see cref="Keep"/> are repeated for longer.</summary>
    void RenewLifeSigns()
    {
        // Nothing is repeated without a second thread.
    }
}

/// <summary>What tells another node that this one lives.</summary>
public enum LifeSign : byte
{
    /// <summary>The heartbeats of the groups led here.</summary>
    Heartbeat,

    /// <summary>The answer to the other node's.</summary>
    Answer,

    /// <summary>An entry that takes long to apply is advancing.</summary>
    Progress,
}

/// <summary>A peer that <see cref="ITransport.Open"/> was called for.</summary>
public readonly record struct PeerHandle(int Value);

/// <summary>
/// What a node sends to another, by what may wait for what: bulk never delays the others, and nothing delays liveness. A frame says
/// itself what it is, so the lane is not told to who receives it.
/// </summary>
public enum TransportLane : byte
{
    /// <summary>Heartbeats, votes, read confirmations and their answers.</summary>
    Liveness,

    /// <summary>Entries and their acknowledgements.</summary>
    Entries,

    /// <summary>Forwarded requests and their replies.</summary>
    Requests,

    /// <summary>Snapshots.</summary>
    Bulk,
}
