using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>Queues a linearizable read at its leader, behind its client's earlier writes and any locks on its keys.</summary>
internal sealed class ReadPath(RoutingTable table, PartitionQueues queues, PartitionAvailability availability)
{
    public void Execute(in LeaderRequest read, long nowMicros)
    {
        (EngineSession session, PartitionReplica replica) = (read.Session, read.Replica);
        if (!read.Request.Cut.IsNone && read.Request.Operation != Operation.EndCut)
        {
            replica.Cuts.NoteReader(read.Request.Cut, session);
        }

        if (queues.HasClient(read.Partition, session, read.Request))
        {
            queues.TryAdd(read, read.Partition, Resource.Turn);
            return;
        }

        LockTable locks = replica.Locks;
        if (locks.TryQueueBehindClient(read)
            || (!locks.IsIdle && !replica.Machine.IgnoresLocks(read.Request) && locks.TryQueue(read, availability, nowMicros)))
        {
            return;
        }

        // While time is stopped, a draft and its searches leave out the expired keys by themselves.
        LogIndex advance = locks.Drafts.StoppedMs is null ? replica.Expiry.AdvanceFor(read.Request) : LogIndex.Zero;
        LogIndex own = LogIndex.Max(session.LastProposed(read.Partition, replica.Raft.Term), advance);
        var arrival = new EntryId(replica.Raft.Term, replica.Raft.LastIndex);
        bool isWitnessed = session.IsForwarder && ReadWitness.TryRead(read.Encoded, out ReadWitness witness)
            && replica.Raft.IsQuorumWith(witness.Follower, witness.Term);
        own = own > replica.Raft.Applied ? own : LogIndex.Zero;
        replica.Reads.Add(read.Keep() with { Slot = read.Slot }, arrival, own, isWitnessed);
        table.MarkDirty(replica);
    }
}
