using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Server.Hosting;

/// <summary>The threads that load a node's partitions while it runs. They are not the pool's, which serves HTTP meanwhile.</summary>
/// <param name="maxThreads">How many loads run at once. A thread ends when no load waits.</param>
/// <param name="done">Brings a load that has run to its engine.</param>
internal sealed class LoadThreads(int maxThreads, Action<StateLoad> done) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Queue<StateLoad> _waiting = new();
    private readonly List<StateLoad> _running = [];
    private readonly List<Thread> _threads = [];
    private bool _isDisposed;

    /// <summary>Runs a load after those that were added before. Thread-safe.</summary>
    public void Add(StateLoad load)
    {
        lock (_lock)
        {
            _waiting.Enqueue(load);
            if (!_isDisposed && _threads.Count < maxThreads)
            {
                _threads.Add(new Thread(Work) { Name = "holdfast load", IsBackground = true });
                _threads[^1].Start();
            }
        }
    }

    /// <summary>Abandons the loads, and waits for the threads. Later loads don't start.</summary>
    public void Dispose()
    {
        Thread[] threads;
        lock (_lock)
        {
            _isDisposed = true;
            _running.ForEach(static load => load.Abandon());
            threads = [.. _threads];
        }

        Array.ForEach(threads, static thread => thread.Join());
    }

    private void Work()
    {
        while (TakeNext() is { } load)
        {
            load.Run();
            lock (_lock)
            {
                _running.Remove(load);
            }

            done(load);
        }
    }

    private StateLoad? TakeNext()
    {
        lock (_lock)
        {
            if (_isDisposed || !_waiting.TryDequeue(out StateLoad? load))
            {
                _threads.Remove(Thread.CurrentThread);
                return null;
            }

            _running.Add(load);
            return load;
        }
    }
}
