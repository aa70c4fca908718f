namespace Holdfast.Primitives;

/// <summary>Threads that the core borrows to read and load its files. It uses them through <see cref="SharedSteps{T}"/>.</summary>
public interface IWorkers
{
    /// <summary>How many jobs can run at once.</summary>
    int Count { get; }

    /// <summary>
    /// Runs each of the jobs 0 to <paramref name="jobs"/> - 1 once, in any order and possibly at once, and returns when all have ended. Jobs don't throw.
    /// They see what the caller wrote before, and the caller then sees what they wrote.
    /// </summary>
    void Run(int jobs, Action<int> job);
}
