namespace Holdfast.Simulation.Tests;

/// <summary>The seeds of <c>./test.sh --quick</c>. <see cref="EngineSeedTests"/> runs many more.</summary>
[Trait("Tier", "Smoke")]
public class SmokeSeedTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_cluster_under_faults_holds_every_rule(ulong seed)
    {
        SeedResult result = SeedRunner.Run(seed, new SimulationOptions(), new EngineFactory());
        Assert.True(result.Violation is null, result.Report);
        Assert.Empty(result.Undecided);
        Assert.True(result.Invoked >= 1_000, result.ToString());
        Assert.True(result.Acknowledged * 2 >= result.Invoked, result.ToString());
    }
}
