using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>How a seed is run: first undisturbed, then with faults, then in calm until all has converged.</summary>
public sealed record SimulationOptions
{
    /// <summary>What the world is made of.</summary>
    public WorldOptions World { get; init; } = new() { SpareNodes = 2 };

    /// <summary>The kinds of faults that the seed's plan draws from.</summary>
    public IReadOnlyCollection<FaultKind> Faults { get; init; } = FaultPlan.DefaultKinds;

    /// <summary>How a seed is run in which a transaction is stranded.</summary>
    public static SimulationOptions Stranding { get; } = new()
    {
        World = new WorldOptions { SpareNodes = 2, Nodes = StrandedTransaction.Nodes },
        FaultMicros = StrandedTransaction.LastsMicros + VirtualTime.Second,
        Faults = [FaultKind.StrandedTransaction],
    };

    /// <summary>How a seed is run in which a cluster forms, and no more.</summary>
    public static SimulationOptions Founding { get; } = new()
    {
        World = new WorldOptions { Partitions = 1, Faults = [FaultKind.LostFounder] },
        Faults = [FaultKind.LostFounder],
        Clients = 1,
        MinOperations = 1,
        WarmUpMicros = VirtualTime.Second,
        FaultMicros = 0,

        // An empty directory is taken in once the lost one has been silent for ten seconds. Until then its node refuses what it is asked.
        SettleMicros = 13 * VirtualTime.Second,
    };

    /// <summary>The same with the clients of a cache and of a lock, in the place of those that count on their keys to stay.</summary>
    public SimulationOptions Evicting(EvictionPolicy? policy = null) =>
        this with
        {
            World = World with
            {
                HasEviction = true,
                Policy = policy ?? World.Policy,
                HasLocks = true,
                HasStreams = false,
                HasPipelines = false,
                HasClaims = false,
                HasSearch = false,
                HasCollections = false,
                HasEtcd = false,
            },
            Clients = 0,
            MinOperations = 0,
        };

    /// <summary>The same with clients that send pipelines, in the place of half of the others.</summary>
    public SimulationOptions Pipelining() => this with { World = World with { HasPipelines = true }, Clients = 4, MinOperations = 500 };

    /// <summary>The same with the clients of an etcd keyspace.</summary>
    public SimulationOptions WithEtcd() => this with { World = World with { HasEtcd = true } };

    /// <summary>The same with clients that WATCH absent keys.</summary>
    public SimulationOptions Claiming() => this with { World = World with { HasClaims = true } };

    /// <summary>The same with clients that write indexed keys and query them.</summary>
    public SimulationOptions Searching() => this with { World = World with { HasSearch = true } };

    /// <summary>These options, with an operator who keeps resizing the cluster.</summary>
    public SimulationOptions Resizing() => this with { World = World with { HasResizes = true } };

    /// <summary>These options, with a second cluster as the standby.</summary>
    public SimulationOptions WithStandby() => this with { World = World with { HasStandby = true } };

    /// <summary>These options, without any faults.</summary>
    public SimulationOptions Healthy() => this with { World = World with { IsHealthy = true }, Faults = [] };

    /// <summary>The same with limits that ordinary requests exceed.</summary>
    public SimulationOptions WithSmallLimits() => this with { World = World with { HasSmallLimits = true } };

    /// <summary>The same with more clients, which send their transactions in bursts.</summary>
    public SimulationOptions Bursting() => this with { World = World with { HasBursts = true } };

    /// <summary>The same with slow links and nodes that disagree on their timeouts. Elections and all requests take longer.</summary>
    public SimulationOptions MixingTiming() => this with
    {
        World = World with { HasMixedTiming = true },
        MinOperations = Math.Min(MinOperations, 300),
        SettleMicros = 10 * VirtualTime.Second,
    };

