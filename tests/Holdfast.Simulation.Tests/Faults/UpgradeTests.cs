using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>Clusters whose nodes get a newer program one by one while other things go wrong.</summary>
[Trait("Tier", "Extended")]
public class UpgradeTests(ITestOutputHelper output)
{
    private const int MinUpgrades = 2;

    private static readonly FaultKind[] Faults =
    [
        FaultKind.Upgrade, FaultKind.Crash, FaultKind.CrashInDiskWork, FaultKind.PowerLoss, FaultKind.FullDisk, FaultKind.Partition, FaultKind.IsolatedLeader,
    ];

    [Fact]
    public void A_cluster_reaches_the_newest_level_and_loses_no_write_whatever_else_goes_wrong()
    {
        SimulationOptions options = new() { Faults = Faults };
        List<SeedResult> results = SeedSeries.RunUntil(options, static done => CountUpgrades(done) >= MinUpgrades, maxSeeds: 12);

        long upgraded = CountUpgrades(results);
        output.WriteLine($"{upgraded} upgraded before all was healed in {results.Count} seeds");
        Assert.True(upgraded >= MinUpgrades, $"{upgraded} were upgraded");

        static long CountUpgrades(List<SeedResult> done) => done.Sum(result => result.Faults[FaultKind.Upgrade]);
    }
}
