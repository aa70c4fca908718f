using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability.Wal;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>Begins this node's replicas, each with what the directory held of its group.</summary>
internal sealed class GroupStarter(
    EngineOptions options,
    RecoveredNode recovered,
    ManifestKeeper manifest,
    KeyspaceArena arena,
    LogPipeline log,
    RoutingTable table,
    RaftClock clock,
    ClusterClock wallClock,
    SeededRandom random)
{
    private readonly FollowerRanks _followerRanks = new();

    /// <summary>The memory for the log entries of all replicas that it starts.</summary>
    public required EntryBlockPool EntryBlocks { get; init; }

    /// <summary>Begins the replica of group 0.</summary>
    public SystemReplica StartSystem()
    {
        recovered.Groups.Remove(GroupId.System, out RecoveredGroup? group);
        var replica = new SystemReplica(NewNode(GroupId.System, group), group?.System ?? new SystemSnapshot());
        GoOn(replica, group);
        return replica;
    }

    /// <summary>Begins the replica of a partition.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="group">What the directory held of it; null where it is new here.</param>
    public PartitionReplica StartPartition(PartitionId partition, out RecoveredGroup? group)
    {
        recovered.Groups.Remove(partition.Group, out group);
        KeyspaceOptions keyspaceOptions =
            options.KeyspaceOptions(manifest.Current.Map, manifest.Current.Formation.Settings);
        var replica = new PartitionReplica(
            partition.Group,
            NewNode(partition.Group, group),
            group?.Keyspace ?? new KeyspaceState(arena, keyspaceOptions),
            partition.Value < table.FirstLayout!.Partitions ? table.FirstLayout.SlotsOf(partition) : new SlotSet(),
            wallClock)
        {
            PartitionBy = table.PartitionBy,
            SpaceMemory = { IsCompactionOff = options.SpaceHistoryMs == 0, Quotas = options.SpaceQuotas },
            Machine = { Bugs = options.Bugs, MaxReadBytes = options.Budget.Replies.MaxClientBytes },
            HasRoomForPieces = HasRoomForPieces,
            OnDamagedEntry = options.OnDamagedEntry,
            Blocked = { MaxPendingRequestsOfNode = options.MaxPendingRequests },
            Cuts = { MaxBytesOf = options.MaxCutBytesOf },
        };
        GoOn(replica, group);
        if (group?.Load is { } load)
        {
            replica.AwaitLoad(load);
        }

        return replica;
    }

    private bool HasRoomForPieces(int commandBytes) =>
        table.LocalReplicas.Sum(static replica => replica.Machine.State.Pieces.AssembledBytes) + commandBytes
        <= options.ReplicationBytes;

    private RaftNode NewNode(GroupId id, RecoveredGroup? group)
    {
        RestoredState state = group is null
            ? RestoredState.Bootstrap(HostedReplicas.FirstConfiguration(manifest.Current, id))
            : new RestoredState(group.HardState, group.Base, group.Entries, group.Applied);
        state = state with { Stored = group?.Dropped ?? new StoredTerms(state.Snapshot.Id) };
        RaftOptions raft = options.RaftOptionsOfOne(groups: (uint)ClusterMaps.CountActivePartitions(manifest.Current) + 1);
        ReplicaId self = HostedReplicas.Find(manifest.Current, id) ?? throw Invariant.Unreachable("a replica begins where it is on record");
        return new RaftNode(raft, self, state, random.Fork(), clock, EntryBlocks, _followerRanks);
    }

    private void GoOn(Replica replica, RecoveredGroup? group)
    {
        replica.LedUntilMicros = clock.Micros;
        replica.BeganEmpty = group is null;
        if (group is not null)
        {
            replica.SnapshotIndex = group.SnapshotIndex;
            replica.LoggedBytes = group.LoggedBytes;
            replica.WrittenState = group.HardState;
            if (group.HasConflict)
            {
                log.Restart(replica, group.Base.Id);
            }

            log.Release(replica);
        }
    }
}
