using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Peers;

/// <summary>Whether a node may still send messages. The numbers are on the wire: never change or reuse one.</summary>
internal enum LinkState
{
    Open = 0,

    /// <summary>The node is about to stop, so proxies should use another relay.</summary>
    Stopping = 1,

    /// <summary>The node has sent everything, so its silence is no loss.</summary>
    Closed = 2,
}

/// <summary>Begins each frame of pub/sub messages from a node, so that the receiver notices lost frames (docs/adr/0036).</summary>
/// <param name="Link">Identifies the <see cref="OutgoingMessages"/>; never zero.</param>
/// <param name="Receiver">A restarted proxy also gets the frames for its predecessor at the same address.</param>
/// <param name="Count">How many messages and notices were sent before.</param>
/// <param name="AgeMs">How long ago the last of them was sent.</param>
/// <param name="State">The sender's state.</param>
internal readonly record struct LinkMark(ulong Link, NodeId Receiver, ulong Count, uint AgeMs, LinkState State)
{
    /// <summary>More than its encoded size.</summary>
    public const int MaxBytes = 128;

    /// <summary>Versions before 0.5.0 reply to this operation and do nothing.</summary>
    private const Operation Mark = Operation.Subscribe;

    public static LinkMark? From(in Request request) => request.Operation == Mark
        ? new(request.Session.Session, new NodeId(request.Partition.Value), request.Revision.Value, request.TimeoutMs,
            (LinkState)request.Argument)
        : null;

    /// <summary>The receiver acknowledges it, unless the id is zero.</summary>
    public Request ToRequest(ulong id) => new()
    {
        Id = id,
        Operation = Mark,
        Session = new SessionNumber(Link, 1, 1),
        Partition = new PartitionId(Receiver.Value),
        Revision = new Revision(Count),
        TimeoutMs = AgeMs,
        Argument = (long)State,
    };
}
