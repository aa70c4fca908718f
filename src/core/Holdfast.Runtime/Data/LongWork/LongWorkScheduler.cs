using System.Diagnostics.CodeAnalysis;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// Divides an engine's long work among its turns, so that heartbeats flow and no election starts (docs/adr/0052).
/// </summary>
/// <remarks>
/// <para>The life cycle of long work:</para>
/// <list type="number">
/// <item>It turns out to be long. A read or a script is tried, and is given up after a few slices' worth of work. A write can't be given
/// up, so it is estimated: by the leader before it is proposed (<see cref="EarlyRuns"/>), and by each replica before it is applied.</item>
/// <item>It joins. A replica's <see cref="ReplicaWork"/> keeps its reads, writes, pieces and index builds, and calls <see cref="Add"/>. A
/// script calls <see cref="TryAdmit"/>, and waits while another one is admitted.</item>
/// <item>It runs. Each turn has one slice for the replica that has waited longest, and one for the script. A slice changes no key.</item>
/// <item>It ends. A read replies, a write's entry stores the result, and a script commits. If its keys have changed meanwhile, a write or
/// a script runs again. If the replica or the leadership is lost, the work is dropped, which has no effect.</item>
/// </list>
/// <para>
/// Work without slices has a budget for each turn. Entries beyond it are <see cref="Defer">deferred</see>, and scripts wait. One entry
/// can still take any time, as a transaction does that sorts a key which it has written. It then calls <see cref="KeepHeartbeats"/>.
/// </para>
/// </remarks>
internal sealed class LongWorkScheduler
{
    private const int AppliedSlices = 4;

    /// <summary>The budget of one turn for scripts without slices, in estimated nanoseconds.</summary>
    private const long MaxScriptCost = 40_000_000;

    private readonly List<ReplicaWork> _busy = [];
    private readonly Queue<PartitionReplica> _deferred = new();
    private long _steps;
    private long _scriptCost;
    private bool _hasScriptLeft;
    private bool _hasRunScriptSlice;
    private bool _hasRunStoreSlice;

    /// <summary>See <see cref="EngineOptions.SliceSteps"/>.</summary>
    public int SliceSteps { get; set; } = int.MaxValue;

    /// <summary>The working memory of all long calls above which they take turns to finish.</summary>
    public long MaxWorkingBytes { get; set; } = long.MaxValue;

    /// <summary>Keeps the heartbeats flowing, and the deadlines moving, while an entry is applied without slices.</summary>
    public Action? KeepHeartbeats { get; set; }

    /// <summary>Keeps requests from timing out while long work advances.</summary>
    public WorkProgress Progress { get; } = new();

    /// <summary>The engine's time at the start of this turn.</summary>
    public long NowMicros { get; private set; }

    /// <summary>The long script that is admitted. There is only one, since each may hold much memory.</summary>
    private LongScript? Script { get; set; }

    /// <summary>Whether the script is paused, and can continue in the next turn.</summary>
    public bool IsScriptPaused { get; set; }

    /// <summary>Whether the next turn has something to do.</summary>
    public bool HasWork => _busy.Count + _deferred.Count > 0 || IsScriptPaused || _hasScriptLeft || _hasRunStoreSlice || !HasRoomForScripts;

    /// <summary>Whether further entries have to wait for the next turn.</summary>
    public bool IsTurnUsedUp => HasUsedAllSteps || HasReplyBacklog();

    /// <summary>Whether another script may start in this turn.</summary>
    public bool HasRoomForScripts => _scriptCost < MaxScriptCost;

    /// <summary>Whether so many replies wait for delivery that no further write may add its own.</summary>
    public Func<bool> HasReplyBacklog { get; set; } = static () => false;

    private bool HasUsedAllSteps => _steps >= (long)AppliedSlices * SliceSteps;

    /// <summary>Renews the budgets, runs a slice of the replica that has waited longest, and resumes those that are ready.</summary>
    /// <returns>The replica, if any, where a waiting write can now be proposed.</returns>
    public PartitionReplica? BeginTurn(GroupSet groups, long nowMicros)
    {
        Invariant.Require(Script is not null || !IsScriptPaused, "only the admitted script can be paused");
        if (HasUsedAllSteps)
        {
            Progress.Note();
        }

        (_steps, _scriptCost, NowMicros) = (0, 0, nowMicros);
        _hasScriptLeft = _hasRunScriptSlice = _hasRunStoreSlice = false;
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

        foreach (ReplicaWork work in _busy)
        {
            work.ResumeIfReady(groups);
        }

        _busy.RemoveAll(static work => !work.NeedsSlices);
        return finished;
    }

    /// <summary>A replica has work for later turns.</summary>
    public void Add(ReplicaWork work)
    {
        Invariant.Require(work.Scheduler == this, "a replica's work runs on its own engine");
        if (!_busy.Contains(work))
        {
            _busy.Add(work);
        }
    }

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

    /// <summary>Whether a script is the admitted one. After another has left, the oldest that waits is admitted in the next turn.</summary>
    public bool TryAdmit(LongScript script)
    {
        Script ??= _hasScriptLeft ? null : script;
        return Script == script;
    }

    /// <summary>Lets the next script be admitted, if this one was.</summary>
    public void Release(LongScript script)
    {
        if (Script == script)
        {
            Invariant.Require(!IsScriptPaused, "a script ends its run before it leaves");
            (Script, _hasScriptLeft) = (null, true);
        }
    }

    /// <summary>Whether the admitted script may still run a slice in this turn.</summary>
    public bool TryTakeScriptSlice()
    {
        Invariant.Require(Script is not null, "only the admitted script runs in slices");
        return TryTake(ref _hasRunScriptSlice);
    }

    /// <summary>Whether a script may still store a part of a fetched collection in this turn. Another turn follows in any case.</summary>
    public bool TryTakeStoreSlice() => TryTake(ref _hasRunStoreSlice);

    /// <summary>Counts the steps of an entry that was applied, or of a write that was tried.</summary>
    public void Count(long steps) => _steps += steps;

    /// <summary>Counts the cost of a script that has run without slices.</summary>
    public void CountScript(long cost) => _scriptCost += cost;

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

    private static bool TryTake(ref bool isTaken)
    {
        bool wasFree = !isTaken;
        isTaken = true;
        return wasFree;
    }

    // One partition's index may fit the processor's cache, but those of all partitions don't.
    private ReplicaWork FirstBuild() => _busy.Where(static work => work.OnlyBuilds).MinBy(static work => work.Indexes.BuildOrder)!;
}
