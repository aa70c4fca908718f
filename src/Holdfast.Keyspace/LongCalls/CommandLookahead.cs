using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs the long calls of the next command ahead of it, in slices, so that applying it takes only a moment. It changes no key: a command
/// has the same effect with and without it. A call whose keys an earlier operation of its batch changes is run again when it is applied.
/// It also stages the command's long strings and its prepared transaction, and prefaults the memory for its stored result.
/// </summary>
public sealed class CommandLookahead
{
    // Each holds its result in memory until the batch is applied.
    private const int MaxCalls = 16;

    private const int MaxWalks = 8;

    // Storing so many bytes takes about as long as changing a tree.
    private const int BytesPerElement = 64 * WorkMeter.TreeSteps;

    private readonly KeyspaceState _state;
    private readonly CallScope _scope;
    private readonly RecordStore _store;
    private readonly SessionTable _sessions;
    private readonly List<LongCall> _calls = [];
    private readonly List<KeyWalk> _walks = [];
    private readonly PrefaultedMemory _memory;
    private readonly KeyspaceArena _arena;
    private StagedRecords? _staged;
    private bool _isPlanned;
    private bool _keepsResults;

    // Bytes that outlive the planned calls, which therefore need no copy of them. Set only while planning.
    private ReadOnlyMemory<byte> _lasting;

    internal CommandLookahead(KeyspaceState state, KeyspaceArena arena)
    {
        (_state, _scope, _store, _sessions) = (state, state.Scope, state.Store, state.Sessions);
        (_arena, _memory) = (arena, new PrefaultedMemory(arena));
    }

    /// <summary>Whether it also walks the keys for the KEYS commands of a prepare. Only a leader needs that.</summary>
    public bool WalksKeys { get; set; }

    /// <summary>The steps that its calls have taken.</summary>
    public long Steps => _calls.Sum(static call => call.Frame.Meter.Steps);

    private long LargeKeyBytes => 2L * _store.Options.SliceSteps * WorkMeter.BytesPerStep;

    private bool AreRecordsReady => _staged is not { IsReady: false } && _memory.IsReady;

    /// <summary>Whether a function's work grows with the size of its keys or of a payload, not only with its arguments.</summary>
    /// <remarks>XADD doesn't count. It is frequent, and trims much only once after its threshold was lowered.</remarks>
    public static bool IsUnbounded(Function function) =>
        function != Function.XAdd && WriteEffort.Of(function, bodyBytes: 0, int.MaxValue) is not null;

    /// <summary>Whether a call may take long, because of the size of its keys or its number of arguments.</summary>
    public static bool MayBeLong(ReadOnlySpan<byte> body) =>
        WriteEffort.Of(CallBody.FunctionOf(body), body.Length, CallBody.IsLarge(body) ? 0 : int.MaxValue) is not null;

    /// <summary>Starts on a stored command that is to be applied next. True if <see cref="Step"/> has work to do.</summary>
    /// <param name="stored">The command.</param>
    /// <param name="earlier">What has run the command before. Its results are taken over where they still hold.</param>
    public bool Begin(ReadOnlySpan<byte> stored, CommandLookahead? earlier = null) =>
        (Plan(stored, earlier) && !TryAtOnce()) | (stored is [_, (byte)CommandKind.Prepare, ..] && PlanWalks(stored));

    /// <summary>As <see cref="Begin"/>, for a command whose bytes stay as they are until it is applied. They are not copied.</summary>
    public bool BeginInPlace(ReadOnlyMemory<byte> stored, CommandLookahead? earlier = null)
    {
        _lasting = stored;
        bool hasWork = Begin(stored.Span, earlier);
        _lasting = default;
        return hasWork;
    }

    /// <summary>As <see cref="Begin"/>, but runs nothing. True if some call may take long, by its estimate.</summary>
    public bool Plan(ReadOnlySpan<byte> stored, CommandLookahead? earlier = null) => MayHoldLongCalls(stored) && PlanCalls(stored, earlier);

    /// <summary>As <see cref="Plan"/>, for a command whose bytes stay as they are.</summary>
    public bool PlanInPlace(ReadOnlyMemory<byte> stored)
    {
        _lasting = stored;
        bool hasWork = Plan(stored.Span);
        _lasting = default;
        return hasWork;
    }

