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

    // About 20 ms.
    private const int ProgressSteps = 1 << 20;

    private long _limit = long.MaxValue;
    private long _nextProgress = ProgressSteps;

    // The lower of the two, so that a step needs only one comparison.
    private long _nextCheck = ProgressSteps;

    /// <summary>The steps so far.</summary>
    public long Steps { get; private set; }

    /// <summary>The working memory that calls have reported so far. Some of it may be garbage by now.</summary>
    public long AllocatedBytes { get; private set; }

    /// <summary>Is called at the limit. Without it <see cref="CallAbortedException"/> is thrown.</summary>
    public Action? AtLimit { get; set; }

    /// <summary>Is called at intervals while steps are added. It must not use the keyspace.</summary>
    public Action? OnProgress { get; set; }

    /// <summary>Allows so many more steps.</summary>
    public void Allow(long steps) => SetLimit(Steps + steps);

    /// <summary>Allows any number of steps.</summary>
    public void RemoveLimit() => SetLimit(long.MaxValue);

    public void Add(long steps)
    {
        Steps += steps;
        if (Steps > _nextCheck)
        {
            Check();
        }
    }

    public void AddAllocation(long bytes) => AllocatedBytes += bytes;

    /// <summary>Adds the steps of copying so many bytes.</summary>
    public void AddCopy(int bytes) => Add(bytes / BytesPerStep);

    private void SetLimit(long limit) => (_limit, _nextCheck) = (limit, Math.Min(limit, _nextProgress));

    private void Check()
    {
        if (Steps > _nextProgress)
        {
            _nextProgress = Steps + ProgressSteps;
            SetLimit(_limit);
            OnProgress?.Invoke();
        }

        if (Steps > _limit)
        {
            (AtLimit ?? throw new CallAbortedException()).Invoke();
        }
    }
}

/// <summary>Unwinds a call that has changed no key, and is not to go on. It never leaves the keyspace.</summary>
#pragma warning disable CA1032, CA1064 // it is control flow within this project
internal sealed class CallAbortedException : Exception;
#pragma warning restore CA1032, CA1064
