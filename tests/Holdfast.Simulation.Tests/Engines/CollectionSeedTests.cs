using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with clients that work with lists, sets, sorted sets and hashes for the most part.</summary>
[Trait("Tier", "Extended")]
public class CollectionSeedTests(ITestOutputHelper output)
{
    private const int Seeds = 8;
    private const int MostHunted = 100;

    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, Proxies = 1, HasCollections = true } };

    [Fact]
    public void Eight_seeds_hold_every_rule_of_collections_and_do_enough()
    {
        var results = new SeedResult[Seeds];
        Parallel.For(0, Seeds, i => results[i] = SeedRunner.Run((ulong)i + 1, Options, new EngineFactory()));

        WorkCounts work = new();
        foreach (SeedResult result in results)
        {
            Assert.True(result.Violation is null, result.Report);
            Assert.Empty(result.Undecided);
            work.Add(result.Work);
        }

        output.WriteLine(string.Join(", ", work.All.Select(kind => $"{kind.Kind} {kind.Count}")));
        Assert.Empty(work.Missing(WorkKind.TreeRead, WorkKind.WaitInVain));
    }

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [InlineData(PlantedBug.ForgetsSessions, nameof(QueueOrder), 8)]
    [InlineData(PlantedBug.SkipsReadIndex, "linearizability of collections", 1)]
    [InlineData(PlantedBug.ChangesSharedBlocks, nameof(EqualStates), 1)]
    [InlineData(PlantedBug.LosesEditsOfSnapshots, nameof(CollectionChanges), 5)]
    [InlineData(PlantedBug.CommitsGuessedMoves, "linearizability of collections", 1)]
    [InlineData(PlantedBug.KeepsTurns, "who waits for an element gets one in calm", 1)]
    public void A_planted_bug_is_found(PlantedBug bug, string rule, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, Options, new EngineFactory(), seed, MostHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
