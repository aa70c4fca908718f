using System.Diagnostics;

namespace Holdfast.Oracle;

internal static class RoundSeeds
{
    /// <summary>The seeds of a run, one for each round.</summary>
    /// <param name="ranges">N or FIRST-LAST, or several of those with commas between them.</param>
    /// <param name="seconds">If given, the seeds continue from the first one for this long.</param>
    public static IEnumerable<int> Parse(string ranges, string? seconds)
    {
        IEnumerable<int> seeds = ranges.Split(',')
            .Select(range => range.Split('-').Select(end => int.Parse(end)).ToArray())
            .SelectMany(ends => Enumerable.Range(ends[0], ends[^1] - ends[0] + 1));
        if (seconds is null)
        {
            return seeds;
        }

        var duration = TimeSpan.FromSeconds(int.Parse(seconds));
        var running = new Lazy<Stopwatch>(Stopwatch.StartNew);
        int first = seeds.First();
        return Enumerable.Range(first, int.MaxValue - first).TakeWhile(_ => running.Value.Elapsed < duration);
    }
}
