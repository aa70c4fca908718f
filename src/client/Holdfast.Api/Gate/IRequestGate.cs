using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// The narrow waist: how front ends reach the store. Requests go in as bytes of the native protocol and replies come back
/// the same way, so that a front end, a forwarding node and a proxy all look alike to what is behind. Thread-safe.
/// </summary>
public interface IRequestGate
{
    /// <summary>The number of partitions; zero until the node knows its cluster.</summary>
    int PartitionCount { get; }

    /// <summary>The owners of the slots, as this gate's engine knows them; null while <see cref="PartitionCount"/> is zero.</summary>
    SlotLayout? Layout { get; }

    /// <summary>The largest value that the cluster takes, in bytes.</summary>
    int MaxValueBytes { get; }

    /// <summary>
    /// Opens a session for one connection or caller. Requests of one session to one partition take effect in the order
    /// sent. Disposing it drops its outstanding replies; requests already sent may still take effect.
    /// </summary>
    IRequestSession Open(IReplySink sink);

    /// <summary>The gate of one of the node's engines, from 0, for callers on that one's thread. Any gate takes any request.</summary>
    IRequestGate OfEngine(int number) => this;
}

/// <summary>One caller's way in. Used by one thread at a time.</summary>
public interface IRequestSession : IDisposable
{
    /// <summary>
    /// Hands over one or more whole, encoded requests. They are copied or carried out before this returns, and each gets
    /// exactly one reply, at its deadline at the latest. Never blocks. Ids must be unique among the session's open requests.
    /// The session may overwrite their partition fields, so the bytes must be in writable memory.
    /// A pipelining caller submits nothing to say that it has room for replies again.
    /// </summary>
    void Submit(ReadOnlySpan<byte> requests);

    /// <summary>
    /// Runs a program on keys; false where nobody can. Its end comes as a reply with that id, without a fault once its changes are made.
    /// The reply's number is how many programs are done, this one and following ones. The rest have had no effect.
    /// </summary>
    /// <param name="id">The id.</param>
    /// <param name="program">The program.</param>
    /// <param name="keys">The keys that it is known to need.</param>
    /// <param name="timeoutMs">The deadline; zero is the engine's own.</param>
    bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs) => false;

    /// <summary>
    /// Where the time of a request went whose reply is being given to the sink, if it took long (<see cref="SlowRequests"/>); null when it didn't, or that is not known here.
    /// </summary>
    SlowRequest? FindSlow(ulong id) => null;
}

/// <summary>Takes a session's replies.</summary>
public interface IReplySink
{
    /// <summary>
    /// Whether there is room for what reads show. While there is none they wait, other nodes' until their deadline; what else is answered comes in any case.
    /// </summary>
    bool HasRoom => true;

    /// <summary>Whether the caller passes a client's pipeline on, for the session to keep in <see cref="Order"/>. Read once.</summary>
    bool IsPipelined => false;

    /// <summary>The order of the requests that a pipelining caller submits now.</summary>
    RequestOrder Order => RequestOrder.SharedKeys;

    /// <summary>Whether the replies to writes must have their revisions even if the session commits the writes together.</summary>
    bool NeedsRevisions => true;

    /// <summary>Whether the cluster tells the client which node to use. Leaders don't follow such a client, which follows them.</summary>
    bool IsDirected => false;

    /// <summary>
    /// One or more whole, encoded replies, in any order of requests; the bytes are gone after the return. Called on the
    /// engine's thread, never from within <see cref="IRequestSession.Submit"/>: it must be quick and must not block.
    /// It may submit further requests.
    /// </summary>
    void OnReplies(ReadOnlySpan<byte> replies);
}
