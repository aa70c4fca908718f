using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>The calls whose first script needs a partition without a leader. They wait outside the rounds, and hold nothing.</summary>
internal sealed class StalledCalls(ScriptServices services)
{
    /// <summary>A call runs again after this time, because the data that led it to that partition may have been stale.</summary>
    private const long RetryMicros = 1_000_000;

    private readonly List<(ScriptCall Call, PartitionId Partition, long RetryMicros)> _calls = [];

    public int Count => _calls.Count;

    /// <summary>Takes a call that has had no effect.</summary>
    public void Add(ScriptCall call, PartitionId partition)
    {
        // A long script would move its own deadline with each run.
        _calls.Add((call, partition, call.IsLong ? long.MaxValue : services.NowMicros + RetryMicros));
        call.MissingPartition = partition;
    }

    /// <summary>Ends the calls that are late, and resumes those that may get further. Returns whether any call has left.</summary>
    public bool Tick(Action<ScriptCall> resume) => _calls.RemoveAll(stalled =>
    {
        if (CallScreening.TryEnd(services, stalled.Call))
        {
            return true;
        }

        bool isDue = services.NowMicros >= stalled.RetryMicros || !services.Availability.IsInDoubt(stalled.Partition);
        if (isDue)
        {
            resume(stalled.Call);
        }

        return isDue;
    }) > 0;
}
