using System.Collections.Concurrent;

namespace Holdfast.Net.Tls;

/// <summary>
/// Does the costly steps of handshakes away from the loop, in the order in which they became due, and a few at once: however many connect, there is time
/// for those that are connected. Those of other nodes go first, so that a cluster stays together while its clients all come back at once. One that waits for
/// the other side costs no thread. Thread-safe.
/// </summary>
/// <param name="most">How many steps at once.</param>
internal sealed class HandshakeWorkers(int most) : IThreadPoolWorkItem
{
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _urgent = new();
    private readonly ConcurrentQueue<IThreadPoolWorkItem> _waiting = new();
    private int _working;

    /// <summary>Half of the cores.</summary>
    internal static HandshakeWorkers Shared { get; } = new(Math.Max(Environment.ProcessorCount / 2, 1));

    internal void Add(IThreadPoolWorkItem step, bool isUrgent)
    {
        (isUrgent ? _urgent : _waiting).Enqueue(step);
        Begin();
    }

    void IThreadPoolWorkItem.Execute()
    {
        while (_urgent.TryDequeue(out IThreadPoolWorkItem? step) || _waiting.TryDequeue(out step))
        {
            step.Execute();
        }

        Interlocked.Decrement(ref _working);
        if (!_urgent.IsEmpty || !_waiting.IsEmpty)
        {
            // It came when this one had just looked.
            Begin();
        }
    }

    private void Begin()
    {
        for (int working = Volatile.Read(ref _working); working < most;)
        {
            int found = Interlocked.CompareExchange(ref _working, working + 1, working);
            if (found == working)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
                return;
            }

            working = found;
        }
    }
}
