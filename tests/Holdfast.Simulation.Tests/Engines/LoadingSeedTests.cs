namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with nodes that load their partitions while they run.</summary>
public class LoadingSeedTests
{
    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, LoadsSlowly = true } };

    [Fact]
    [Trait("Tier", "Extended")]
    public void All_rules_hold_while_replicas_wait_for_their_states()
    {
        SimulationOptions[] runs = [Options, Options with { World = Options.World with { Nodes = 3, MostEngines = 3, HasCollections = true } }];
        var results = new SeedResult[runs.Length];
        Parallel.For(0, runs.Length, i => results[i] = SeedRunner.Run((ulong)i + 7, runs[i], new EngineFactory()));
        Assert.All(results, result => Assert.True(result.Violation is null, result.Report));
        Assert.True(results.Sum(result => result.Faults[FaultKind.Crash]) > 0);
    }
}
