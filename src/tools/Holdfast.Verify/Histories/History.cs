namespace Holdfast.Verify;

/// <summary>All that the clients of a world did and saw. Invocations and answers share one order, which agrees with virtual time.</summary>
public sealed class History
{
    /// <summary>When virtual time begins, in ms since 1970.</summary>
    public const long EpochMs = 1_700_000_000_000;

    private readonly List<ClientOperation> _operations = [];
    private readonly List<long> _times = [];

    /// <summary>The finished operations, in the order in which the clients gave them up or got their answers.</summary>
    public IReadOnlyList<ClientOperation> Operations => _operations;

    /// <summary>How many operations had an answer that says what they did.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>The next moment in the order of invocations and answers, at a virtual time.</summary>
    internal long NextMoment(long now)
    {
        _times.Add(now);
        return _times.Count;
    }

    /// <summary>The first moment that was not before a virtual time.</summary>
    internal long MomentFrom(long time)
    {
        int after = _times.BinarySearch(time, Comparer<long>.Create(static (moment, wanted) => moment < wanted ? -1 : 1));
        return ~after + 1;
    }

    internal void Add(ClientOperation operation)
    {
        _operations.Add(operation);
        Acknowledged += operation.Outcome is OperationOutcome.Done or OperationOutcome.Refused ? 1 : 0;
    }

    /// <summary>How many operations ended so.</summary>
    public int Count(OperationOutcome outcome) => _operations.Count(o => o.Outcome == outcome);
}
