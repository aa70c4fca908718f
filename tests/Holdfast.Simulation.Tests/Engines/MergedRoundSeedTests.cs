using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with clients that send their transactions in bursts, so that they are merged.</summary>
[Trait("Tier", "Extended")]
public class MergedRoundSeedTests(ITestOutputHelper output)
{
    private const int MaxHunted = 30;

    private static readonly int Seeds = LongRun.Count(2, 4);

    [Fact]
    public void Merged_transactions_keep_all_guarantees_at_nodes_with_several_engines_and_at_proxies()
    {
        SimulationOptions options = new SimulationOptions { World = new WorldOptions { Proxies = 1, MostEngines = 2 } }.Bursting();
        var results = new SeedResult[Seeds];
        Parallel.For(0, Seeds, i => results[i] = SeedRunner.Run((ulong)i + 1, options, new EngineFactory()));

        Assert.All(results, result => Assert.True(result.Violation is null, result.Report));
        Assert.InRange(results.Sum(result => result.Work[WorkKind.Merged]), 100, long.MaxValue);
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.LeaksFailedMembers, 1)]
    [InlineData(PlantedBug.ForgetsMergedRetries, 1)]
    [InlineData(PlantedBug.SkipsReadValidation, 1)]
    public void A_planted_bug_is_found(PlantedBug bug, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, new SimulationOptions(), new EngineFactory(), seed, MaxHunted, rule: null);
        Assert.True(found is not null, $"{bug} was not found in {MaxHunted} seeds");
        output.WriteLine(found.Violation!.Explanation);
    }
}
