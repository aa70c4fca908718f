using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Remote;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Brings scripts to the engine that should run them, and runs those that arrive there in rounds (docs/adr/0073). Scripts whose declared
/// keys are in the same partition share a <see cref="ScriptLine"/>, and so do all whose keys span partitions.
/// </summary>
internal sealed class ScriptRunner : IDisposable
{
    /// <summary>The error of a script that has met a bug.</summary>
    public const string InternalError = "the script failed because of an internal error; see the server's log";

    public const int MaxCallsPerRound = 1_024;

    private const int SpanningLine = -1;
    private const int KeylessLine = -2;
    private const int SnapshotLine = -3;
    private const int SearchLine = -4;

    /// <summary>A forwarded call ends this much early, so that its sender learns that it was not applied.</summary>
    private const long ReturnMicros = 100_000;

    private readonly ScriptServices _services;
    private readonly ScriptForwarder _forwarder;
    private readonly Action<PendingRequest> _routeAgain;
    private readonly Dictionary<int, ScriptLine> _lines = [];
    private readonly List<ScriptLine> _waiting = [];
    private readonly List<ScriptCall> _largeForwarded = [];
    private readonly List<ScriptRound> _rounds = [];
    private readonly RoundMerger _merger;
    private Action<ScriptCall>? _resumeStalled;
    private bool _hasNewCalls;
    private bool _mayPostpone;

    /// <summary>A runner without calls.</summary>
    /// <param name="services">What its parts share.</param>
    /// <param name="routeAgain">Routes a forwarded script again.</param>
    public ScriptRunner(ScriptServices services, Action<PendingRequest> routeAgain)
    {
        (_services, _forwarder, _routeAgain) = (services, new ScriptForwarder(services, Enqueue), routeAgain);
        _merger = new RoundMerger(services, _rounds);
    }

    /// <summary>What its parts share.</summary>
    public ScriptServices Services => _services;

    /// <summary>Decodes the scripts that other nodes forward. Without it they are handed back.</summary>
    public IProgramLoader? Loader { get; set; }

    /// <summary>How many calls wait or run here, as of the last <see cref="Run"/>.</summary>
    public int Count { get; private set; }

    /// <summary>Whether the next tick matters.</summary>
    public bool IsBusy => _rounds.Count + _waiting.Count + _services.Stalled.Count > 0;

    /// <summary>Whether <see cref="Run"/> has something to do that waits for no input.</summary>
    public bool HasWork => _hasNewCalls || _services.Requests.HasUnsent || _services.Callbacks.Count > 0;

    /// <summary>Whether waiting calls start their rounds only in the next turn of the engine.</summary>
    public bool IsPostponed { get; private set; }

    /// <summary>The engine's time.</summary>
    public void SetTime(long nowMicros) => _services.NowMicros = nowMicros;

    /// <summary>A turn of the engine begins. Rounds are never postponed in two turns in a row.</summary>
    public void BeginTurn() => (_mayPostpone, IsPostponed) = (!IsPostponed, false);

    /// <summary>Takes a call. One of this engine's clients goes to a leader of its keys, if there is one.</summary>
    public void Begin(ScriptCall call)
    {
        if (call.Forwarded is not null || !_forwarder.TrySend(call))
        {
            Enqueue(call);
        }
    }

    /// <summary>Starts a job on this engine. It waits for no other call.</summary>
    public void Begin(DraftJob job, long deadlineMicros) =>
        Enqueue(new ScriptCall(session: null, id: 0, job, job.Keys, deadlineMicros), new ScriptLine(_waiting));

    /// <summary>Takes an <see cref="Operation.Draft"/> at the partition's leader.</summary>
    public void Serve(EngineSession session, PartitionReplica replica, in Request request, long deadlineMicros)
    {
        if (_services.LeaderMemory.Refuse(request.Value.Length) is { } fault)
        {
            session.Refuse(_services.Self, request.Id, fault.Code, fault.Outcome, fault.Detail);
            return;
        }

        if (!replica.Machine.Slots.Contains(_services.SlotOf(request.Key)))
        {
            session.Refuse(_services.Self, request.Id, FaultCode.Moved, Outcome.NotApplied, "the key has moved to another partition");
            return;
        }

        Begin(new RemoteDraft(_services, session, request), deadlineMicros);
    }

    /// <summary>Whether a script is running that has lost an attempt to an earlier move than this one.</summary>
    public bool DelaysMove(uint id) => _rounds.Exists(round => round.DelaysMove(id));

    /// <summary>The size of the large calls that other nodes have forwarded, and that have no reply yet.</summary>
    public long CountForwardedBytes() =>
        _largeForwarded.Where(static call => !call.IsFinished).Sum(static call => (long)call.Forwarded!.Value.Bytes.Length);

    /// <summary>Takes an <see cref="Operation.Script"/> for a partition that is led here.</summary>
    public void Accept(PendingRequest forwarded)
    {
        Request request = forwarded.Decode();
        List<byte[]> keys = [];
        IKeyProgram? program = Load(request.Value, keys);
        long deadlineMicros = forwarded.DeadlineMicros - Math.Min(ReturnMicros, (forwarded.DeadlineMicros - _services.NowMicros) / 10);
        var call = new ScriptCall(forwarded.Session, forwarded.Id, program, program is null ? [] : keys, deadlineMicros)
        {
            Forwarded = forwarded,
            Home = request.Partition,
            Origin = request.Session,
            IsRetry = request.Argument != 0,
        };
        if (request.Value.Length > _services.Options.Budget.Requests.UncountedBytes)
        {
            _largeForwarded.Add(call);
        }

        Enqueue(call);
    }

