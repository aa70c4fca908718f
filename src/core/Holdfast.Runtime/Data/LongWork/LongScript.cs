using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Scripting.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// The attempts of a round that consists of one long script. Each conflict makes the next attempt more intrusive, so that the script
/// can't starve: first it holds back the writes to its keys, and then it runs without pauses (docs/adr/0052). A job has no limit
/// on its time, so it always pauses.
/// </summary>
internal sealed class LongScript(ScriptServices services, TransactionAge age, ScriptCall call) : IDisposable
{
    private const int MaxSlicedConflicts = 2;

    private SlicedRun? _run;
    private HashSet<byte[]>? _keys;
    private int _localConflicts;

    /// <summary>Whether the next run has pauses.</summary>
    public bool IsSliced => call.Job is not null || _localConflicts < MaxSlicedConflicts;

    /// <summary>How many attempts have ended in a conflict.</summary>
    public int Conflicts { get; private set; } = call.WasHandedBack ? 1 : 0;

    /// <summary>Whether its run has waited for keys, and so only serves to find them.</summary>
    public bool IsSearching => _run?.Workspace.Waits is { HasWaited: true };

    /// <summary>Whether it is this script's turn.</summary>
    public bool TryClaim()
    {
        _keys = services.Scheduler.Script == this ? _keys : call.UsedKeys;
        return services.Scheduler.TryAdmit(this);
    }

    /// <summary>
    /// Whether a call that is not known to be long must wait for this one, because it runs the same script on one of its keys. It would
    /// probably repeat the work.
    /// </summary>
    public bool Blocks(string script, BlockedAccess access) => _keys?.Contains(access.Key) == true && IsAheadOf(script, access.Age);

    /// <summary>Finds the first key of another script's request that this one <see cref="Blocks"/>; null if there is none.</summary>
    public Obstacle? FindObstacle(IKeyProgram? program, in Request request, TransactionAge otherAge)
    {
        if (_keys is null || program?.Name is not { } script || !IsAheadOf(script, otherAge))
        {
            return null;
        }

        var search = new Search(_keys.GetAlternateLookup<ReadOnlySpan<byte>>());
        RequestNames.Visit(request, ref search);
        return search.Found is { } key ? new Obstacle(Partition: null, new BlockedAccess(key, Writes: false, otherAge), script) : null;
    }

    /// <summary>Prepares a run in slices.</summary>
    public void Start(Workspace workspace, List<ScriptCall> calls) => _run = new SlicedRun(services, workspace, calls);

    /// <summary>Continues the run, and returns it once it has ended.</summary>
    /// <param name="mustRestart">Whether it was in vain, so that a new attempt is needed.</param>
    public SlicedRun? Step(out bool mustRestart)
    {
        SlicedRun run = _run!;
        bool hasEnded = run.Step();
        mustRestart = run.IsClosed || run.HasConflict;
        if (!hasEnded)
        {
            return null;
        }

        EndRun();
        if (run.HasConflict)
        {
            OnConflict(run.HasLocalConflict);
        }

        return run;
    }

    /// <summary>Something that the script read has changed.</summary>
    /// <param name="isLocal">Whether that is led here. Otherwise a run without pauses would have the same conflict.</param>
    public void OnConflict(bool isLocal) => (Conflicts, _localConflicts) = (Conflicts + 1, _localConflicts + (isLocal ? 1 : 0));

    /// <summary>The attempt takes long. Returns whether the writes that wait for it should go ahead.</summary>
    public bool OnSlow()
    {
        if (_run is null)
        {
            services.Scheduler.Release(this);
        }

        return _run is null || Conflicts == 0;
    }

    /// <summary>Ends the run, if any, and lets the next long script start.</summary>
    public void Dispose()
    {
        EndRun();
        services.Scheduler.Release(this);
    }

    private void EndRun()
    {
        _run?.Dispose();
        _run = null;
    }

    private bool IsAheadOf(string script, TransactionAge otherAge) => script == call.Program?.Name && SlowHolders.Blocks(age, otherAge);

    private struct Search(HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> keys) : INameVisitor
    {
        public byte[]? Found { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => Found ??= keys.TryGetValue(name, out byte[]? key) ? key : null;

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // A listing reads no value.
        }
    }
}
