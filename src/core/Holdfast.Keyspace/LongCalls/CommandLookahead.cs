using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs the long calls of the next command ahead of it, in slices, so that applying it takes only a moment. It changes no key: a command
/// has the same effect with and without it. It also stages the command's long strings and its prepared transaction, and prefaults the
/// memory for its stored result.
/// </summary>
public sealed class CommandLookahead
{
    private const int MaxWalks = 8;

    // A call with more arguments takes longer than a slice.
    private const int ManyArguments = KeyspaceOptions.DefaultSliceSteps / WorkMeter.TreeSteps;

    // A call of a batch is tried for this fraction of a slice, because most are far shorter than their keys suggest.
    private const int TriedFraction = 8;

    // An element takes at least about so many bytes of a batch.
    private const int BytesPerArgument = 8;

    // Storing so many bytes takes about as long as changing a tree.
    private const int BytesPerElement = 64 * WorkMeter.TreeSteps;

    private readonly KeyspaceState _state;
    private readonly CallScope _scope;
    private readonly RecordStore _store;
    private readonly SessionTable _sessions;
    private readonly List<KeyWalk> _walks = [];
    private readonly PrefaultedMemory _memory;
    private readonly KeyspaceArena _arena;
    private CallSequence? _calls;
    private StagedRecords? _staged;
    private CommandStart? _start;
    private bool _isPlanned;
    private bool _keepsResults;

    // Bytes that outlive the planned calls, which therefore need no copy of them. Set only while planning.
    private ReadOnlyMemory<byte> _lasting;

    // The stored operations that the calls refer to, if other commands are applied meanwhile and could free them.
    private (TransactionId Id, ReadOnlyMemory<byte> Operations)? _borrowed;

    internal CommandLookahead(KeyspaceState state, KeyspaceArena arena)
    {
        (_state, _scope, _store, _sessions) = (state, state.Scope, state.Store, state.Sessions);
        (_arena, _memory) = (arena, new PrefaultedMemory(arena));
    }

    /// <summary>Whether this replica may have to reply to the command. Only then does it need a prepare's trial and listings.</summary>
    public bool MayReply { get; set; }

    /// <summary>The steps that its calls have taken.</summary>
    public long Steps => _calls?.Steps ?? 0;

    /// <inheritdoc cref="LongCall.WorkingBytes"/>
    public long WorkingBytes => _calls?.WorkingBytes ?? 0;

    /// <summary>The <see cref="Command.Start"/> that keeps the results valid; null if they don't depend on the time.</summary>
    public CommandStart? RequiredStart => _calls is { UsesTime: true } ? _start : null;

    /// <inheritdoc cref="KeyspaceOptions.SliceSteps"/>
    public int SliceSteps => _store.Options.SliceSteps;

    private int ManyElements => _store.Options.SliceSteps / WorkMeter.TreeSteps;

    private long LargeKeyBytes => 2L * _store.Options.SliceSteps * WorkMeter.BytesPerStep;

    // Any other lookahead belongs to a leader that is about to propose the command.
    private bool RunsTrials => MayReply || this != _state.Lookahead || !_store.Rules.HasLocalTrials;

    private bool AreRecordsReady => _staged is not { IsReady: false } && _memory.IsReady;

    /// <summary>Whether a function's work grows with the size of its keys or of a payload, not only with its arguments.</summary>
    /// <remarks>XADD doesn't count. It is frequent, and trims much only once after its threshold was lowered.</remarks>
    public static bool IsUnbounded(Function function) =>
        function != Function.XAdd && FunctionBodies.Find(function)?.Effort is { GrowsWithRequest: false };

    /// <summary>Whether a call may take long, because of the size of its keys or its number of arguments.</summary>
    public static bool MayBeLong(ReadOnlySpan<byte> body) =>
        WriteEffort.Of(body, CallBody.ArgumentCountOf(body) > ManyArguments ? 0 : int.MaxValue) is not null;

    /// <summary>Whether a call's work depends on what its keys hold, and not only on its arguments.</summary>
    public static bool GrowsWithKeys(ReadOnlySpan<byte> body) =>
        CallBody.FunctionOf(body).Row().IsWrite ? WriteEffort.Of(body, int.MaxValue) is not null : CallRunner.GainsFromSlices(body);

    /// <summary>About how many steps a call takes on the current keys. A query is tried, for at most <paramref name="maxSteps"/>.</summary>
    public long EstimateSteps(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, long maxSteps)
    {
        var call = Command.Call(body, slots);
        if (CallBody.FunctionOf(body).Row().IsWrite)
        {
            return EstimateOf(call) is { } estimate ? Math.Min(ElementsOf(call, estimate), int.MaxValue) * WorkMeter.TreeSteps : 0;
        }

        long before = _scope.Meter.Steps;
        _ = _state.Calls.TryQuery(body, slots, nowMs: 0, out _, out _, maxSteps);
        return _scope.Meter.Steps - before;
    }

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

