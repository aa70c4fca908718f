namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with Redis clients that WATCH absent keys.</summary>
[Trait("Tier", "Extended")]
public class ClaimSeedTests
{
    private static readonly SimulationOptions Options = new SimulationOptions().Claiming();

    [Theory]
    [InlineData(1)]
    [LongRunData(2)]
    public void EXEC_fails_exactly_if_a_watched_key_was_created_with_several_engines_and_proxies(ulong seed)
    {
        SimulationOptions options = Options with { World = Options.World with { Proxies = 1, MostEngines = 2 } };
        SeedResult result = SeedRunner.Run(seed, options, new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.Empty(result.Work.Missing(WorkKind.WatchedCommit, WorkKind.WatchedAbort));
    }

    [Fact]
    public void A_watch_that_misses_a_created_and_deleted_key_is_found() => Assert.NotNull(
        BugHunt.Find(PlantedBug.IgnoresAbsenceMarks, Options, new EngineFactory(), firstSeed: 1, seeds: 10, ClaimRound.AbortRule));
}
