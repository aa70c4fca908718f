using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with clients that send pipelines through the real Redis sessions and the native protocol.</summary>
[Trait("Tier", "Extended")]
public class PipelineSeedTests(ITestOutputHelper output)
{
    private const int MaxHunted = 60;

    private static readonly int Seeds = LongRun.Count(2, 4);
    private static readonly SimulationOptions Options = new SimulationOptions().Pipelining();

    // Two tests need a run of this seed, so they share one.
    private static readonly Lazy<SeedResult> ElectionRun = new(RunElectionSeed);

    [Fact]
    public void A_native_pipeline_that_waits_while_its_node_joins_the_cluster_keeps_its_order()
    {
        using var report = new StringWriter();

        int status = SimulationCommand.Run(
            ["--seed", "1800205", "--limits", "small", "--pipelines", "yes", "--loading", "yes"], new EngineFactory(), report);

        Assert.True(status == 0, report.ToString());
    }

    [Fact]
    public void Each_connection_keeps_its_order_at_nodes_with_several_engines_and_at_proxies()
    {
        SimulationOptions options = Options with { World = Options.World with { Proxies = 1, MostEngines = 3 } };
        var results = new SeedResult[Seeds];
        Parallel.For(0, Seeds, i => results[i] = SeedRunner.Run((ulong)i + 1, options, new EngineFactory()));

        Assert.All(results, result => Assert.True(result.Violation is null, result.Report));
        Assert.All(
            (WorkKind[])[WorkKind.Pipelined, WorkKind.Packed, WorkKind.PipelinedScript, WorkKind.PipelinedPop, WorkKind.ReadAfterMessage],
            kind => Assert.True(results.Sum(result => result.Work[kind]) > 100, $"too few of {kind}"));
    }

    [Fact]
    public void A_forwarded_write_that_waits_through_an_election_does_not_overtake_the_retry_of_an_earlier_one()
    {
        SeedResult result = ElectionRun.Value;
        Assert.True(result.Violation is null, result.Report);
    }

    [Fact]
    public void Transactions_that_two_engines_of_a_node_begin_in_the_same_millisecond_do_not_deadlock()
    {
        SimulationOptions options = Options.Bursting();
        options = options with { World = options.World with { Proxies = 1, MostEngines = 2 } };
        SeedResult result = SeedRunner.Run(10579, options, new EngineFactory());
        Assert.True(result.Violation is null, result.Report);
    }

    [Fact]
    public void A_seed_with_pipelines_replays_to_the_same_events() => Assert.Equal(ElectionRun.Value.TraceHash, RunElectionSeed().TraceHash);

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.RetriesOvertakenReads, PipelineOrder.Rule)]
    [InlineData(PlantedBug.RetriesReadsBehindOtherClients, PipelineOrder.Rule)]
    [InlineData(PlantedBug.OvertakesLockWaiters, PipelineOrder.Rule, 2)]
    [InlineData(PlantedBug.PipelinesOvertakeTransactions, PipelineOrder.Rule)]
    [InlineData(PlantedBug.StartsScriptsEarly, PipelineOrder.Rule, 9)]
    [InlineData(PlantedBug.ScriptsIgnorePendingWrites, PipelineOrder.ScriptRule)]
    [InlineData(PlantedBug.ForgetsScriptReceipts, PipelineOrder.OnceRule, 16)]
    [InlineData(PlantedBug.PublishesEarly, PipelineOrder.MessageRule)]
    [InlineData(PlantedBug.PublishesAfterReply, CommitMessages.Rule)]
    public void A_planted_bug_of_order_is_found(PlantedBug bug, string rule, ulong firstSeed = 1)
    {
        SeedResult? found = BugHunt.Find(bug, Options, new EngineFactory(), firstSeed, MaxHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MaxHunted} seeds");
        output.WriteLine($"seed {found.Seed}: {found.Violation!.Explanation}");
    }

    private static SeedResult RunElectionSeed() => SeedRunner.Run(10062, Options, new EngineFactory());
}
