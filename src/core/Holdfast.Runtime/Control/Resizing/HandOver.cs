using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>The slots that the source of a move gave.</summary>
/// <param name="Slots">How many of the move's first slots.</param>
/// <param name="Bytes">Their size, or that of the first slot if that was too large. Zero if the move was cancelled.</param>
internal readonly record struct HandOverResult(int Slots, long Bytes);

/// <summary>Sends the Give, Take and Drop of one move, and repeats each until it succeeds.</summary>
internal sealed class HandOver(ResizePlan plan, long goalBytes, IRequestRouter router, RaftClock clock) : IReplySink
{
    private const long RetryMicros = 20_000;

    /// <summary>If the source has refused for this long, the move is cancelled, because clients are waiting for its slots.</summary>
    private const long CancelAfterMicros = 200_000;

    private const uint FirstTimeoutMs = 2_000;
    private const uint MaxTimeoutMs = 120_000;

    private readonly SlotMove _move = plan.Layout.Move!.Value;
    private readonly long _startedMicros = clock.Micros;
    private readonly PooledBuffer _parcel = new(leastBytes: 0, keptBytes: 0);
    private Step _step;
    private HandOverResult _given;
    private ulong _lastId;
    private uint _timeoutMs = FirstTimeoutMs;
    private long? _sendMicros = 0;

    private enum Step
    {
        Give,
        Take,
        Drop,
        Done,
    }

    /// <summary>Null until all steps have succeeded.</summary>
    public HandOverResult? Result => _step == Step.Done ? _given : null;

    private EngineSession Session => field ??= new EngineSession(router, this, isForwarder: false) { IsCounted = false };

    /// <summary>Sends the next request, unless one is in flight or has just failed.</summary>
    public void Advance()
    {
        if (_step == Step.Done || !(clock.Micros >= _sendMicros))
        {
            return;
        }

        bool cancels = clock.Micros - _startedMicros >= CancelAfterMicros;
        Request request = _step switch
        {
            Step.Give => HandOverRequests.Give(plan.Layout, goalBytes, cancels ? 0 : plan.Limits.MaxBytes),
            Step.Take => HandOverRequests.Take(_move, _parcel.Written),
            _ => HandOverRequests.Drop(_move),
        };
        (request.Id, request.TimeoutMs) = (++_lastId, _timeoutMs);
        var encoded = new PooledBuffer(leastBytes: 0, keptBytes: 0);
        request.Write(encoded);
        _sendMicros = null;
        Session.Submit(encoded.Written);
        encoded.Clear();
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        Invariant.Require(Reply.TryRead(replies, out Reply reply, out _) == OperationStatus.Done, "a sink gets whole replies");
        if (reply.Fault != FaultCode.None)
        {
            // A large parcel on a slow network needs longer than any fixed timeout.
            _timeoutMs = reply.Fault == FaultCode.Timeout ? Math.Min(2 * _timeoutMs, MaxTimeoutMs) : _timeoutMs;
            _sendMicros = clock.Micros + RetryMicros;
            return;
        }

        _sendMicros = clock.Micros;
        if (_step == Step.Give)
        {
            // There is no parcel to take if an earlier leader has got as far as the Drop.
            _given = new HandOverResult((int)reply.Number, (long)reply.Revision.Value);
            reply.Payload.CopyTo(_parcel.GetSpan(reply.Payload.Length));
            _parcel.Advance(reply.Payload.Length);
            _step = _given.Slots > 0 && !reply.Payload.IsEmpty ? Step.Take : Step.Drop;
        }
        else
        {
            _parcel.Clear();
            _step++;
        }
    }

    /// <summary>Drops the reply to a request that is still in flight.</summary>
    public void Close() => Session.Dispose();
}
