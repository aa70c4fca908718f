using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>Two clusters take turns as primary and standby.</summary>
[Trait("Tier", "Extended")]
public class StandbySeedTests(ITestOutputHelper output)
{
    private const int MaxHuntedSeeds = 10;

    private static readonly SimulationOptions Options = new SimulationOptions().WithStandby();
    private static readonly SimulationOptions Short = Options with { FaultMicros = 3 * VirtualTime.Second };

    [Fact]
    public void Switchovers_under_faults_lose_no_write() =>
        SeedSeries.AssertCovers(Short, WorkKind.FullCopy, WorkKind.ReadOnlyRefusal, maxSeeds: 4);

    [Fact]
    [Trait("Tier", "Long")]
    public void Flushes_promotions_and_failbacks_under_faults_keep_every_rule() =>
        SeedSeries.AssertCovers(Options, WorkKind.FullCopy, WorkKind.ResumedStep, maxSeeds: 40);

    [Fact]
    public void A_seed_with_resizes_at_both_sites_repeats_exactly()
    {
        SeedResult result = SeedRunner.Run(1, Short.Resizing(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.True(result.Work[WorkKind.SlotMove] > 0, result.ToString());
        Assert.Equal(result.TraceHash, SeedRunner.Run(1, Short.Resizing(), new EngineFactory()).TraceHash);
    }

    [Fact]
    public void A_former_primary_is_not_called_diverged_because_a_node_of_its_successor_lags()
    {
        SeedResult result = SeedRunner.Run(976269, Options, new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
    }

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.IgnoresSiteFence, SiteHistory.LossRule)]
    [InlineData(PlantedBug.ReadsWhileLoading, SiteHistory.ConsistencyRule)]
    public void A_planted_bug_is_found(PlantedBug bug, string rule)
    {
        SeedResult? found = BugHunt.Find(bug, Options, new EngineFactory(), firstSeed: 1, MaxHuntedSeeds, rule);
        Assert.True(found is not null, $"{bug} was not found in {MaxHuntedSeeds} seeds");
        output.WriteLine(found.ToString());
    }
}
