using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with clients that work with lists, sets, sorted sets and hashes for the most part.</summary>
[Trait("Tier", "Extended")]
public class CollectionSeedTests(ITestOutputHelper output)
{
    private const int MostHunted = 100;

    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, Proxies = 1, HasCollections = true } };

    [Fact]
    public void Seeds_hold_every_rule_of_collections_and_do_enough() => Assert.All(
        SeedSeries.AssertCovers(Options, WorkKind.TreeRead, WorkKind.WaitInVain, maxSeeds: 8), result => Assert.Empty(result.Undecided));

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.ForgetsSessions, nameof(QueueOrder), 8)]
    [InlineData(PlantedBug.SkipsReadIndex, "linearizability of collections", 1)]
    [InlineData(PlantedBug.ChangesSharedBlocks, nameof(EqualStates), 1)]
    [InlineData(PlantedBug.LosesEditsOfSnapshots, nameof(CollectionChanges), 5)]
    [InlineData(PlantedBug.KeepsTurns, "who waits for an element gets one in calm", 1)]
    public void A_planted_bug_is_found(PlantedBug bug, string rule, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, Options, new EngineFactory(), seed, MostHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
