namespace Holdfast.Simulation.Tests;

/// <summary>The first formation of clusters of the real engine, in as many orders as there are seeds. A soak has more.</summary>
[Trait("Tier", "Extended")]
public class FoundingTests
{
    private static readonly int Seeds = LongRun.Count(30, 100);

    [Fact]
    public void However_disks_are_lost_while_it_forms_there_is_one_cluster_and_it_serves()
    {
        var results = new SeedResult[Seeds];
        Parallel.For(0, Seeds, i => results[i] = SeedRunner.Run((ulong)i + 1, SimulationOptions.Founding, new EngineFactory()));

        SeedResult? broken = results.FirstOrDefault(result => result.Violation is not null);
        Assert.True(broken is null, broken?.Report);
        Assert.All(results, result => Assert.True(result.Faults[FaultKind.LostFounder] > 0, result.ToString()));
    }
}