    /// <summary>Whether a query shows elements of its first key, and that is a collection too large to copy in a slice or two.</summary>
    public bool MayShowMuch(ReadOnlySpan<byte> body, Slot slot, ReadOnlySpan<byte> key) =>
        _store.Table.LogicalBytes >= LargeKeyBytes && CallBody.FunctionOf(body) is var function
        && FunctionBodies.Find(function) is not null && function.Row() is { IsWrite: false, ShowsValues: true }
        && _store.TryGet(slot, key, out ValueView value) && value.Type != KeyType.String && value.Bytes >= LargeKeyBytes;

    private bool PlanCalls(ReadOnlySpan<byte> stored, CommandLookahead? earlier)
    {
        if (!CommandCodec.TryDecodeOuter(stored, out Command command))
        {
            return false;
        }

        // A retry only repeats the result that was kept.
        if (command.Origin.Kind == CommandOriginKind.Session
            && _sessions.HasResult(command.Origin.SessionId, command.Origin.Sequence, _store.Clock.TimeMs))
        {
            return false;
        }

        Clear();
        _isPlanned = true;
        _keepsResults = !command.Origin.IsNone;
        if (earlier is not null)
        {
            _memory.TakeOver(earlier._memory);
        }

        ulong actingMs = Math.Max(_store.Clock.TimeMs, command.StampMs);
        if (command.Kind is CommandKind.Call or CommandKind.Put)
        {
            Add(command, actingMs, command.ResultLimit, earlier);
        }
        else if (command.Kind == CommandKind.Batch)
        {
            AddAll(command.Value, actingMs, command.ResultLimit, earlier);
        }
        else if (TransactionBody.TryRead(command.Value, out TransactionBody step))
        {
            if (command.Kind == CommandKind.Prepare && IsWorthStaging(command.Value) && !_sessions.TryFind(step.Id, out _))
            {
                byte[] key = new byte[SessionKey.TransactionSize];
                SessionKey.WriteTransaction(key, step.Id);
                Stage(slot: default, key, command.Value, TransactionNote.HeadSize);
            }

            AddStep(command.Kind, step, actingMs, command.ResultLimit, earlier);
        }

        if (earlier?._staged is { } filled)
        {
            _staged?.TakeOver(filled);
        }

        return _calls.Count > 0 || !AreRecordsReady;
    }

    /// <summary>Gives each planned call one slice on the caller's stack. False as soon as one needs more.</summary>
    public bool TryAtOnce()
    {
        foreach (LongCall call in _calls.Where(static call => !call.IsDone))
        {
            call.TryAtOnce();
            if (!call.IsDone)
            {
                return false;
            }
        }

        ExpectKeptResults();
        return AreRecordsReady;
    }

    /// <summary>Runs one slice; true once nothing is left.</summary>
    public bool Step()
    {
        long work = 0;
        foreach (LongCall call in _calls)
        {
            // A batch refuses its remaining calls once it has used up its budget.
            if (!call.IsDone && work < _store.MaxWorkBytes)
            {
                call.Step();
                return false;
            }

            work += call.Frame.Work + call.Result.Length;
        }

        if (_walks.Find(static walk => !walk.IsDone) is not { } next
            || _walks.Sum(static walk => walk.Steps) > ListingRunner.MaxSlicedSteps)
        {
            ExpectKeptResults();
            return _staged is { IsReady: false } ? _staged.Step() && _memory.IsReady : _memory.Step();
        }

        next.Step();
        return false;
    }

    /// <summary>The walk for an encoded <see cref="ListingQuery"/> of a batch that started at a revision; null if none.</summary>
    internal KeyWalk? FindWalk(ReadOnlySpan<byte> query, Revision revision)
    {
        foreach (KeyWalk walk in _walks)
        {
            if (walk.StandsFor(query, revision))
            {
                return walk;
            }
        }

        return null;
    }

    /// <summary>Takes the finished call that stands for one which is applied now; null if there is none.</summary>
    internal LongCall? Take(in Command call, ulong actingMs, int resultLimit)
    {
        for (int i = 0; i < _calls.Count; i++)
        {
            if (_calls[i] is var done && done.Frame.ResultLimit == resultLimit && done.StandsFor(call, _store.Table, actingMs))
            {
                _calls.RemoveAt(i);
                return done;
            }
        }

        return null;
    }

