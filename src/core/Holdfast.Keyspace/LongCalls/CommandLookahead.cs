using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs the long calls of a command ahead of it, in slices and on the stored keys, so that applying it takes only a moment. It changes no
/// key: a command has the same effect with and without it. A call on a key that its batch writes first is left to the batch.
/// </summary>
public sealed class CommandLookahead
{
    // Each result holds its own version of the blocks that it has changed. Further calls are left to the batch.
    private const int MaxResults = 16;

    // A result is not worth keeping if it took less than this fraction of a slice.
    private const int KeptFraction = 64;

    // A call that takes more than this fraction of a slice starts again as a coroutine, so the steps until then are wasted.
    private const int TriedFraction = 16;

    // The steps of copying a call's keys.
    private const int StartSteps = 8 * WorkMeter.TreeSteps;

    private readonly KeyspaceState _state;
    private readonly RecordStore _store;
    private readonly Queue<Planned> _planned = new();
    private readonly List<LongCall> _results = [];
    private readonly List<LongCall> _earlierResults = [];
    private LongCall? _running;
    private ulong _actingMs;
    private int _resultLimit;
    private long _steps;
    private CommandStart? _start;
    private bool _usesTime;
    private bool _isPlanned;

    // Bytes that outlive the planned calls, which therefore need no copy of them. Set only while planning.
    private ReadOnlyMemory<byte> _lasting;

    // The stored operations that the calls refer to, if other commands are applied meanwhile and could free them.
    private (TransactionId Id, ReadOnlyMemory<byte> Operations)? _borrowed;

    internal CommandLookahead(KeyspaceState state) => (_state, _store) = (state, state.Store);

    /// <summary>Whether this replica may have to reply to the command. Only then does it need a prepare's trial.</summary>
    public bool MayReply { get; set; }

    /// <summary>The steps that its calls have taken.</summary>
    public long Steps => _steps + (_running?.Frame.Meter.Steps ?? 0);

    /// <inheritdoc cref="LongCall.WorkingBytes"/>
    public long WorkingBytes => _running?.WorkingBytes ?? 0;

    /// <summary>The <see cref="Command.Start"/> that keeps the results valid; null if they don't depend on the time.</summary>
    public CommandStart? RequiredStart => _usesTime ? _start : null;

    private CallEstimates Estimates => _state.Estimates;

    private bool IsDone => _running is null && _planned.Count == 0;

    // Any other lookahead belongs to a leader that is about to propose the command.
    private bool RunsTrials => MayReply || this != _state.Lookahead || !_store.Rules.HasLocalTrials;

    /// <summary>Starts on a stored command that is to be applied next. True if <see cref="Step"/> has work to do.</summary>
    /// <param name="stored">The command.</param>
    /// <param name="earlier">What has run the command before. Its results are taken over where they still hold.</param>
    public bool Begin(ReadOnlySpan<byte> stored, CommandLookahead? earlier = null) => Plan(stored, earlier) && !Step();

    /// <summary>As <see cref="Begin"/>, for a command whose bytes stay as they are until it is applied. They are not copied.</summary>
    public bool BeginInPlace(ReadOnlyMemory<byte> stored, CommandLookahead? earlier = null) => PlanInPlace(stored, earlier) && !Step();

    /// <summary>As <see cref="BeginInPlace"/>, for a command that is not proposed yet.</summary>
    public bool BeginEarly(ReadOnlyMemory<byte> stored)
    {
        if (!PlanInPlace(stored))
        {
            return false;
        }

        _start = CommandCodec.TryDecodeOuter(stored.Span, out Command command) && command.RunsCalls
            ? CommandStart.Of(command, _store)
            : null;
        return !Step();
    }

    /// <summary>As <see cref="Begin"/>, but runs no slice. True if some call may take long, by its estimate.</summary>
    public bool Plan(ReadOnlySpan<byte> stored, CommandLookahead? earlier = null) =>
        MayHoldLongCalls(stored, earlier) && PlanCalls(stored, earlier);

    /// <summary>As <see cref="Plan"/>, for a command whose bytes stay as they are.</summary>
    public bool PlanInPlace(ReadOnlyMemory<byte> stored, CommandLookahead? earlier = null)
    {
        _lasting = stored;
        bool hasWork = Plan(stored.Span, earlier);
        _lasting = default;
        return hasWork;
    }

    /// <summary>Runs one slice; true once nothing is left. The first one starts no coroutine.</summary>
    public bool Step()
    {
        ClearIfFreed();
        if (_running is { } running)
        {
            if (running.Step())
            {
                (_running, _steps) = (null, Steps);
                Finish(running);
            }

            return IsDone;
        }

        for (long end = _steps + Estimates.SliceSteps; _steps < end && _running is null && _planned.Count > 0;)
        {
            _steps += StartSteps;
            Start(_planned.Dequeue());
        }

        return IsDone;
    }

