using Holdfast.Runtime;

namespace Holdfast.Simulation.Tests;

/// <summary>Clusters whose leaders read by lease, on clocks that drift apart by nearly as much as they are trusted not to.</summary>
[Trait("Tier", "Extended")]
public class LeaseTests
{
    private const ulong FirstSeed = 1;

    private static readonly int Seeds = LongRun.Count(3, 8);

    [Fact]
    public void Reads_by_lease_are_linearizable_on_clocks_that_drift_within_the_bound()
    {
        var options = new SimulationOptions { World = new WorldOptions { MaxClockDrift = 0.024 } };
        var results = new SeedResult[Seeds];
        Parallel.For(0, Seeds, i => results[i] = SeedRunner.Run(FirstSeed + (ulong)i, options, new LeaseFactory()));

        SeedResult? broken = results.FirstOrDefault(result => result.Violation is not null);
        Assert.True(broken is null, broken?.Report);
        Assert.All(results, result => Assert.Empty(result.Undecided));
    }

    private sealed class LeaseFactory : ISimNodeFactory
    {
        public bool Supports(FaultKind kind) => true;

        public ISimNode Start(NodeEnvironment environment) => new EngineNode(
            environment,
            new EngineOptions
            {
                Self = environment.Id,
                Address = environment.Address,
                Peers = [.. environment.Founders.Where(founder => founder != environment.Address)],
                Joins = environment.Joins,
                Partitions = environment.Partitions,
                MaxFeatureLevel = environment.MaxFeatureLevel,
                MaxHistoryBytes = environment.HistoryBytes,
                HistoryMs = environment.HistoryMs,
                ReadsByLease = true,
            },
            segmentBytes: 64 * 1024);
    }
}
