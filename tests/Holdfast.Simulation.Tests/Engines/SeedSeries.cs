namespace Holdfast.Simulation.Tests;

/// <summary>Runs the seeds from 1 on, and stops as soon as they have covered a workload, unless this is a <see cref="LongRun"/>.</summary>
internal static class SeedSeries
{
    /// <summary>Asserts that each seed holds every rule, and that together they do each kind of work in a range.</summary>
    public static List<SeedResult> AssertCovers(SimulationOptions options, WorkKind first, WorkKind last, ulong maxSeeds)
    {
        List<SeedResult> results = [];
        WorkCounts work = new();
        for (ulong seed = 1; seed <= maxSeeds && (LongRun.IsOn || work.Missing(first, last).Any()); seed++)
        {
            SeedResult result = SeedRunner.Run(seed, options, new EngineFactory());
            Assert.True(result.Violation is null, result.Report);
            work.Add(result.Work);
            results.Add(result);
        }

        Assert.Empty(work.Missing(first, last));
        return results;
    }
}
