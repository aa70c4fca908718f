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
/// It also keeps their <see cref="LeaseClock"/>s ticking.
/// </summary>
internal sealed class SpaceUpkeep(GroupSet groups, ClusterClock wallClock, EngineClock clock, MemoryBudget memory, long historyMs)
{
    /// <summary>While a tick is in flight, further ones follow at this pace, so that slow commits don't slow the lease clock.</summary>
    private const long TickRepeatMs = 150;

    /// <summary>A commit that takes longer is a break: renewals are stuck too.</summary>
    private const long MaxCommitMs = 1_000;

    private readonly ArrayBufferWriter<byte> _command = new();
    private readonly List<byte[]> _ticks = [];

    /// <summary>Proposes an entry if one is due. Returns when the next one is, in ms of cluster time.</summary>
    public ulong Tick(PartitionReplica replica)
    {
        long nowMicros = clock.Raft.Micros;
        memory.TrackSpaces(replica, nowMicros);
        if (!replica.Serves || replica.AppliedTerm != replica.Raft.Term || !wallClock.IsSettled
            || replica.Locks.Drafts.StoppedMs is not null || replica.Machine.State.IsFenced)
        {
            replica.Spaces = replica.Spaces with { BlockedMicros = nowMicros };
            return ulong.MaxValue;
        }

        if (replica.Locks.Logged.AwaitsHandOver)
        {
            // A space may be about to leave.
            return wallClock.UnixMs;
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

        return (ulong)Math.Min(dueMs, TickLeaseClocks(replica, nowMs));
    }

    private long TickLeaseClocks(PartitionReplica replica, long nowMs)
    {
        long dueMs = LeaseClock.FindDue(replica.Machine.State, nowMs);
        (EntryId last, long lastMs) = replica.LastLeaseTick;
        bool isInFlight = last.Term == replica.Raft.Term && last.Index > replica.StateIndex;
        if (dueMs <= nowMs && (!isInFlight || (nowMs - lastMs >= TickRepeatMs && nowMs - dueMs <= MaxCommitMs)))
        {
            LeaseClock.FindDue(replica.Machine.State, nowMs, _ticks);
            foreach (byte[] tick in _ticks)
            {
                replica.LastLeaseTick = (groups.ProposeOnce(replica, default, tick), nowMs);
            }

            _ticks.Clear();
        }

        return dueMs;
    }

    private SpaceAdvance.Planner PlannerFor(PartitionReplica replica, long nowMs, long sinceMs)
    {
        FullestNode node = memory.Limit is null ? default : memory.FindFullest(replica) ?? default;
        return (key, space) =>
        {
            var advance = new SpaceAdvance(nowMs, sinceMs, historyMs, IsMemoryShort: false);
            advance = HistoryPressure.OfMemory(space, node, memory.LowestMaxBytes).ApplyTo(advance, space);
            return HistoryPressure.OfQuota(space, replica.SpaceMemory.QuotaOf(key)).ApplyTo(advance, space);
        };
    }
}
