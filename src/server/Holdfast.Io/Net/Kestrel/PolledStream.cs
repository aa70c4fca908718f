using System.Net;
using System.Runtime.CompilerServices;
using Holdfast.Buffers;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Microsoft.AspNetCore.Connections;

namespace Holdfast.Net.Kestrel;

/// <summary>
/// A socket that a loop watches and its users read and write themselves, on whatever thread they are. So a listing or a watch costs the loop no copy and no system
/// call. One read and one write at a time; any thread may abort.
/// </summary>
#pragma warning disable CA2213 // token sources without timers own nothing, and the loop may still cancel them
internal sealed class PolledStream : Stream, IPollSource, ILoopWork, ITransferCounter
{
    /// <summary>The loop's thread receives no more once it has received this much for one event, so that no connection keeps it.</summary>
    private const int LoopBytes = 32 * 1024;

    /// <summary>The most unread input that is dropped before closing.</summary>
    private const int DroppedBytes = 1024 * 1024;

    private readonly EventLoop _loop;
    private readonly PollHandle _registration;

    // Counts who is in a system call, so that the number is not reused meanwhile.
    private readonly DescriptorHandle _socket;
    private readonly Readiness _readable = new();
    private readonly Readiness _writable = new();
    private readonly CancellationTokenSource _inputEnded = new();
    private readonly CancellationTokenSource _closed = new();
    private Exception? _failure;
    private volatile bool _wakesOnLoop;
    private int _loopBytes;
    private bool _hasTurn;
    private long _receivedBytes;
    private long _sentBytes;

    /// <summary>Takes over a connected, non-blocking descriptor, on the loop's thread.</summary>
    internal PolledStream(EventLoop loop, int fd)
    {
        _loop = loop;
        _socket = new DescriptorHandle(fd);
        LocalEndPoint = TcpSocket.LocalEndPoint(fd);
        RemoteEndPoint = TcpSocket.RemoteEndPoint(fd);
        _registration = loop.Poller.Register(fd, PollEvents.Readable | PollEvents.Writable | PollEvents.PeerClosed | PollEvents.EdgeTriggered, this);
    }

    /// <inheritdoc/>
    public long TransferredBytes
    {
        get
        {
            long bytes = Volatile.Read(ref _receivedBytes) + Volatile.Read(ref _sentBytes);
            if (TryHold())
            {
                bytes -= TcpSocket.UnsentBytes(Fd);
                _socket.DangerousRelease();
            }

            return bytes;
        }
    }

    internal EventLoop Loop => _loop;

    internal IPEndPoint? LocalEndPoint { get; }

    internal IPEndPoint? RemoteEndPoint { get; }

    /// <summary>Cancelled when the client will send no more, though it may still read.</summary>
    internal CancellationToken InputEnded => _inputEnded.Token;

    /// <summary>Cancelled when nothing can be sent any more.</summary>
    internal CancellationToken Closed => _closed.Token;

    /// <summary>Whether a read that waits goes on on the loop's thread. Else it does so on the thread pool, as writes always do.</summary>
    internal bool WakesOnLoop
    {
        get => _wakesOnLoop;
        set => _wakesOnLoop = value;
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    private int Fd => (int)_socket.DangerousGetHandle();

    /// <summary>True once for each event of the socket. For the loop's thread.</summary>
    internal bool TryTakeTurn()
    {
        bool hadTurn = _hasTurn;
        _hasTurn = false;
        return hadTurn;
    }

    /// <summary>Resets the connection, so that a client can't take an answer that was cut off for a whole one. Reads throw <paramref name="reason"/>.</summary>
    internal void Abort(Exception reason)
    {
        if (TryHold())
        {
            TcpSocket.ResetOnClose(Fd);
            _socket.DangerousRelease();
        }

        End(reason);
    }

    /// <summary>A read of no bytes waits until some may have come.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            await _readable.WaitAsync(cancellationToken);
            bool leavesLoop = _loop.IsLoopThread && _loopBytes >= LoopBytes;
            if (leavesLoop)
            {
                // The pool may continue only after the callers have awaited this read. If it finished first, they would stay on the loop.
                _readable.Clear();
                _loop.Post(_readable);
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (Volatile.Read(ref _failure) is { } failure)
            {
                throw failure;
            }

            int received = leavesLoop ? -Errno.Again : buffer.IsEmpty ? 0 : Receive(buffer.Span);
            if (received >= 0)
            {
                return received;
            }
        }
    }

