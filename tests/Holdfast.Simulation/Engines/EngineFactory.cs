using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Simulation;

/// <summary>Makes nodes of the real engine, with bounds so small that snapshots, segments and catching up happen all the time.</summary>
public sealed class EngineFactory : ISimNodeFactory
{
    private const long SegmentBytes = 64 * 1024;

    /// <summary>How much one append carries at most, in bytes, an entry at least; null: as each process draws it, one entry or many.</summary>
    public int? MaxBytesPerAppend { get; init; }

    /// <summary>Changes the options that a process has drawn.</summary>
    public Func<EngineOptions, EngineOptions> Configure { get; init; } = options => options;

    /// <inheritdoc/>
    public bool Supports(FaultKind kind) => true;

    /// <inheritdoc/>
    public ISimNode Start(NodeEnvironment environment)
    {
        if (environment.IsProxy)
        {
            return new ProxyNode(environment);
        }

        var options = new EngineOptions
        {
            Self = environment.Id,
            Address = environment.Address,
            Peers = [.. environment.Founders.Where(founder => founder != environment.Address)],
            Joins = environment.Joins,
            Partitions = environment.Partitions,
            Engines = environment.Engines,
            MaxFeatureLevel = environment.MaxFeatureLevel,
            SnapshotLogBytes = 32 * 1024,
            LoadedFirstBytes = environment.LoadsSlowly ? 0 : long.MaxValue,
            LoadJobBytes = 128,
            MaxLogBytes = 128 * 1024,

            // One node runs the commands of large collections in slices. Its state is compared with the others'.
            SliceSteps = environment.Id.Value == 1 ? 300 : int.MaxValue,
            MinGraphVectors = 2,

            // The same node keeps moving all its keys in memory.
            MinCompactedBytes = environment.Id.Value == 1 ? 0 : long.MaxValue,

            // Another node coordinates transactions of more than three keys in waves.
            WaveKeys = environment.Id.Value == 2 ? 3 : int.MaxValue,

            // Nearly all collections without a local replica stay at their leaders.
            MaxFetchCost = 300,

            // Wide moves keep resizes short. Every other node makes narrower ones, which leave partitions with several ranges.
            MaxMoveSlots = environment.Id.Value % 2 == 0 ? Slot.Count : Slot.Count / 8,
            CompareMicros = 500 * VirtualTime.Millisecond,
            MaxHistoryBytes = environment.HistoryBytes,
            HistoryMs = environment.HistoryMs,

            // Only clients compact etcd keyspaces, so that a jump of the clocks frees no event that the checkers have yet to read.
            SpaceHistoryMs = 0,
            MaxMemoryBytes = environment.Bug switch
            {
                PlantedBug.EvictsTooLittle => environment.Memory.MaxBytes * 5 / 4,
                PlantedBug.EvictsTooMuch => environment.Memory.MaxBytes / 2,
                _ => environment.Memory.MaxBytes,
            },
            EvictionPolicy = environment.Bug == PlantedBug.EvictsNothing ? EvictionPolicy.NoEviction : environment.Memory.Policy,
            EvictionSamples = environment.Memory.Samples,
            Bugs = BugsOf(environment.Bug) with { FailurePoint = environment.Exceptions is { } thrown ? thrown.PassPoint : null },
            AdaptsTiming = false,

            // Only a fault of the disk, which names its file, may keep a leader from reading its log.
            OnUnreadableLog = (group, reason) => Invariant.Require(
                environment.Bug != PlantedBug.None || reason.Contains(".segment", StringComparison.Ordinal), $"group {group}: {reason}"),
            Raft = new RaftOptions
            {
                // One node serves every follower from its disk that is more than a few entries behind.
                MaxLogBytes = environment.Id.Value == 0 ? 1024 : 16 * 1024,
                MinLogBytes = environment.Random.Chance(0.5) ? 1024 : 16 * 1024,
                SnapshotChunkBytes = 4 * 1024,
                MaxBytesPerAppend = MaxBytesPerAppend ?? (environment.Random.Chance(0.3) ? 1 : 8 * 1024),
                MaxInflightBytes = 32 * 1024,
                MaxUncommittedBytes = environment.Random.Chance(0.3) ? 1024 : 8 * 1024 * 1024,
                MaxTrailingBytes = environment.Random.Chance(0.7) ? 1024 : 0,
            },
        };
        options = environment.SkipsDrains ? options with { DrainTimeoutMicros = 0 } : options;
        options = environment.HasResizes && environment.Random.Chance(0.5) ? options with { SnapshotStepBytes = 256 } : options;
        options = environment.HasMixedTiming ? DrawTiming(options, environment.Random) : options;
        options = environment.Budget is { } budget ? options with { Budget = budget } : options;
        options = environment.Limits?.Apply(options) ?? options;
        if (environment is { Limits: not null, Bug: PlantedBug.None })
        {
            options = options with { MaxEntryBytes = environment.Random.Next(128, 2_000), PieceBytes = environment.Random.Next(64, 1_000) };
        }

        if (environment.Bug == PlantedBug.None && environment.Random.Chance(0.3))
        {
            options = options with { MaxWholeBytes = environment.Random.Next(50, 150) };
        }

        if (environment.Bug == PlantedBug.None && environment.Random.Chance(0.5))
        {
            options = options with { ReleaseBytes = environment.Random.Next(1, 200) };
        }

        return new EngineNode(environment, Configure(options), SegmentBytes);
    }

