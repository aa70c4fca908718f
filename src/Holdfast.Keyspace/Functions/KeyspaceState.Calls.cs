using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Calls: functions on values, which write their results themselves.</content>
public sealed partial class KeyspaceState
{
    /// <summary>What a key takes beside its bytes and the value's: the record's head, and its share of the indexes (docs/operations/sizing.md).</summary>
    internal const int KeyOverheadBytes = 62;

    private readonly List<LongCall> _longCalls = [];
    private CallFrame _frame = new();
    private long _touchedBytes;
    private byte[] _callScratch = [];

    /// <summary>Runs the long calls of the next command ahead of it.</summary>
    public CommandLookahead Lookahead { get; }

    /// <summary>
    /// The steps that commands and queries have taken so far, without those of long calls (<see cref="KeyspaceOptions.SliceSteps"/>).
    /// </summary>
    public long Steps => Meter.Steps + Batches.Steps;

    /// <summary>
    /// A lower bound of the nanoseconds that commands have taken, by the elements and bytes that they touched. It limits scripts, and is
    /// no part of the replicated state.
    /// </summary>
    public long Cost => (Meter.Steps * 8) + ((_touchedBytes + Editor.TouchedBytes) / 8);

    /// <summary>Counts the steps of the call that is running.</summary>
    internal WorkMeter Meter => _frame.Meter;

    /// <summary>The state of the call that is running.</summary>
    internal CallFrame Frame => _frame;

    internal int SliceSteps => _options.SliceSteps;

    /// <summary>The <see cref="Command.ResultLimit"/> for the commands that this node creates for the keyspace.</summary>
    public int WriteResultLimit => FeatureLevel >= FeatureLevels.ResultLimits ? ReadResultLimit : 0;

    /// <inheritdoc cref="KeyspaceOptions.ReadResultLimit"/>
    internal int ReadResultLimit => _options.ReadResultLimit;

    /// <summary>The longest result of the call or batch that is running, in bytes.</summary>
    internal int MaxReplyBytes => _frame.ResultLimit == 0 ? _options.MaxReplyBytes : _frame.ResultLimit;

    /// <inheritdoc cref="KeyspaceOptions.MaxBatchWorkBytes"/>
    internal int MaxBatchWorkBytes => _options.MaxBatchWorkBytes;

    /// <summary>The longest value, in bytes.</summary>
    internal int MaxValueBytes => _options.MaxValueBytes;

    /// <summary>The work of the last call or count, mostly bytes of values that it read and copied. Batches are refused by it, so replicas must agree on it.</summary>
    public long CallWork => _frame.Work;

    /// <summary>
    /// Answers a call that changes nothing from the state as it is. What it gives is a result (<see cref="ResultReader"/>), or says in words why
    /// there is none, and is good until the next call or change.
    /// </summary>
    /// <param name="body">A whole <see cref="CallBody"/> of a function that changes nothing.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    /// <param name="result">The result.</param>
    /// <param name="nowMs">The clock, for results that say how long ago something was: group time stands still while nobody writes.</param>
    public ApplyStatus Query(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, out ReadOnlySpan<byte> result, ulong nowMs = 0)
    {
        Invariant.Require(!CallBody.FunctionOf(body).Row().IsWrite, "a query changes nothing");
        (_frame.QueryMs, _frame.ResultLimit) = (nowMs, ReadResultLimit);
        try
        {
            ApplyStatus status = Run(Command.Call(body, slots));
            result = _frame.Result.WrittenSpan;
            return status;
        }
        finally
        {
            EndQuery();
        }
    }

    /// <summary>Removes what a query has left behind, also one that threw, so that the next write can't see it.</summary>
    internal void EndQuery()
    {
        (_frame.QueryMs, _frame.ResultLimit) = (0, 0);
        EndEdits(_frame.Edits, ApplyStatus.InvalidArgument);
    }

    /// <summary>As <see cref="Query"/>, but gives up after two slices of work: then <see cref="BeginQuery"/> is to be used.</summary>
    public bool TryQuery(
        ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, ulong nowMs, out ApplyStatus status, out ReadOnlySpan<byte> result)
    {
        try
        {
            Meter.Allow(2L * SliceSteps);
            status = Query(body, slots, out result, nowMs);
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
            Meter.RemoveLimit();
        }
    }