    /// <summary>Completes once the kernel has all bytes. After the connection has closed they are dropped: Kestrel learns of that from <see cref="Closed"/>.</summary>
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!(buffer = buffer[Send(buffer.Span)..]).IsEmpty)
        {
            await _writable.WaitAsync(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // It holds nothing.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    void IPollSource.OnReady(PollEvents events)
    {
        if ((events & (PollEvents.Error | PollEvents.HangUp)) != PollEvents.None)
        {
            End(new ConnectionResetException("The client has reset the connection."));
            return;
        }

        if ((events & PollEvents.Writable) != PollEvents.None)
        {
            _writable.Set();
        }

        if ((events & PollEvents.PeerClosed) != PollEvents.None)
        {
            _ = _inputEnded.CancelAsync();
            _readable.Set();
        }
        else if ((events & PollEvents.Readable) != PollEvents.None)
        {
            _loopBytes = 0;
            _hasTurn = true;
            _readable.Set(isInline: _wakesOnLoop);
        }
    }

    void IPollSource.OnLoopStopped() => Abort(new ConnectionAbortedException("The event loop has stopped."));

    /// <summary>The socket has closed.</summary>
    void ILoopWork.Execute() => _loop.Poller.Forget(_registration);

    protected override void Dispose(bool disposing)
    {
        // With unread input the kernel would reset the connection, and the last answer could be lost.
        if (TryHold())
        {
            TcpSocket.DropInput(Fd, DroppedBytes);
            _socket.DangerousRelease();
        }

        End(new ConnectionAbortedException("The connection has closed."));
        base.Dispose(disposing);
    }

    /// <summary>Bytes received, 0 at the end of input; negative when the caller must wait and look again.</summary>
    private int Receive(Span<byte> buffer)
    {
        _readable.Clear();
        int received = -Errno.Again;
        if (TryHold())
        {
            received = TcpSocket.Receive(Fd, buffer);
            _socket.DangerousRelease();
        }

        if (received > 0 && _loop.IsLoopThread)
        {
            _loopBytes += received;
        }

        _receivedBytes += Math.Max(received, 0);
        FailUnlessRetry(received);

        // No further event tells of input that didn't fit, nor of an end that came with the last bytes.
        if (received == buffer.Length || received == 0 || _inputEnded.IsCancellationRequested || Volatile.Read(ref _failure) is not null)
        {
            _readable.Set();
        }

        return received;
    }

    /// <summary>How many of the bytes are done with.</summary>
    private int Send(ReadOnlySpan<byte> bytes)
    {
        _writable.Clear();
        if (!TryHold())
        {
            return bytes.Length;
        }

        int sent = TcpSocket.Send(Fd, bytes);
        _socket.DangerousRelease();
        _sentBytes += Math.Max(sent, 0);
        return FailUnlessRetry(sent) ? bytes.Length : Math.Max(sent, 0);
    }

    /// <summary>Ends the connection if a system call's result says so; true if it did.</summary>
    private bool FailUnlessRetry(int result)
    {
        bool hasFailed = result < 0 && !Errno.IsRetry(-result);
        if (hasFailed)
        {
            End(new ConnectionResetException(Errno.Describe(-result)));
        }

        return hasFailed;
    }

    /// <summary>Keeps the descriptor open until it is released; false when the connection has ended.</summary>
    private bool TryHold()
    {
        bool isHeld = false;
        try
        {
            if (Volatile.Read(ref _failure) is null)
            {
                _socket.DangerousAddRef(ref isHeld);
            }
        }
        catch (ObjectDisposedException)
        {
            // It has ended just now.
        }

        return isHeld;
    }

    private void End(Exception reason)
    {
        if (Interlocked.CompareExchange(ref _failure, reason, null) is not null)
        {
            return;
        }

        _socket.Dispose();
        _loop.Post(this);
        _ = _inputEnded.CancelAsync();
        _ = _closed.CancelAsync();
        _readable.Set();
        _writable.Set();
    }
}
