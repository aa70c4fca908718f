using System.Buffers;
using System.Diagnostics;
using System.Text;
using System.Threading.Tasks.Sources;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;

namespace Holdfast.Rest.Gate;

/// <summary>
/// One request at a time through the gate, awaited. The reply comes on the engine's thread, which copies it here. What awaits it goes on on the thread pool, or
/// after a short reply on its <see cref="Loop"/>. Used by one caller at a time; disposing it gives it back to its pool, and with it the reply.
/// </summary>
public sealed class GateCall : IClientSink, IBudgetedSink, IValueTaskSource, IDisposable
{
    private const int KeptBytes = 16 * 1024;

    private readonly IRouteMap _routes;
    private readonly GateCallPool _pool;
    private readonly IRequestSession _session;
    private readonly Action _submit;
    private readonly Action _goOnInline;
    private readonly PooledBuffer _request = new(leastBytes: 256, KeptBytes);
    private byte[] _reply = [];
    private int _replyLength;
    private long _countedBytes;
    private ulong _id;
    private int _state = State.Idle;
    private Deed? _audited;
    private ObservedCommand? _observed;
    private CancellationTokenRegistration _cancellation;
    private ManualResetValueTaskSourceCore<bool> _completion;

    internal GateCall(IRequestGate gate, int engine, IRouteMap routes, GateCallPool pool)
    {
        Engine = engine;
        _routes = routes;
        _pool = pool;
        _session = gate.OfEngine(engine).Open(this);
        _submit = Submit;
        _goOnInline = GoOnInline;
    }

    /// <summary>The engine that it asks.</summary>
    public int Engine { get; }

    /// <summary>For whom it asks, by the users as they were when it last did; null where the front end asks for itself.</summary>
    public Login? Login { get; set; }

    /// <summary>Whether it is a part of something that its caller tells operators of as a whole.</summary>
    public bool IsPart { get; set; }

    /// <summary>The loop whose thread its caller runs on; null on the thread pool.</summary>
    public ICallLoop? Loop { get; set; }

    /// <summary>Counts its reply in the budget of an HTTP request; null where the caller limits the replies that it holds by itself.</summary>
    public CallMemory? Memory { get; set; }

    /// <inheritdoc/>
    public Reservation? ReplyMemory => Memory?.Replies;

    /// <summary>The reply to the last request. Its payload is gone once the call is disposed or sends again.</summary>
    public Reply Reply
    {
        get
        {
            OperationStatus status = Reply.TryRead(_reply.AsSpan(0, _replyLength), out Reply reply, out int consumed);
            Invariant.Require(status == OperationStatus.Done && consumed == _replyLength, "a gate answers a request with one whole reply");
            Invariant.Require(reply.Id == _id, "a gate answers the request that is open");
            return reply;
        }
    }

    /// <summary>The partition that the last request concerns, which a reply that refuses it need not name.</summary>
    public PartitionId Partition { get; private set; }

    /// <summary>The payload of <see cref="Reply"/>, as memory that can be kept over an await.</summary>
    public ReadOnlyMemory<byte> Payload => _reply.AsMemory(Reply.HeaderBytes, _replyLength - Reply.HeaderBytes);

    private static long NowMicros => (long)Stopwatch.GetElapsedTime(0).TotalMicroseconds;

    /// <summary>Whether a listing may show a key to its user.</summary>
    public bool MayList(RequiredCommands listing, ReadOnlySpan<byte> key) =>
        Login is null or { IsUnchecked: true } || Login.User.Permissions.MayList(listing, key);

    /// <summary>
    /// Sends a request, numbering it, and completes when <see cref="Reply"/> is there: that of the store, or a refusal when the user may not ask this. The request's
    /// bytes are copied before this returns. Cancelled, the call is over: what was sent may still take effect.
    /// </summary>
    public ValueTask SendAsync(scoped Request request, CancellationToken cancellation)
    {
        Invariant.Require(_state is State.Idle or State.Replied, "a gate call has one open request");
        cancellation.ThrowIfCancellationRequested();

        // Not waiting for a callback that runs just now: it is of the same HTTP call, so it may well abandon this request.
        _cancellation.Unregister();
        _completion.Reset();
        _completion.RunContinuationsAsynchronously = true;
        Partition = request.Operation.HasKey() ? _routes.PartitionOf(_routes.SlotOf(request.Key)) : request.Partition;
        request.Id = ++_id;
        _request.Clear();
        _state = State.Waiting;
        _observed = null;
        if (Refuse(request) is { } refusal)
        {
            Answer(refusal);
            return new ValueTask(this, _completion.Version);
        }

        _audited = Login is null || IsPart ? null : RequestAudit.Describe(request);
        if (_pool.Traffic.IsOn && Login is { } login)
        {
            _observed = ObservedCommand.Of(request, login.Caller.Address, NowMicros);
        }

        request.Write(_request);
        Count(_request.Written.Length);
        DropLargeReply();
        if (Loop is { } loop)
        {
            // Not from here: the server would make a 500 of an exception that must stop the engine.
            loop.RunBeforeEngine(_submit);
        }
        else
        {
            Submit();
        }

        _cancellation = cancellation.UnsafeRegister(static call => ((GateCall)call!).Abandon(), this);
        return new ValueTask(this, _completion.Version);
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        // A call that was abandoned never goes back to its pool, so its buffer can be written whatever the state is.
        if (_reply.Length < replies.Length)
        {
            BufferPool.Return(_reply);
            _reply = BufferPool.Rent(replies.Length);
        }

        replies.CopyTo(_reply);
        _replyLength = replies.Length;
        CountReply(replies.Length);
        Count(replies.Length);
        if (_observed is { } observed)
        {
            (observed.Bytes, observed.EndMicros, _observed) = (observed.Bytes + replies.Length, NowMicros, null);
            _pool.Traffic.Publish(observed);
        }

        if (Interlocked.CompareExchange(ref _state, State.Replied, State.Waiting) == State.Waiting)
        {
            Note(Reply.Fault == FaultCode.None ? Outcome.Done.Name() : Reply.Fault.Name());
            if (Loop is { } loop && replies.Length <= BriefCalls.MaxBytes)
            {
                loop.RunAfterOutput(_goOnInline);
            }
            else
            {
                _completion.SetResult(true);
            }
        }
    }

