namespace Holdfast.Workbench.Verify.Consistency;

/// <summary>The current round, and the finished ones that have not been checked yet. Thread-safe.</summary>
internal sealed class RoundQueue(TimeProvider clock, long began)
{
    private const int MaxOperations = 1_500;

    private static readonly TimeSpan Length = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Queue<Round> _past = new();
    private Round _now = new(0, clock, began);

    /// <summary>The round that is on.</summary>
    public Round Now
    {
        get
        {
            lock (_lock)
            {
                if (_now.Count >= MaxOperations || clock.GetElapsedTime(began) - _now.Began > Length)
                {
                    _past.Enqueue(_now);
                    _now = new Round(_now.Number + 1, clock, began);
                }

                return _now;
            }
        }
    }

    /// <summary>The oldest round that is over, if it began so long ago; it is looked at once.</summary>
    public Round? TakePast(TimeSpan age)
    {
        lock (_lock)
        {
            return _past.TryPeek(out Round? oldest) && oldest.IsQuiet && clock.GetElapsedTime(began) - oldest.Began >= age ? _past.Dequeue() : null;
        }
    }

    /// <summary>Ends the last round.</summary>
    public void End()
    {
        lock (_lock)
        {
            _past.Enqueue(_now);
        }
    }
}
