namespace Holdfast.Simulation.Tests;

/// <summary>Runs the seeds from 1 on, and stops as soon as they have covered a workload, unless this is a <see cref="LongRun"/>.</summary>
internal static class SeedSeries
{
    /// <summary>Asserts that each seed holds every rule, and that together they do each kind of work in a range.</summary>
    public static List<SeedResult> AssertCovers(SimulationOptions options, WorkKind first, WorkKind last, ulong maxSeeds)
    {
        List<SeedResult> results = RunUntil(options, done => !Missing(done).Any(), maxSeeds);
        Assert.Empty(Missing(results));
        return results;

        IEnumerable<WorkKind> Missing(List<SeedResult> done)
        {
            WorkCounts work = new();
            done.ForEach(result => work.Add(result.Work));
            return work.Missing(first, last);
        }
    }

    /// <summary>Asserts that each seed holds every rule. The caller asserts that they were enough.</summary>
    public static List<SeedResult> RunUntil(SimulationOptions options, Func<List<SeedResult>, bool> isEnough, ulong maxSeeds)
    {
        List<SeedResult> results = [];
        for (ulong seed = 1; seed <= maxSeeds && (LongRun.IsOn || !isEnough(results)); seed++)
        {
            SeedResult result = SeedRunner.Run(seed, options, new EngineFactory());
            Assert.True(result.Violation is null, result.Report);
            results.Add(result);
        }

        return results;
    }
}
