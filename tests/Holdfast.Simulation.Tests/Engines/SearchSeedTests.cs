namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with Redis clients that write indexed keys and query them.</summary>
[Trait("Tier", "Extended")]
public class SearchSeedTests
{
    private static readonly SimulationOptions Options = new SimulationOptions().Searching();

    [Theory]
    [InlineData(3, true)]
    [InlineData(7, false)]
    public void Queries_see_every_acknowledged_write_with_several_engines_and_proxies(ulong seed, bool hasSmallLimits)
    {
        WorldOptions world = Options.World with { Proxies = 1, MostEngines = 3, HasSmallLimits = hasSmallLimits };
        SeedResult result = SeedRunner.Run(seed, Options with { World = world }, new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.Empty(result.Work.Missing(WorkKind.SearchWithHits, WorkKind.IndexDropped));
    }

    [Fact]
    public void Queries_see_every_acknowledged_write_while_the_cluster_is_resized()
    {
        SeedResult result = SeedRunner.Run(5, Options.Resizing(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.Empty(result.Work.Missing(WorkKind.SearchWithHits, WorkKind.SearchWithHits));
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.SkipsIndexDrain, 7)]
    [InlineData(PlantedBug.SearchesPastLocks, 7)]
    [InlineData(PlantedBug.HidesUnlinkedVectors, 7)]
    [InlineData(PlantedBug.LosesIndexMarksOnUndo, 7)]
    public void A_planted_bug_is_found(PlantedBug bug, ulong seed) =>
        Assert.NotNull(BugHunt.Find(bug, Options, new EngineFactory(), seed, seeds: 10, SearchHistory.Rule));

    [Fact]
    [Trait("Tier", "Long")]
    public void A_query_that_mixes_instants_is_found() =>
        Assert.NotNull(BugHunt.Find(PlantedBug.SkipsQueryProbes, Options, new EngineFactory(), 1, seeds: 20, InstantWorkload.Rule));
}