    /// <summary>How a seed is run to find a bug: with the clients and the faults that bring it to light.</summary>
    public SimulationOptions Planting(PlantedBug bug) => (bug switch
    {
        PlantedBug.ReleasesLocksOfOthers => this with { World = World with { HasLocks = true } },
        PlantedBug.ChangesSharedBlocks or PlantedBug.LosesEditsOfSnapshots or PlantedBug.KeepsTurns => this with { World = World with { HasCollections = true } },
        PlantedBug.ForgetsLastStreamId or PlantedBug.DeliversAgain => this with { World = World with { HasStreams = true } },
        PlantedBug.LeaksFailedMembers or PlantedBug.ForgetsMergedRetries or PlantedBug.SkipsReadValidation => Bursting(),
        >= PlantedBug.RetriesOvertakenReads and <= PlantedBug.ForgetsScriptReceipts => Pipelining(),
        PlantedBug.IgnoresAbsenceMarks => Claiming(),
        >= PlantedBug.SkipsIndexDrain and <= PlantedBug.LosesIndexMarksOnUndo => Searching(),
        PlantedBug.ContinuesAfterLimits => WithSmallLimits(),
        PlantedBug.StretchesLeases => MixingTiming(),
        PlantedBug.ChecksSlotsBeforeResults => Resizing().Healthy(),
        PlantedBug.IgnoresSiteFence or PlantedBug.ReadsWhileLoading => WithStandby(),
        >= PlantedBug.PassesMarkersEarly => Resizing(),
        >= PlantedBug.ReportsProgressEarly and <= PlantedBug.ProlongsLeasesForever => WithEtcd(),

        // Other policies seldom choose a key that was just used.
        PlantedBug.EvictsLocks => Evicting(EvictionPolicy.VolatileTtl),
        PlantedBug.EvictsKeysOfTransactions => Evicting(EvictionPolicy.AllKeysRandom),
        >= PlantedBug.TellsEvictionsAsDeletes and <= PlantedBug.EvictsTooMuch => Evicting(),
        _ => this,
    }).WithFaultsFor(bug);

    /// <summary>How many clients there are. Bursts have twice as many.</summary>
    public int Clients { get => World.HasBursts ? 2 * field : field; init; } = 8;

    /// <summary>The operations that the clients do at least, whatever time it takes them.</summary>
    public int MinOperations { get; init; } = 1_000;

    /// <summary>How long nothing goes wrong, in µs, while the cluster forms.</summary>
    public long WarmUpMicros { get; init; } = 2 * VirtualTime.Second;

    /// <summary>How long things go wrong, in µs.</summary>
    public long FaultMicros { get; init; } = 12 * VirtualTime.Second;

    /// <summary>How long after the faults, in µs, operations may still fail; then each must be done.</summary>
    public long SettleMicros { get; init; } = 5 * VirtualTime.Second;

    /// <summary>How long it may take, in µs, until lost disks are replaced, nodes have joined or left, and all replicas are where they should be.</summary>
    public long MendMicros { get; init; } = 90 * VirtualTime.Second;

    /// <summary>How long the replicas may take to converge once the clients are quiet, in µs.</summary>
    public long ConvergeMicros { get; init; } = 10 * VirtualTime.Second;

