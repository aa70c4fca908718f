namespace Holdfast.Verify;

/// <summary>How a search for an order ended.</summary>
internal enum SearchResult
{
    /// <summary>There is an order that explains every answer.</summary>
    Found,

    /// <summary>There is none.</summary>
    Impossible,

    /// <summary>The search was given up.</summary>
    Undecided,
}

/// <summary>
/// Looks for an order of the operations on one key, or on a family of keys, that the model allows and that agrees with real time: Wing and Gong's search, with
/// Lowe's memory of the configurations that were seen (Lowe 2017, §3). Operations with an open end are tried last, and may be left out.
/// </summary>
internal sealed class OrderSearch<TState>
    where TState : struct, IOrderState<TState>, IEquatable<TState>
{
    private readonly ClientOperation[] _operations;
    private readonly ulong[] _taken;
    private readonly HashSet<Configuration> _seen = [];
    private readonly Stack<Step> _steps = new();
    private readonly int _limit;
    private int _closedLeft;
    private int _firstOpen;

    /// <summary>A search that gives up after so many configurations.</summary>
    public OrderSearch(IEnumerable<ClientOperation> operations, int limit)
    {
        _operations = operations.OrderBy(o => o.Invoked).ToArray();
        _taken = new ulong[(_operations.Length + 63) / 64];
        _limit = limit;
        _closedLeft = _operations.Count(IsClosed);
    }

    /// <summary>The state at the furthest point that any order reached.</summary>
    public TState FurthestState { get; private set; } = TState.Initial;

    /// <summary>What could have come next there, and did not fit.</summary>
    public IReadOnlyList<ClientOperation> FurthestCandidates { get; private set; } = [];

    /// <summary>The order up to there.</summary>
    public IReadOnlyList<ClientOperation> FurthestOrder { get; private set; } = [];

    /// <summary>How often the key ended by its deadline in the order that was found.</summary>
    public int Ended => _steps.Count(step => step.Way > 0);

    public SearchResult Run()
    {
        int fewestLeft = int.MaxValue;
        Enter(TState.Initial, -1, way: 0);
        while (_closedLeft > 0)
        {
            Step step = _steps.Peek();
            if (_closedLeft < fewestLeft)
            {
                fewestLeft = _closedLeft;
                RememberFurthest(step);
            }

            if (step.IsExhausted)
            {
                _steps.Pop();
                if (_steps.Count == 0)
                {
                    return SearchResult.Impossible;
                }

                Release(step.Operation);
                continue;
            }

            Try(step.State, step.Next(_operations, out int way), way);
            if (_seen.Count > _limit)
            {
                return SearchResult.Undecided;
            }
        }

        return SearchResult.Found;
    }

    private void Try(TState state, int operation, int way)
    {
        if (!state.TryApply(_operations[operation], way, out TState next))
        {
            return;
        }

        Take(operation);
        if (_seen.Add(new Configuration((ulong[])_taken.Clone(), next)))
        {
            Enter(next, operation, way);
        }
        else
        {
            Release(operation);
        }
    }

    private void Enter(in TState state, int operation, int way) =>
        _steps.Push(new Step(state, operation, way, Candidates()));

    /// <summary>
    /// What can come next: what was not invoked after the first answer among the operations that are left. Closed ones come first.
    /// A stale read can begin at the very moment of an answer, and overlaps with it then.
    /// </summary>
    private List<int> Candidates()
    {
        while (_firstOpen < _operations.Length && IsTaken(_firstOpen))
        {
            _firstOpen++;
        }

        List<int> closed = [];
        List<int> open = [];
        long firstAnswer = long.MaxValue;
        for (int i = _firstOpen; i < _operations.Length && _operations[i].Invoked <= firstAnswer; i++)
        {
            if (!IsTaken(i))
            {
                firstAnswer = Math.Min(firstAnswer, _operations[i].Completed);
                (IsClosed(_operations[i]) ? closed : open).Add(i);
            }
        }

        closed.AddRange(open);
        return closed;
    }

    private void RememberFurthest(Step step)
    {
        FurthestState = step.State;
        FurthestCandidates = step.Candidates.Select(i => _operations[i]).ToArray();
        FurthestOrder = _steps.Reverse().Where(s => s.Operation >= 0).Select(s => _operations[s.Operation]).ToArray();
    }

    private static bool IsClosed(ClientOperation operation) => operation.Outcome != OperationOutcome.Unknown;

    private bool IsTaken(int operation) => (_taken[operation >> 6] & (1UL << operation)) != 0;

    private void Take(int operation)
    {
        _taken[operation >> 6] |= 1UL << operation;
        _closedLeft -= IsClosed(_operations[operation]) ? 1 : 0;
    }

    private void Release(int operation)
    {
        _taken[operation >> 6] &= ~(1UL << operation);
        _closedLeft += IsClosed(_operations[operation]) ? 1 : 0;
        _firstOpen = Math.Min(_firstOpen, operation);
    }

    /// <summary>A state after some operation, and what to try next.</summary>
    private sealed class Step(TState state, int operation, int way, List<int> candidates)
    {
        private int _next;
        private int _nextWay;

        public TState State { get; } = state;

        public int Operation { get; } = operation;

        /// <summary>How the operation found the keys; above zero some of them had ended.</summary>
        public int Way => way;

        public List<int> Candidates { get; } = candidates;

        public bool IsExhausted => _next == Candidates.Count;

        /// <summary>Each candidate, in each way in which it may find the keys.</summary>
        public int Next(ClientOperation[] operations, out int way)
        {
            int next = Candidates[_next];
            way = _nextWay++;
            if (_nextWay >= State.WaysTo(operations[next]))
            {
                _next++;
                _nextWay = 0;
            }

            return next;
        }
    }

    /// <summary>Which operations are taken, and the state after them: how they were ordered no longer matters.</summary>
    private readonly struct Configuration(ulong[] taken, TState state) : IEquatable<Configuration>
    {
        private readonly ulong[] _taken = taken;
        private readonly TState _state = state;

        public bool Equals(Configuration other) => _state.Equals(other._state) && _taken.AsSpan().SequenceEqual(other._taken);

        public override bool Equals(object? obj) => obj is Configuration other && Equals(other);

        public override int GetHashCode()
        {
            HashCode hash = default;
            hash.Add(_state);
            foreach (ulong word in _taken)
            {
                hash.Add(word);
            }

            return hash.ToHashCode();
        }
    }
}
