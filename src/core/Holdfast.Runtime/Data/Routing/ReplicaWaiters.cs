using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing.Leader;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Routes the requests again that waited at a replica, ahead of those that arrived after them.</summary>
internal sealed class ReplicaWaiters(
    EngineOptions options,
    RoutingTable table,
    PartitionQueues queues,
    LockWaits locks,
    ConnectionQueues replies,
    Action<PendingRequest> route,
    Action<PartitionId> release)
{
    /// <summary>Whether the next <see cref="Tick"/> matters.</summary>
    public bool NeedsTick => locks.HasTimedWaiters || locks.HasScheduled;

    /// <summary>Routes the requests again that a former leader can't complete, and those whose locks were released.</summary>
    public void Resume(PartitionReplica replica)
    {
        if (replica.HasLeftovers)
        {
            RouteLeftovers(replica);
            return;
        }

        if (replica.Retries.IsReady)
        {
            var retries = new List<PendingRequest>();
            replica.Retries.TakeReady(retries);
            Retry(replica, retries);
        }

        if (replica.Locks.HasFreed)
        {
            ResumeUnlocked(replica);
        }
    }

    /// <summary>Routes everything again that waits at a replica which is removed or no longer serves requests.</summary>
    public void Leave(PartitionReplica replica)
    {
        var postponed = new List<PendingRequest>();
        var left = new List<PendingRequest>();
        replies.TakeOf(replica, postponed);
        foreach (PendingRequest read in postponed)
        {
            if (read.Session.HasProposedAfter(replica.Group.Partition, replica.StateIndex)
                && ClientKey.Of(read.Session, read.Decode()) is not null)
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

    /// <summary>Sends the blocked clients of a former leader to the next leader.</summary>
    public void RerouteBlockedClients(PartitionReplica former)
    {
        var waiting = new List<PendingRequest>();
        former.Blocked.TakeAll(waiting);
        waiting.ForEach(route);
    }

    /// <summary>Makes the transactions give way that have waited long enough for an older one.</summary>
    public void Tick()
    {
        if (!locks.HasTimedWaiters)
        {
            return;
        }

        locks.HasTimedWaiters = false;
        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            if (replica.Locks.HasImpatient)
            {
                ResumeUnlocked(replica);
                locks.HasTimedWaiters |= replica.Locks.HasImpatient;
            }
        }
    }

    /// <summary>Proposes the writes whose time has come. Called when the clock moves, before any later timestamp is issued.</summary>
    public void ResumeScheduled()
    {
        if (!locks.TakeIsDue())
        {
            return;
        }

        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            replica.Locks.Wake();
            Resume(replica);
        }
    }

    public void ResumeAll()
    {
        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            Resume(replica);
        }
    }

    private void RouteLeftovers(PartitionReplica replica)
    {
        if (!replica.IsLeader)
        {
            replica.HasLeaderRequests = false;
            replica.Reads.Strand();
            replica.Retries.HoldClients();
        }

        PartitionId partition = replica.Group.Partition;
        replica.HasDelayedLeftovers = replica.Reads.WaitsForWrites(partition, replica.AppliedTerm) && !options.Bugs.RetriesOvertakenReads;
        if (replica.HasDelayedLeftovers)
        {
            return;
        }

        var left = new List<PendingRequest>();
        replica.Retries.TakeReady(left);
        replica.Reads.TakeStranded(left);
        left.AddRange(replica.Locks.TakeFreed());
        Retry(replica, left);
        release(partition);
    }

    private void Retry(PartitionReplica replica, List<PendingRequest> requests)
    {
        // They would otherwise count twice toward the node's limit.
        table.CountPending();
        RouteFirst(replica, requests);
    }

    private void ResumeUnlocked(PartitionReplica replica)
    {
        if (!replica.HasLeftovers)
        {
            RouteFirst(replica, replica.Locks.TakeFreed());
        }
    }

    private void RouteFirst(PartitionReplica replica, IReadOnlyList<PendingRequest> first) =>
        queues.RouteAhead(replica.Group.Partition, first, request =>
        {
            // A long pipeline behind one lock is not copied each time that some other lock is released.
            if (replica.Serves && !options.Bugs.OvertakesLockWaiters && KeepsItsPlace(replica, request))
            {
                replica.Locks.WaitBehind(request);
            }
            else
            {
                route(request);
            }
        });

    /// <summary>
    /// Whether a waiting request stays behind an earlier one of its client. A write that was forwarded in an earlier term may have to be
    /// refused, like the write before it. If it stayed, it would overtake the retry of that write.
    /// </summary>
    private bool KeepsItsPlace(PartitionReplica replica, in PendingRequest waiting)
    {
        (EngineSession session, PartitionId partition) = (waiting.Session, replica.Group.Partition);
        Request request = waiting.Decode();
        return replica.Locks.IsBehindWaiter(session, request)
            && (!session.IsForwarder || session.OrderOf(partition, table.Layout!.Partitions).IsTurnOf(request, replica.Raft.Term));
    }
}
