using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>Replicas whose state goes wrong while other things do, too.</summary>
[Trait("Tier", "Extended")]
public class SpoiledStateTests(ITestOutputHelper output)
{
    private static readonly int Seeds = LongRun.Count(3, 8);

    private static readonly FaultKind[] Faults =
    [
        FaultKind.SpoiledState, FaultKind.Crash, FaultKind.Partition, FaultKind.LeadershipTransfer, FaultKind.MembershipChange, FaultKind.ForcedSnapshot,
    ];

    [Fact]
    public void A_replica_whose_memory_is_damaged_is_rebuilt_whatever_else_goes_wrong()
    {
        var results = new SeedResult[Seeds];
        SimulationOptions options = new() { Faults = Faults };
        Parallel.For(0, Seeds, i => results[i] = SeedRunner.Run((ulong)i + 1, options, new EngineFactory()));

        SeedResult? broken = results.FirstOrDefault(result => result.Violation is not null);
        Assert.True(broken is null, broken?.Report);
        long rebuilt = results.Sum(result => result.Faults[FaultKind.SpoiledState]);
        output.WriteLine($"{rebuilt} rebuilt in {Seeds} seeds");
        Assert.True(rebuilt > Seeds / 4, $"{rebuilt} were rebuilt");
    }
}
