using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>Whole clusters of the real engine, log, consensus and keyspace, each under one seed.</summary>
public class EngineSeedTests(ITestOutputHelper output)
{
    private const ulong FirstSeed = 1;
    private const int MostSeeds = 50;
    private const int MostHunted = 200;

    /// <summary><see cref="SmokeSeedTests"/> runs the seeds before it.</summary>
    private const ulong FirstSeedAfterSmoke = 3;

    private static readonly int Seeds = LongRun.Count(8, 20);

    [Fact]
    [Trait("Tier", "Extended")]
    public void Seeds_hold_every_rule_do_enough_and_suffer_every_fault()
    {
        var results = new SeedResult[Seeds];
        Parallel.For(0, Seeds, i => results[i] = Run(i, new SimulationOptions()));
        FaultCounts faults = new();
        WorkCounts work = new();
        Array.ForEach(results, Judge);

        // Faults that are too rare for so few seeds come in further ones, which have no others but those that they need.
        int seeds = Seeds;
        while (FaultPlan.DefaultKinds.Where(kind => faults[kind] == 0).ToArray() is { Length: > 0 } missing && seeds < MostSeeds)
        {
            FaultKind[] needed = missing.Contains(FaultKind.CrashInMove) ? [FaultKind.NodeJoins, FaultKind.ReplicaMove] : [];
            FaultKind[] kinds = [.. missing.Union([FaultKind.Crash, FaultKind.PowerLoss, .. needed])];
            Judge(Run(seeds++, new SimulationOptions { Faults = kinds }));
        }

        while (work.Missing(WorkKind.SentAgain, WorkKind.WatchGap).Any() && seeds < MostSeeds)
        {
            Judge(Run(seeds++, new SimulationOptions()));
        }

        output.WriteLine($"{seeds} seeds");
        output.WriteLine(string.Join(", ", faults.All.Select(fault => $"{fault.Kind} {fault.Count}")));
        output.WriteLine(string.Join(", ", work.All.Select(kind => $"{kind.Kind} {kind.Count}")));
        Assert.All(FaultPlan.DefaultKinds, kind => Assert.True(faults[kind] > 0, $"{kind} never occurred"));
        Assert.Empty(work.Missing(WorkKind.SentAgain, WorkKind.WatchGap));

        static SeedResult Run(int index, SimulationOptions options) =>
            SeedRunner.Run(FirstSeedAfterSmoke + (ulong)index, options, new EngineFactory());

        void Judge(SeedResult result)
        {
            Assert.True(result.Violation is null, result.Report);
            Assert.Empty(result.Undecided);
            Assert.True(result.Invoked >= 1_000, result.ToString());
            Assert.True(result.Acknowledged * 2 >= result.Invoked, result.ToString());
            faults.Add(result.Faults);
            work.Add(result.Work);
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Leaders_that_keep_no_applied_entry_in_memory_serve_followers_from_the_disk_under_faults()
    {
        var factory = new EngineFactory { Configure = static options => options with { Raft = options.Raft with { MaxLogBytes = 1 } } };
        WorkCounts work = new();
        for (ulong seed = FirstSeed; seed <= MostSeeds && (LongRun.IsOn || Missing().Any()); seed++)
        {
            SeedResult result = SeedRunner.Run(seed, new SimulationOptions(), factory);
            Assert.True(result.Violation is null, result.Report);
            work.Add(result.Work);
        }

        Assert.Empty(Missing());

        IEnumerable<WorkKind> Missing() => work.Missing(WorkKind.LogRead, WorkKind.LogReadOfReplaced);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void No_read_of_a_log_fails_once_the_faults_have_ended()
    {
        var factory = new EngineFactory
        {
            Configure = static options => options with
            {
                Raft = options.Raft with { MaxLogBytes = 1 },
                OnUnreadableLog = static (_, reason) => Assert.Fail(reason),
            },
        };

        SeedResult result = SeedRunner.Run(FirstSeed, new SimulationOptions { WarmUpMicros = 0, FaultMicros = 0, Faults = [] }, factory);

        Assert.True(result.Violation is null, result.Report);
        Assert.True(result.Work[WorkKind.LogRead] > 100, result.ToString());
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Clients_of_proxies_see_what_those_of_nodes_see()
    {
        var options = new SimulationOptions { World = new WorldOptions { Proxies = 3 } };
        var results = new SeedResult[LongRun.Count(3, 8)];
        Parallel.For(0, results.Length, i => results[i] = SeedRunner.Run(FirstSeed + (ulong)i, options, new EngineFactory()));
        SeedResult? broken = results.FirstOrDefault(result => result.Violation is not null);
        Assert.True(broken is null, broken?.Report);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_seed_of_the_engine_gives_the_same_events_to_the_byte_each_time()
    {
        SeedResult first = SeedRunner.Run(11, new SimulationOptions(), new EngineFactory());
        SeedResult second = SeedRunner.Run(11, new SimulationOptions(), new EngineFactory());

        Assert.Equal(first.TraceHash, second.TraceHash);
        Assert.Equal(first.ToString(), second.ToString());
    }

    /// <summary>Each hunt begins with a seed that is known to find the bug. What changes the course of a world changes that, too: then it goes on to the next ones.</summary>
    [Theory]
    [Trait("Tier", "Extended")]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.ForgetsVote, nameof(ElectionSafety), 76)]
    [InlineData(PlantedBug.AcknowledgesBeforeSync, null, 1)]
    [InlineData(PlantedBug.SkipsReadIndex, null, 1)]
    [InlineData(PlantedBug.LearnersGetUncommitted, nameof(LearnersFollowTheCommit), 3)]
    [InlineData(PlantedBug.FormsInOneRound, nameof(OneCluster), 14)]
    [InlineData(PlantedBug.BeginsLostReplicas, null, 1)]
    [InlineData(PlantedBug.ReadsByOwnClock, "linearizability", 3)]
    [InlineData(PlantedBug.StampsByOwnClock, "linearizability", 27)]
    [InlineData(PlantedBug.ForgetsSessions, nameof(ListOrder), 19)]
    [InlineData(PlantedBug.ForgetsSessions, nameof(CounterOrder), 10)]
    [InlineData(PlantedBug.ForgetsTokensOfOthers, null, 48)]
    [InlineData(PlantedBug.SplitsBatches, nameof(BankOrder), 1)]
    [InlineData(PlantedBug.LosesSessionsInSnapshots, null, 1)]
    [InlineData(PlantedBug.SkipsChangesOfSnapshots, nameof(WatchCompleteness), 4)]
    [InlineData(PlantedBug.TellsLastChangeAlone, nameof(WatchCompleteness), 4)]
    [InlineData(PlantedBug.AppliesAlone, null, 1)]
    [InlineData(PlantedBug.ReadsPastLocks, null, 20)]
    [InlineData(PlantedBug.ShowsNowForMoments, nameof(BankOrder), 17)]
    [InlineData(PlantedBug.LosesLocksInSnapshots, null, 6)]
    [InlineData(PlantedBug.TakesOpenForCommitted, null, 3)]
    [InlineData(PlantedBug.TakesOpenForAborted, null, 34)]
    [InlineData(PlantedBug.FinishesAgain, null, 1)]
    [InlineData(PlantedBug.ForgetsEndedTransactions, nameof(EndedTransactionsStayOver), 7)]
    [InlineData(PlantedBug.ChangesHomes, null, 2)]
    public void A_planted_bug_is_found(PlantedBug bug, string? rule, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, new SimulationOptions(), new EngineFactory(), seed, MostHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
