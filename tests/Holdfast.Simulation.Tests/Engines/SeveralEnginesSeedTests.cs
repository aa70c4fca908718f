namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with nodes that run one to three engines, drawn anew at each start.</summary>
public class SeveralEnginesSeedTests
{
    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, MostEngines = 3 } };

    [Fact]
    [Trait("Tier", "Extended")]
    public void All_rules_hold_whichever_engine_a_client_or_a_frame_comes_to()
    {
        SimulationOptions[] runs =
        [
            Options,
            Options with { World = Options.World with { Nodes = 3, Proxies = 1, HasCollections = true, HasLocks = true } },
            (Options with { World = Options.World with { Nodes = 3 } }).Evicting(),
        ];
        var results = new SeedResult[runs.Length];
        Parallel.For(0, runs.Length, i => results[i] = SeedRunner.Run((ulong)i + 7, runs[i], new EngineFactory()));
        Assert.All(results, result => Assert.True(result.Violation is null, result.Report));
        Assert.True(results.Sum(result => result.Work[WorkKind.SpreadBatch]) > 0);
    }
}