    /// <inheritdoc/>
    public void OnFailed(Exception failure)
    {
        // An abandoned call is not used again.
        if (Interlocked.Exchange(ref _state, State.Abandoned) != State.Abandoned
            && _completion.GetStatus(_completion.Version) == ValueTaskSourceStatus.Pending)
        {
            _completion.SetException(failure);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _cancellation.Dispose();
        _cancellation = default;

        // Until a reply has been awaited, another thread may still be completing the call, and would complete its next user's request.
        if (Volatile.Read(ref _state) != State.Idle)
        {
            if (Interlocked.Exchange(ref _state, State.Abandoned) is State.Waiting or State.Abandoned)
            {
                Note(Outcome.Unknown.Name());
            }

            _session.Dispose();
            return;
        }

        DropLargeReply();
        _request.Clear();
        (Loop, Memory) = (null, null);

        // The last continuation is the caller's task, whose result can hold a copy of the reply.
        _completion.Reset();
        _pool.Return(this);
    }

    /// <summary>Leaves the last reply counted until the HTTP request ends, because the response is made from a copy of it.</summary>
    /// <returns>The bytes that stay reserved.</returns>
    public long KeepReplyCounted()
    {
        (long kept, _countedBytes) = (_countedBytes, 0);
        return kept;
    }

    /// <summary>Ends the session of a call that the pool does not keep.</summary>
    public void Close()
    {
        _session.Dispose();
        BufferPool.Return(_reply);
        _reply = [];
    }

    /// <inheritdoc/>
    void IValueTaskSource.GetResult(short token)
    {
        _completion.GetResult(token);
        Interlocked.CompareExchange(ref _state, State.Idle, State.Replied);
    }

    /// <inheritdoc/>
    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _completion.GetStatus(token);

    /// <inheritdoc/>
    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags);

    private void Submit()
    {
        _session.Submit(_request.Written);
        _request.Clear();
    }

    /// <summary>Replaces the size of the last reply in the budget.</summary>
    private void CountReply(int bytes)
    {
        if (Memory is { } memory && (_countedBytes > 0 || bytes > memory.Budget.Replies.UncountedBytes))
        {
            long cost = memory.Replies.CostOf(bytes);
            memory.Replies.Add(cost - _countedBytes);
            _countedBytes = cost;
            if (bytes > 0)
            {
                memory.AbortIfExcessive();
            }
        }
    }

    private void GoOnInline()
    {
        _completion.RunContinuationsAsynchronously = false;
        _completion.SetResult(true);
    }

    /// <summary>Why the user may not ask this, by the users as they are now: a call of many requests may outlast a right.</summary>
    private Fault? Refuse(in Request request)
    {
        if (Login is not { } login)
        {
            return null;
        }

        if (!_pool.Access.IsCurrent(login))
        {
            if (_pool.Access.Renew(login) is not { } renewed)
            {
                return new Fault(FaultCode.LoginRequired, Outcome.NotApplied, "the login has expired or was revoked; log in again");
            }

            Login = login = renewed;
        }

        return _pool.Refuse(login, request);
    }

    /// <summary>Tells of what operators may have to account for, and how it ended.</summary>
    private void Note(string outcome)
    {
        if (_audited is { } deed)
        {
            _pool.Access.Note(deed, Login!, outcome);
            _audited = null;
        }
    }

    /// <summary>Counts what goes to the store and comes back against what the user may take.</summary>
    private void Count(int bytes)
    {
        if (Login is { IsUnchecked: false } login)
        {
            login.Meter.Count(bytes, _pool.Access.Clock.MonotonicMs);
        }
    }

    private void Answer(in Fault fault)
    {
        new Reply
        {
            Id = _id,
            Fault = fault.Code,
            Outcome = fault.Outcome,
            ServedBy = _routes.Self,
            Partition = Partition,
            Payload = Encoding.UTF8.GetBytes(fault.Detail),
        }.Write(_request);
        OnReplies(_request.Written);
    }

    private void Abandon()
    {
        if (Interlocked.CompareExchange(ref _state, State.Abandoned, State.Waiting) == State.Waiting)
        {
            _completion.SetException(new OperationCanceledException());
        }
    }

    private void DropLargeReply()
    {
        CountReply(0);
        if (_reply.Length > KeptBytes)
        {
            BufferPool.Return(_reply);
            _reply = [];
        }
    }

    private static class State
    {
        public const int Idle = 0;
        public const int Waiting = 1;
        public const int Replied = 2;
        public const int Abandoned = 3;
    }
}
