using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with further clients that fight for a lock.</summary>
[Trait("Tier", "Extended")]
public class LockSeedTests(ITestOutputHelper output)
{
    private const int MinSeeds = 2;
    private const int MostHunted = 50;

    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, HasLocks = true } };

    [Fact]
    public void Locks_have_one_holder_at_a_time_and_refuse_what_former_ones_write()
    {
        List<SeedResult> results = SeedSeries.RunUntil(Options, static done => done.Count >= MinSeeds && IsCovered(done), maxSeeds: 8);
        output.WriteLine(string.Join(", ", results.Select(result => $"{result.Work[WorkKind.LockTaken]} taken, {result.Work[WorkKind.LateWrite]} late")));
        Assert.True(IsCovered(results));

        static bool IsCovered(List<SeedResult> done) =>
            done.Sum(result => result.Work[WorkKind.LockTaken]) > 20 && done.Exists(result => result.Work[WorkKind.LateWrite] > 0);
    }

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public void A_lock_that_anybody_can_release_is_found()
    {
        SeedResult? found = BugHunt.Find(PlantedBug.ReleasesLocksOfOthers, Options, new EngineFactory(), firstSeed: 2, MostHunted, "a lock has one holder");
        Assert.True(found is not null, $"it was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
