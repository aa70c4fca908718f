using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Buffers;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Keeps a connection's requests in the <see cref="RequestOrder"/> that its front end asks for (docs/adr/0074). Routing orders the requests
/// of one <see cref="Lane"/>. A request that leaves the lane of those in flight is held until they have their replies. Held requests of
/// several lanes are sent as one <see cref="PipelinePack"/> if they can be.
/// </summary>
internal sealed class PipelinedSession : IRequestSession, IReplySink, IBudgetedSink
{
    /// <summary>After a refused pack, so many further requests are not packed. The next pack would probably be refused too.</summary>
    private const int PauseAfterRefusal = 64;

    private readonly IReplySink _sink;
    private readonly IPipelineTarget _target;
    private readonly HeldPipeline _held;

    // The requests in flight that have no place in the order. Those whose reply nobody reads can share an id.
    private readonly Dictionary<ulong, int> _unordered = [];

    // The other requests in flight, and the lane of the last one. Only RequestOrder.SharedKeys needs their keys.
    private int _inFlight;
    private Lane _lane;
    private KeysInFlight? _keys;

    // How many of the held requests, from the first, are in flight as a pack.
    private int _packed;
    private int _pause;
    private bool _isDisposed;

    // The request that ran alone, while its reply is delivered. If the front end retries it at once, the retry keeps its place.
    private ulong? _retryableId;

    /// <summary>Creates the session. <paramref name="open"/> opens the one that routes its requests.</summary>
    public PipelinedSession(IReplySink sink, Func<IReplySink, IPipelineTarget> open)
    {
        _sink = sink;
        _target = open(this);
        _held = new HeldPipeline(_target);
    }

    /// <inheritdoc/>
    public bool HasRoom => _sink.HasRoom;

    /// <inheritdoc/>
    public bool IsDirected => _sink.IsDirected;

    /// <inheritdoc/>
    public Reservation? ReplyMemory => (_sink as IBudgetedSink)?.ReplyMemory;

    /// <inheritdoc/>
    public void Submit(ReadOnlySpan<byte> requests)
    {
        RequestOrder order = _sink.Order;

        // If nothing is ahead of them, the first requests can still join a pack when a later one leaves their lane.
        bool mayRecall = order != RequestOrder.SharedKeys && _inFlight + _held.Count == 0;
        int submitted = 0;
        int end = 0;
        for (; Request.TryRead(requests[end..], out Request request, out int length) == OperationStatus.Done; end += length)
        {
            if (Lane.Of(request, order, _target) is not { } lane)
            {
                AddUnordered(request.Id);
                mayRecall = false;
                continue;
            }

            KeySet keys = order == RequestOrder.SharedKeys ? KeySet.Of(requests.Slice(end, length), request) : default;
            if ((_held.Count > 0 && request.Id != _retryableId) || !TryStart(request.Id, lane, keys, order))
            {
                if (mayRecall)
                {
                    (mayRecall, _inFlight) = (false, 0);
                    Hold(requests[..end], _lane, keys: default);
                }
                else if (end > submitted)
                {
                    _target.Submit(requests[submitted..end]);
                }

                Hold(requests.Slice(end, length), lane, keys);
                submitted = end + length;
            }
        }

        if (end > submitted)
        {
            _target.Submit(requests[submitted..end]);
        }

        SendHeld();
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        int delivered = 0;
        bool awaitsPack = _packed > 0;
        for (int end = 0; Reply.TryRead(replies[end..], out Reply reply, out int length) == OperationStatus.Done; end += length)
        {
            if (_unordered.Count > 0 && TryRemoveUnordered(reply.Id))
            {
                continue;
            }

            _inFlight--;
            _keys?.Remove(reply.Id);
            if (awaitsPack)
            {
                // A pack is the only ordered request in flight.
                ReadOnlySpan<byte> unpacked = Unpack(reply);
                Deliver(replies[..end]);
                Deliver(unpacked);
                delivered = end + length;
            }
            else if (_lane == Lane.None && _sink.Order != RequestOrder.SharedKeys)
            {
                _retryableId = reply.Id;
            }
        }

        Deliver(replies[delivered..]);
        _retryableId = null;
        SendHeld();
    }

