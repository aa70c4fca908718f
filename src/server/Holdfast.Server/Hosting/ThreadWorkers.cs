using Holdfast.Primitives;

namespace Holdfast.Server.Hosting;

/// <summary>The caller's thread, and others that last for one call. The pool's threads may have to serve HTTP meanwhile.</summary>
internal sealed class ThreadWorkers(int count) : IWorkers
{
    /// <inheritdoc/>
    public int Count => count;

    /// <inheritdoc/>
    public void Run(int jobs, Action<int> job)
    {
        int taken = -1;
        List<Thread> started = [];
        try
        {
            while (started.Count < Math.Min(count, jobs) - 1)
            {
                var thread = new Thread(Work) { Name = "holdfast load", IsBackground = true };
                thread.Start();
                started.Add(thread);
            }

            Work();
        }
        finally
        {
            started.ForEach(static thread => thread.Join());
        }

        // Jobs are few and long, so each thread takes one at a time.
        void Work()
        {
            for (int next; (next = Interlocked.Increment(ref taken)) < jobs;)
            {
                job(next);
            }
        }
    }
}
