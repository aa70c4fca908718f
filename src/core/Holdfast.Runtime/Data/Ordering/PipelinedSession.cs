using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>
/// Keeps a connection's requests in the <see cref="RequestOrder"/> that its front end asks for (docs/adr/0057). Routing orders the requests
/// of one <see cref="Lane"/>. A request that leaves the lane of those in flight is held until they have their replies. Held requests of
/// several lanes are sent as one <see cref="PipelinePack"/> if they can be. It also binds each request to its partition, and holds those
/// whose slots are moving (docs/adr/0085).
/// </summary>
internal sealed class PipelinedSession : IRequestSession, IReplySink, IBudgetedSink
{
    /// <summary>After a refused pack, so many further requests are not packed. The next pack would probably be refused too.</summary>
    private const int PauseAfterRefusal = 64;

    private readonly IReplySink _sink;
    private readonly IPipelineTarget _target;
    private readonly HeldPipeline _held;
    private readonly ClientSessions? _sessions;

    // The requests in flight that have no place in the order.
    private readonly IdCounts _unordered = new();
    private readonly IdCounts _exempt = new();

    // The other requests in flight, and the lane of the last one. Only RequestOrder.SharedKeys needs their keys.
    private int _inFlight;
    private Lane _lane;
    private KeysInFlight? _keys;

    // How many of the held requests, from the first, are in flight as a pack, or as the batch of a split call.
    private int _packed;
    private int _pause;
    private bool _holdsForMove;
    private bool _hasSubmitted;
    private bool _isDisposed;

    // The requests that it has taken back during a drain, in order. The first were postponed reads, and the others waited behind those.
    private List<byte[]>? _withdrawn;
    private int _withdrawnReads;

    // The request that ran alone, while its reply is delivered. If the front end retries it at once, the retry keeps its place.
    private ulong? _retryableId;

    /// <summary>Creates the session. <paramref name="open"/> opens the one that routes its requests.</summary>
    public PipelinedSession(IReplySink sink, Func<IReplySink, IPipelineTarget> open, ClientSessions? sessions = null)
    {
        (_sink, _sessions) = (sink, sessions);
        _target = open(this);
        _held = new HeldPipeline(_target);
    }

    /// <inheritdoc/>
    public bool HasRoom => _sink.HasRoom;

    /// <inheritdoc/>
    public bool IsDirected => _sink.IsDirected;

    /// <inheritdoc/>
    public Reservation? ReplyMemory => (_sink as IBudgetedSink)?.ReplyMemory;

    /// <summary>Whether it holds new requests until those that it sent before the current move have their replies.</summary>
    public bool IsDraining { get; private set; }

    private bool IsBusy => _inFlight + _unordered.Count > 0;

    private RequestOrder Order => _sink.IsPipelined ? _sink.Order : RequestOrder.None;

    /// <inheritdoc/>
    public void Submit(ReadOnlySpan<byte> requests)
    {
        // Not in the constructor: any thread may open a session, and only the engine's thread may change the set.
        if (!_hasSubmitted && !_isDisposed)
        {
            _hasSubmitted = true;
            _sessions?.Add(this);
        }

        RequestOrder order = Order;

        // If nothing is ahead of them, the first requests can still join a pack when a later one leaves their lane.
        bool mayRecall = order != RequestOrder.SharedKeys && _inFlight + _held.Count == 0;
        int submitted = 0;
        int end = 0;
        for (; Request.TryRead(requests[end..], out Request request, out int length) == OperationStatus.Done; end += length)
        {
            var route = Route.Of(request, order, _target);
            ReadOnlySpan<byte> encoded = requests.Slice(end, length);
            KeySet keys = order == RequestOrder.SharedKeys && route.Lane != Lane.Exempt ? KeySet.Of(encoded, request) : default;
            if (MayPassHeld(request.Id, route.Lane) && TryStart(request.Id, route.Lane, keys, order))
            {
                // The caller's buffer is ours to write until we return. A copy would cost every request.
                route.Bind(MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(encoded), length));
                mayRecall &= route.Lane.IsOrdered;
                continue;
            }

            if (mayRecall)
            {
                (mayRecall, _inFlight) = (false, 0);
                Recall(requests[..end], order);
            }
            else if (end > submitted)
            {
                _target.Submit(requests[submitted..end]);
            }

            Hold(encoded, request, route, keys);
            submitted = end + length;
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
            if (ReturnedRead.IsOne(reply))
            {
                ReadOnlySpan<byte> refusal = TakeBack(reply);
                Deliver(replies[delivered..end]);
                Deliver(refusal);
                delivered = end + length;
            }
            else if (!EndOrdered(reply.Id))
            {
                continue;
            }
            else if (awaitsPack)
            {
                // A pack is the only ordered request in flight.
                ReadOnlySpan<byte> unpacked = Unpack(reply);
                Deliver(replies[delivered..end]);
                Deliver(unpacked);
                _held.EndReplies();
                delivered = end + length;
            }
            else if (_lane == Lane.None && _sink.Order != RequestOrder.SharedKeys)
            {
                _retryableId = reply.Id;
            }
        }

