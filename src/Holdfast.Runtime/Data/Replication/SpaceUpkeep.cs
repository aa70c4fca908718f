using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>
/// Proposes the entries that end leases, compact and sweep in the spaces that are led here (<see cref="SpaceAdvance"/>), one at a time for
/// each partition. They go straight into the log, so a deposed leader's decision is never forwarded to its successor.
/// </summary>
internal sealed class SpaceUpkeep(GroupSet groups, ClusterClock wallClock, EngineClock clock, MemoryBudget memory, long historyMs)
{
    private readonly ArrayBufferWriter<byte> _command = new();

    /// <summary>Proposes an entry if one is due. Returns when the next one is, in ms of cluster time.</summary>
    public ulong Tick(PartitionReplica replica)
    {
        long nowMicros = clock.Raft.Micros;
        memory.TrackSpaces(replica, nowMicros);
        if (!replica.Serves || replica.AppliedTerm != replica.Raft.Term || !wallClock.IsSettled)
        {
            replica.Spaces = replica.Spaces with { BlockedMicros = nowMicros };
            return ulong.MaxValue;
        }

        long nowMs = (long)wallClock.UnixMs;
        long sinceMicros = Math.Max(Math.Max(replica.LeaderSinceMicros, replica.Spaces.BlockedMicros), clock.ResumedMicros);
        long sinceMs = Math.Max(0, nowMs - ((nowMicros - sinceMicros) / 1_000));
        SpaceAdvance.Planner plan = PlannerFor(replica, nowMs, sinceMs);
        long dueMs = SpaceAdvance.FindDue(replica.Machine.State, plan, out SpaceAdvance advance, out Slot slot, out ReadOnlySpan<byte> key);
        if (dueMs <= nowMs)
        {
            _command.ResetWrittenCount();
            advance.Encode(slot, key, _command);
            EntryId proposed = groups.ProposeOnce(replica, replica.Spaces.LastAdvance, _command.WrittenSpan);
            replica.Spaces = replica.Spaces with { LastAdvance = proposed };
        }

        return (ulong)dueMs;
    }

    private SpaceAdvance.Planner PlannerFor(PartitionReplica replica, long nowMs, long sinceMs)
    {
        FullestNode node = memory.Limit is null ? default : memory.FindFullest(replica) ?? default;
        bool mayFreeBySize = replica.Machine.State.FeatureLevel >= FeatureLevels.BoundedSpaces;
        return (key, space) =>
        {
            var advance = new SpaceAdvance(nowMs, sinceMs, historyMs, IsMemoryShort: false);
            advance = HistoryPressure.OfMemory(space, node, memory.LowestMaxBytes).ApplyTo(advance, space, mayFreeBySize);
            return HistoryPressure.OfQuota(space, replica.SpaceMemory.QuotaOf(key)).ApplyTo(advance, space, mayFreeBySize);
        };
    }
}
