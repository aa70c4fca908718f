using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>Small periodic passes over an engine's replicas.</summary>
internal sealed class PartitionUpkeep(LocalNode node, GroupSet groups, RaftClock clock)
{
    /// <summary>How long a partition refuses prepares at a time, while its feature level waits for prepared transactions.</summary>
    private const long DrainMicros = 500_000;

    private readonly ArrayBufferWriter<byte> _command = new(32);

    /// <summary>Records which groups have a leader now.</summary>
    public void NoteLeaders()
    {
        foreach (Replica replica in groups.All)
        {
            // A replica that defers its campaign isn't ticked, so it keeps naming a leader that has gone silent.
            if (replica.IsLeader || (replica.Raft.Leader is not null && replica.Raft.Due >= clock.Ticks))
            {
                replica.LastLedMicros = clock.Micros;
            }
        }
    }

    /// <summary>Raises the partitions that are led here to the cluster's feature level (docs/adr/0020) and limit for values.</summary>
    public void RaiseLevels()
    {
        if (node.Manifest.Map is null || groups.System is { State.Map: null } || !node.IsOpen)
        {
            return;
        }

        (uint level, int maxValueBytes) = (node.FeatureLevel, node.MaxValueBytes);
        foreach (PartitionReplica replica in groups.Partitions)
        {
            // A prepared transaction runs again when it commits, and a new level could change the result that it has promised.
            bool isDue = replica.Machine.State.FeatureLevel < level && replica.IsLeader;
            bool mustWait = isDue && (replica.AppliedTerm != replica.Raft.Term || !replica.Locks.Logged.IsEmpty);
            replica.RaiseWaitsSinceMicros = mustWait ? replica.RaiseWaitsSinceMicros ?? clock.Micros : null;

            // The refusals pause regularly, so that one transaction that is stuck doesn't stop all others.
            replica.RefusesPrepares = (clock.Micros - replica.RaiseWaitsSinceMicros) / DrainMicros % 2 == 0;
            if (isDue && !mustWait)
            {
                _command.ResetWrittenCount();
                CommandCodec.Encode(Command.Level(level), _command);
                replica.LastRaise = groups.ProposeOnce(replica, replica.LastRaise, _command.WrittenSpan);
            }

            // It follows the level in the log. From that level on, no result of a prepared transaction depends on the limit.
            if (replica.Leads && !mustWait && replica.Machine.State.MaxValueBytes < maxValueBytes)
            {
                _command.ResetWrittenCount();
                CommandCodec.Encode(Command.ValueLimit(maxValueBytes), _command);
                replica.LastValueLimit = groups.ProposeOnce(replica, replica.LastValueLimit, _command.WrittenSpan);
            }
        }
    }

    /// <summary>
    /// Returns true if a partition that is led here has completed a membership change since the last call. The next move and the
    /// removed replica wait for a report of it.
    /// </summary>
    public bool DetectNewMembers()
    {
        if (node.Map is null)
        {
            return false;
        }

        bool hasChanged = false;
        foreach (PartitionReplica replica in groups.Partitions)
        {
            LogIndex index = replica.Raft.ConfigurationIndex;
            if (replica.IsLeader && index != replica.ToldMembersAt && index <= replica.Raft.Commit && !replica.Raft.Configuration.IsJoint)
            {
                replica.ToldMembersAt = index;
                hasChanged = true;
            }
        }

        return hasChanged;
    }

    /// <summary>Lets the indexes catch up with their keys, within the memory that is left.</summary>
    public void UpdateIndexes(long? roomBytes)
    {
        foreach (PartitionReplica replica in groups.Partitions)
        {
            replica.Machine.State.Indexes.LimitGrowth(roomBytes);
            replica.LongWork.Indexes.ScheduleUpdates();
        }
    }

    /// <summary>Releases the consistent snapshots that no client has read lately.</summary>
    public void EndIdleCuts()
    {
        foreach (PartitionReplica replica in groups.Partitions)
        {
            replica.Cuts.EndIdle();
        }
    }
}
