using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>Frees the history and the log entries that a partition needs only while it is written to.</summary>
internal sealed class IdlePartitions
{
    /// <summary>Long enough to learn of a watch that started at another node before the last change.</summary>
    public const long IdleMicros = 10_000_000;

    /// <summary>The history that stays while no client watches. It is as much as a read-only transaction searches.</summary>
    public const long HistoryBytes = 256 << 10;

    /// <summary>The budget of one pass: a few ms of work.</summary>
    private const long ReclaimBytes = 64 << 20;

    private readonly Dictionary<PartitionId, (Revision Revision, long SinceMicros)> _changes = [];

    /// <summary>Call it about once a second, with the present limit of histories.</summary>
    public void Shrink(IReadOnlyList<PartitionReplica> replicas, long historyLimit, long nowMicros)
    {
        long budget = ReclaimBytes;
        foreach (PartitionReplica replica in replicas)
        {
            if (!IsIdle(replica, nowMicros))
            {
                continue;
            }

            DropEntries(replica);
            KeyspaceState state = replica.Machine.State;
            if (historyLimit < long.MaxValue && state.HistoryBytes > HistoryBytes)
            {
                // The lower limit must not outlast this call: the next write may be the first of a watch.
                state.KeepHistory(HistoryBytes);
                state.Reclaim(ref budget);
                state.KeepHistory(historyLimit);
            }
        }
    }

    public void Forget(PartitionId partition) => _changes.Remove(partition);

    private static void DropEntries(PartitionReplica replica)
    {
        if (replica.Raft.LogBytes > SpaceKeeper.RewriteBytes)
        {
            // A short log may be written again from memory, to free its segment without a snapshot.
            LogIndex held = replica.Raft.HeldByAll;
            replica.Raft.Compact(replica.LoggedBytes > SpaceKeeper.RewriteBytes ? held : LogIndex.Min(held, replica.SnapshotIndex));
        }
    }

    private bool IsIdle(PartitionReplica replica, long nowMicros)
    {
        (PartitionId partition, Revision revision) = (replica.Group.Partition, replica.Machine.State.Revision);
        if (replica.IsLoading || !_changes.TryGetValue(partition, out (Revision Revision, long SinceMicros) last)
            || last.Revision != revision)
        {
            _changes[partition] = (revision, nowMicros);
            return false;
        }

        return nowMicros - last.SinceMicros >= IdleMicros;
    }
}