    /// <summary>As <see cref="BeginInPlace"/>, for a command that is not proposed yet.</summary>
    public bool BeginEarly(ReadOnlyMemory<byte> stored)
    {
        bool hasWork = BeginInPlace(stored);
        _start = _calls is not null && CommandCodec.TryDecodeOuter(stored.Span, out Command command) && command.RunsCalls
            ? CommandStart.Of(command, _store)
            : null;
        return hasWork;
    }

    /// <summary>As <see cref="Begin"/>, but runs only short calls. True if some call may take long, by its estimate.</summary>
    public bool Plan(ReadOnlySpan<byte> stored, CommandLookahead? earlier = null) =>
        MayHoldLongCalls(stored, earlier) && PlanCalls(stored, earlier);

    /// <summary>As <see cref="Plan"/>, for a command whose bytes stay as they are.</summary>
    public bool PlanInPlace(ReadOnlyMemory<byte> stored)
    {
        _lasting = stored;
        bool hasWork = Plan(stored.Span);
        _lasting = default;
        return hasWork;
    }

    /// <summary>Whether a call is a write that its function and size show to be short, whatever its keys hold.</summary>
    public bool IsShortWrite(ReadOnlySpan<byte> body) =>
        WriteEffort.Of(body, _store.Options.SliceSteps) is null && CallBody.FunctionOf(body).Row().IsWrite;

    /// <summary>
    /// Whether a call may take long on the current keys. <see cref="Plan"/> finds no long call in a command unless this holds for one of
    /// its calls, or it copies or renames a key that <see cref="IsLarge"/>.
    /// </summary>
    public bool MayTakeLong(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots) =>
        Command.Call(body, slots) is var call && (IsSort(call) || MayTakeLong(call));