    /// <summary>
    /// Starts a query that <see cref="TryQuery"/> has just given up. It shows the state as it is now, whatever is applied meanwhile.
    /// </summary>
    public LongCall BeginQuery(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, ulong nowMs)
    {
        LongCall call = BeginLongCall(body, slots, _actingMs, ReadResultLimit);
        call.Frame.QueryMs = nowMs;
        return call;
    }

    /// <summary>
    /// Suspends a coroutine after each slice of work, in the middle of commands. Only for a keyspace that it has to itself.
    /// </summary>
    public void YieldAfterEachSlice(Coroutine coroutine)
    {
        Meter.Allow(SliceSteps);
        Meter.AtLimit = () =>
        {
            coroutine.Yield();
            Meter.Allow(SliceSteps);
        };
    }

    /// <summary>About how many bytes a call that changes keys would copy now.</summary>
    /// <param name="body">A whole <see cref="CallBody"/>.</param>
    /// <param name="slots">The slots of its keys, each a u16.</param>
    public long EstimateCopying(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots)
    {
        bool read = CallBody.TryRead(body, out CallBody call);
        Invariant.Require(read, "a call was read before");
        if (FunctionBodies.Find(call.Function) is not { FirstString: not null } function)
        {
            // Collections are changed in place, and their records not worth a look in memory.
            return 0;
        }

        long reach = function.Reach is not null && call.HasRequiredArguments
            ? function.Reach(new CallContext(this, call, slots, _frame.Result))
            : 0;
        long present = this.ValueBytesOf(call, slots);
        long length = Math.Max(present, reach <= MaxValueBytes ? reach : 0);

        // A write in place still counts a little, since an earlier write in flight may delete the value that it would then have to pad.
        return function.Reach is not null && Editor.OverwritesInPlace ? length - present + (present / 64) : length;
    }

    /// <summary>A buffer for a new value, whose content is anything; good until the call ends.</summary>
    internal Span<byte> CallScratch(int length)
    {
        CountCallWork(length);
        if (_callScratch.Length < length)
        {
            _callScratch = GC.AllocateUninitializedArray<byte>(length);
        }

        return _callScratch.AsSpan(0, length);
    }

    /// <summary>Adds to <see cref="CallWork"/>.</summary>
    internal void CountCallWork(long steps)
    {
        _frame.Work += steps;
        _touchedBytes += steps;
    }

    /// <summary>What a key holds for the call that is running; none if it is absent. Other functions don't see a space.</summary>
    internal Record FindInCall(in CallKey key, bool isOnSpace = false)
    {
        Record record = _frame.Owner is { } call ? call.Find(key.Key) : new Target(this, key.Slot, key.Key).Record;
        return record.IsNone || isOnSpace || record.Type != KeyType.Space ? record : Record.None;
    }

    /// <summary>Whether a write is valid and, by an estimate, may take more than a slice.</summary>
    internal bool MayTakeLong(in Command write, WriteEffort.Estimate estimate)
    {
        _ = CallBody.TryRead(write.Value, out CallBody body);
        long elements = body.HasRequiredArguments ? estimate(new CallContext(this, body, write.Slots, _frame.Result)) : 0;
        EndEdits(_frame.Edits, ApplyStatus.Applied);
        return elements > SliceSteps / WorkMeter.TreeSteps && this.ValuesFit(body, write.Slots);
    }

    /// <summary>Starts a call on its keys as they are at a group time.</summary>
    internal LongCall BeginLongCall(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots, ulong actingMs, int resultLimit)
    {
        var call = new LongCall(this, _state, body, slots, actingMs);
        call.Frame.ResultLimit = resultLimit;
        _longCalls.Add(call);
        return call;
    }

    /// <summary>Takes the finished call of a lookahead that stands for a call on the current keys; null if there is none.</summary>
    internal LongCall? TakeFinished(CommandLookahead from, in Command call, ulong actingMs, int resultLimit) =>
        from.Take(call, _state, actingMs, resultLimit);

    /// <summary>Runs something with a long call as the call that is running.</summary>
    internal void RunIn(LongCall call, Action slice)
    {
        (CallFrame frame, ulong actingMs) = (_frame, _actingMs);
        (_frame, _actingMs) = (call.Frame, call.ActingMs);
        try
        {
            slice();
        }
        finally
        {
            (_frame, _actingMs) = (frame, actingMs);
        }
    }