    /// <summary>One process in four keeps the fixed timeouts of older versions.</summary>
    private static EngineOptions DrawTiming(EngineOptions options, SeededRandom random)
    {
        options = options with { ReadsByLease = random.Chance(0.8), Raft = options.Raft with { KeepsLeases = true } };
        (int HeartbeatTicks, int TimeoutMs)[] settings = [(5, 300), (1, 300), (10, 500), (5, 2_000), (40, 1_200)];
        (int heartbeatTicks, int timeoutMs) = random.Pick(settings);
        return random.Chance(0.25)
            ? options
            : options with
            {
                AdaptsTiming = true,
                ElectionTimeoutMs = timeoutMs,
                Raft = options.Raft with { HeartbeatTicks = heartbeatTicks },
            };
    }

    /// <summary>The switch in the product that plants a bug.</summary>
    internal static PlantedBugs BugsOf(PlantedBug bug) => new()
    {
        CommitsOldTermEntries = bug == PlantedBug.CommitsOldTermEntry,
        SendsUncommittedToLearners = bug == PlantedBug.LearnersGetUncommitted,
        GrantsReadsWithoutRound = bug == PlantedBug.ReadsWithoutRound,
        SkipsReadIndex = bug == PlantedBug.SkipsReadIndex,
        TrustsOldCopies = bug is PlantedBug.OldCopyVotes or PlantedBug.WipedReplicaVotes or PlantedBug.AcknowledgesBeforeSync,
        FormsInOneRound = bug == PlantedBug.FormsInOneRound,
        BeginsLostReplicas = bug == PlantedBug.BeginsLostReplicas,
        ReplacesNeededDisks = bug == PlantedBug.ReplacesNeededDisks,
        StampsByOwnClock = bug == PlantedBug.StampsByOwnClock,
        ReadsByOwnClock = bug == PlantedBug.ReadsByOwnClock,
        ForgetsSessions = bug == PlantedBug.ForgetsSessions,
        ForgetsTokensOfOthers = bug == PlantedBug.ForgetsTokensOfOthers,
        SplitsBatches = bug == PlantedBug.SplitsBatches,
        LosesSessionsInSnapshots = bug == PlantedBug.LosesSessionsInSnapshots,
        SkipsChangesOfSnapshots = bug == PlantedBug.SkipsChangesOfSnapshots,
        TellsLastChangeAlone = bug == PlantedBug.TellsLastChangeAlone,
        ReadsPastLocks = bug == PlantedBug.ReadsPastLocks,
        ShowsNowForMoments = bug == PlantedBug.ShowsNowForMoments,
        LosesLocksInSnapshots = bug == PlantedBug.LosesLocksInSnapshots,
        TakesOpenForCommitted = bug == PlantedBug.TakesOpenForCommitted,
        TakesOpenForAborted = bug == PlantedBug.TakesOpenForAborted,
        FinishesAgain = bug == PlantedBug.FinishesAgain,
        ForgetsEndedTransactions = bug == PlantedBug.ForgetsEndedTransactions,
        ChangesHomes = bug == PlantedBug.ChangesHomes,
        ChangesSharedBlocks = bug == PlantedBug.ChangesSharedBlocks,
        LosesEditsOfSnapshots = bug == PlantedBug.LosesEditsOfSnapshots,
        LeaksFailedMembers = bug == PlantedBug.LeaksFailedMembers,
        ForgetsMergedRetries = bug == PlantedBug.ForgetsMergedRetries,
        SkipsReadValidation = bug == PlantedBug.SkipsReadValidation,
        ContinuesAfterLimits = bug == PlantedBug.ContinuesAfterLimits,
        KeepsTurns = bug == PlantedBug.KeepsTurns,
        ReleasesLocksOfOthers = bug == PlantedBug.ReleasesLocksOfOthers,
        EvictsLocks = bug == PlantedBug.EvictsLocks,
        EvictsKeysOfTransactions = bug == PlantedBug.EvictsKeysOfTransactions,
        ForgetsLastStreamId = bug == PlantedBug.ForgetsLastStreamId,
        DeliversAgain = bug == PlantedBug.DeliversAgain,
        RetriesOvertakenReads = bug == PlantedBug.RetriesOvertakenReads,
        RetriesReadsBehindOtherClients = bug == PlantedBug.RetriesReadsBehindOtherClients,
        OvertakesLockWaiters = bug == PlantedBug.OvertakesLockWaiters,
        PipelinesOvertakeTransactions = bug == PlantedBug.PipelinesOvertakeTransactions,
        PublishesEarly = bug == PlantedBug.PublishesEarly,
        PublishesAfterReply = bug == PlantedBug.PublishesAfterReply,
        StartsScriptsEarly = bug == PlantedBug.StartsScriptsEarly,
        ScriptsIgnorePendingWrites = bug == PlantedBug.ScriptsIgnorePendingWrites,
        ForgetsScriptReceipts = bug == PlantedBug.ForgetsScriptReceipts,
        IgnoresAbsenceMarks = bug == PlantedBug.IgnoresAbsenceMarks,
        StretchesLeases = bug == PlantedBug.StretchesLeases,
        ReportsProgressEarly = bug == PlantedBug.ReportsProgressEarly,
        LosesEventsOnRejoin = bug == PlantedBug.LosesEventsOnRejoin,
        DeletesKeysOfLockRetries = bug == PlantedBug.DeletesKeysOfLockRetries,
        IgnoresCompares = bug == PlantedBug.IgnoresCompares,
        IgnoresRenewals = bug == PlantedBug.IgnoresRenewals,
        SkipsLeaseGrace = bug == PlantedBug.SkipsLeaseGrace,
        ProlongsLeasesForever = bug == PlantedBug.ProlongsLeasesForever,
        SkipsIndexDrain = bug == PlantedBug.SkipsIndexDrain,
        SearchesPastLocks = bug == PlantedBug.SearchesPastLocks,
        SkipsQueryProbes = bug == PlantedBug.SkipsQueryProbes,
        KeepsFailedCommands = bug == PlantedBug.KeepsFailedCommands,
        HidesUnlinkedVectors = bug == PlantedBug.HidesUnlinkedVectors,
        LosesIndexMarksOnUndo = bug == PlantedBug.LosesIndexMarksOnUndo,
        KeepsRevisionOnTake = bug == PlantedBug.KeepsRevisionOnTake,
        SnapshotsReturnedSlots = bug == PlantedBug.SnapshotsReturnedSlots,
        ReadsGivenSlots = bug == PlantedBug.ReadsGivenSlots,
        ChecksSlotsBeforeResults = bug == PlantedBug.ChecksSlotsBeforeResults,
        IgnoresSlotVersions = bug == PlantedBug.IgnoresSlotVersions,
        IgnoresSiteFence = bug == PlantedBug.IgnoresSiteFence,
        ReadsWhileLoading = bug == PlantedBug.ReadsWhileLoading,
    };
}
