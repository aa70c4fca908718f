using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Runs the long calls of one command in slices and in their order, together with the operations that change their keys before them. Each
/// sees the keys as the earlier ones have left them in <see cref="Keys"/>. Only the results of the long calls are kept.
/// </summary>
internal sealed class CallSequence(CallScope scope, ulong actingMs, int resultLimit) : IDisposable
{
    // The steps of copying an operation's keys.
    private const int OperationSteps = 8 * WorkMeter.TreeSteps;

    // A result holds its own version of the blocks that it has changed. That isn't worth it for less than this fraction of a slice.
    private const int KeptFraction = 64;

    // So many results are kept whatever their size. More are kept only while all of them take less memory than the longest reply.
    private const int MinKept = 16;

    private readonly Queue<Planned> _planned = new();
    private readonly long _budget = BatchRunner.BudgetAt(scope.Store.MaxWorkBytes, resultLimit);
    private FinishedCalls? _earlier;
    private (LongCall Call, bool IsLong)? _running;
    private long _steps;
    private long _work;
    private long _resultBytes;
    private long _keptBytes;
    private int _kept;

    public PredictedKeys Keys { get; } = new(scope, actingMs);

    public FinishedCalls Finished { get; private set; } = new();

    /// <summary>Whether one of its calls has read the time.</summary>
    public bool UsesTime { get; private set; }

    public bool IsDone => _running is null && _planned.Count == 0;

    public long Steps => _steps + (_running?.Call.Frame.Meter.Steps ?? 0);

    public long WorkingBytes => _running?.Call.WorkingBytes ?? 0;

    /// <summary>Adds a call whose bytes stay as they are.</summary>
    public void AddCall(ReadOnlyMemory<byte> body, ReadOnlySpan<byte> slots, bool isLong) =>
        _planned.Enqueue(new Planned(body, slots.ToArray(), isLong));

    /// <summary>Adds an encoded operation of a batch that is not a call.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="isGuard">Whether the batch fails there unless its condition is met.</param>
    public void AddOperation(ReadOnlyMemory<byte> operation, bool isGuard) =>
        _planned.Enqueue(new Planned(operation, Slots: null, IsLong: false, isGuard));

    /// <summary>Takes the results of an earlier run of the same command. Those that still hold are not computed again.</summary>
    public void TakeOver(CallSequence earlier) => (_earlier, earlier.Finished) = (earlier.Finished, new FinishedCalls());

    /// <summary>Runs a call on the stored keys, for a few steps at most. True if it has succeeded within those.</summary>
    public bool TryShort(ReadOnlyMemory<byte> body, ReadOnlySpan<byte> slots, int maxSteps)
    {
        var call = new LongCall(scope, body, slots, actingMs, resultLimit);
        call.TryAtOnce(maxSteps);
        _steps += OperationSteps + call.Frame.Meter.Steps;
        bool isShort = call is { IsDone: true, Status: ApplyStatus.Applied };

        // A repeated write will find its keys changed, so its result would only hide those that follow it.
        if (isShort && !Finished.MayHave(body.Span))
        {
            Finished.Add(call);
            return true;
        }

        call.Dispose();
        return isShort;
    }

    /// <summary>Runs one slice. The first one starts no coroutine.</summary>
    public void RunSlice()
    {
        if (_running is var (running, isLong))
        {
            if (running.Step())
            {
                (_running, _steps) = (null, Steps);
                Finish(running, isLong);
            }

            return;
        }

        // The predicted keys can't be combined with those after a flush.
        if (Keys.Table != scope.Store.Table)
        {
            _planned.Clear();
        }

        for (long end = _steps + scope.Store.Options.SliceSteps; _steps < end && _running is null && _planned.Count > 0;)
        {
            // A slice doesn't end at a guard, because its key could change before the call that it guards.
            end += _planned.Peek().IsGuard ? OperationSteps : 0;
            _steps += OperationSteps;
            Start(_planned.Dequeue());
        }
    }

    /// <summary>Discards all that was not taken.</summary>
    public void Dispose()
    {
        _running?.Call.Dispose();
        _earlier?.Dispose();
        Finished.Dispose();
        Keys.Dispose();
    }

    private void Start(Planned next)
    {
        if (next.Slots is null)
        {
            bool isValid = CommandCodec.TryDecodeOperation(next.Bytes.Span, out Command operation, out _);
            Invariant.Require(isValid, "a planned operation was read before");
            if (next.IsGuard && !Keys.Meets(operation))
            {
                // The edits of a stale script must not run: on a list that has grown, its appends are inserts, and take quadratic time.
                _planned.Clear();
            }

            Keys.Apply(operation);
            return;
        }

        if (!CallBody.TryRead(next.Bytes.Span, out CallBody body) || !body.HasRequiredArguments || !scope.Store.ValuesFit(body, next.Slots))
        {
            // It is refused when it is applied.
            return;
        }

        if (_earlier?.Take(next.Bytes.Span, actingMs, resultLimit, Keys) is { } known)
        {
            // Comparing a call with itself takes no time when it is applied.
            known.Body = next.Bytes;
            Finish(known, next.IsLong);
            return;
        }

        var call = new LongCall(scope, next.Bytes, next.Slots, actingMs, resultLimit, Keys);
        call.TryAtOnce(scope.Store.Options.SliceSteps);
        if (call.IsDone)
        {
            _steps += call.Frame.Meter.Steps;
            Finish(call, next.IsLong);
        }
        else
        {
            _running = (call, next.IsLong);
        }
    }

    private void Finish(LongCall call, bool isLong)
    {
        _work += call.Frame.Work + call.Result.Length;
        _resultBytes += call.Result.Length;
        UsesTime |= call.UsesTime;
        bool isLast = _planned.Count == 0;
        if (!isLast)
        {
            Keys.Apply(call);
        }

        if (isLong && (isLast || call.Frame.Meter.Steps >= scope.Store.Options.SliceSteps / KeptFraction))
        {
            _kept++;
            _keptBytes += call.EditBytes;
            Finished.Add(call);
        }
        else
        {
            call.Dispose();
        }

        // A batch refuses its remaining calls once it has used up its budget, and fails once its reply is too long.
        int maxBytes = resultLimit == 0 ? scope.Store.MaxReplyBytes : resultLimit;
        if (_work >= _budget || _resultBytes > maxBytes || (_kept >= MinKept && _keptBytes > maxBytes))
        {
            _planned.Clear();
        }
    }

    /// <summary>The body and slots of a call, or another encoded operation without slots.</summary>
    private readonly record struct Planned(ReadOnlyMemory<byte> Bytes, byte[]? Slots, bool IsLong, bool IsGuard = false);
}
