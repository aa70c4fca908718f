using Grpc.Core;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Etcd;

/// <summary>One admitted call of a client, on either transport.</summary>
internal sealed class EtcdCall(HttpContext http, EtcdSpace space, Login login, bool requiresLeader) : IDisposable
{
    private const uint MaxTimeoutMs = 60_000;

    /// <summary>How long a serializable read waits for the leader. It is long enough for an election.</summary>
    private const uint LeaderReadTimeoutMs = 2000;

    /// <summary>About as much as the server buffers for any stream. A chunk of a snapshot is smaller.</summary>
    private const int UncountedResponseBytes = 65 * 1024;

    private long _replyBytes;
    private uint _timeoutMs = EtcdSpace.DefaultTimeoutMs;
    private CancellationTokenSource? _ending;
    private RpcException? _endReason;

    public HttpContext Http => http;

    public EtcdSpace Space => space;

    public NodeServices Node => space.Node;

    public Login Login { get; private set; } = login;

    public SpaceRights Rights => new(Node.Access, Login, space.Name);

    /// <summary>The call's part of the node's budget.</summary>
    public CallMemory Memory { get; } = space.Node.Budget.Begin(http);

    /// <summary>Whether some of its replies are large enough to be counted in the budget.</summary>
    public bool HoldsReplies => _replyBytes > 0;

    /// <summary>Whether the client prefers an error to waiting while the node has no leader.</summary>
    public bool RequiresLeader => requiresLeader;

    /// <summary>Canceled when the client has left, or its deadline has passed.</summary>
    public CancellationToken Aborted { get; private set; }

    /// <summary>Like <see cref="Aborted"/>. For a long call it is also canceled by <see cref="End"/>, and when the node stops.</summary>
    public CancellationToken Cancellation { get; private set; }

    /// <summary>The largest response that the transport can encode, and that fits into the node's budget.</summary>
    public long MaxResponseBytes { get; private set; }

    /// <summary>The transport calls this before the handler.</summary>
    /// <param name="timeout">The client's deadline.</param>
    /// <param name="maxResponseBytes">The largest response that the transport can encode.</param>
    /// <param name="responseCopies">How many times its size a response takes until it is sent.</param>
    /// <param name="aborted">Canceled when the client has left.</param>
    public void Begin(TimeSpan? timeout, long maxResponseBytes, int responseCopies, CancellationToken aborted)
    {
        (Aborted, Cancellation, Memory.ReplyCopies) = (aborted, aborted, responseCopies);
        MaxResponseBytes = Math.Min(maxResponseBytes, Memory.Budget.Replies.LimitBytes * 7 / 4 / Memory.ReplyCopies);

        // A client's shorter deadline cancels the call anyway, and so gets the error that the client expects.
        _timeoutMs = (uint)Math.Clamp(timeout?.TotalMilliseconds ?? 0, EtcdSpace.DefaultTimeoutMs, MaxTimeoutMs);
    }

    /// <summary>Waits until a request of this size fits into the node's budget.</summary>
    /// <exception cref="RpcException">It can never fit, or too many requests wait.</exception>
    public async ValueTask ReserveRequestAsync(long bytes, bool isText)
    {
        long maxBytes = Memory.Budget.MaxBodyBytes(isText);
        if (bytes > maxBytes)
        {
            throw EtcdErrors.Of(StatusCode.ResourceExhausted, BufferBudget.DescribeTooLarge("the request", maxBytes));
        }

        if (!await Memory.TryReserveBodyAsync(bytes, http.RequestAborted))
        {
            throw EtcdErrors.TooManyRequests;
        }
    }

    /// <summary>Waits until a streamed response fits into the budget, unless it is made from a reply that is counted already.</summary>
    public async ValueTask ReserveResponseAsync(int bytes)
    {
        if (bytes > UncountedResponseBytes && !HoldsReplies)
        {
            var granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Claim claim = Memory.Replies.Claim(Memory.Replies.CostOf(bytes), granted.SetResult);
            await (claim.IsGranted ? Task.CompletedTask : granted.Task.WaitAsync(Cancellation));
            _replyBytes = claim.Bytes;
        }
    }

