using Holdfast.Api;
using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with nodes that have little memory, and clients that use them as a cache.</summary>
[Trait("Tier", "Extended")]
public class EvictionSeedTests(ITestOutputHelper output)
{
    private const int MostHunted = 20;

    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, Proxies = 1 } };

    [Theory]
    [InlineData(EvictionPolicy.AllKeysLru, 7)]
    [InlineData(EvictionPolicy.VolatileRandom, 2)]
    [InlineData(EvictionPolicy.AllKeysLrm, 7)]
    public void A_cache_holds_every_rule_of_eviction(EvictionPolicy policy, ulong seed)
    {
        SeedResult result = SeedRunner.Run(seed, Options.Evicting(policy), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.True(result.Work[WorkKind.Evicted] > 100 && result.Work[WorkKind.LockTaken] > 0, result.ToString());
    }

    [Fact]
    public void A_time_to_live_from_a_node_whose_clock_is_far_behind_does_not_delete_a_remote_key()
    {
        using var report = new StringWriter();

        int status = SimulationCommand.Run(["--seed", "12000030", "--locks", "yes", "--eviction", "yes"], new EngineFactory(), report);

        Assert.True(status == 0, report.ToString());
    }

    [Fact]
    public void A_cache_with_small_limits_holds_the_rules_of_both()
    {
        SeedResult result = SeedRunner.Run(105, Options.Evicting(EvictionPolicy.VolatileLru).WithSmallLimits(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.True(result.Work[WorkKind.Evicted] > 100 && result.Work[WorkKind.OverLimit] > 0, result.ToString());
    }

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.EvictsLocks, "locks and lasting keys are not evicted")]
    [InlineData(PlantedBug.EvictsKeysOfTransactions, "keys of open transactions are not evicted")]
    [InlineData(PlantedBug.TellsEvictionsAsDeletes, "evictions are told as such")]
    [InlineData(PlantedBug.EvictsNothing, "writers make progress in calm")]
    [InlineData(PlantedBug.EvictsTooLittle, "memory comes back under its bound")]
    [InlineData(PlantedBug.EvictsTooMuch, "no more is evicted than is needed")]
    public void A_planted_bug_is_found(PlantedBug bug, string rule)
    {
        var options = new SimulationOptions { World = new WorldOptions { Nodes = 3 } };
        SeedResult? found = BugHunt.Find(bug, options, new EngineFactory(), firstSeed: 1, MostHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
