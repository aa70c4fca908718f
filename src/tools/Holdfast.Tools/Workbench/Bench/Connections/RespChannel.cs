using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Workbench.Bench.Measuring;
using Holdfast.Workbench.Bench.Pacing;
using Holdfast.Workbench.Bench.Workload;

namespace Holdfast.Workbench.Bench.Connections;

/// <summary>
/// Shares one <see cref="RedisLink"/> among lanes. Commands are sent together if they are queued during a write, or while the replies of
/// one read are delivered. The channel closes for good when the connection is lost. Thread-safe.
/// </summary>
internal sealed class RespChannel : IAsyncDisposable
{
    private const string LostCode = "connection-lost";

    /// <summary>How often late commands are looked for, at most.</summary>
    private static readonly TimeSpan LeastPace = TimeSpan.FromMilliseconds(10);

    private static readonly RedisWord Get = "GET", Set = "SET", Increment = "INCR";

    private readonly Lock _lock = new();
    private readonly RedisLink _link;
    private readonly IBenchClock _clock;
    private readonly TimeSpan _timeout;
    private readonly RespCall[] _calls;
    private readonly Queue<RespCall> _waiting = [];
    private readonly Queue<BenchOperation> _unsent = [];
    private readonly Timer _expiry;
    private readonly Task _reading;
    private bool _isSending;
    private bool _handingOut;
    private bool _closed;

    private RespChannel(RedisLink link, int lanes, IBenchClock clock, TimeSpan timeout)
    {
        (_link, _clock, _timeout) = (link, clock, timeout);
        _calls = [.. Enumerable.Range(0, lanes).Select(_ => new RespCall())];
        TimeSpan pace = timeout / 4 < LeastPace ? LeastPace : timeout / 4;
        _expiry = new Timer(_ => Expire(), null, pace, pace);
        _reading = ReadAsync();
    }

    /// <summary>Whether it may still be used.</summary>
    public bool IsOpen => !Volatile.Read(ref _closed);

    /// <exception cref="IOException">There is no connection.</exception>
    /// <exception cref="RedisErrorException">The login was refused.</exception>
    public static async Task<RespChannel> ConnectAsync(Endpoint endpoint, HoldfastClientOptions options, int lanes, IBenchClock clock)
    {
        RedisLink link = await RedisLink.OpenAsync(options with { Endpoints = [endpoint] }, CancellationToken.None);

        // A paced benchmark can be idle for any time, so only commands time out.
        link.Input.Silence = Timeout.InfiniteTimeSpan;
        return new RespChannel(link, lanes, clock, options.Timeout);
    }

    /// <summary>Sends an operation, and gives its result.</summary>
    public ValueTask<OperationResult> ExecuteAsync(int lane, in BenchOperation operation)
    {
        if (operation.Kind is not (OperationKind.Read or OperationKind.Increment or OperationKind.Update or OperationKind.Insert))
        {
            throw new ArgumentException($"the Redis protocol does not support {operation.Kind.Name()}", nameof(operation));
        }

        ValueTask<OperationResult> result;
        lock (_lock)
        {
            if (_closed)
            {
                return new(OperationResult.Failed(LostCode, Outcome.NotApplied, "the connection was lost before the command was sent"));
            }

            RespCall call = _calls[lane];
            result = call.Begin(operation.Kind.IsWrite(), _clock.NowNs);
            _unsent.Enqueue(operation);
            _waiting.Enqueue(call);
        }

        Flush();
        return result;
    }

    public async ValueTask DisposeAsync()
    {
        Close(LostCode, "the benchmark closed the connection");
        await _expiry.DisposeAsync();
        await _reading;
        await _link.DisposeAsync();
    }

    private void Flush()
    {
        lock (_lock)
        {
            if (_isSending || _handingOut || _closed || _unsent.Count == 0)
            {
                return;
            }

            _isSending = true;
        }

        _ = SendAsync();
    }

    /// <summary>Sends until nothing is left. Only one of these runs at a time.</summary>
    private async Task SendAsync()
    {
        try
        {
            while (true)
            {
                lock (_lock)
                {
                    if (_unsent.Count == 0 || _closed)
                    {
                        _isSending = false;
                        return;
                    }

                    while (_unsent.TryDequeue(out BenchOperation operation))
                    {
                        Encode(operation);
                    }
                }

                await _link.SendAsync(CancellationToken.None);
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException)
        {
            Close(LostCode, exception.Message);
        }
    }

    private void Encode(in BenchOperation operation)
    {
        if (operation.Kind is OperationKind.Update or OperationKind.Insert)
        {
            _link.Add(Set, operation.Key, operation.Value);
        }
        else
        {
            _link.Add(operation.Kind == OperationKind.Read ? Get : Increment, operation.Key);
        }
    }

    private async Task ReadAsync()
    {
        // The constructor must be over before a reply is handed out.
        await Task.Yield();
        try
        {
            while (true)
            {
                RedisReply? reply = await _link.ReadAsync(CancellationToken.None);
                SetHandingOut(true);
                for (; reply is not null; reply = _link.Input.ReadBuffered())
                {
                    OperationResult result = ResultOf(reply);
                    TakeOldestCall().End(result);
                }

                SetHandingOut(false);
                Flush();
            }
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or InvalidDataException)
        {
            Close(exception.GetBaseException() is InvalidDataException ? "protocol-error" : LostCode, exception.Message);
        }
    }

    private RespCall TakeOldestCall()
    {
        lock (_lock)
        {
            return _waiting.TryDequeue(out RespCall? call) ? call : throw new InvalidDataException("received a reply without a command");
        }
    }

    private void SetHandingOut(bool value)
    {
        lock (_lock)
        {
            _handingOut = value;
        }
    }

    /// <summary>The first word of an error is its kind; only UNKNOWN says that a write may have been done (docs/guides/redis.md).</summary>
    private static OperationResult ResultOf(RedisReply reply)
    {
        if (reply.Type is RespType.SimpleString or RespType.Integer or RespType.BulkString or RespType.Null)
        {
            return reply.IsNull ? OperationResult.Miss : OperationResult.Done;
        }

        string error = reply.IsError ? reply.Text! : throw new InvalidDataException($"unexpected reply type {reply.Type}");
        string word = error.Split(' ', 2)[0];
        return OperationResult.Failed(word, word == "UNKNOWN" ? Outcome.Unknown : Outcome.NotApplied, error);
    }

    /// <summary>A connection whose first waiting command has no reply in time is given up: the replies behind it can't come earlier.</summary>
    private void Expire()
    {
        bool late;
        lock (_lock)
        {
            late = _waiting.TryPeek(out RespCall? first) && _clock.NowNs - first.SentNs > _timeout.TotalNanoseconds;
        }

        if (late)
        {
            Close(FaultCode.Timeout.Name(), $"no response within {_timeout.TotalMilliseconds:0} ms");
        }
    }

    private void Close(string code, string detail)
    {
        RespCall[] left;
        lock (_lock)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
            left = [.. _waiting];
            _waiting.Clear();
        }

        _link.Abort();
        foreach (RespCall call in left)
        {
            call.End(OperationResult.Lost(code, call.IsWrite, detail));
        }
    }
}