    /// <summary>Keeps a reply of the engine counted until <see cref="ReleaseReplies"/>, or the end of the call.</summary>
    public void KeepReply(GateCall gate) => _replyBytes += gate.KeepReplyCounted();

    /// <summary>Returns the memory of all replies and responses so far to the budget.</summary>
    public void ReleaseReplies()
    {
        if (HoldsReplies)
        {
            Memory.Replies.Add(-_replyBytes);
            _replyBytes = 0;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Memory.Dispose();

    /// <summary>Sends a call to the space. The caller has checked the user's rights.</summary>
    public ValueTask<SpaceReply<T>> SendAsync<T>(SpaceCall<T> call, bool isStale = false) =>
        space.SendAsync(call, isStale, _timeoutMs, Login.Meter, this, Cancellation);

    /// <summary>Reads from any replica, and includes the writes that this node has acknowledged, unless there is no leader.</summary>
    public ValueTask<SpaceReply<T>> ReadSerializableAsync<T>(SpaceCall<T> read) =>
        space.Replica is not null || space.Headers.Partition?.Leader is null
            ? SendAsync(read, isStale: true)
            : space.Seen.ReadAsync(
                () => SendAsync(read, isStale: true),
                () => space.SendAsync(read, isStale: false, LeaderReadTimeoutMs, Login.Meter, this, Cancellation));

    /// <summary>Like <see cref="SendAsync"/>, but never waits for the budget. The caller limits how many replies exist.</summary>
    public ValueTask<SpaceReply<T>> SendUncountedAsync<T>(SpaceCall<T> call) =>
        space.SendAsync(call, isStale: false, _timeoutMs, Login.Meter, client: null, Cancellation);

    /// <summary>Like <see cref="SendAsync"/>, for a write whose result is needed even if the client leaves.</summary>
    public ValueTask<SpaceReply<T>> SendUncanceledAsync<T>(SpaceCall<T> call) =>
        space.SendAsync(call, isStale: false, _timeoutMs, Login.Meter, client: null, CancellationToken.None);

    /// <summary>Counts a request against the user's rate limits; false if it exceeds them.</summary>
    public bool TryCountRequest() => Login.IsUnchecked || Login.Meter.Refuse(0, Node.Access.Clock.MonotonicMs) is null;

    /// <summary>Runs a call that may last as long as its client stays, and that therefore must end when the node stops.</summary>
    public async Task RunUntilStoppedAsync(Func<Task> work)
    {
        // Not disposed, since End may be called late; it owns no timer.
        var ending = new CancellationTokenSource();
        (_ending, Cancellation) = (ending, ending.Token);
        await using CancellationTokenRegistration aborted = Aborted.UnsafeRegister(_ => ending.Cancel(), null);

        // An HTTP/1 request is not aborted when its client closes the connection, since the client might still read the response.
        await using CancellationTokenRegistration closed = http.Features.GetRequiredFeature<IConnectionLifetimeFeature>()
            .ConnectionClosed.UnsafeRegister(_ => ending.Cancel(), null);
        await using CancellationTokenRegistration stopping = Node.Stopping.UnsafeRegister(_ => End(EtcdErrors.Stopped), null);
        try
        {
            await work();
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException && _endReason is not null)
        {
            throw new RpcException(_endReason.Status);
        }
    }

    /// <summary>Ends a long call with an error. The first one counts. It runs no callback on the caller's thread.</summary>
    public void End(RpcException reason)
    {
        Interlocked.CompareExchange(ref _endReason, reason, null);
        _ = _ending!.CancelAsync();
    }

    /// <summary>Fails a long call whose user has changed. The client then reconnects, and all its requests are checked again.</summary>
    public void CheckLogin()
    {
        Login known = Login;
        if (!Node.Access.IsCurrent(known))
        {
            Login = Node.Access.Renew(known) is { IsNobody: false } renewed && renewed.User.HasRightsOf(known.User)
                && renewed.RulesIn(space.Name).IsSameAs(known.RulesIn(space.Name))
                ? renewed
                : throw EtcdErrors.Of(StatusCode.Unavailable, "the login has expired, or the user's permissions have changed");
        }
    }
}
