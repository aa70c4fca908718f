using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>
/// Nothing is forwarded to a partition while the first write of a session has no reply (docs/adr/0009). So a write that may take seconds
/// doesn't go first: a batch that changes nothing does.
/// </summary>
internal sealed class SessionOpener(Router router, RoutingTable table, PartitionAvailability availability) : IReplySink
{
    private ulong _lastId;

    private EngineSession Session => field ??= new EngineSession(router, this, isForwarder: false) { IsCounted = false };

    /// <summary>Called before a write is forwarded in a session that the partition doesn't know yet.</summary>
    public void OpenIfLong(in PendingRequest pending, in Request write, bool isSpread, ForwardLane lane, NodeId leader, long nowMicros)
    {
        bool mayBeLong = isSpread || write.Operation == Operation.Script || write.Value.Length > Limits.MaxSmallValueBytes
            || (EarlyRuns.MayBeLong(write, replica: null) && !GuardedPop.IsGuarded(write));

        // A lost partition or large work can block any key. And the write may wait for the pop of a client of this node.
        bool mayBeBlocked = lane.Asides > 0 || availability.HasDoubts || table.Deadlines.MayExtend(nowMicros);
        if ((mayBeLong || mayBeBlocked) && lane.TryOpenSession())
        {
            Request opener = NoOpWrite.For(++_lastId, lane.Partition, table.KeyIn(lane.Partition));
            var request = PendingRequest.Of(Session, opener, pending.DeadlineMicros);
            if (!router.Forwarder.TryForward(leader, lane.Partition, request, ForwardKind.InSession, isOrdered: false))
            {
                request.Release();
            }
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
    }
}
