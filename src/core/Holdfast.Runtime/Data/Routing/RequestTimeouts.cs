using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Fails the requests that wait at this engine past their deadline, each with the reason why it waited.</summary>
/// <param name="self">This node.</param>
/// <param name="table">Has the local replicas, with their pending reads and writes.</param>
/// <param name="queues">The requests that wait for a leader or for capacity.</param>
/// <param name="replies">The reads that wait until their replies can be sent.</param>
/// <param name="serverOf">Returns the node that would execute a partition's requests now, if one is known.</param>
internal sealed class RequestTimeouts(
    NodeId self, RoutingTable table, PartitionQueues queues, ConnectionQueues replies, Func<PartitionId, NodeId?> serverOf)
{
    private readonly List<PendingRequest> _lateReads = [];
    private readonly List<PendingWrite> _lateWrites = [];

    public void Expire(long nowMicros)
    {
        foreach (PartitionId partition in queues.Partitions)
        {
            queues.TakeLate(partition, table.Deadlines.Cutoff(nowMicros, partition), request => RefuseQueued(request, partition));
        }

        foreach (PartitionReplica replica in table.LocalReplicas)
        {
            replica.LongWork.Early.DropUnused(nowMicros);
            long cutoffMicros = table.Deadlines.Cutoff(nowMicros, replica.Group.Partition);
            long lockCutoffMicros = replica.Locks.Waiting == 0 ? cutoffMicros : table.Deadlines.Cutoff(nowMicros, NeededForLocks(replica));
            replica.LongWork.Large.AbandonLate(nowMicros, lockCutoffMicros);
            _lateWrites.Clear();
            replica.Writes.TakeLate(cutoffMicros, _lateWrites);
            foreach (PendingWrite write in _lateWrites)
            {
                write.Retry?.Release();
                write.Session.RefuseLate(self, write.Id, write.Operation, mayBeApplied: true);
                replica.Messages?.Abandon(write);
            }

            _lateReads.Clear();
            replica.Reads.TakeLate(cutoffMicros, _lateReads);
            replica.Retries.TakeLate(cutoffMicros, _lateReads);
            replica.Locks.TakeLate(lockCutoffMicros, _lateReads);
            RefuseLateReads();
            replica.TellLate(nowMicros);
        }

        _lateReads.Clear();
        replies.TakeLate(table.Deadlines.Cutoff(nowMicros, partitions: []), _lateReads);
        RefuseLateReads();
    }

    // A prepared transaction keeps its locks until its home partition has decided.
    private static IEnumerable<PartitionId> NeededForLocks(PartitionReplica replica) =>
        replica.Machine.State.OpenTransactions.Select(id => HomeOf(replica, id)).Append(replica.Group.Partition);

    private static PartitionId HomeOf(PartitionReplica replica, TransactionId id) =>
        replica.Machine.State.TryFind(id, out TransactionNote note) ? note.Body.Home : replica.Group.Partition;

    private void RefuseLateReads()
    {
        foreach (PendingRequest read in _lateReads)
        {
            read.Session.RefuseLate(self, read.Id, read.Operation, mayBeApplied: false);
            read.Release();
        }
    }

    private void RefuseQueued(in PendingRequest request, PartitionId partition)
    {
        if (serverOf(partition) is not null)
        {
            request.Session.RefuseLate(self, request.Id, request.Operation, mayBeApplied: false);
        }
        else if (table.LocalReplica(partition) is { IsLoading: true })
        {
            request.Session.RefuseLoading(self, request.Id, partition);
        }
        else
        {
            request.Session.RefuseNoLeader(self, request.Id, partition);
        }

        request.Release();
    }
}
