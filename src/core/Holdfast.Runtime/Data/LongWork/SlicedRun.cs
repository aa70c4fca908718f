using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// One run of a long script, which pauses after each slice of work (docs/adr/0052). The replicas change during the pauses, so the run
/// counts only if its keys are still what they were when it started.
/// </summary>
internal sealed class SlicedRun : IDisposable
{
    /// <summary>In estimated nanoseconds.</summary>
    private const long SliceCost = 4_000_000;

    // Copying so many bytes to new memory takes about one step of EngineOptions.SliceSteps.
    private const int BytesPerStep = 32;

    private readonly ScriptServices _services;
    private readonly Coroutine _coroutine;
    private readonly Dictionary<KeyspaceState, KeyspaceLoan> _loans = [];
    private Func<bool>? _resumeCondition;
    private long _pauseCost = SliceCost;
    private long _copiedBytes;
    private long _slotVersions;

    /// <summary>A run that has not started yet. It owns the workspace.</summary>
    public SlicedRun(ScriptServices services, Workspace workspace, List<ScriptCall> calls)
    {
        (_services, Workspace, Run) = (services, workspace, new RoundRun(services, workspace, maxScripts: 1));
        _coroutine = new Coroutine(() => Run.Execute(calls));
        workspace.Slices = this;
        for (uint i = 0; i < services.Table.Layout!.Partitions; i++)
        {
            if (services.Table.LocalReplica(new PartitionId(i)) is { } replica)
            {
                LoanOf(replica.Machine.State);
            }
        }
    }

    public Workspace Workspace { get; }

    public RoundRun Run { get; }

    /// <summary>Whether the engine has run since the script started.</summary>
    public bool HasPaused { get; private set; }

    /// <summary>Whether it has paused while building the commit, so that its keys have to be validated again.</summary>
    public bool HasPausedInCommit { get; private set; }

    /// <summary>Whether the copies are gone, because a replica was flushed, replaced or removed, or because the run has ended.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Whether the script has run to its end in vain, because a key has changed or moved meanwhile.</summary>
    public bool HasConflict { get; private set; }

    /// <summary>Whether the run has ended in vain, so that a new attempt is needed.</summary>
    public bool MustRestart { get; private set; }

    private bool MayResume => _resumeCondition?.Invoke() != false;

    /// <summary>Runs a slice, unless this turn had one. True once the run is over.</summary>
    public bool Step()
    {
        HasConflict |= !IsClosed && HasLostKey();
        bool isOver = IsClosed || (MayResume && _services.Scheduler.TryTakeScriptSlice() && _coroutine.Resume());
        _services.Scheduler.IsScriptPaused = !isOver && MayResume;
        MustRestart = IsClosed || HasConflict;
        return isOver;
    }

    /// <summary>Called by the script with its cost so far. Pauses if the slice is used up; false if the script must end.</summary>
    public bool MayContinue(long cost)
    {
        if (cost >= _pauseCost && !IsClosed)
        {
            _pauseCost = cost + SliceCost;
            Pause();
        }

        return !IsClosed;
    }

    /// <summary>The same while the commit is built, with the bytes that were just copied.</summary>
    public bool MayContinueCommit(int bytes)
    {
        _copiedBytes += bytes;
        if (_copiedBytes >= (long)_services.Options.SliceSteps * BytesPerStep)
        {
            (_copiedBytes, HasPausedInCommit) = (0, true);
            Pause();
        }

        return !IsClosed;
    }

    /// <summary>Lets the engine run; false if the program must end.</summary>
    public bool Pause()
    {
        if (!IsClosed)
        {
            HasPaused = true;
            _coroutine.Yield();
        }

        return !IsClosed;
    }

    /// <summary>The same until a condition holds. The engine checks it in its turns, and may sleep between them.</summary>
    public bool PauseUntil(Func<bool> condition)
    {
        _resumeCondition = condition;
        bool mayContinue = Pause();
        _resumeCondition = null;
        return mayContinue;
    }

    /// <summary>Must be called for each replica's state before the run uses it.</summary>
    public KeyspaceLoan LoanOf(KeyspaceState state)
    {
        if (!_loans.TryGetValue(state, out KeyspaceLoan? loan))
        {
            _loans.Add(state, loan = new KeyspaceLoan(state, Close));
        }

        return loan;
    }

    /// <summary>Called when the script has ended. False if it has to run again.</summary>
    public bool TryValidate()
    {
        if (!HasPaused)
        {
            return true;
        }

        if (Workspace is { IsGivenUp: true, RunsJob: false, HasLostPages: false })
        {
            // It has no effect and returns no data. Another run would only hold up the writers of its keys.
            Workspace.Keys.Clear();
            Workspace.Listings.Ranges.Clear();
            return true;
        }

        HasConflict |= Workspace.Keys.Exists(key => key.Replica is { } replica && HasChanged(key, replica.Machine.State));
        Workspace.NeedsCommit |= Workspace.Listings.Ranges.Count > 0;
        return !HasConflict;
    }

    /// <summary>Ends the script if it is paused, and frees its copies.</summary>
    public void Dispose()
    {
        Close();
        _coroutine.Dispose();
        _services.Scheduler.IsScriptPaused = false;
    }

    // Checked before each slice, because a key that has moved looks absent, and keeps its revision if it comes back.
    private bool HasLostKey()
    {
        long versions = 0;
        foreach (KeyspaceState state in _loans.Keys)
        {
            versions += state.SlotVersion;
        }

        bool hasMoved = versions != _slotVersions;
        _slotVersions = versions;
        return hasMoved && Workspace.Keys.Exists(static key => key.Replica?.Machine.Slots.Contains(key.Slot) == false);
    }

    // A key that is newer than the run may hold a timestamp that lies after the script's TIME, even if the script read it only later.
    private bool HasChanged(ScriptKey key, KeyspaceState state)
    {
        state.TryGet(key.Slot, key.Name, out ValueView now);
        Revision revision = Workspace.IsPast(now.EndMs) ? Revision.None : now.Revision;
        return revision != key.Revision || revision > LoanOf(state).Start || LoanOf(state).HasArrived(key.Slot)
            || !state.IsReadable(key.Name)
            || (key.DeadlineMs != 0 && Workspace.StoppedMs == 0 && key.DeadlineMs <= _services.Clock.UnixMs);
    }

    // A paused command, job or commit is using the copies, and must finish first. A script ends right after its command.
    private void Close()
    {
        if (IsClosed)
        {
            return;
        }

        IsClosed = true;
        while (_coroutine.IsSuspended)
        {
            _coroutine.Resume();
        }

        Workspace.Dispose();
        foreach (KeyspaceLoan loan in _loans.Values)
        {
            loan.Dispose();
        }
    }
}