    /// <summary>Called by a long call that is disposed.</summary>
    internal void EndLongCall(LongCall call)
    {
        _longCalls.Remove(call);
        if (call.Table != _state)
        {
            EndReading(call.Table);
        }
    }

    /// <summary>Sets a key as a call asks; its deadline stays, unless it is to last.</summary>
    internal void PutInCall(Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool lasting)
    {
        var target = new Target(this, slot, key);
        PutInCall(slot, key, value, lasting || target.Record.IsNone ? 0 : target.Record.DeadlineMs);
    }

    /// <summary>Sets a key as a call asks, with a deadline; zero for none.</summary>
    internal void PutInCall(Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong deadlineMs)
    {
        if (MayChangeKeys())
        {
            ApplyResult unused = default;
            Store(new Target(this, slot, key), value, deadlineMs, showOld: false, ref unused);
        }
    }

    /// <summary>The revision that a key would get if it were set now: where the one before has expired and is still stored, that it went is a change of its own.</summary>
    internal Revision NextRevisionOf(in CallKey key)
    {
        var target = new Target(this, key.Slot, key.Key);
        return target.Record.IsNone && !target.Stored.IsNone ? Revision.Next.Next : Revision.Next;
    }

    /// <summary>What time it is for the call that is running.</summary>
    internal ulong ReadTimeInCall()
    {
        _frame.Owner?.UsesTime = true;
        return Math.Max(_actingMs, _frame.QueryMs);
    }

    /// <summary>When something expires that begins to live now.</summary>
    internal ulong DeadlineInCall(Lifetime lifetime, out bool isPast)
    {
        isPast = lifetime.IsPast(_actingMs);
        ulong deadlineMs = lifetime.DeadlineAt(_actingMs, present: 0);
        _frame.Owner?.UsesTime |= isPast || deadlineMs != 0;
        return deadlineMs;
    }

    /// <summary>Removes a key as a call asks.</summary>
    internal void RemoveInCall(Slot slot, ReadOnlySpan<byte> key)
    {
        var target = new Target(this, slot, key);
        if (MayChangeKeys() && !target.Record.IsNone)
        {
            ApplyResult unused = default;
            RemoveTarget(target, show: false, ref unused);
        }
    }

    private bool MayChangeKeys()
    {
        _frame.Owner?.NeedsKeyspace = true;
        return _frame.Owner is null;
    }

    private ApplyStatus Call(in Command command, ref ApplyResult result)
    {
        ApplyStatus status = Run(command);
        result.Payload = _frame.Result.WrittenSpan;
        return status;
    }

    private ApplyStatus Run(in Command command)
    {
        _frame.Result.ResetWrittenCount();
        _frame.Work = 0;
        bool read = CallBody.TryRead(command.Value, out CallBody body);
        Invariant.Require(read, "a call was read before");
        var call = new CallContext(this, body, command.Slots, _frame.Result);
        ApplyStatus status = !body.HasRequiredArguments ? call.Refuse("wrong number of arguments"u8)
            : !this.HasStrings(body, command.Slots) && !call.ChecksTypeItself(body.Function) ? ApplyStatus.WrongType
            : !this.ValuesFit(body, command.Slots) ? call.Refuse(StoredErrors.ValuesTooLarge)
            : TakeFinished(Lookahead, command, _actingMs, _frame.ResultLimit) is { } done ? Adopt(done)
            : FunctionBodies.Of(body.Function).Run(ref call);
        EndEdits(_frame.Edits, status);
        return status;
    }

    // Takes over the result and the edits of a call that ran ahead.
    private ApplyStatus Adopt(LongCall done)
    {
        _frame.Result.Write(done.Result);
        _frame.Work = done.Frame.Work;
        Meter.Add(done.Frame.Meter.Steps);
        foreach (CollectionEdit edit in done.Frame.Edits.Open)
        {
            if (done.Status == ApplyStatus.Applied && edit is { IsChanged: true, Replaces: false })
            {
                ReleaseTreeFor(edit);
            }
        }

        EndEdits(done.Frame.Edits, done.Status);
        done.Dispose();
        return done.Status;
    }
}