        SetDraining(IsDraining && IsBusy);
        Deliver(replies[delivered..]);
        _retryableId = null;
        SendHeld();
    }

    /// <inheritdoc/>
    public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
        _exempt.Add(id);
        return _target.TryRun(id, program, keys, timeoutMs);
    }

    /// <inheritdoc/>
    public SlowRequest? FindSlow(ulong id) => _target.FindSlow(id);

    /// <inheritdoc/>
    public void Dispose()
    {
        (_isDisposed, IsDraining) = (true, false);
        _sessions?.Remove(this);
        _target.Dispose();
        _held.Remove(_held.Count);
    }

    /// <summary>The layout has changed, so the held requests may have other routes. For a new move, it starts to drain.</summary>
    public void FollowLayout()
    {
        _held.Reroute(Order, _packed);
        SetDraining(_target.Layout?.Move is not null && IsBusy && !_isDisposed);
        SendHeld();
    }

    /// <summary>Takes back the requests that wait for room for their replies, so that a slow reader's drain ends.</summary>
    public void Withdraw()
    {
        if (!IsDraining)
        {
            return;
        }

        if (_withdrawn is null)
        {
            (_withdrawn, _target.IsWithdrawing) = ([], true);
        }

        byte[][] delayed = _target.TakeDelayed();
        for (int i = 0, at = _withdrawnReads; i < delayed.Length; i++)
        {
            _ = Request.TryRead(delayed[i], out Request request, out _);
            if (EndWithdrawn(request.Id))
            {
                _withdrawn.Insert(at++, delayed[i]);
            }
        }

        SetDraining(IsBusy);
        SendHeld();
    }

    /// <summary>Sends requests again, although earlier ones are still in flight.</summary>
    public void StopDraining()
    {
        SetDraining(false);
        SendHeld();
    }

    /// <summary>Sends the held requests whose turn has come, and fails those at the front that are late.</summary>
    public void SendHeld()
    {
        // Nothing can postpone the reply to a pack, so the client must first read the replies that it has.
        while (_held.Count > 0 && _packed == 0 && _retryableId is null
            && (!_sink.IsPipelined || _sink.Order == RequestOrder.SharedKeys || HasRoom))
        {
            HeldRequest next = _held.First;
            Request request = next.Decode();
            if (_target.TimeoutOf(request, next.Route, next.DeadlineMicros) is not { } timeoutMs)
            {
                _exempt.Add(request.Id);
            }
            else if (TrySendPack(timeoutMs) || !TryStart(request.Id, next.Route.Lane, next.Keys, Order))
            {
                return;
            }
            else
            {
                _pause = Math.Max(0, _pause - 1);
                Request.SetTimeout(next.Encoded, timeoutMs);
                next.Route.Bind(next.Encoded);
                _target.Submit(next.Encoded.AsSpan());
            }

            _held.Remove(1);
        }

        _holdsForMove &= _held.Count > 0;
    }

    private void SetDraining(bool isDraining)
    {
        IsDraining = isDraining;
        if (isDraining || _withdrawn is not { } withdrawn || _isDisposed)
        {
            return;
        }

        (_withdrawn, _withdrawnReads, _target.IsWithdrawing) = (null, 0, false);
        withdrawn.ForEach(encoded => HoldAgain(encoded));
        _held.MoveAhead(withdrawn.Count, _packed);
    }

    /// <summary>Takes a <see cref="ReturnedRead"/>. Returns an error if the drain is over: a later request may be ahead.</summary>
    private ReadOnlySpan<byte> TakeBack(in Reply reply)
    {
        bool isExempt = _exempt.TryRemove(reply.Id);
        if (!isExempt && !EndWithdrawn(reply.Id))
        {
            return default;
        }

        if (_withdrawn is not null)
        {
            _withdrawn.Insert(_withdrawnReads++, reply.Payload.ToArray());
            return default;
        }

        if (isExempt)
        {
            HoldAgain(reply.Payload);
            return default;
        }

        return Replies.Encode(Replies.Moved(reply.ServedBy, reply.Id)).Span;
    }

    /// <summary>Ends a request that has not run. False if it is a pack, whose requests are still held.</summary>
    private bool EndWithdrawn(ulong id)
    {
        if (!EndOrdered(id) || _packed == 0)
        {
            return true;
        }

        _packed = 0;
        _held.Reroute(Order, packed: 0);
        return false;
    }

    /// <summary>Ends a request in flight, and returns whether it had a place in the order.</summary>
    private bool EndOrdered(ulong id)
    {
        if (_exempt.TryRemove(id) || _unordered.TryRemove(id))
        {
            return false;
        }

        _inFlight--;
        _keys?.Remove(id);
        return true;
    }

    // It was admitted before, so the limit on held bytes doesn't apply.
    private void HoldAgain(ReadOnlySpan<byte> encoded)
    {
        _ = Request.TryRead(encoded, out Request request, out _);
        var route = Route.Of(request, Order, _target);
        KeySet keys = Order == RequestOrder.SharedKeys && route.Lane != Lane.Exempt ? KeySet.Of(encoded, request) : default;
        _held.Add(encoded, request, route, keys, _target.Admit(request, heldBytes: 0).GetValueOrDefault());
        _holdsForMove = true;
    }

    // An unordered request must still not pass one on the same key that waits for a move.
    private bool MayPassHeld(ulong id, Lane lane) =>
        _held.Count == 0 || id == _retryableId || lane == Lane.Exempt || (lane == Lane.Unordered && !_holdsForMove);

    private bool TryStart(ulong id, Lane lane, in KeySet keys, RequestOrder order)
    {
        if (lane == Lane.Exempt)
        {
            _exempt.Add(id);
            return true;
        }

        if (IsDraining || lane == Lane.Moving || lane == Lane.Split)
        {
            return false;
        }

        if (lane == Lane.Unordered)
        {
            _unordered.Add(id);
            return true;
        }

        bool mayStart = order == RequestOrder.SharedKeys && lane != Lane.Messages
            ? (_keys ??= new()).TryAdd(id, keys, lane) || _target.Bugs.PipelinesOvertakeTransactions
            : _inFlight == 0 || (lane == _lane && lane != Lane.None && _keys is not { Count: > 0 });
        if (mayStart)
        {
            (_inFlight, _lane) = (_inFlight + 1, lane);
        }

        return mayStart;
    }

    private void Recall(ReadOnlySpan<byte> requests, RequestOrder order)
    {
        for (; Request.TryRead(requests, out Request request, out int length) == OperationStatus.Done; requests = requests[length..])
        {
            Hold(requests[..length], request, Route.Of(request, order, _target), keys: default);
        }
    }

    private void Hold(ReadOnlySpan<byte> encoded, in Request request, Route route, in KeySet keys)
    {
        if (_target.Admit(request, _held.Bytes) is { } deadlineMicros)
        {
            _held.Add(encoded, request, route, keys, deadlineMicros);
            _holdsForMove |= IsDraining || !route.Lane.IsOrdered;
            if (request.Id == _retryableId)
            {
                _held.MoveLastToFront();
            }
        }
        else
        {
            _exempt.Add(request.Id);
        }
    }

    private bool TrySendPack(uint timeoutMs)
    {
        if (_inFlight > 0 || IsDraining)
        {
            return false;
        }

        _packed = _pause > 0 || Order == RequestOrder.SharedKeys ? 0 : _held.CountPackable(_sink.NeedsRevisions);
        if (_packed > 0)
        {
            (_inFlight, _lane) = (1, Lane.None);
            _held.SubmitPack(_packed, timeoutMs, _sink.NeedsRevisions);
        }
        else if (_held.First.Route.Lane == Lane.Split && _unordered.Count == 0)
        {
            // Unordered requests to one partition take effect in order, which a batch across partitions would break.
            (_packed, _inFlight, _lane, _pause) = (1, 1, Lane.None, Math.Max(0, _pause - 1));
            _held.SubmitSplit(timeoutMs, _sink.NeedsRevisions);
        }

        return _packed > 0;
    }

    /// <summary>The replies to a pack's requests. There are none if it was not applied: each request is then sent by itself.</summary>
    private ReadOnlySpan<byte> Unpack(in Reply reply)
    {
        (int count, _packed) = (_packed, 0);
        if (count == 1)
        {
            // A pack has at least two requests.
            _retryableId = _sink.Order == RequestOrder.SharedKeys ? null : reply.Id;
            return _held.TakeSplitReply(reply);
        }

        if (reply.Fault == FaultCode.ConditionFailed && _held.First.HasChecks)
        {
            // The reply is for the first request only. The others make the next pack.
            _held.Reroute(Order, packed: 1);
            return _held.TakeReplies(count: 1, reply);
        }

        if (reply.Fault == FaultCode.None ? _held.LacksUses(count, reply.Payload) : reply.Outcome == Outcome.NotApplied)
        {
            _held.Reroute(Order, packed: 0);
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
}
