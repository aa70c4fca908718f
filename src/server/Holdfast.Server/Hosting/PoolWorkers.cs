using Holdfast.Primitives;

namespace Holdfast.Server.Hosting;

/// <summary>The caller's thread and those of the pool, which has nothing else to do while a node starts.</summary>
internal sealed class PoolWorkers(int count) : IWorkers
{
    /// <inheritdoc/>
    public int Count => count;

    /// <inheritdoc/>
    public void Run(int jobs, Action<int> job)
    {
        // Jobs are few and long, so each thread takes one at a time.
        int taken = -1;
        Parallel.For(0, Math.Min(count, jobs), _ =>
        {
            for (int next; (next = Interlocked.Increment(ref taken)) < jobs;)
            {
                job(next);
            }
        });
    }
}
