using System.Collections.Concurrent;
using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Server.Hosting;

/// <summary>What is on its way to an engine's thread, in order: disk work that has run, loaded states, or letters of other engines. Any thread may add.</summary>
internal sealed class Inbox<T>(EventLoop loop, Action<T> take) : ILoopWork
{
    // One queue, posted once for each item in it: every batch of the log comes this way, and leaves nothing to the collector.
    private readonly ConcurrentQueue<T> _items = new();

    /// <summary>Brings an item to the engine.</summary>
    public void Add(T item)
    {
        _items.Enqueue(item);
        loop.Post(this);
    }

    /// <inheritdoc/>
    public void Execute()
    {
        bool isThere = _items.TryDequeue(out T? item);
        Invariant.Require(isThere, "an item is added before it is posted, and each is posted once");
        take(item!);
    }
}