    /// <summary>Discards what was not taken.</summary>
    public void Clear()
    {
        if (_isPlanned)
        {
            _running?.Dispose();
            _results.ForEach(static call => call.Dispose());
            _earlierResults.ForEach(static call => call.Dispose());
            _results.Clear();
            _earlierResults.Clear();
            _planned.Clear();
            (_isPlanned, _usesTime, _running, _borrowed, _steps) = (false, false, null, null, 0);
        }
    }

    /// <summary>Takes the finished call that stands for one which is applied now; null if there is none.</summary>
    internal LongCall? Take(in Command call, ulong actingMs, int resultLimit) => TakeFrom(_results, call.Value, actingMs, resultLimit);

    private static LongCall? TakeFrom(List<LongCall> results, ReadOnlySpan<byte> body, ulong actingMs, int resultLimit)
    {
        for (int i = 0; i < results.Count; i++)
        {
            if (results[i] is var call && call.StandsFor(body, actingMs, resultLimit))
            {
                results.RemoveAt(i);
                call.RestartLifetime(actingMs);
                return call;
            }
        }

        return null;
    }

    // Short writes are not decoded twice. A finish doesn't hold its operations.
    private bool MayHoldLongCalls(ReadOnlySpan<byte> stored, CommandLookahead? earlier) => CallEstimates.KindOf(stored) switch
    {
        CommandKind.Call when earlier is null && Estimates.IsShortWrite(CommandCodec.FieldsOfCall(stored)) => false,
        CommandKind.Call or CommandKind.Batch or CommandKind.Prepare or CommandKind.Decide =>
            _store.Table.Collections > 0 || stored.Length > Estimates.ManyElements,
        CommandKind.Finish => true,
        _ => false,
    };

    private bool PlanCalls(ReadOnlySpan<byte> stored, CommandLookahead? earlier)
    {
        // A retry only repeats the result that was kept.
        if (!CommandCodec.TryDecodeOuter(stored, out Command command) || (command.Origin.Kind == CommandOriginKind.Session
            && _state.Sessions.HasResult(command.Origin.SessionId, command.Origin.Sequence, _store.Clock.TimeMs)))
        {
            return false;
        }

        Clear();
        (_isPlanned, _actingMs, _resultLimit) = (true, CommandStart.ActingMsOf(command, _store), command.ResultLimit);
        if (earlier is not null)
        {
            earlier.ClearIfFreed();
            _earlierResults.AddRange(earlier._results);
            earlier._results.Clear();
        }

        if (command.Kind == CommandKind.Call)
        {
            if (HasRun(command) || (WriteEffort.Of(command.Value, Estimates.SliceSteps) is not null && MayTakeLong(command)))
            {
                PlanCall(command);
            }
        }
        else if (command.Kind == CommandKind.Batch)
        {
            PlanBatch(command.Value);
        }
        else if ((command.Kind != CommandKind.Prepare || RunsTrials) && TransactionBody.TryRead(command.Value, out TransactionBody step))
        {
            PlanStep(command.Kind, step);
        }

        return !IsDone;
    }

    // What a transaction has prepared is run with the operations and at the time that are on record.
    private void PlanStep(CommandKind kind, scoped TransactionBody step)
    {
        if (_state.Sessions.TryFind(step.Id, out TransactionNote note))
        {
            if (note.Kind != TransactionNoteKind.Intent || (kind != CommandKind.Prepare && !CallEstimates.CommitsPrepared(step)))
            {
                return;
            }

            step = note.Body;
            (_actingMs, _resultLimit) = (note.ActingMs, kind == CommandKind.Prepare ? _resultLimit : 0);
            _lasting = step.Operations.Length >= Estimates.SliceSteps ? new NativeBytes(step.Operations).Memory : default;
            _borrowed = _lasting.IsEmpty || this == _state.Lookahead ? null : (step.Id, _lasting);
        }

        if (!step.Operations.IsEmpty && CommandCodec.TryDecodeOuter(step.Operations, out Command batch))
        {
            PlanBatch(batch.Value);
        }

        _lasting = default;
    }

    private void PlanBatch(ReadOnlySpan<byte> stored)
    {
        WrittenKeys? written = null;
        var preceding = new BatchOperations(stored);
        for (var operations = new BatchOperations(stored); !operations.IsAtEnd;)
        {
            int remaining = operations.Remaining;
            ReadOnlySpan<byte> encoded = operations.ReadEncoded();
            if (_earlierResults.Count == 0 && !Estimates.MayBeLongInBatch(encoded))
            {
                continue;
            }

            if (!CommandCodec.TryDecodeOperation(encoded, out Command operation, out _))
            {
                return;
            }

            if (operation.Kind == CommandKind.Effects && ScriptEffects.TryRead(operation.Value, out ScriptEffects effects))
            {
                PlanBatch(effects.Operations);
            }
            else if (operation.Kind == CommandKind.Call && written?.AreUsedBy(operation) != true
                && (HasRun(operation) || (MayTakeLong(operation) && !Estimates.IsShortQuery(operation))))
            {
                // Most batches have no long call, so their keys are collected only now.
                if (!TryCollect(ref preceding, remaining, written ??= new WrittenKeys()))
                {
                    return;
                }

                if (!written.AreUsedBy(operation))
                {
                    PlanCall(operation);
                }
            }
        }
    }

