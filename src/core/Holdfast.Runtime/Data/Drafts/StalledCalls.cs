namespace Holdfast.Runtime.Data.Drafts;

/// <summary>The calls whose first script has met an <see cref="Obstacle"/>. They wait outside the rounds, and hold nothing.</summary>
internal sealed class StalledCalls(ScriptServices services)
{
    /// <summary>A call runs again after this time, because the data that led it to the obstacle may have been stale.</summary>
    private const long RetryMicros = 1_000_000;

    private readonly List<(ScriptCall Call, long RetryMicros)> _calls = [];

    public int Count => _calls.Count;

    /// <summary>Takes a call that has had no effect.</summary>
    public void Add(ScriptCall call, Obstacle obstacle)
    {
        // A long script would move its own deadline with each run.
        _calls.Add((call, call.IsLong ? long.MaxValue : services.NowMicros + RetryMicros));
        call.Obstacle = obstacle;
    }

    /// <summary>Ends the calls that are late, and resumes those that may get further. Returns whether any call has left.</summary>
    public bool Tick(Action<ScriptCall> resume)
    {
        List<ScriptCall> due = [];
        int removed = _calls.RemoveAll(stalled =>
        {
            if (CallScreening.TryEnd(services, stalled.Call))
            {
                return true;
            }

            bool isDue = services.NowMicros >= stalled.RetryMicros || !stalled.Call.Obstacle!.Remains(services);
            if (isDue)
            {
                due.Add(stalled.Call);
            }

            return isDue;
        });

        // Only neighbors with similar deadlines share a round.
        foreach (ScriptCall call in due.OrderBy(static call => call.DeadlineMicros))
        {
            resume(call);
        }

        return removed > 0;
    }
}
