using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs calls of functions: writes from the log, and queries, which change nothing. A call is given as a whole <see cref="CallBody"/> and
/// the slots of its keys, each a u16.
/// </summary>
public sealed class CallRunner
{
    private readonly RecordStore _store;
    private readonly CallScope _scope;
    private readonly CollectionWriter _collections;
    private readonly CommandLookahead _lookahead;
    private readonly KeyUses _uses;

    internal CallRunner(CallScope scope, CollectionWriter collections, CommandLookahead lookahead, KeyUses uses) =>
        (_store, _scope, _collections, _lookahead, _uses) = (scope.Store, scope, collections, lookahead, uses);

    /// <summary>The work of the last call or count, mostly bytes read and copied. It limits batches, so replicas agree on it.</summary>
    public long Work => _scope.Frame.Work;

    /// <summary>The steps of the applied calls, each about 20 ns. The owner may reset it.</summary>
    public long AppliedSteps { get; set; }

    /// <summary>The work and result bytes after which a read-only batch refuses its remaining calls.</summary>
    public long ReadBudget => BatchRunner.BudgetAt(_store.MaxWorkBytes, _store.ReadResultLimit);

    /// <summary>Whether a query can gain from slices. For MGET or EXISTS, copying the keys would cost more than the query.</summary>
    public static bool GainsFromSlices(ReadOnlySpan<byte> body) => !BulkFunctions.Has(CallBody.FunctionOf(body));

    /// <summary>Whether a write may copy stored values. Collections are changed in place.</summary>
    public static bool MayCopy(ReadOnlySpan<byte> body) => FunctionBodies.Find(CallBody.FunctionOf(body)) is { FirstString: not null };

    /// <summary>Runs a query. The result (<see cref="ResultReader"/>) or error text is valid until the next call or change.</summary>
    /// <param name="body">The call.</param>
    /// <param name="slots">The slots of its keys.</param>
    /// <param name="result">The result.</param>
    /// <param name="nowMs">The clock, for results that report ages: group time stands still without writes.</param>
    /// <param name="notesUses">Whether to do <see cref="KeyUses.NoteCall"/>, whose lookups the query then shares.</param>
    public ApplyStatus Query(
        ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, out ReadOnlySpan<byte> result, ulong nowMs = 0, bool notesUses = false)
    {
        Invariant.Require(!CallBody.FunctionOf(body).Row().IsWrite, "a query changes nothing");
        _scope.BeginQuery(nowMs);
        try
        {
            ApplyStatus status = Run(Command.Call(body, slots), notesUses ? _uses.FindKeys(body, slots) : default);
            result = _scope.Frame.Result.WrittenSpan;
            return status;
        }
        finally
        {
            _scope.EndQuery();
        }
    }

    /// <summary>As <see cref="Query"/>, but gives up after so many steps, or two slices. Then use <see cref="BeginQuery"/>.</summary>
    public bool TryQuery(
        ReadOnlySpan<byte> body,
        ReadOnlySpan<byte> slots,
        ulong nowMs,
        out ApplyStatus status,
        out ReadOnlySpan<byte> result,
        long? maxSteps = null,
        bool notesUses = false)
    {
        try
        {
            _scope.Meter.Allow(maxSteps ?? 2L * _store.Options.SliceSteps);
            status = Query(body, slots, out result, nowMs, notesUses);
            return true;
        }
        catch (CallAbortedException)
        {
            status = ApplyStatus.InvalidArgument;
            result = default;
            return false;
        }
        finally
        {
            _scope.Meter.RemoveLimit();
        }
    }

    /// <summary>Starts a query that <see cref="TryQuery"/> gave up. It sees the current state, whatever is applied later.</summary>
    public LongCall BeginQuery(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, ulong nowMs)
    {
        var call = new LongCall(_scope, body.ToArray(), slots, _store.Clock.ActingMs, _store.ReadResultLimit);
        call.Frame.QueryMs = nowMs;
        return call;
    }

    /// <summary>Hands over the array that holds the result of the last call.</summary>
    public ArraySegment<byte> TakeResult() => _scope.Frame.Result.Take();

    /// <summary>
    /// In a scratch keyspace: the keys that hold only a part of their collection, each with the size of the whole. Null if there are none.
    /// </summary>
    public Dictionary<byte[], long>? WholeCounts { get => _scope.WholeCounts; set => _scope.WholeCounts = value; }

