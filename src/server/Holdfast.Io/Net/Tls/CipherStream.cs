using System.Threading.Tasks.Sources;
using Holdfast.Buffers;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Tls;

/// <summary>
/// What <see cref="System.Net.Security.SslStream"/> takes for its network. Its reads wait here until the loop has received from the socket, right into the
/// memory that it reads to, and go on within <see cref="Complete"/>, on the caller's thread. What it writes is held until <see cref="Flush"/>. Once the
/// connection has gone to another transport it is that which is read and written.
/// </summary>
internal sealed class CipherStream : Stream, IValueTaskSource<int>
{
    private ManualResetValueTaskSourceCore<int> _read;
    private Memory<byte> _wanted;
    private byte[]? _held;
    private int _sent;
    private Stream? _transport;

    /// <summary>How many bytes wait to be sent.</summary>
    internal int Held { get; private set; }

    /// <summary>Whether a read waits.</summary>
    internal bool IsReading { get; private set; }

    /// <summary>Whether a read of no bytes waits for some to come: it keeps idle connections from holding memory. Of no use while hands are shaken.</summary>
    internal bool WaitsOnEmptyReads { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Receives what the waiting read is for. What came, 0 at the end or when it only waits for something to come; or a negated error number.</summary>
    internal int Receive(int fd) => _wanted.IsEmpty ? 0 : TcpSocket.Receive(fd, _wanted.Span);

    /// <summary>The first byte that was just received.</summary>
    internal byte First => _wanted.Span[0];

    /// <summary>Lets the waiting read go on with so many bytes.</summary>
    internal void Complete(int received)
    {
        IsReading = false;
        _wanted = default;
        _read.SetResult(received);
    }

    /// <summary>Sends what is held, as far as the kernel takes it. Zero, or a negated error number.</summary>
    internal int Flush(int fd)
    {
        if (Held == 0)
        {
            return 0;
        }

        int sent = TcpSocket.Send(fd, _held.AsSpan(_sent, Held));
        if (sent < 0)
        {
            return Errno.IsRetry(-sent) ? 0 : sent;
        }

        _sent += sent;
        Held -= sent;
        ReleaseWhenEmpty();
        return 0;
    }

    /// <summary>From now on another transport is read and written. What the loop left unfinished is finished there.</summary>
    internal void MoveTo(Stream transport)
    {
        _transport = transport;
        if (IsReading)
        {
            _ = GoOnReadingAsync(transport);
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_transport is { } transport)
        {
            return transport.ReadAsync(buffer, cancellationToken);
        }

        if (buffer.IsEmpty && !WaitsOnEmptyReads)
        {
            return new ValueTask<int>(0);
        }

        _read.Reset();
        _wanted = buffer;
        IsReading = true;
        return new ValueTask<int>(this, _read.Version);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_transport is { } transport)
        {
            return Held > 0 ? WriteAfterHeldAsync(transport, buffer, cancellationToken) : transport.WriteAsync(buffer, cancellationToken);
        }

        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        int end = _sent + Held;
        if (_held is null || _held.Length - end < buffer.Length)
        {
            Grow(buffer.Length);
            end = Held;
        }

        buffer.CopyTo(_held.AsSpan(end));
        Held += buffer.Length;
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => _transport?.FlushAsync(cancellationToken) ?? Task.CompletedTask;

    public override void Flush()
    {
        // The loop sends when it has encrypted all that it has.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    int IValueTaskSource<int>.GetResult(short token) => _read.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _read.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _read.OnCompleted(continuation, state, token, flags);

    protected override void Dispose(bool disposing)
    {
        Held = 0;
        ReleaseWhenEmpty();
        base.Dispose(disposing);
    }

    private async Task GoOnReadingAsync(Stream input)
    {
        int received = 0;
        try
        {
            received = await input.ReadAsync(_wanted).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // The reader takes it for the end; who writes learns more.
        }

        Complete(received);
    }

    private async ValueTask WriteAfterHeldAsync(Stream transport, ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken)
    {
        byte[] all = [.. _held.AsSpan(_sent, Held), .. buffer.Span];
        Held = 0;
        ReleaseWhenEmpty();
        await transport.WriteAsync(all, cancellationToken).ConfigureAwait(false);
    }

    private void Grow(int more)
    {
        byte[] larger = BufferPool.Rent(Held + more);
        if (_held is { } old)
        {
            old.AsSpan(_sent, Held).CopyTo(larger);
            BufferPool.Return(old);
        }

        _held = larger;
        _sent = 0;
    }

    private void ReleaseWhenEmpty()
    {
        if (Held == 0 && _held is { } empty)
        {
            _held = null;
            _sent = 0;
            BufferPool.Return(empty);
        }
    }
}
