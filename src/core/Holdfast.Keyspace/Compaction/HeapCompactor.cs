namespace Holdfast.Keyspace;

/// <summary>Knows all references to the movable pieces of a heap.</summary>
internal interface IPieceWalk
{
    /// <summary>Goes back to the first piece.</summary>
    void Restart();

    /// <summary>Moves pieces out of retired pages until the budget is used up. Returns whether it has reached the end.</summary>
    bool Continue(ref long budget);
}

/// <summary>
/// Empties the pages that a heap no longer needs, in passes of bounded steps (docs/internals/memory.md#compaction). Nothing depends on
/// addresses, so a simulation repeats exactly.
/// </summary>
/// <param name="heap">The heap.</param>
/// <param name="walk">Moves its pieces.</param>
/// <param name="minBytes">See <see cref="KeyspaceOptions.MinCompactedBytes"/>.</param>
internal sealed unsafe class HeapCompactor(SlabHeap heap, IPieceWalk walk, long minBytes)
{
    /// <summary>The cost of reading a page or a piece, in bytes of a budget.</summary>
    public const int LookCost = 128;

    /// <summary>The cost of finding a record in the ordered indexes.</summary>
    public const int SearchCost = 2048;

    private const int FirstRetrySteps = 100;
    private const int MaxRetrySteps = 1 << 16;

    private Phase _phase;
    private PageChoice? _choice;
    private long _drains;
    private bool _hasRetired;

    // The retired pages that the last pass couldn't empty. They start no other pass until a retry is due.
    private long _stuckBytes;
    private int _retrySteps;
    private int _stepsToRetry;

    private enum Phase
    {
        Idle,
        Survey,
        Choose,
        Retire,
        Move,
        Restore,
    }

    public SlabHeap Heap => heap;

    /// <summary>The number of passes started.</summary>
    public long Passes { get; private set; }

    /// <summary>Continues a pass, or begins one if that is worthwhile. Returns whether the pass has more to do.</summary>
    /// <param name="isUrgent">Whether to tolerate only half as much unused memory.</param>
    /// <param name="budget">The work that may be done, in bytes.</param>
    public bool Step(bool isUrgent, ref long budget)
    {
        if (_phase == Phase.Idle && IsDue(Math.Max(minBytes, heap.PieceBytes / (isUrgent ? 16 : 8))))
        {
            (_choice, _drains, _hasRetired) = (new PageChoice(keepsPages: minBytes > 0), heap.Arena.Drains, false);
            Passes++;
            Enter(Phase.Survey);
        }

        while (_phase != Phase.Idle && budget > 0)
        {
            Advance(ref budget);
        }

        return _phase != Phase.Idle;
    }

    private bool IsDue(long toleratedBytes)
    {
        _stuckBytes = _stepsToRetry > 0 && --_stepsToRetry == 0 ? 0 : Math.Min(_stuckBytes, heap.UnusedBytes);
        return heap.PieceBytes > 0 && (minBytes == 0 || heap.UnusedBytes - _stuckBytes > toleratedBytes || _drains != heap.Arena.Drains);
    }

    private void Advance(ref long budget)
    {
        budget -= LookCost;
        if (_phase == Phase.Choose)
        {
            if (!_choice!.TryChooseNext())
            {
                Enter(Phase.Retire);
            }
        }
        else if (_phase == Phase.Move)
        {
            if (walk.Continue(ref budget))
            {
                _stuckBytes = 0;
                Enter(Phase.Restore);
            }
        }
        else if (heap.NextPage() is var page && page != null)
        {
            Visit(page);
        }
        else
        {
            EndPages();
        }
    }

    private void Visit(Page* page)
    {
        if (_phase == Phase.Survey)
        {
            _choice!.Add(page);
        }
        else if (_phase == Phase.Retire && _choice!.IsChosen(page))
        {
            heap.SetRetired(page, true);
            _hasRetired = true;
        }
        else if (_phase == Phase.Restore && page->IsRetired)
        {
            heap.SetRetired(page, false);
            _stuckBytes += Page.Size;
        }
    }

    private void EndPages()
    {
        if (_phase == Phase.Survey)
        {
            Enter(Phase.Choose);
        }
        else if (_phase == Phase.Retire && _hasRetired)
        {
            walk.Restart();
            Enter(Phase.Move);
        }
        else
        {
            // Shared blocks may stay shared permanently, so each failure doubles the wait.
            _stuckBytes = _hasRetired ? _stuckBytes : heap.UnusedBytes;
            _retrySteps = _stuckBytes > minBytes ? Math.Clamp(2 * _retrySteps, FirstRetrySteps, MaxRetrySteps) : 0;
            (_stepsToRetry, _choice) = (_retrySteps, null);
            Enter(Phase.Idle);
        }
    }

    private void Enter(Phase phase)
    {
        _phase = phase;
        heap.RewindPages();
    }
}