    /// <summary>Advances the rounds and starts new ones, after a turn's replies are delivered. Returns whether anything ran.</summary>
    public bool Run()
    {
        if (_rounds.Count + _waiting.Count == 0 && !HasWork)
        {
            return false;
        }

        bool hasProgressed = false;
        _hasNewCalls = false;
        _merger.Merge();
        for (int i = 0; i < _rounds.Count; i++)
        {
            hasProgressed |= Advance(_rounds[i]);
        }

        // The replies of a finished round are sent first, so that their clients work while the next round runs.
        IsPostponed |= _mayPostpone && _rounds.Exists(static round => round.IsDone) && _waiting.Exists(static line => line.Calls.Count > 0);
        for (int i = 0; i < _waiting.Count && !IsPostponed; i++)
        {
            while (_waiting[i] is { CanStartRound: true } line)
            {
                Advance(StartRound(line));
                hasProgressed = true;
            }
        }

        _rounds.RemoveAll(static round => round.IsDone);
        _largeForwarded.RemoveAll(static call => call.IsFinished);
        _waiting.RemoveAll(static line => line.TryLeave());
        Count = CountCalls();
        hasProgressed |= HasWork;
        Route();
        return hasProgressed;
    }

    /// <summary>Time has passed: waiting calls end at their deadline.</summary>
    public void Tick()
    {
        _services.Scratch.Tick(_services.NowMicros);
        _hasNewCalls |= _services.Stalled.Count > 0 && _services.Stalled.Tick(_resumeStalled ??= Begin);
        for (int i = 0; i < _waiting.Count; i++)
        {
            _waiting[i].Calls.RemoveAll(call => call.DeadlineMicros <= _services.NowMicros && CallScreening.TryEnd(_services, call));
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _rounds.ForEach(static round => round.Dispose());
        _services.Scratch.Dispose();
        _services.LeaderMemory.Dispose();
    }

    // Outside of the boundary in Advance, because an exception in the engine must stop the node (docs/adr/0050).
    private void Route()
    {
        _services.Requests.Submit();
        while (_services.Callbacks.TryDequeue(out Action? callback))
        {
            callback();
        }

        while (_services.Misplaced.TryDequeue(out PendingRequest misplaced))
        {
            _routeAgain(misplaced);
        }
    }

    private int CountCalls()
    {
        int count = _services.Stalled.Count;
        foreach (ScriptRound round in _rounds)
        {
            count += round.Count;
        }

        foreach (ScriptLine line in _waiting)
        {
            count += line.Calls.Count;
        }

        return count;
    }

    private IPortableProgram? Load(ReadOnlySpan<byte> call, List<byte[]> keys)
    {
        try
        {
            return Loader?.Load(call, keys);
        }
        catch (Exception failure) when (_services.Incidents.CanContain(failure))
        {
            _services.Incidents.InternalError("a script", failure);
            return null;
        }
    }

    private ScriptLine LineOf(ScriptCall call)
    {
        int line = KeylessLine;
        for (int i = 0; i < call.Keys.Count && line != SpanningLine; i++)
        {
            int partition = (int)_services.PartitionOf(_services.SlotOf(call.Keys[i])).Value;
            line = i == 0 || partition == line ? partition : SpanningLine;
        }

        line = call.SearchesSnapshot ? SnapshotLine : call.Searches ? SearchLine : line;
        return _lines.GetValueOrDefault(line) ?? (_lines[line] = new ScriptLine(_waiting));
    }

    // A merged round has calls of several lines.
    private void PutBack(List<ScriptCall> calls)
    {
        foreach (IGrouping<ScriptLine, ScriptCall> ofLine in calls.GroupBy(LineOf))
        {
            ofLine.Key.PutBack([.. ofLine]);
        }
    }

    private void Enqueue(ScriptCall call) => Enqueue(call, LineOf(call));

    private void Enqueue(ScriptCall call, ScriptLine line)
    {
        line.Add(call);
        _hasNewCalls = true;
        Count++;
    }

    private ScriptRound StartRound(ScriptLine line)
    {
        List<ScriptCall> calls = line.TakeRound();
        Action<List<ScriptCall>> putBack = calls[0].Job is null ? PutBack : line.PutBack;
        var round = new ScriptRound(_services, calls, _services.NextRound(), calls[0].Job?.Age ?? NewAge(calls[0]), putBack, _merger);
        line.OnStarted(round);
        _rounds.Add(round);
        return round;
    }

    private TransactionAge NewAge(ScriptCall first)
    {
        TransactionAge age = _services.Ages.Next();
        first.KeptAgeMs ??= first.IsLong ? age.Ms : null;
        return age with { Ms = first.KeptAgeMs ?? age.Ms };
    }

    private bool Advance(ScriptRound round)
    {
        try
        {
            return round.Advance();
        }
        catch (Exception failure) when (_services.Incidents.CanContain(failure))
        {
            _services.Incidents.InternalError("a script", failure);
            round.Abort();
            return true;
        }
    }
}
