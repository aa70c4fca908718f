using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// Handles the requests that can't run now. A request waits on the node that received it from its client, so a forwarded one goes back.
/// </summary>
internal sealed class Deferrals(EngineOptions options, RoutingTable table, HeldRequests held)
{
    /// <summary>The replica whose waiting requests are being routed again; null if there is none.</summary>
    public PartitionReplica? Resuming { get; set; }

    /// <summary>Whether requests of this node's clients wait for a replica's partition.</summary>
    public bool HasHeld(PartitionReplica replica) => held.Count > 0 && held.Has(replica.Group.Partition);

    public void Defer(EngineSession session, ReadOnlySpan<byte> encoded, in Request request, PartitionId partition, long deadlineMicros)
    {
        if (session.IsForwarder && Resuming is { Serves: true } replica && ClientKey.Of(session, request) is { } client)
        {
            // It was accepted before it had to wait, so the client's later writes are on their way and would be accepted too.
            replica.Locks.WaitForRoom(PendingRequest.Keep(session, encoded, request, deadlineMicros), client);
        }
        else if (session.IsForwarder)
        {
            RefuseNotLeader(session, request.Id, partition);
        }
        else if (held.Bytes >= options.MaxHeldBytes && !held.HasWaited(partition))
        {
            session.Refuse(options.Self, request.Id, FaultCode.Overloaded, Outcome.NotApplied, Router.TooManyBytesWaiting, 100);
        }
        else
        {
            held.Add(partition, PendingRequest.Keep(session, encoded, request, deadlineMicros));
        }
    }

    /// <summary>Makes the forwarding node send a request again, to the leader as this node knows it.</summary>
    public void RefuseNotLeader(EngineSession session, ulong id, PartitionId partition)
    {
        // A leader that is transferring its leadership knows its successor first.
        NodeId? leader = table.LocalReplica(partition)?.Raft.TransferTarget?.Node ?? table.LeaderOf(partition);
        session.RefuseNotLeader(options.Self, id, leader, "this node does not lead the partition");
    }
}
