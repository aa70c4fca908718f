using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>Like <see cref="EngineSeedTests"/>, but an operator keeps splitting and merging the cluster.</summary>
[Trait("Tier", "Extended")]
public class ResizeSeedTests(ITestOutputHelper output)
{
    private const int MaxHuntedSeeds = 30;

    private static readonly SimulationOptions Options = new SimulationOptions().Resizing();

    [Fact]
    public void Resizes_under_faults_keep_every_rule() =>
        SeedSeries.AssertCovers(Options, WorkKind.SlotMove, WorkKind.CensusFlush, maxSeeds: 10);

    [Fact]
    public void Clients_of_a_healthy_cluster_get_no_errors_from_resizes()
    {
        SeedResult result = SeedRunner.Run(1, Options.Pipelining().Healthy() with { FaultMicros = 0 }, new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.True(result.Work[WorkKind.SlotMove] > 5, result.ToString());
    }

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.PassesMarkersEarly, ClusterWatch.OrderRule, 1)]
    [InlineData(PlantedBug.KeepsRevisionOnTake, null, 1)]
    [InlineData(PlantedBug.SnapshotsReturnedSlots, null, 1)]
    [InlineData(PlantedBug.ReadsGivenSlots, "linearizability", 1)]
    [InlineData(PlantedBug.ChecksSlotsBeforeResults, null, 1)]
    [InlineData(PlantedBug.IgnoresSlotVersions, Census.Rule, 1)]
    public void A_planted_bug_is_found(PlantedBug bug, string? rule, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, Options, new EngineFactory(), seed, MaxHuntedSeeds, rule);
        Assert.True(found is not null, $"{bug} was not found in {MaxHuntedSeeds} seeds");
        output.WriteLine(found.ToString());
    }
}
