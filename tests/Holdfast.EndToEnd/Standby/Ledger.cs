using System.Collections.Concurrent;

namespace Holdfast.EndToEnd.Standby;

/// <summary>The writes that an application has had acknowledged. Thread-safe.</summary>
internal sealed class Ledger
{
    private readonly ConcurrentQueue<Write> _writes = new();
    private readonly HashSet<string> _mayBeLost = [];

    public int Count => _writes.Count;

    public void Add(string name, DateTimeOffset sent, DateTimeOffset acknowledged) => _writes.Enqueue(new Write(name, sent, acknowledged));

    /// <summary>The writes that were sent after this time.</summary>
    public string[] SentAfter(DateTimeOffset time) => [.. _writes.Where(write => write.Sent > time).Select(write => write.Name)];

    /// <summary>Excuses the writes that a promotion may have lost. Call it once the application has written to the new primary.</summary>
    public void AllowLoss(DateTimeOffset dataUntil, DateTimeOffset siteLost) =>
        _mayBeLost.UnionWith(_writes.Where(write => write.Acknowledged >= dataUntil && write.Sent <= siteLost).Select(write => write.Name));

    /// <summary>The writes that must exist.</summary>
    public string[] Required() => [.. _writes.Select(write => write.Name).Except(_mayBeLost)];

    private sealed record Write(string Name, DateTimeOffset Sent, DateTimeOffset Acknowledged);
}