    /// <summary>Discards what was not taken.</summary>
    public void Clear()
    {
        if (_isPlanned)
        {
            _isPlanned = _keepsResults = false;
            _calls.ForEach(static call => call.Dispose());
            _calls.Clear();
            _walks.Clear();
            _memory.Clear();
            _staged?.Clear();
        }
    }

    private void ExpectKeptResults()
    {
        if (_keepsResults)
        {
            _keepsResults = false;
            _memory.Expect(_calls.Sum(static call => (long)call.Result.Length));
        }
    }

    // Plain writes are not decoded twice. The second byte is the kind, and a finish doesn't hold its operations.
    private bool MayHoldLongCalls(ReadOnlySpan<byte> stored) => stored.Length > 1 && (CommandKind)stored[1] switch
    {
        CommandKind.Call or CommandKind.Batch or CommandKind.Prepare or CommandKind.Decide =>
            _store.Table.Collections > 0 || stored.Length > _store.Options.SliceSteps / WorkMeter.TreeSteps,
        CommandKind.Finish => true,
        CommandKind.Put => !_lasting.IsEmpty,
        _ => false,
    };

    // A small partition is listed when the prepare is applied. A merged round has no listings.
    private bool PlanWalks(ReadOnlySpan<byte> prepare)
    {
        if (!WalksKeys || _store.Table.Count <= _store.Options.SliceSteps / WorkMeter.TreeSteps
            || !StoredNames.TryFindStep(prepare, out _, out TransactionBody step) || !step.Members.IsEmpty
            || !CommandCodec.TryDecodeOuter(step.Operations, out Command batch))
        {
            return false;
        }

        long maxBytes = (_store.Options.ReadResultLimit is > 0 and int limit ? limit : _store.MaxReplyBytes) / MaxWalks;
        var operations = new BatchOperations(batch.Value);
        while (!operations.IsAtEnd && _walks.Count < MaxWalks && operations.TryRead(out Command operation, out _))
        {
            if (operation.Kind == CommandKind.Listing && ListingQuery.Read(operation.Value).Kind == ListingKind.Keys
                && FindWalk(operation.Value, _store.Clock.Revision) is null)
            {
                _isPlanned = true;
                _walks.Add(new KeyWalk(_store, operation.Value, maxBytes));
            }
        }

        return _walks.Count > 0;
    }

    // What a transaction has prepared is run with the operations and at the time that are on record.
    private void AddStep(CommandKind kind, scoped TransactionBody step, ulong actingMs, int resultLimit, CommandLookahead? earlier)
    {
        if (_sessions.TryFind(step.Id, out TransactionNote note))
        {
            // The note could be removed during a run that isn't for the next command.
            if (this != _state.Lookahead || note.Kind != TransactionNoteKind.Intent
                || (kind == CommandKind.Finish && !step.Is(TransactionFlags.Commits)))
            {
                return;
            }

            step = note.Body;
            (actingMs, resultLimit) = (note.TimeMs, 0);

            // Only a command removes a note, and the next one is the command that is planned.
            _lasting = step.Operations.Length >= _store.Options.SliceSteps ? new NativeBytes(step.Operations).Memory : default;
        }

        if (!step.Operations.IsEmpty && CommandCodec.TryDecodeOuter(step.Operations, out Command batch))
        {
            AddAll(batch.Value, actingMs, resultLimit, earlier);
        }

        _lasting = default;
    }

    private void AddAll(ReadOnlySpan<byte> stored, ulong actingMs, int resultLimit, CommandLookahead? earlier)
    {
        var operations = new BatchOperations(stored);
        for (int i = 0; !operations.IsAtEnd && _calls.Count < MaxCalls && operations.TryRead(out Command operation, out _); i++)
        {
            // Its result would be discarded. And the trial has not checked its memory, if an earlier operation shrinks the key.
            if (IsLongSort(operation) && IsSourceWritten(operation, stored, i))
            {
                continue;
            }

            if (operation.Kind != CommandKind.Effects)
            {
                Add(operation, actingMs, resultLimit, earlier);
            }
            else if (operation.Value.Length > _store.Options.SliceSteps
                && ScriptEffects.TryRead(operation.Value, out ScriptEffects effects))
            {
                AddAll(effects.Operations, actingMs, resultLimit, earlier);
            }
        }
    }