    /// <inheritdoc/>
    public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
        AddUnordered(id);
        return _target.TryRun(id, program, keys, timeoutMs);
    }

    /// <inheritdoc/>
    public SlowRequest? FindSlow(ulong id) => _target.FindSlow(id);

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        _target.Dispose();
        _held.Remove(_held.Count);
    }

    private bool TryStart(ulong id, Lane lane, in KeySet keys, RequestOrder order)
    {
        bool mayStart = order == RequestOrder.SharedKeys && lane != Lane.Messages
            ? (_keys ??= new()).TryAdd(id, keys, lane) || _target.Bugs.PipelinesOvertakeTransactions
            : _inFlight == 0 || (lane == _lane && lane != Lane.None && _keys is not { Count: > 0 });
        if (mayStart)
        {
            (_inFlight, _lane) = (_inFlight + 1, lane);
        }

        return mayStart;
    }

    private void Hold(ReadOnlySpan<byte> requests, Lane lane, in KeySet keys)
    {
        for (; Request.TryRead(requests, out Request request, out int length) == OperationStatus.Done; requests = requests[length..])
        {
            if (_target.Admit(request, _held.Bytes) is { } deadlineMicros)
            {
                _held.Add(requests[..length], request, lane, keys, deadlineMicros);
            }
            else
            {
                AddUnordered(request.Id);
            }
        }
    }

    private void SendHeld()
    {
        // Nothing can postpone the reply to a pack, so the client must first read the replies that it has.
        while (_held.Count > 0 && _packed == 0 && _retryableId is null && (_sink.Order == RequestOrder.SharedKeys || HasRoom))
        {
            HeldRequest next = _held.First;
            Request request = next.Decode();
            if (_target.TimeoutOf(request, next.DeadlineMicros) is not { } timeoutMs)
            {
                AddUnordered(request.Id);
            }
            else if (TrySendPack(timeoutMs) || !TryStart(request.Id, next.Lane, next.Keys, _sink.Order))
            {
                return;
            }
            else
            {
                _pause = Math.Max(0, _pause - 1);
                Request.SetTimeout(next.Encoded, timeoutMs);
                _target.Submit(next.Encoded.AsSpan());
            }

            _held.Remove(1);
        }
    }

    private bool TrySendPack(uint timeoutMs)
    {
        _packed = _inFlight > 0 || _pause > 0 || _sink.Order == RequestOrder.SharedKeys ? 0 : _held.CountPackable(_sink.NeedsRevisions);
        if (_packed > 0)
        {
            (_inFlight, _lane) = (1, Lane.None);
            _held.SubmitPack(_packed, timeoutMs, _sink.NeedsRevisions);
        }

        return _packed > 0;
    }

    /// <summary>The replies to a pack's requests. There are none if it was not applied: each request is then sent by itself.</summary>
    private ReadOnlySpan<byte> Unpack(in Reply reply)
    {
        (int count, _packed) = (_packed, 0);
        if (reply.Fault == FaultCode.ConditionFailed && _held.First.HasChecks)
        {
            // The checks belong to the first request. The others make the next pack.
            return _held.TakeReplies(count: 1, reply);
        }

        if (reply.Fault == FaultCode.None ? _held.LacksUses(count, reply.Payload) : reply.Outcome == Outcome.NotApplied)
        {
            _pause = count + PauseAfterRefusal;
            return default;
        }

        return _held.TakeReplies(count, reply);
    }

    private void Deliver(ReadOnlySpan<byte> replies)
    {
        if (!replies.IsEmpty && !_isDisposed)
        {
            _sink.OnReplies(replies);
        }
    }

    private void AddUnordered(ulong id) => CollectionsMarshal.GetValueRefOrAddDefault(_unordered, id, out _)++;

    private bool TryRemoveUnordered(ulong id)
    {
        if (_unordered.Remove(id, out int count) && count > 1)
        {
            _unordered.Add(id, count - 1);
        }

        return count > 0;
    }
}
