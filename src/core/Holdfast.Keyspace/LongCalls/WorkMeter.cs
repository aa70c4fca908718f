namespace Holdfast.Keyspace;

/// <summary>
/// Counts the steps of a call, each about 20 ns, so that a long one can be suspended or aborted. Unlike
/// <see cref="CallRunner.Work"/> it decides no result, so replicas need not agree on it.
/// </summary>
/// <remarks>Code that adds steps must leave its trees consistent, and must not leak memory if <see cref="Add"/> throws.</remarks>
internal sealed class WorkMeter
{
    /// <summary>The steps of a lookup or a change in a tree.</summary>
    public const int TreeSteps = 16;

    /// <summary>The steps of writing a key, which changes two indexes and the history.</summary>
    public const int KeySteps = 2 * TreeSteps;

    /// <summary>How many bytes a step copies to new memory.</summary>
    public const int BytesPerStep = 32;

    private const int ChunkBytes = 1 << 20;

    private long _limit = long.MaxValue;

    /// <summary>The steps so far.</summary>
    public long Steps { get; private set; }

    /// <summary>The working memory that calls have reported so far. Some of it may be garbage by now.</summary>
    public long AllocatedBytes { get; private set; }

    /// <summary>Is called at the limit. Without it <see cref="CallAbortedException"/> is thrown.</summary>
    public Action? AtLimit { get; set; }

    /// <summary>Allows so many more steps.</summary>
    public void Allow(long steps) => _limit = Steps + steps;

    /// <summary>Allows any number of steps.</summary>
    public void RemoveLimit() => _limit = long.MaxValue;

    public void Add(long steps)
    {
        Steps += steps;
        if (Steps > _limit)
        {
            ReachLimit();
        }
    }

    public void AddAllocation(long bytes) => AllocatedBytes += bytes;

    /// <summary>Adds the steps of copying so many bytes.</summary>
    public void AddCopy(int bytes) => Add(bytes / BytesPerStep);

    /// <summary>Takes the page faults of new memory in slices, if it is large. They cost far more than the copy that fills it.</summary>
    public void Prefault(Span<byte> unused)
    {
        for (bool isLarge = unused.Length >= LargeCopies.MinBytes; isLarge && unused.Length >= ChunkBytes; unused = unused[ChunkBytes..])
        {
            AddCopy(ChunkBytes);
            LargeCopies.Prefault(unused[..ChunkBytes]);
        }
    }

    private void ReachLimit() => (AtLimit ?? throw new CallAbortedException()).Invoke();
}

/// <summary>Unwinds a call that has changed no key, and is not to go on. It never leaves the keyspace.</summary>
#pragma warning disable CA1032, CA1064 // it is control flow within this project
internal sealed class CallAbortedException : Exception;
#pragma warning restore CA1032, CA1064
