using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Routes the requests again that waited at a replica, ahead of those that arrived after them.</summary>
internal sealed class ReplicaWaiters(
    EngineOptions options,
    RoutingTable table,
    PartitionQueues queues,
    PartitionAvailability availability,
    ConnectionQueues replies,
    Action<PendingRequest> route,
    Action<PartitionId> release)
{
    private readonly Queue<PartitionReplica> _changed = new();

    /// <summary>Whether the next <see cref="Tick"/> matters.</summary>
    public bool NeedsTick => table.LocalReplicas.Any(static replica => replica.Locks.NeedsTick);

    /// <summary>Whether <see cref="ResumeChanged"/> has something to do.</summary>
    public bool HasWork => _changed.Count > 0;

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

        if (replica.Locks.HasReleased && !replica.HasLeftovers)
        {
            RouteFirst(replica, replica.Locks.TakeWaiting());
        }

        replica.Locks.Drafts.Grant(availability);
    }

    /// <summary>A replica's locks have changed while a request is being routed, which must end first.</summary>
    public void ResumeLater(PartitionReplica replica) => _changed.Enqueue(replica);

    public void ResumeChanged()
    {
        while (_changed.TryDequeue(out PartitionReplica? replica))
        {
            if (!replica.IsGone)
            {
                Resume(replica);
            }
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

        replica.Locks.Drafts.Clear();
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

    public void Tick(long nowMicros)
    {
        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            if (replica.Locks.NeedsTick || (availability.HasDoubts && replica.Locks.Waiting > 0))
            {
                replica.Locks.Tick(availability, nowMicros);
                Resume(replica);
            }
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
        left.AddRange(replica.Locks.TakeWaiting());
        Retry(replica, left);
        release(partition);
    }

    private void Retry(PartitionReplica replica, List<PendingRequest> requests)
    {
        // They would otherwise count twice toward the node's limit.
        table.CountPending();
        RouteFirst(replica, requests);
    }

    private void RouteFirst(PartitionReplica replica, IReadOnlyList<PendingRequest> first) =>
        queues.RouteAhead(replica.Group.Partition, first, request =>
        {
            // A long pipeline behind one lock is not copied each time that some other lock is released.
            if (replica.Serves && !options.Bugs.OvertakesLockWaiters && KeepsItsPlace(replica, request))
            {
                replica.Locks.QueueBehindClient(request);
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
        return replica.Locks.HasClient(session, request)
            && (!session.IsForwarder || session.OrderOf(partition, table.Layout!.Partitions).IsTurnOf(request, replica.Raft.Term));
    }
}
