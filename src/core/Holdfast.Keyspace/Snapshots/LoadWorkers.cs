using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The threads that load one keyspace together. The keyspace is the same for any number of them.</summary>
/// <param name="workers">Runs the jobs.</param>
/// <param name="threads">How many threads this load should keep busy.</param>
/// <param name="jobBytes">How much of a snapshot one job parses.</param>
public sealed class LoadWorkers(IWorkers workers, int threads, int jobBytes)
{
    /// <summary>One thread indexes what all of them parse, so more would only wait.</summary>
    private const int MaxJobs = 16;

    /// <summary>Sorting a key takes about as long as parsing this many bytes.</summary>
    private const int BytesPerSortedKey = 32;

    /// <summary>Into how many jobs a step is split. With two for each thread, the threads end at about the same time.</summary>
    public int Jobs { get; } = Math.Min(2 * threads, MaxJobs);

    /// <summary>The best size for the chunks of a <see cref="KeyspaceLoader"/>.</summary>
    public int ChunkBytes => Jobs * jobBytes;

    /// <summary>Runs the jobs.</summary>
    public IWorkers Workers => workers;

    internal int JobBytes => jobBytes;

    /// <summary>Fewer keys are sorted by one thread.</summary>
    internal int JobKeys => Math.Max(1, jobBytes / BytesPerSortedKey);

    /// <summary>The workers for a load of so many stored bytes; null if one thread does as well.</summary>
    public static LoadWorkers? For(IWorkers? workers, int threads, int jobBytes, long storedBytes) =>
        workers is not null && threads > 1 && storedBytes >= 4L * jobBytes ? new(workers, threads, jobBytes) : null;

    /// <summary>Runs jobs at once, and throws what the first one that failed threw.</summary>
    internal void Run(int jobs, Action<int> job)
    {
        var steps = new SharedSteps<int>(workers, job);
        for (int number = 0; number < jobs; number++)
        {
            steps.Add(number, number);
        }

        steps.Run();
    }
}
