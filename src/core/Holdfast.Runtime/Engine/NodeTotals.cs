using Holdfast.Api;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Runtime.Peers.Liveness;

namespace Holdfast.Runtime;

/// <summary>Figures for the whole node: this engine's current ones, combined with the last status of each other engine.</summary>
internal sealed class NodeTotals(
    LocalNode node, GroupSet groups, OtherEngines others, ReplicaStorage storage, Evictor evictor, TimingMonitor timing, bool loadsAtStart)
{
    /// <summary>This engine's partition replicas.</summary>
    public IEnumerable<ReplicaFacts> OwnReplicas => groups.Partitions.Select(static replica => new ReplicaFacts(replica));

    public IEnumerable<ReplicaFacts> Replicas => OwnReplicas.Concat(others.Statuses.SelectMany(static other => other.Replicas));

    public int ReplicaCount => groups.Partitions.Count + others.Statuses.Sum(static other => other.Replicas.Length);

    /// <summary>The number of replicas that have been loading since the node started.</summary>
    public int LoadingCount => !loadsAtStart
        ? 0
        : groups.Partitions.Count(static replica => replica.IsLoadingAtStart)
            + others.Statuses.Sum(static other => other.Replicas.Count(static replica => replica.IsLoadingAtStart));

    /// <summary>How often one of this engine's partition replicas became leader.</summary>
    public long OwnElectionsWon { get; private set; }

    public long ElectionsWon => OwnElectionsWon + others.Statuses.Sum(static other => other.ElectionsWon);

    /// <summary>How often one of this engine's partition replicas started an election because it had no leader.</summary>
    public long OwnElectionsStarted { get; private set; }

    public long ElectionsStarted => OwnElectionsStarted + others.Statuses.Sum(static other => other.ElectionsStarted);

    public long EvictedKeys => evictor.EvictedKeys + others.Statuses.Sum(static other => other.EvictedKeys);

    /// <summary>How many log entries have changed this engine's partition replicas.</summary>
    public long OwnAppliedWrites => groups.Partitions.Sum(static replica => replica.AppliedWrites);

    public long AppliedWrites => OwnAppliedWrites + others.Statuses.Sum(static other => other.AppliedWrites);

    /// <summary>The highest <see cref="Data.Routing.RoutingTable.DrainedMove"/> that this engine has had.</summary>
    public uint OwnDrainedMove { get; set; }

    /// <summary>The newest move of slots for which all engines have finished their earlier requests.</summary>
    public uint DrainedMove => others.Statuses.Aggregate(OwnDrainedMove, static (least, other) => Math.Min(least, other.DrainedMove));

    /// <summary>A lower bound for the number of durable batches in all logs.</summary>
    public ulong WrittenBatches => others.Statuses.Aggregate(storage.Log.CompletedThrough, static (sum, other) => sum + other.Written);

    /// <summary>The worst state that any engine sees.</summary>
    public DiskState DiskState => others.Statuses
        .Select(static other => other.DiskState)
        .Append(storage.Space.State)
        .Append(node.IsDiskBehind ? DiskState.Slow : DiskState.Ok)
        .Max();

    /// <summary>The last measurement of the disk, with the syncs of all engines.</summary>
    public DiskHealth Disk => others.Statuses.Aggregate(storage.Space.Health, static (sum, other) => sum with
    {
        FsyncP99Us = Math.Max(sum.FsyncP99Us, other.Disk.FsyncP99Us),
        Syncs = sum.Syncs + other.Disk.Syncs,
        SyncMicros = sum.SyncMicros + other.Disk.SyncMicros,
    });

    /// <summary>The duration of recent syncs, and of the one in progress, in the slowest log.</summary>
    public (long Usual, long InProgress) SyncMicros => others.Statuses.Aggregate(
        (Usual: storage.Log.Pace.UsualMicros, InProgress: storage.Log.Pace.UnderWayMicros),
        static (max, other) => (Math.Max(max.Usual, other.UsualSyncMicros), Math.Max(max.InProgress, other.SyncInProgressMicros)));

    public ElectionTimeoutView OwnElectionTimeout => timing.ElectionTimeout;

    public TimingView Timing => new(
        others.Statuses.Select(static other => other.ElectionTimeout).Prepend(OwnElectionTimeout).MaxBy(static own => own.Milliseconds),
        timing.DescribeRoundTrips())
    {
        Probes = timing.DescribeProbes(),
    };

    /// <summary>One of this engine's replicas became leader or stopped being one.</summary>
    public void NoteRoleChange(Replica replica)
    {
        OwnElectionsWon += replica is PartitionReplica { IsLeader: true } ? 1 : 0;
        OwnElectionsStarted += replica is PartitionReplica ? replica.Raft.TakeElections() : 0;
        others.MarkStatusDue();
    }
}
