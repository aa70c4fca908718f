using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Routing;

/// <content>Requests that waited at a replica and are routed again, ahead of those that arrived after them.</content>
internal sealed partial class Router
{
    // The replica whose waiting requests are being routed again.
    private PartitionReplica? _resuming;

    /// <summary>Routes again what a replica can no longer confirm since it stepped down, and what waited for locks that are free now.</summary>
    public void ResumeWaiting(PartitionReplica replica)
    {
        if (replica.HasLeftovers)
        {
            RouteLeftovers(replica);
        }
        else if (replica.Locks.HasFreed)
        {
            LetWaitingGo(replica);
        }
    }

    /// <summary>A replica here no longer serves anybody: what waits there is routed again, since others may.</summary>
    public void Leave(PartitionReplica replica)
    {
        var postponed = new List<PendingRequest>();
        var left = new List<PendingRequest>();
        Postponed.TakeOf(replica, postponed);
        foreach (PendingRequest read in postponed)
        {
            if (read.Session.HasProposedAfter(replica.Group.Partition, replica.StateIndex) && ClientKey.Of(read.Session, read.Decode()) is not null)
            {
                replica.FailOvertaken(read);
            }
            else
            {
                left.Add(read);
            }
        }

        replica.GiveUp(left);
        RouteFirst(replica, left);
    }

    /// <summary>A replica here leads no longer: who waits for elements of its keys waits at the next leader.</summary>
    public void LetElementWaitersGo(PartitionReplica former)
    {
        var waiting = new List<PendingRequest>();
        former.Elements.TakeAll(waiting);
        waiting.ForEach(Again);
    }

    private void ResumeAllWaiting()
    {
        foreach (PartitionReplica replica in _table.LocalReplicas)
        {
            ResumeWaiting(replica);
        }
    }

    private void RouteLeftovers(PartitionReplica replica)
    {
        if (!replica.IsLeader)
        {
            replica.HasLeaderRequests = false;
            replica.Reads.Strand();
        }

        PartitionId partition = replica.Group.Partition;
        if (replica.Reads.WaitsForWrites(partition, replica.AppliedTerm) && !_options.Bugs.RetriesOvertakenReads)
        {
            return;
        }

        var left = new List<PendingRequest>();
        replica.Reads.TakeStranded(left);
        left.AddRange(replica.Locks.TakeFreed());
        RouteFirst(replica, left);
        Release(partition);
    }

    private void LetWaitingGo(PartitionReplica replica)
    {
        if (!replica.HasLeftovers)
        {
            _resuming = replica;
            RouteFirst(replica, replica.Locks.TakeFreed());
            _resuming = null;
        }
    }

    private void RouteFirst(PartitionReplica replica, IReadOnlyList<PendingRequest> first)
    {
        PendingRequest[] later = _held.TakeAll(replica.Group.Partition);
        foreach (PendingRequest request in first)
        {
            // A long pipeline behind one lock is not copied each time that some other lock is released.
            if (replica.Serves && !_options.Bugs.OvertakesLockWaiters && KeepsItsPlace(replica, request))
            {
                replica.Locks.WaitBehind(request);
            }
            else
            {
                Again(request);
            }
        }

        foreach (PendingRequest request in later)
        {
            _held.Add(replica.Group.Partition, request);
        }
    }

    /// <summary>
    /// Whether a waiting request stays behind an earlier one of its client. A write that was forwarded in an earlier term may have to be
    /// refused, like the write before it. If it stayed, it would overtake the retry of that write.
    /// </summary>
    private bool KeepsItsPlace(PartitionReplica replica, in PendingRequest waiting)
    {
        (EngineSession session, PartitionId partition) = (waiting.Session, replica.Group.Partition);
        Request request = waiting.Decode();
        return replica.Locks.IsBehindWaiter(session, request)
            && (!session.IsForwarder || !request.IsInOrder
                || session.OrderOf(partition, _table.Ranges!.Partitions).IsTurnOf(request.Session, replica.Raft.Term));
    }
}