    // False at a check that fails. A stale script's edits must not run: on a list that has grown, its appends take quadratic time.
    private bool TryCollect(ref BatchOperations operations, int untilRemaining, WrittenKeys written)
    {
        while (operations.Remaining > untilRemaining)
        {
            if (!operations.TryRead(out Command operation, out _) || (operation.Kind == CommandKind.Check && !written.AreUsedBy(operation)
                && !operation.Condition.IsMetBy(RevisionOf(new CallKey(operation.Slot, operation.Key)))))
            {
                return false;
            }

            written.Add(operation);
        }

        return true;
    }

    private void PlanCall(in Command call)
    {
        ReadOnlyMemory<byte> body =
            _lasting.Span.Overlaps(call.Value, out int offset) ? _lasting.Slice(offset, call.Value.Length) : call.Value.ToArray();
        _planned.Enqueue(new Planned(body, call.Slots.ToArray(), RevisionOfFirstKey(call.Value, call.Slots)));
    }

    private void Start(Planned next)
    {
        if (TakeFrom(_earlierResults, next.Body.Span, _actingMs, _resultLimit) is { } known)
        {
            // Comparing a call with itself takes no time when it is applied.
            known.Body = next.Body;
            Finish(known);
            return;
        }

        // An invalid call is refused when it is applied. If its key has changed, the check that guards it may no longer hold.
        var body = CallBody.Read(next.Body.Span);
        if (!body.HasRequiredArguments || !_store.ValuesFit(body, next.Slots)
            || RevisionOfFirstKey(next.Body.Span, next.Slots) != next.Revision)
        {
            return;
        }

        var call = new LongCall(_state.Scope, next.Body, next.Slots, _actingMs, _resultLimit);
        call.TryAtOnce(Estimates.SliceSteps / TriedFraction);
        if (call.IsDone)
        {
            _steps += call.Frame.Meter.Steps;
            Finish(call);
        }
        else
        {
            _running = call;
        }
    }

    private void Finish(LongCall call)
    {
        _usesTime |= call.UsesTime;
        if (_planned.Count > 0 && call.Frame.Meter.Steps < Estimates.SliceSteps / KeptFraction)
        {
            call.Dispose();
            return;
        }

        // A batch refuses its remaining calls once it has used up its budget, and fails once its reply is too long.
        _results.Add(call);
        long resultBytes = _results.Sum(static result => (long)result.Result.Length);
        if (_results.Count == MaxResults || resultBytes > (_resultLimit == 0 ? _store.MaxReplyBytes : _resultLimit)
            || resultBytes + _results.Sum(static result => result.Work) >= BatchRunner.BudgetAt(_store.MaxWorkBytes, _resultLimit))
        {
            _planned.Clear();
        }
    }

    // Comparing spans compares their addresses.
    private void ClearIfFreed()
    {
        if (_borrowed is var (id, operations)
            && !(_state.Sessions.TryFind(id, out TransactionNote note) && note.Body.Operations == operations.Span))
        {
            Clear();
        }
    }

    private bool MayTakeLong(in Command call) => Estimates.MayTakeLong(call, isInPlace: !_lasting.IsEmpty);

    // Whether the earlier run probably has a result for it. Comparing the bytes would take long for a huge call.
    private bool HasRun(in Command call)
    {
        foreach (LongCall result in _earlierResults)
        {
            if (result.Body.Length == call.Value.Length && CallBody.FunctionOf(result.Body.Span) == CallBody.FunctionOf(call.Value))
            {
                return true;
            }
        }

        return false;
    }

    private Revision RevisionOfFirstKey(ReadOnlySpan<byte> body, ReadOnlySpan<byte> slots) => slots.IsEmpty
        ? Revision.None
        : RevisionOf(new CallKey(new Slot(BinaryPrimitives.ReadUInt16LittleEndian(slots)), CallBody.Read(body).Arguments.Next()));

    private Revision RevisionOf(in CallKey key) =>
        _store.Table.FindLive(key, _actingMs) is { IsNone: false } record ? record.Revision : Revision.None;

    /// <summary>A call, and the revision that its first key had when it was planned.</summary>
    private readonly record struct Planned(ReadOnlyMemory<byte> Body, byte[] Slots, Revision Revision);
}