    /// <summary>
    /// Calls an action after each slice of work, in the middle of commands, until this is called with null. Nothing else may use the
    /// keyspace during the action.
    /// </summary>
    public void PauseAfterEachSlice(Action? pause)
    {
        if (pause is null)
        {
            _scope.Meter.RemoveLimit();
            _scope.Meter.AtLimit = null;
            return;
        }

        _scope.Meter.Allow(_store.Options.SliceSteps);
        _scope.Meter.AtLimit = () =>
        {
            pause();
            _scope.Meter.Allow(_store.Options.SliceSteps);
        };
    }

    /// <summary>About how many bytes a write that <see cref="MayCopy"/> would copy now.</summary>
    public long EstimateCopying(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        var call = CallBody.Read(body);
        FunctionImplementation function = FunctionBodies.Of(call.Function);
        long reach = function.Reach is not null && call.HasRequiredArguments
            ? function.Reach(new CallContext(_scope, call, slots, _scope.Frame.Result))
            : 0;
        long present = _store.ValueBytesOf(call, slots);
        long length = Math.Max(present, reach <= _store.MaxValueBytes ? reach : 0);

        // A write in place still counts a little, since an earlier write in flight may delete the value that it would then have to pad.
        return function.Reach is not null && _scope.Editor.OverwritesInPlace ? length - present + (present / 64) : length;
    }

    /// <summary>Adds the ranges of its key's string that a call may use, in bytes. False if it may use or replace all of it.</summary>
    public bool TryListRanges(ReadOnlySpan<byte> body, Slot slot, List<(long Start, long End)> ranges)
    {
        if (!CallBody.TryRead(body, out CallBody call) || FunctionBodies.Find(call.Function)?.Ranges is not { } list
            || call.KeyCount != 1 || !call.HasRequiredArguments)
        {
            return false;
        }

        Span<byte> slots = stackalloc byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16LittleEndian(slots, slot.Value);
        list(new CallContext(_scope, call, slots, _scope.Frame.Result), ranges);
        return true;
    }

    /// <summary>Applies a call of a command or a batch, with the records that <see cref="KeyUses.FindKeys"/> has just found.</summary>
    internal ApplyStatus Apply(in Command command, ReadOnlySpan<Record> found, ref ApplyResult result)
    {
        long steps = _scope.Meter.Steps;
        ApplyStatus status = Run(command, found);
        AppliedSteps += _scope.Meter.Steps - steps;
        result.Payload = _scope.Frame.Result.WrittenSpan;
        return status;
    }

    private ApplyStatus Run(in Command command, ReadOnlySpan<Record> found)
    {
        CallFrame frame = _scope.Frame;
        frame.Result.ResetWrittenCount();
        (frame.Work, frame.HasOmittedElement) = (0, false);
        var body = CallBody.Read(command.Value);
        var call = new CallContext(_scope, body, command.Slots, frame.Result) { Found = found };
        ApplyStatus status = !body.HasRequiredArguments ? call.Refuse("wrong number of arguments"u8)
            : !_store.HasStrings(body, command.Slots) && !call.ChecksTypeItself(body.Function) ? ApplyStatus.WrongType
            : !_store.ValuesFit(body, command.Slots) ? call.Refuse(StoredErrors.ValuesTooLarge)
            : !frame.IsQuery && _lookahead.Take(command, _store.Clock.ActingMs, frame.ResultLimit) is { } done ? Adopt(done)
            : FunctionBodies.Of(body.Function).Run(ref call);
        _collections.EndEdits(frame.Edits, status);
        return status;
    }

    // Takes over the result and the edits of a call that ran ahead.
    private ApplyStatus Adopt(LongCall done)
    {
        done.Frame.Result.MoveTo(_scope.Frame.Result);
        _scope.Frame.Work = done.Frame.Work;
        _scope.Meter.Add(done.Frame.Meter.Steps);
        foreach (CollectionEdit edit in done.Frame.Edits.Open)
        {
            if (done.Status == ApplyStatus.Applied && edit is { IsChanged: true, Replaces: false })
            {
                _collections.ReleaseTreeFor(edit);
            }
        }

        _collections.EndEdits(done.Frame.Edits, done.Status);
        done.Dispose();
        return done.Status;
    }
}
