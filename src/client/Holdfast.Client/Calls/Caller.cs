using Holdfast.Api;
using Holdfast.Client.Connections;
using Holdfast.Client.Retry;
using Holdfast.Primitives;

namespace Holdfast.Client.Calls;

/// <summary>Carries calls out: connection, attempt, and what the retry policy says of it. Thread-safe.</summary>
internal sealed class Caller(HoldfastClientOptions options) : IAsyncDisposable
{
    /// <summary>What a message holds beside a short key; nodes take less.</summary>
    private const int MaxValueBytes = Limits.MaxBatchBytes;

    private readonly ConnectionPool _pool = new(options);
    private volatile SlotLayout? _layout;
    private volatile ServerConnection? _lastUsed;
    private long _retries;
    private long _reconnects;

    /// <summary>How many attempts were repeated.</summary>
    public long Retries => Volatile.Read(ref _retries);

    /// <summary>How often the calls have gone on over another connection.</summary>
    public long Reconnects => Volatile.Read(ref _reconnects);

    /// <summary>Whether the connection of the last call has ended.</summary>
    public bool WillReconnect => _lastUsed is { } last && last != _pool.Open;

    /// <summary>The client's clock.</summary>
    public TimeProvider Clock => options.Clock;

    /// <summary>The layout that a node returned last; null if no call has needed it, as in a cluster that was never resized.</summary>
    public SlotLayout? Layout => _layout;

    /// <summary>The reply to a call. It has no fault, unless it <see cref="Answer.HasMoved"/>.</summary>
    /// <exception cref="HoldfastException">The call failed.</exception>
    public Task<Answer> CallAsync(Call call, CancellationToken cancellationToken) => Telemetry.Hears(call.Operation)
        ? Telemetry.MeasureAsync(call.Operation, () => CarryOutAsync(call, cancellationToken), () => _pool.Open?.Endpoint)
        : CarryOutAsync(call, cancellationToken);

    /// <summary>Requests the layout from a node, and updates <see cref="Layout"/>. Nodes of 0.4.0 refuse that.</summary>
    /// <exception cref="HoldfastException">The call failed.</exception>
    public async Task<SlotLayout> ReadLayoutAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var call = new Call { Operation = Operation.Layout, Timeout = timeout };
        Answer answer = await CarryOutAsync(call, cancellationToken).ConfigureAwait(false);
        return _layout = SlotLayout.TryRead(answer.Payload, out SlotLayout? layout)
            ? layout
            : throw new HoldfastException(new Fault(FaultCode.Unsupported, Outcome.NotApplied, "the node returned a malformed layout"));
    }

    private async Task<Answer> CarryOutAsync(Call call, CancellationToken cancellationToken)
    {
        RefuseUnsendable(call);
        TimeSpan timeout = call.Timeout ?? options.Timeout;
        var deadline = new Deadline(options.Clock, timeout);
        bool write = call.Operation.IsWrite();
        var rules = RetryRules.Of(options, write, call.Repeatable || !write, deadline);
        var policy = new RetryPolicy(rules, (ulong)Random.Shared.NextInt64());
        var failures = new FailureLog();
        while (true)
        {
            ServerConnection? connection = _pool.Open ?? await _pool.ConnectAsync(failures, deadline.Left, cancellationToken)
                .ConfigureAwait(false);
            if (connection is not null && connection != _lastUsed)
            {
                // The count rises first, so that no other call gets a reply over this connection before it has.
                Interlocked.Add(ref _reconnects, _lastUsed is null ? 0 : 1);
                _lastUsed = connection;
            }

            Attempt attempt = connection is null
                ? Attempt.NeverSent(string.Empty)
                : await connection.AttemptAsync(call, PatienceFor(call, deadline), options.Clock, cancellationToken).ConfigureAwait(false);
            if (attempt.Answer is { Fault: FaultCode.None } answer)
            {
                return answer;
            }

            // If the node's layout has the same version, that node is behind, and the call is retried like any other.
            if (attempt.Answer is { HasMoved: true } moved && call.SlotVersion is not null
                && call.For(call.Partition, await ReadLayoutAsync(call.Timeout, cancellationToken).ConfigureAwait(false)) != call)
            {
                return moved;
            }

            RetryDecision decision = (connection, attempt.Answer) switch
            {
                (null, _) when failures.Refusal is { } refusal => policy.AfterFault(refusal, deadline.NowMs),
                (null, _) when failures.IsLate && options.RetryUnreachable => policy.AfterSilence(sent: false, string.Empty, deadline.NowMs),
                (null, _) => policy.AfterUnreachable(string.Empty, deadline.NowMs),
                (_, { } refusal) => policy.AfterFault(refusal.ToFault(), deadline.NowMs),
                _ => policy.AfterSilence(attempt.Sent, attempt.Detail, deadline.NowMs),
            };
            if (attempt.Answer is { Fault: FaultCode.LoginRequired } && options.Secret is not null)
            {
                connection!.LogOut();
            }

            if (!decision.Again && attempt.Answer is { } last && !last.Fault.Row().IsPassing)
            {
                throw new HoldfastException(decision.Fault) { BatchIndex = last.BatchIndexOf(call.Operation), Cause = last.Cause };
            }

            if (connection is not null)
            {
                failures.Note(connection.Endpoint, decision.Fault.Detail, connection.TlsFailure);
                if (attempt.Answer is not { Fault: FaultCode.TooManyRequests })
                {
                    // Limits hold at each node: one that is reached is waited for, and not gone around.
                    _pool.Leave(connection.Endpoint);
                }
            }

            if (!decision.Again)
            {
                throw failures.ToException(decision.Fault, unreachable: connection is null && failures.Refusal is null);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(decision.DelayMs), options.Clock, cancellationToken).ConfigureAwait(false);
            Interlocked.Increment(ref _retries);
        }
    }

    /// <summary>What does not fit into a message, or can't be a key, is not tried.</summary>
    private static void RefuseUnsendable(Call call)
    {
        (FaultCode code, string detail) = call switch
        {
            { Key.Length: > Limits.MaxKeyBytes } => (FaultCode.KeyTooLarge, $"the key has {call.Key.Length} bytes"),
            { Key.Length: 0 } when call.Operation.HasKey() => (FaultCode.InvalidKey, "the key is empty"),
            _ when call.Value.Length > MaxValueBytes =>
                (FaultCode.ValueTooLarge, LimitErrors.StringTooLong(call.Value.Length, MaxValueBytes)),
            _ => (FaultCode.None, string.Empty),
        };
        if (code != FaultCode.None)
        {
            throw new HoldfastException(new Fault(code, Outcome.NotApplied, detail));
        }
    }

    /// <summary>How long an attempt may wait: a call that may be repeated keeps time for another endpoint.</summary>
    private TimeSpan PatienceFor(Call call, Deadline deadline)
    {
        bool repeatable = call.Repeatable || !call.Operation.IsWrite();
        return repeatable && options.AttemptTimeout < deadline.Left ? options.AttemptTimeout : deadline.Left;
    }

    public ValueTask DisposeAsync() => _pool.DisposeAsync();
}