    /// <summary>Whether a step commits what its transaction has prepared here, and one of those operations may take long.</summary>
    public bool MayCommitTakeLong(in TransactionBody step)
    {
        if (!CommitsPrepared(step) || !_sessions.TryFind(step.Id, out TransactionNote note) || note.Body.Operations.IsEmpty
            || !CommandCodec.TryDecodeOuter(note.Body.Operations, out Command batch))
        {
            return false;
        }

        // Only the run of a finish goes before other runs. A decision would keep its locks behind them.
        bool isFinish = step.Is(TransactionFlags.Commits);
        for (var operations = new BatchOperations(batch.Value); !operations.IsAtEnd;)
        {
            ReadOnlySpan<byte> encoded = operations.ReadEncoded();
            if (isFinish && KindOf(encoded) == CommandKind.Put && IsWorthStaging(encoded, note.Body.Operations.Length))
            {
                return true;
            }

            if (MayBeLongInBatch(encoded) && (!CommandCodec.TryDecodeOperation(encoded, out Command operation, out _)
                || operation.Kind != CommandKind.Call || MayTakeLong(operation.Value, operation.Slots)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a query shows elements of its first key, and that is a collection too large to copy in a slice or two.</summary>
    public bool MayShowMuch(ReadOnlySpan<byte> body, Slot slot, ReadOnlySpan<byte> key) =>
        _store.Table.LogicalBytes >= LargeKeyBytes && ShowsElements(body)
        && _store.TryGet(slot, key, out ValueView value) && value.Type != KeyType.String && value.Bytes >= LargeKeyBytes;

    /// <summary>Whether a call is a query such as SUNION, which takes much longer for an element than one that only shows it.</summary>
    public bool MayCombineCollections(ReadOnlySpan<byte> body) => CallBody.KeyCountOf(body) > 1 && _store.Table.Collections > 0
        && CallBody.FunctionOf(body) is var function && FunctionBodies.Find(function) is { IsOfCollection: true }
        && !function.Row().IsWrite;

    /// <summary>Whether a key holds a collection on which a call may take long.</summary>
    public bool IsLarge(Slot slot, ReadOnlySpan<byte> key) => _store.Table.Collections > 0 && _store.TryGet(slot, key, out ValueView value)
        && value.Type != KeyType.String && (value.Elements > ManyElements || value.Bytes >= LargeKeyBytes);

    private static bool ShowsElements(ReadOnlySpan<byte> body) => CallBody.FunctionOf(body) is var function
        && FunctionBodies.Find(function) is { FirstString: null } && function.Row() is { IsWrite: false, ShowsValues: true };

    private static CommandKind? KindOf(ReadOnlySpan<byte> stored) => stored.Length > 1 ? (CommandKind)stored[1] : null;

    private static bool CommitsPrepared(in TransactionBody step) =>
        step.Is(TransactionFlags.Commits) || (step.Is(TransactionFlags.HomePrepared) && !step.Is(TransactionFlags.Fails));

    private static bool IsSort(in Command call) => CallBody.FunctionOf(call.Value) is Function.Sort or Function.SortStore;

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
            earlier.ClearIfFreed();
            _memory.TakeOver(earlier._memory);
        }

        ulong actingMs = CommandStart.ActingMsOf(command, _store);
        if (command.Kind == CommandKind.Put)
        {
            StageIfLong(command);
        }
        else if (command.Kind == CommandKind.Call)
        {
            if (HasRun(earlier, command) || (EstimateOf(command) is { } estimate && MayTakeLong(command, estimate)))
            {
                CallsAt(actingMs, command.ResultLimit).AddCall(Keep(command.Value), command.Slots, isLong: true);
            }
        }
        else if (command.Kind == CommandKind.Batch)
        {
            AddAll(command.Value, command.Mode, actingMs, command.ResultLimit, earlier);
        }
        else if (TransactionBody.TryRead(command.Value, out TransactionBody step))
        {
            if (command.Kind == CommandKind.Prepare && IsWorthStaging(command.Value, _lasting.Length) && !_sessions.TryFind(step.Id, out _))
            {
                byte[] key = new byte[SessionKey.TransactionSize];
                SessionKey.WriteTransaction(key, step.Id);
                Stage(slot: default, key, command.Value, TransactionNote.HeadSize);
            }

            if (command.Kind != CommandKind.Prepare || RunsTrials)
            {
                AddStep(command.Kind, step, actingMs, command.ResultLimit, earlier);
            }
        }

        if (earlier?._staged is { } filled)
        {
            _staged?.TakeOver(filled);
        }

        if (earlier?._calls is { } finished)
        {
            _calls?.TakeOver(finished);
        }

        return _calls is not null || !AreRecordsReady;
    }

    /// <summary>Gives the planned calls one slice on the caller's stack. False if they need more.</summary>
    public bool TryAtOnce()
    {
        _calls?.RunSlice();
        if (_calls is { IsDone: false })
        {
            return false;
        }

        ExpectKeptResults();
        return AreRecordsReady;
    }

    /// <summary>Runs one slice; true once nothing is left.</summary>
    public bool Step()
    {
        ClearIfFreed();
        if (_calls is { IsDone: false })
        {
            _calls.RunSlice();
            return false;
        }

        if (_walks.Find(static walk => !walk.IsDone) is not { } next
            || _walks.Sum(static walk => walk.Steps) > ListingRunner.MaxSlicedSteps(_store))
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
    internal LongCall? Take(in Command call, ulong actingMs, int resultLimit) =>
        _calls?.Finished.Take(call.Value, actingMs, resultLimit, keys: null);

    /// <summary>Discards what was not taken.</summary>
    public void Clear()
    {
        if (_isPlanned)
        {
            _isPlanned = _keepsResults = false;
            _calls?.Dispose();
            (_calls, _borrowed) = (null, null);
            _walks.Clear();
            _memory.Clear();
            _staged?.Clear();
        }
    }

    // Comparing spans compares their addresses.
    private void ClearIfFreed()
    {
        if (_borrowed is var (id, operations)
            && !(_sessions.TryFind(id, out TransactionNote note) && note.Body.Operations == operations.Span))
        {
            Clear();
        }
    }

    private void ExpectKeptResults()
    {
        if (_keepsResults)
        {
            _keepsResults = false;
            _memory.Expect(_calls?.Finished.ResultBytes ?? 0);
        }
    }

    // Short writes are not decoded twice. A finish doesn't hold its operations.
    private bool MayHoldLongCalls(ReadOnlySpan<byte> stored, CommandLookahead? earlier) => KindOf(stored) switch
    {
        CommandKind.Call when earlier is null && IsShortWrite(CommandCodec.FieldsOfCall(stored)) => false,
        CommandKind.Call or CommandKind.Batch or CommandKind.Prepare or CommandKind.Decide =>
            _store.Table.Collections > 0 || stored.Length > ManyElements,
        CommandKind.Finish => true,
        CommandKind.Put => !_lasting.IsEmpty,
        _ => false,
    };

    // The same for an operation of a batch, as long as no earlier operation is long or writes a large key.
    private bool MayBeLongInBatch(ReadOnlySpan<byte> operation) => KindOf(operation) switch
    {
        CommandKind.Call => !IsShortWrite(CommandCodec.FieldsOfCall(operation)),
        CommandKind.Put => !_lasting.IsEmpty,
        CommandKind.Effects => !CommandCodec.TryDecodeOperation(operation, out Command effects, out _, validatesContent: false)
            || MayEffectsBeLong(effects.Value),
        CommandKind.Copy or CommandKind.Rename or null => true,
        _ => false,
    };

    // The work of a script's commit grows with its size, except where it removes ranges.
    private bool MayEffectsBeLong(ReadOnlySpan<byte> stored)
    {
        if (stored.Length > _store.Options.SliceSteps || !ScriptEffects.TryRead(stored, out ScriptEffects effects))
        {
            return true;
        }

        for (var operations = new BatchOperations(effects.Operations); operations.ReadEncoded() is { IsEmpty: false } encoded;)
        {
            if (KindOf(encoded) == CommandKind.Call && CommandCodec.TryDecodeOperation(encoded, out Command call, out _)
                && CallBody.FunctionOf(call.Value) == Function.Edit && MayTakeLong(call))
            {
                return true;
            }
        }

        return false;
    }

    // A small partition is listed when the prepare is applied. A merged round has no listings.
    private bool PlanWalks(ReadOnlySpan<byte> prepare)
    {
        if (!MayReply || _store.Table.Count <= ManyElements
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
            if (note.Kind != TransactionNoteKind.Intent || (kind != CommandKind.Prepare && !CommitsPrepared(step)))
            {
                return;
            }

            step = note.Body;
            (actingMs, resultLimit) = (note.TimeMs, kind == CommandKind.Prepare ? resultLimit : 0);
            _lasting = step.Operations.Length >= _store.Options.SliceSteps ? new NativeBytes(step.Operations).Memory : default;
            _borrowed = _lasting.IsEmpty || this == _state.Lookahead ? null : (step.Id, _lasting);
        }

        if (!step.Operations.IsEmpty && CommandCodec.TryDecodeOuter(step.Operations, out Command batch))
        {
            AddAll(batch.Value, batch.Mode, actingMs, resultLimit, earlier);
        }

        _lasting = default;
    }

    private void AddAll(ReadOnlySpan<byte> stored, BatchMode mode, ulong actingMs, int resultLimit, CommandLookahead? earlier)
    {
        BatchDependencies? found = null;
        var operations = new BatchOperations(stored);
        for (int at = 0; !operations.IsAtEnd; at = stored.Length - operations.Remaining)
        {
            ReadOnlySpan<byte> encoded = operations.ReadEncoded();
            if (found is null && earlier is null && !MayBeLongInBatch(encoded))
            {
                continue;
            }

            if (!CommandCodec.TryDecodeOperation(encoded, out Command operation, out _))
            {
                break;
            }

            switch (operation.Kind)
            {
                case CommandKind.Put:
                    StageIfLong(operation);
                    break;
                case CommandKind.Call when HasRun(earlier, operation) || MayFindLargeKeys(operation, at, found)
                    || (MayTakeLong(operation) && (found is { HasLongCalls: true } || !IsShort(operation, actingMs, resultLimit))):
                    (found ??= new BatchDependencies()).AddLongCall(operation, at);
                    break;
                case CommandKind.Copy or CommandKind.Rename or CommandKind.Call
                    when found?.UsesLargeWrite(operation) == true
                    || (operation.Kind != CommandKind.Call && IsLarge(operation.Slot, operation.Key)):
                    (found ??= new BatchDependencies()).AddLargeWrite(operation);
                    break;
                case CommandKind.Effects when MayEffectsBeLong(operation.Value)
                    && ScriptEffects.TryRead(operation.Value, out ScriptEffects effects):
                    AddAll(effects.Operations, BatchMode.Atomic, actingMs, resultLimit, earlier);
                    break;
                default:
                    break;
            }
        }

        if (found is { HasLongCalls: true })
        {
            AddFound(found, stored, mode, CallsAt(actingMs, resultLimit));
        }
    }

    private void AddFound(BatchDependencies found, ReadOnlySpan<byte> stored, BatchMode mode, CallSequence calls)
    {
        // A transaction whose watched key has changed runs no call.
        for (var checks = new BatchOperations(stored); checks.TryRead(out Command check, out _) && check.Kind == CommandKind.Check;)
        {
            if (!calls.Keys.Meets(check))
            {
                return;
            }
        }

        foreach ((Range bytes, bool isLong) in found.Select(stored))
        {
            _ = CommandCodec.TryDecodeOperation(stored[bytes], out Command operation, out _);
            if (operation.Kind == CommandKind.Call)
            {
                calls.AddCall(Keep(operation.Value), operation.Slots, isLong);
            }
            else
            {
                calls.AddOperation(Keep(stored[bytes]), isGuard: mode == BatchMode.Atomic || operation.Kind == CommandKind.Check);
            }
        }
    }

    private CallSequence CallsAt(ulong actingMs, int resultLimit) => _calls ??= new CallSequence(_scope, actingMs, resultLimit);

    private static bool HasRun(CommandLookahead? earlier, in Command call) => earlier?._calls?.Finished.MayHave(call.Value) == true;

    // Whether a call may take long because of what the earlier operations of its batch store. Only SORT takes much longer for an element
    // than the short calls that have added it.
    private bool MayFindLargeKeys(in Command call, int earlierBytes, BatchDependencies? found) =>
        (earlierBytes / BytesPerArgument > ManyElements && IsSort(call))
        || (found is not null && (EstimateOf(call) is not null || ShowsElements(call.Value)) && found.UsesLargeWrite(call));

    private void StageIfLong(in Command put)
    {
        if (IsWorthStaging(put.Value, _lasting.Length))
        {
            Stage(put.Slot, Keep(put.Key), put.Value, headBytes: 0);
        }
    }

    // A command that one slice could copy and hash is applied at once.
    private bool IsWorthStaging(ReadOnlySpan<byte> value, int commandBytes) =>
        commandBytes >= (long)_store.Options.SliceSteps * WorkMeter.BytesPerStep / 2 && ValueChain.IsLong(value.Length);

    private void Stage(Slot slot, ReadOnlyMemory<byte> key, ReadOnlySpan<byte> bytes, int headBytes) =>
        (_staged ??= new StagedRecords(_arena, _store, isOfNextEntry: this == _state.Lookahead)).Add(_lasting, slot, key, bytes, headBytes);

    private ReadOnlyMemory<byte> Keep(ReadOnlySpan<byte> body) =>
        _lasting.Span.Overlaps(body, out int offset) ? _lasting.Slice(offset, body.Length) : body.ToArray();

    private WriteEffort.Estimate? EstimateOf(in Command call) => WriteEffort.Of(call.Value, _store.Options.SliceSteps);

    private bool MayTakeLong(in Command call) => EstimateOf(call) is { } estimate ? MayTakeLong(call, estimate) : MayReadMuch(call);

    private bool MayReadMuch(in Command query)
    {
        bool combinesKeys = MayCombineCollections(query.Value);
        var body = CallBody.Read(query.Value);
        if ((!combinesKeys && _store.Table.LogicalBytes < LargeKeyBytes) || !body.HasRequiredArguments)
        {
            return false;
        }

        var call = new CallContext(_scope, body, query.Slots, _scope.Frame.Result);
        CallKey key = call.NextKey();
        while (combinesKeys && call.KeysLeft > 0 && !IsLarge(key.Slot, key.Key))
        {
            key = call.NextKey();
        }

        return combinesKeys ? IsLarge(key.Slot, key.Key) : MayShowMuch(query.Value, key.Slot, key.Key);
    }

    // Whether a write is valid and, by its estimate, may take more than a slice.
    private bool MayTakeLong(in Command write, WriteEffort.Estimate estimate)
    {
        // A few large elements gain from slices only if the call needs no copy of them.
        long elements = ElementsOf(write, estimate) + (_lasting.IsEmpty ? 0 : write.Value.Length / BytesPerElement);
        return elements > ManyElements && _store.ValuesFit(CallBody.Read(write.Value), write.Slots);
    }

    private long ElementsOf(in Command write, WriteEffort.Estimate estimate)
    {
        var body = CallBody.Read(write.Value);
        long elements = body.HasRequiredArguments ? estimate(new CallContext(_scope, body, write.Slots, _scope.Frame.Result)) : 0;
        _scope.EndEdits(ApplyStatus.Applied);
        return elements;
    }

    // Tries a call on the stored keys. SORT has an exact estimate, and could allocate memory for a key that the batch removes first.
    private bool IsShort(in Command call, ulong actingMs, int resultLimit)
    {
        int maxSteps = _store.Options.SliceSteps / TriedFraction;
        return EstimateOf(call) is null
            ? _state.Calls.TryQuery(call.Value, call.Slots, nowMs: 0, out _, out _, maxSteps)
            : !IsSort(call) && Steps < _store.Options.SliceSteps && call.Value.Length <= maxSteps
                && CallsAt(actingMs, resultLimit).TryShort(Keep(call.Value), call.Slots, maxSteps);
    }
}
