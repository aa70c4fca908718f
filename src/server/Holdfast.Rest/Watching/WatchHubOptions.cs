using Holdfast.Buffers;

namespace Holdfast.Rest;

/// <summary>The bounds of what watchers cost a node, their clock, and who is told what they can't survive. Immutable.</summary>
public sealed record WatchHubOptions
{
    /// <summary>The most watchers at once; more are refused with 503 <c>overloaded</c>.</summary>
    public int MaxWatchers { get; init; } = 20_000;

    /// <summary>
    /// The bytes of events that may wait for one watcher. One that needs more is no longer told as things happen but reads the
    /// history, at its own pace.
    /// </summary>
    public int QueueBytes { get; init; } = 256 * 1024;

    /// <summary>The bytes of events that may wait for all watchers together, where one that waits for several counts once.</summary>
    public long NodeQueueBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>How many pages of history are read and written at once; the others wait for their turn.</summary>
    public int MaxReaders { get; init; } = 64;

    /// <summary>The clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>These limits, lowered to what fits into a node's budget. A watcher takes about 30 KB, and a page can hold a whole value.</summary>
    public WatchHubOptions Within(BufferBudget budget) => this with
    {
        MaxWatchers = (int)Math.Min(MaxWatchers, budget.Bytes / (32 << 10)),
        NodeQueueBytes = Math.Min(NodeQueueBytes, budget.Replies.LimitBytes / 2),
        MaxReaders = (int)Math.Clamp(budget.Replies.LimitBytes / (4 << 20), 1, MaxReaders),
    };
}
