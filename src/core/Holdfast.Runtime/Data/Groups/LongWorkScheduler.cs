using System.Diagnostics.CodeAnalysis;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>
/// Keeps each turn of an engine short (docs/adr/0052). A turn runs one slice of one partition's long commands, and stops applying entries
/// once they have taken a few slices' worth of work. The partitions whose entries had to wait go first in the next turn.
/// </summary>
internal sealed class LongWorkScheduler
{
    private const int AppliedSlices = 4;

    private readonly List<LongWork> _busy = [];
    private readonly Queue<PartitionReplica> _deferred = new();
    private long _steps;

    /// <summary>See <see cref="EngineOptions.SliceSteps"/>.</summary>
    public int SliceSteps { get; set; } = int.MaxValue;

    /// <summary>The working memory of all long calls above which they take turns to finish.</summary>
    public long MaxWorkingBytes { get; set; } = long.MaxValue;

    /// <summary>Keeps the heartbeats flowing while an entry is applied without slices.</summary>
    public Action? KeepHeartbeats { get; set; }

    /// <summary>Keeps requests from timing out while long work advances.</summary>
    public WorkProgress Progress { get; } = new();

    /// <summary>The engine's time at the start of this turn.</summary>
    public long NowMicros { get; private set; }

    /// <summary>Whether the next turn has something to do.</summary>
    public bool HasWork => _busy.Count + _deferred.Count > 0;

    /// <summary>Whether further entries have to wait for the next turn.</summary>
    public bool IsTurnUsedUp => HasUsedAllSteps || HasReplyBacklog();

    /// <summary>Whether so many replies wait for delivery that no further write may add its own.</summary>
    public Func<bool> HasReplyBacklog { get; set; } = static () => false;

    private bool HasUsedAllSteps => _steps >= (long)AppliedSlices * SliceSteps;

    /// <summary>Counts the steps of an entry that was applied, or of a write that was tried.</summary>
    public void Count(long steps) => _steps += steps;

    /// <summary>
    /// Whether a long call with so much working memory may run a slice. While memory is short, only the largest may. Like a client that
    /// overdraws a share of the budget, it can always finish, and then frees the most.
    /// </summary>
    public bool MayGrow(long workingBytes)
    {
        (long total, long largest) = (0, 0);
        foreach (long bytes in _busy.Where(static work => work.NeedsSlices).SelectMany(static work => work.WorkingBytes))
        {
            (total, largest) = (total + bytes, Math.Max(largest, bytes));
        }

        return total <= MaxWorkingBytes || workingBytes >= largest;
    }

    /// <summary>A partition has work for later turns.</summary>
    public void Add(LongWork work)
    {
        if (!_busy.Contains(work))
        {
            _busy.Add(work);
        }
    }

    /// <summary>A replica has stopped applying entries because the turn is used up.</summary>
    public void Defer(PartitionReplica replica) => _deferred.Enqueue(replica);

    /// <summary>Lets the replica that was deferred first apply entries again, if the turn has time left.</summary>
    public bool TryResumeDeferred([NotNullWhen(true)] out PartitionReplica? replica)
    {
        while (!IsTurnUsedUp && _deferred.TryDequeue(out replica))
        {
            if (!replica.IsGone)
            {
                replica.Raft.ResumeApply();
                return true;
            }
        }

        replica = null;
        return false;
    }

    /// <summary>Runs a slice of the partition that has waited longest, and lets those that are ready apply entries again.</summary>
    /// <returns>The replica, if any, where a waiting write can now be proposed.</returns>
    public PartitionReplica? BeginTurn(GroupSet groups, long nowMicros)
    {
        if (HasUsedAllSteps)
        {
            Progress.Note();
        }

        (_steps, NowMicros) = (0, nowMicros);
        if (_busy.Count == 0)
        {
            return null;
        }

        PartitionReplica? finished = null;
        if (_busy.Find(static work => work.NeedsSlices) is { } next)
        {
            _busy.Remove(next);
            _busy.Add(next);
            if (next.HasRequests)
            {
                Progress.Note();
            }

            finished = (next.OnlyBuilds && next.Indexes.YieldsTurn() ? FirstBuild() : next).RunSlice(groups, nowMicros);
        }

        foreach (LongWork work in _busy)
        {
            work.ResumeIfReady(groups);
        }

        _busy.RemoveAll(static work => !work.NeedsSlices);
        return finished;
    }

    // One partition's index may fit the processor's cache, but those of all partitions don't.
    private LongWork FirstBuild() => _busy.Where(static work => work.OnlyBuilds).MinBy(static work => work.Indexes.BuildOrder)!;
}
