using System.Buffers;
using System.Collections.Concurrent;
using System.Net.Sockets;
using Holdfast.Api;
using Holdfast.Client.Calls;

namespace Holdfast.Client.Connections;

/// <summary>
/// One connection in the native protocol, with as many calls on it as callers like: requests leave in batches, replies come in any
/// order and find their call by its id. Thread-safe.
/// </summary>
internal sealed class ServerConnection : IAsyncDisposable
{
    private const string LoggedOut = "the login is no longer valid";

    private readonly Stream _stream;
    private readonly Outbox _outbox = new();
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<Attempt>> _open = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _ids = new();
    private readonly Task _work;
    private ulong _lastId;
    private ulong _handedOverId;
    private string? _closedBecause;
    private bool _isLoggedOut;

    private ServerConnection(Endpoint endpoint, Stream stream)
    {
        Endpoint = endpoint;
        _stream = stream;
        _work = Task.WhenAll(SendLoopAsync(), ReceiveLoopAsync());
    }

    /// <summary>Who is at the other end.</summary>
    public Endpoint Endpoint { get; }

    /// <summary>Set before the open calls fail, if the node refused the connection because it is plaintext.</summary>
    public TlsException? TlsFailure { get; private set; }

    /// <summary>Whether calls may be made on it.</summary>
    public bool IsOpen => Volatile.Read(ref _closedBecause) is null && !Volatile.Read(ref _isLoggedOut);

    /// <summary>Connects and says which protocol follows.</summary>
    /// <exception cref="SocketException">Nobody takes the connection.</exception>
    /// <exception cref="IOException">It was lost at once, or TLS came to nothing.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<ServerConnection> ConnectAsync(Endpoint endpoint, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        Stream stream = await ClientStream.OpenAsync(endpoint, options, cancellationToken).ConfigureAwait(false);
        try
        {
            byte[] greeting = [.. NativeProtocol.Magic, NativeProtocol.ClientRole];
            await stream.WriteAsync(greeting, cancellationToken).ConfigureAwait(false);
            return new ServerConnection(endpoint, stream);
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Sends a request and waits for its reply, at most <paramref name="patience"/>. The node is asked to answer a little earlier, so
    /// that its own word on the outcome arrives in time.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<Attempt> AttemptAsync(Call call, TimeSpan patience, TimeProvider clock, CancellationToken cancellationToken)
    {
        long began = clock.GetTimestamp();
        try
        {
            await _outbox.RoomAsync().WaitAsync(patience, clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return Attempt.NeverSent($"the node accepted no requests for {patience.TotalMilliseconds:0} ms");
        }

        TimeSpan waited = clock.GetElapsedTime(began);
        patience = waited < patience ? patience - waited : TimeSpan.Zero;
        var completion = new TaskCompletionSource<Attempt>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Add(call, patience, completion) is not { } id)
        {
            CloseIfLoggedOut();
            return Attempt.NeverSent(_closedBecause ?? LoggedOut);
        }

        try
        {
            return await completion.Task.WaitAsync(patience, clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return Attempt.Unanswered($"no response within {patience.TotalMilliseconds:0} ms");
        }
        finally
        {
            _open.TryRemove(id, out _);
            CloseIfLoggedOut();
        }
    }

    /// <summary>The node has ended the login: no more calls are made on the connection, and it goes with the last that is under way.</summary>
    public void LogOut()
    {
        Volatile.Write(ref _isLoggedOut, true);
        _outbox.Close();
        CloseIfLoggedOut();
    }

    private void CloseIfLoggedOut()
    {
        if (Volatile.Read(ref _isLoggedOut) && _open.IsEmpty)
        {
            Fail(LoggedOut);
        }
    }

    private ulong? Add(Call call, TimeSpan patience, TaskCompletionSource<Attempt> completion)
    {
        double answerWithinMs = patience.TotalMilliseconds - Math.Min(100, patience.TotalMilliseconds / 10);
        lock (_ids)
        {
            ulong id = ++_lastId;
            _open[id] = completion;
            if (_outbox.TryAdd(call.ToRequest(id, (uint)Math.Max(1, answerWithinMs))))
            {
                return id;
            }

            _open.TryRemove(id, out _);
            return null;
        }
    }

    private async Task SendLoopAsync()
    {
        try
        {
            while (true)
            {
                (ReadOnlyMemory<byte> bytes, ulong lastId) = await _outbox.TakeAsync(_closing.Token).ConfigureAwait(false);
                Volatile.Write(ref _handedOverId, lastId);
                await _stream.WriteAsync(bytes, _closing.Token).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or ObjectDisposedException)
        {
            Fail($"the connection was lost: {(exception.InnerException as SocketException ?? exception).Message}");
        }
    }

    private async Task ReceiveLoopAsync()
    {
        var buffer = new ReplyBuffer();
        try
        {
            while (true)
            {
                int count = await _stream.ReadAsync(buffer.Free(), _closing.Token).ConfigureAwait(false);
                if (count == 0)
                {
                    if (buffer.IsTlsAlert)
                    {
                        TlsFailure = TlsException.Required();
                        Fail(TlsFailure.Message, wasHeard: false);
                    }

                    Fail("the node closed the connection");
                    return;
                }

                buffer.Received(count);
                if (!Deliver(buffer))
                {
                    Fail("the server does not use Holdfast's native protocol");
                    return;
                }
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or ObjectDisposedException)
        {
            Fail($"the connection was lost: {(exception.InnerException as SocketException ?? exception).Message}");
        }
    }

    /// <summary>Hands out the replies that are whole; false when the stream has lost its frame.</summary>
    private bool Deliver(ReplyBuffer buffer)
    {
        while (true)
        {
            OperationStatus status = buffer.TryRead(out Reply reply);
            if (status != OperationStatus.Done)
            {
                return status == OperationStatus.NeedMoreData;
            }

            // A reply whose call has given up finds nobody.
            if (_open.TryRemove(reply.Id, out TaskCompletionSource<Attempt>? completion))
            {
                completion.TrySetResult(Attempt.Answered(new Answer(reply)));
            }
        }
    }

    private void Fail(string reason, bool wasHeard = true)
    {
        if (Interlocked.CompareExchange(ref _closedBecause, reason, null) is not null)
        {
            return;
        }

        _outbox.Close();
        _closing.Cancel();
        _stream.Dispose();
        ulong handedOver = wasHeard ? Volatile.Read(ref _handedOverId) : 0;
        lock (_ids)
        {
            foreach ((ulong id, TaskCompletionSource<Attempt> completion) in _open)
            {
                completion.TrySetResult(id <= handedOver ? Attempt.Unanswered(reason) : Attempt.NeverSent(reason));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        Fail("this client closed the connection");
        await _work.ConfigureAwait(false);
        _outbox.Dispose();
        _closing.Dispose();
    }
}