    private SimulationOptions WithFaultsFor(PlantedBug bug) => this with
    {
        World = World with { Bug = bug, Nodes = bug == PlantedBug.ReplacesNeededDisks ? MislaidDisk.Nodes : World.Nodes },
        FaultMicros = bug switch
        {
            PlantedBug.ReplacesNeededDisks => MislaidDisk.LastsMicros + VirtualTime.Second,
            >= PlantedBug.TellsEvictionsAsDeletes and <= PlantedBug.EvictsTooMuch => 0,
            >= PlantedBug.RetriesReadsBehindOtherClients and <= PlantedBug.ScriptsIgnorePendingWrites => 0,
            PlantedBug.SkipsLeaseGrace => FaultMicros,
            >= PlantedBug.ReportsProgressEarly and <= PlantedBug.ProlongsLeasesForever => 0,
            PlantedBug.IgnoresAbsenceMarks or PlantedBug.ContinuesAfterLimits or PlantedBug.SplitsBatches => 0,
            PlantedBug.KeepsTurns or PlantedBug.DeliversAgain or PlantedBug.ForgetsLastStreamId => 0,
            PlantedBug.SkipsReadIndex or PlantedBug.LeaksFailedMembers or PlantedBug.SkipsReadValidation => 3 * VirtualTime.Second,
            _ => FaultMicros,
        },
        Faults = bug switch
        {
            PlantedBug.CommitsOldTermEntry => [FaultKind.FigureEight],
            PlantedBug.ReadsByOwnClock or PlantedBug.StampsByOwnClock =>
                [FaultKind.ClockJump, FaultKind.LeadershipTransfer, FaultKind.Crash],
            PlantedBug.SkipsChangesOfSnapshots or PlantedBug.LosesEditsOfSnapshots => [FaultKind.ReplicaMove],
            PlantedBug.ChangesSharedBlocks or PlantedBug.SkipsReadIndex => [FaultKind.LeadershipTransfer],
            PlantedBug.StretchesLeases => [FaultKind.IsolatedLeader, FaultKind.Pause],
            PlantedBug.ReadsWithoutRound => [FaultKind.IsolatedLeader, FaultKind.OneWayPartition, FaultKind.Pause],
            PlantedBug.WipedReplicaVotes => [FaultKind.WipedVoter],
            PlantedBug.FormsInOneRound => [FaultKind.LostFounder],
            PlantedBug.BeginsLostReplicas => [FaultKind.WipedDisk],
            PlantedBug.ReplacesNeededDisks => [FaultKind.MislaidDisk],
            PlantedBug.OldCopyVotes => [FaultKind.RestoredCopy],
            PlantedBug.ForgetsEndedTransactions or PlantedBug.EvictsKeysOfTransactions => [FaultKind.CrashInTransaction],
            >= PlantedBug.EvictsLocks and <= PlantedBug.EvictsTooMuch => [],
            PlantedBug.RetriesOvertakenReads => [FaultKind.ConnectionBreak],
            >= PlantedBug.RetriesReadsBehindOtherClients and <= PlantedBug.ScriptsIgnorePendingWrites => [],
            PlantedBug.ForgetsScriptReceipts => [FaultKind.Crash, FaultKind.ConnectionBreak, FaultKind.LeadershipTransfer],
            PlantedBug.LeaksFailedMembers or PlantedBug.SkipsReadValidation => [FaultKind.LeadershipTransfer],
            PlantedBug.ForgetsMergedRetries => [FaultKind.ConnectionBreak, FaultKind.CrashInTransaction],
            PlantedBug.SkipsLeaseGrace => [FaultKind.PowerLoss, FaultKind.LeadershipTransfer],
            >= PlantedBug.ReportsProgressEarly and <= PlantedBug.ProlongsLeasesForever => [],
            PlantedBug.IgnoresAbsenceMarks => [],
            PlantedBug.ContinuesAfterLimits => [],
            PlantedBug.ForgetsSessions or PlantedBug.ForgetsTokensOfOthers when !World.HasEtcd =>
                [FaultKind.ConnectionBreak, FaultKind.LeadershipTransfer],
            PlantedBug.TellsLastChangeAlone => [FaultKind.Clog, FaultKind.FrameLoss],
            PlantedBug.KeepsFailedCommands => [FaultKind.ThrownException],
            PlantedBug.SnapshotsReturnedSlots => [FaultKind.ForcedSnapshot, FaultKind.SlowDisk, FaultKind.Crash],
            PlantedBug.PassesMarkersEarly or PlantedBug.KeepsRevisionOnTake => [],
            PlantedBug.ReadsGivenSlots or PlantedBug.IgnoresSlotVersions => [FaultKind.Clog],
            PlantedBug.IgnoresSiteFence or PlantedBug.ReadsWhileLoading => [],
            PlantedBug.PreparedTooSoon => [FaultKind.Upgrade],
            PlantedBug.LosesLocksInSnapshots or PlantedBug.TakesOpenForCommitted or PlantedBug.TakesOpenForAborted => [FaultKind.CrashInTransaction, FaultKind.ForcedSnapshot],
            _ => Faults,
        },
    };
}
