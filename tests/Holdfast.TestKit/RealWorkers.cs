using Holdfast.Primitives;

namespace Holdfast.TestKit;

/// <summary>Workers that run each job on a thread of its own.</summary>
public sealed class RealWorkers(int count) : IWorkers
{
    public int Count => count;

    public void Run(int jobs, Action<int> job)
    {
        Thread[] threads = [.. Enumerable.Range(0, jobs).Select(number => new Thread(() => job(number)))];
        Array.ForEach(threads, thread => thread.Start());
        Array.ForEach(threads, thread => thread.Join());
    }
}
