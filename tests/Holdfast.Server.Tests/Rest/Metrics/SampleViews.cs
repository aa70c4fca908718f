using Holdfast.Api;

namespace Holdfast.Rest.Tests.Metrics;

/// <summary>Views of a cluster that have something to tell.</summary>
internal static class SampleViews
{
    /// <summary>Node 0, which leads partition 1, knows of another that is down, and of two partitions that are not its own.</summary>
    public static ClusterView WithEverything { get; } = new()
    {
        Id = "a1b2",
        Epoch = 1,
        Version = "0.1.0",
        Self = 0,
        Replicas = 3,
        PartitionBy = "key",
        System = new SystemView(1, 4, [0, 1, 2]),
        Nodes = [Node(0, NodeState.Up), Node(1, NodeState.Down)],
        Partitions = [Partition(0, leader: 1, lag: 90, isAtRisk: true), Partition(1, leader: 0, lag: 12), Partition(2, leader: null, lag: 0)],
        Problems = [new ProblemView("node-down", default, "", "") { Node = 1 }],
        ClockSkewMs = -250,
        Backup = new BackupView(DateTimeOffset.UnixEpoch.AddDays(2), DateTimeOffset.UnixEpoch.AddDays(1)),
        Standby = new StandbyView(StandbyState.Following, "a:8000") { DataUntil = DateTimeOffset.UnixEpoch, LagMs = 250 },
        LeadershipsBegun = 5,
        ElectionsStarted = 2,
        Timing = new TimingView(new ElectionTimeoutView(600, "elections keep failing"), [new RoundTripView(1, 20_500)]),
        Placement = new PlacementView(false, null, [new MoveView(1, 0, 1, "repair", "running 43 %", "running", 43), new MoveView(2, 0, 1, "repair", "waiting for node 1")], []),
    };

    private static NodeView Node(uint id, NodeState state) => new()
    {
        Id = id,
        Address = "localhost:8000",
        State = state,
        Weight = 1,
        Leaders = 5,
        Replicas = 16,
        MemoryBytes = 4096,
        Disk = new DiskView(DiskState.Ok, 1000, 250) { TotalBytes = 4000, Syncs = 7, SyncMicros = 1_500_000 },
    };

    private static PartitionView Partition(uint id, uint? leader, ulong lag, bool isAtRisk = false) => new()
    {
        Id = id,
        FirstSlot = 0,
        LastSlot = 1023,
        Leader = leader,
        Term = 3,
        Commit = 90,
        Keys = 10,
        Bytes = 999,
        Spaces = id == 1 ? [new SpaceTally("default", 40, 30, new(Exists: true, Keys: 3, Versions: 12, Leases: 2, Bytes: 500))] : [],
        State = leader is null ? PartitionState.NoLeader : PartitionState.Ok,
        Replicas =
        [
            new ReplicaView(0, ReplicaRole.Leader, 90, 89, 0, ReplicaState.Ok),
            new ReplicaView(1, ReplicaRole.Follower, 90, 89, lag, ReplicaState.Ok),
            new ReplicaView(2, ReplicaRole.Follower, 90, 89, 0, isAtRisk ? ReplicaState.Down : ReplicaState.Ok),
        ],
    };
}
