using System.Collections.Concurrent;
using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Server.Hosting;

/// <summary>The threads that load a node's partitions while it runs. They are not the pool's, which serves HTTP meanwhile.</summary>
internal sealed class LoadThreads : IDisposable
{
    private readonly IReadOnlyList<StateLoad> _loads;
    private readonly ConcurrentQueue<StateLoad> _waiting;
    private readonly Action<StateLoad> _done;
    private readonly Thread[] _threads;

    /// <summary>Starts them.</summary>
    /// <param name="loads">The work, in its order.</param>
    /// <param name="threads">The maximum number of threads.</param>
    /// <param name="done">Brings work that has run to its engine.</param>
    public LoadThreads(IReadOnlyList<StateLoad> loads, int threads, Action<StateLoad> done)
    {
        (_loads, _waiting, _done) = (loads, new ConcurrentQueue<StateLoad>(loads), done);
        _threads = [.. Enumerable.Range(0, Math.Min(threads, loads.Count)).Select(_ => new Thread(Work) { Name = "holdfast load", IsBackground = true })];
        Array.ForEach(_threads, static thread => thread.Start());
    }

    /// <summary>Breaks off what is not done, and waits for the threads.</summary>
    public void Dispose()
    {
        foreach (StateLoad load in _loads)
        {
            load.Abandon();
        }

        Array.ForEach(_threads, static thread => thread.Join());
    }

    private void Work()
    {
        while (_waiting.TryDequeue(out StateLoad? load))
        {
            load.Run();
            _done(load);
        }
    }
}