    private void Add(in Command operation, ulong actingMs, int resultLimit, CommandLookahead? earlier)
    {
        if (operation.Kind == CommandKind.Put && IsWorthStaging(operation.Value))
        {
            Stage(operation.Slot, Keep(operation.Key), operation.Value, headBytes: 0);
        }
        else if (operation.Kind == CommandKind.Call && earlier?.Take(operation, actingMs, resultLimit) is { } finished)
        {
            // Comparing a call with itself takes no time when it is applied.
            finished.Body = _lasting.IsEmpty ? finished.Body : Keep(operation.Value);
            _calls.Add(finished);
        }
        else if (operation.Kind == CommandKind.Call && MayTakeLong(operation))
        {
            _calls.Add(new LongCall(_scope, Keep(operation.Value), operation.Slots, actingMs, resultLimit));
        }
    }

    private bool IsLongSort(in Command operation) => operation.Kind == CommandKind.Call
        && CallBody.FunctionOf(operation.Value) is Function.Sort or Function.SortStore && MayTakeLong(operation);

    // Whether one of so many first operations of a batch may change the first key of a call.
    private static bool IsSourceWritten(in Command call, ReadOnlySpan<byte> batch, int count)
    {
        var search = new WriteSearch(call.Key.ToArray());
        for (var operations = new BatchOperations(batch); count > 0 && !search.IsWritten; count--)
        {
            operations.Read(out Command operation);
            if (operation.Kind != CommandKind.Listing)
            {
                StoredNames.VisitOperation(operation, ref search);
            }
        }

        return search.IsWritten;
    }

    // A command that one slice could copy and hash is applied at once.
    private bool IsWorthStaging(ReadOnlySpan<byte> value) =>
        _lasting.Length >= (long)_store.Options.SliceSteps * WorkMeter.BytesPerStep / 2 && ValueChain.IsLong(value.Length);

    private void Stage(Slot slot, ReadOnlyMemory<byte> key, ReadOnlySpan<byte> bytes, int headBytes) =>
        (_staged ??= new StagedRecords(_arena, _store)).Add(_lasting, slot, key, bytes, headBytes);

    private ReadOnlyMemory<byte> Keep(ReadOnlySpan<byte> body) =>
        _lasting.Span.Overlaps(body, out int offset) ? _lasting.Slice(offset, body.Length) : body.ToArray();

    private bool MayTakeLong(in Command call) =>
        WriteEffort.Of(CallBody.FunctionOf(call.Value), call.Value.Length, _store.Options.SliceSteps) is { } estimate
            ? MayTakeLong(call, estimate)
            : IsLongQuery(call);

    // A query of a batch that shows elements of a large collection is tried, because most show only a few.
    private bool IsLongQuery(in Command query)
    {
        if (_store.Table.LogicalBytes < LargeKeyBytes || !CallBody.TryRead(query.Value, out CallBody body) || body.KeyCount == 0)
        {
            return false;
        }

        CallKey key = new CallContext(_scope, body, query.Slots, _scope.Frame.Result).NextKey();
        return MayShowMuch(query.Value, key.Slot, key.Key)
            && !_state.Calls.TryQuery(query.Value, query.Slots, nowMs: 0, out _, out _, maxSteps: _store.Options.SliceSteps / 8);
    }

    // Whether a write is valid and, by its estimate, may take more than a slice.
    private bool MayTakeLong(in Command write, WriteEffort.Estimate estimate)
    {
        _ = CallBody.TryRead(write.Value, out CallBody body);
        long elements = body.HasRequiredArguments ? estimate(new CallContext(_scope, body, write.Slots, _scope.Frame.Result)) : 0;
        _scope.EndEdits(ApplyStatus.Applied);

        // A few large elements gain from slices only if the call needs no copy of them.
        elements += _lasting.IsEmpty ? 0 : write.Value.Length / BytesPerElement;
        return elements > _store.Options.SliceSteps / WorkMeter.TreeSteps && _store.ValuesFit(body, write.Slots);
    }

    private struct WriteSearch(byte[] key) : INameVisitor
    {
        public bool IsWritten { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsWritten |= isWritten && name.SequenceEqual(key);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsWritten |= isWritten;
    }
}
