using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>A forwarded request without a final reply: in flight, waiting for a retry, or parked. Instances are reused.</summary>
internal sealed class Forwarded
{
    /// <summary>The request.</summary>
    public PendingRequest Request { get; private set; }

    /// <summary>Its partition's lane.</summary>
    public ForwardLane Lane { get; private set; } = null!;

    /// <summary>How it is sent.</summary>
    public ForwardKind Kind { get; set; }

    /// <summary>Its position among all forwarded requests; zero before the first attempt.</summary>
    public ulong Order { get; set; }

    /// <summary>The id of the attempt in flight; zero when there is none.</summary>
    public ulong AttemptId { get; set; }

    /// <summary>Which of its lane's rounds of retries sent it last; zero for a first attempt.</summary>
    public int Retry { get; set; }

    /// <summary>Where it was sent last.</summary>
    public NodeId To { get; set; }

    /// <summary>When it was sent first, in the engine's time.</summary>
    public long SentMicros { get; set; }

    /// <summary>When a leader first reported it as applied, if its reply is being delayed.</summary>
    public long? AppliedMicros { get; set; }

    /// <summary>The turn of its lane's targets in which it was sent last.</summary>
    public int Turn { get; set; }

    /// <summary>The frame that it was sent in last.</summary>
    public ulong Frame { get; set; }

    /// <summary>The session of a write's sequence number.</summary>
    public ulong Session { get; set; }

    /// <summary>A write's sequence number, zero before the first attempt. For a read, that of the lane's last write before it.</summary>
    public ulong Sequence { get; set; }

    /// <summary>The number of the last write in the node's session that its client had sent before it.</summary>
    public (ulong Session, ulong Sequence) Predecessor { get; set; }

    /// <summary>The number that a plain write's last attempt named as the one before it; zero for none.</summary>
    public ulong Follows { get; set; }

    /// <summary>Whether it counts in <see cref="ForwardLane.InFlight"/>.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>Whether it is a write one of whose attempts may have been applied, or may still be.</summary>
    public bool MayBeApplied { get; set; }

    /// <summary>The <see cref="Retry"/> that was refused although an earlier attempt may have been applied.</summary>
    public int? RefusedRetry { get; set; }

    /// <summary>That encoded refusal, while a <see cref="WriteFence"/> is sent in the write's place.</summary>
    public byte[]? Refusal { get; set; }

    /// <summary>Whether a later write of its client may have taken effect before it.</summary>
    public bool IsOvertaken { get; set; }

    /// <summary>Its <see cref="Retry"/> when a later write of its client was answered. Later attempts are out of order.</summary>
    public int? LastRetryInOrder { get; set; }

    /// <summary>The encoded result of a retried read, until the reply to the next write shows whether it is valid.</summary>
    public byte[]? ParkedReply { get; set; }

    /// <summary>Its client's requests to the partition; null if it has no place in their order.</summary>
    public ClientLine? Line { get; set; }

    /// <summary>The request before it in <see cref="Line"/>.</summary>
    public Forwarded? Earlier { get; set; }

    /// <summary>The request after it in <see cref="Line"/>.</summary>
    public Forwarded? Later { get; set; }

    /// <summary>The nearest write before it in <see cref="Line"/>.</summary>
    public Forwarded? EarlierWrite
    {
        get
        {
            Forwarded? earlier = Earlier;
            while (earlier is { IsWrite: false })
            {
                earlier = earlier.Earlier;
            }

            return earlier;
        }
    }

    /// <summary>Whether a later write of its client waits for a reply.</summary>
    public bool HasLaterWriteInFlight => Line?.LastWrite is { IsInFlight: true } write && write.Order > Order;

    /// <summary>Whether it is a client's write.</summary>
    public bool IsWrite => Kind is ForwardKind.InSession or ForwardKind.Plain;

    /// <summary>Whether an attempt waits for its reply.</summary>
    public bool IsInFlight => AttemptId != 0;

    /// <summary>
    /// Whether it is a transaction's step that is sent in pieces. The transport reads them from the request's own array, possibly after
    /// the request has failed, so that array never returns to the pool.
    /// </summary>
    public bool IsLargeStep { get; set; }

    /// <summary>Whether it can be sent again although an earlier attempt may be executed.</summary>
    public bool IsRepeatable => Kind is ForwardKind.Read or ForwardKind.InSession;

    /// <summary>Starts over with another request.</summary>
    public Forwarded Reset(in PendingRequest request, ForwardKind kind, ForwardLane lane)
    {
        Clear();
        (Request, Kind, Lane) = (request, kind, lane);
        return this;
    }

    /// <summary>Forgets its request, so that an unused instance keeps nothing alive.</summary>
    public void Clear()
    {
        Request = default;
        (Kind, IsLargeStep, Predecessor, Follows, LastRetryInOrder) = (default, false, default, 0, null);
        (RefusedRetry, Refusal) = (null, null);
        (Order, AttemptId, Retry, SentMicros, AppliedMicros, Frame, Session, Sequence) = (0, 0, 0, 0, null, 0, 0, 0);
        (MayBeApplied, IsOvertaken, ParkedReply, Line, Earlier, Later) = (false, false, null, null, null, null);
    }
}

/// <summary>How a request is forwarded.</summary>
internal enum ForwardKind : byte
{
    /// <summary>A read: it may be done twice.</summary>
    Read,

    /// <summary>A write in the session of this node: however often it is sent, it takes effect once.</summary>
    InSession,

    /// <summary>A write that is sent as it came, with a session or token of its client or with none.</summary>
    Plain,

    /// <summary>
    /// A poll for changes that any replica has. It may wait there for seconds, so nothing else waits for it, nor it for anything else. It is
    /// sent once; when that fails it is refused, and whoever watches polls again.
    /// </summary>
    Aside,

    /// <summary>
    /// A read that any replica may answer, beside that order too. When the one that was asked doesn't, it becomes a <see cref="Read"/> of the leader.
    /// </summary>
    Spread,
}
