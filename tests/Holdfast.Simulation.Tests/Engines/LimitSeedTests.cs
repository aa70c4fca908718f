using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with limits so small that ordinary requests exceed them.</summary>
[Trait("Tier", "Extended")]
public class LimitSeedTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    [LongRunData(2, true)]
    public void A_request_that_exceeds_a_limit_changes_nothing(ulong seed, bool hasCollections)
    {
        var world = new WorldOptions { SpareNodes = 2, Proxies = 1, MostEngines = 2, HasCollections = hasCollections };

        SeedResult result = SeedRunner.Run(seed, new SimulationOptions { World = world }.WithSmallLimits(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.True(result.Work[WorkKind.OverLimit] > 10 && result.Work[WorkKind.WithinLimits] > 10, result.ToString());
    }

    [Fact]
    public void A_decision_does_not_wait_behind_a_write_that_waits_for_its_transaction()
    {
        var options = new SimulationOptions { World = new WorldOptions { SpareNodes = 2, HasCollections = true } };

        SeedResult result = SeedRunner.Run(1, options.WithSmallLimits(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
    }

    [Fact]
    public void Pipelines_keep_their_order_while_reads_and_writes_wait_for_the_budget()
    {
        var options = new SimulationOptions { World = new WorldOptions { Proxies = 1, MostEngines = 2 } };

        SeedSeries.AssertCovers(options.Pipelining().WithSmallLimits(), WorkKind.ReadRepeated, WorkKind.ProposalDelayed, maxSeeds: 12);
    }

    [Fact]
    public void A_script_that_is_handed_back_to_its_sender_frees_the_budget_of_the_former_leader()
    {
        var options = new SimulationOptions
        {
            Faults = [FaultKind.LeadershipTransfer],
            World = new WorldOptions { SpareNodes = 2, Faults = [FaultKind.LeadershipTransfer] },
        };

        SeedResult result = SeedRunner.Run(1, options.Pipelining().WithSmallLimits(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
    }

    [Fact]
    public void A_transaction_that_continues_after_a_limit_error_is_found()
    {
        SeedResult? found = BugHunt.Find(
            PlantedBug.ContinuesAfterLimits, new SimulationOptions(), new EngineFactory(), firstSeed: 1, seeds: 3, LimitTraffic.Rule);

        Assert.NotNull(found);
        output.WriteLine(found.Violation!.Explanation);
    }
}
