using System.Buffers;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Portable;

/// <summary>
/// A non-blocking <see cref="Socket"/> with the results of a Linux descriptor. Select can't tell new input from old, nor see a close
/// behind unread input. A caller that needs to know therefore moves the input from the kernel to a buffer here. Thread-safe.
/// </summary>
internal sealed class PortableSocket(Socket socket)
{
    private const int ReadAheadBytes = 64 * 1024;
    private const int PieceBytes = 16 * 1024;

    /// <summary>Windows takes a send of any size whole, into memory that can't be paged.</summary>
    private const int MaxSendBytes = 128 * 1024;

    private readonly Lock _gate = new();
    private SelectPoller? _poller;
    private byte[]? _ahead;
    private int _aheadStart;
    private volatile int _aheadBytes;
    private volatile int _error;
    private volatile bool _isInputEnded;
    private volatile bool _isSendBlocked;
    private volatile bool _isClosed;
    private bool _isOutputEnded;

    internal Socket Socket => socket;

    /// <summary>Whether a connect is in flight. For the loop's thread.</summary>
    internal bool IsConnecting { get; set; }

    internal bool IsListening { get; init; }

    internal bool IsClosed => _isClosed;

    internal bool HasFailed => _error != 0;

    internal bool IsInputEnded => _isInputEnded;

    /// <summary>Whether a receive would return something that the kernel may no longer report.</summary>
    internal bool HasInput => _aheadBytes > 0 || _isInputEnded;

    internal bool CanReadAhead => _aheadBytes < ReadAheadBytes && !_isInputEnded;

    /// <summary>Set when a send leaves bytes behind. An edge-triggered watch clears it when it reports room.</summary>
    internal bool IsSendBlocked
    {
        get => _isSendBlocked;
        set => _isSendBlocked = value;
    }

    /// <summary>Bytes received, 0 at the end of the stream, or a negated error number.</summary>
    internal int Receive(Span<byte> buffer)
    {
        lock (_gate)
        {
            if (_aheadBytes == 0)
            {
                return ReceiveFromKernel(buffer);
            }

            bool wasFull = _aheadBytes == ReadAheadBytes;
            int count = CopyAhead(buffer);
            _aheadStart += count;
            _aheadBytes -= count;
            ReleaseIfEmpty();
            if (wasFull)
            {
                _poller?.Refresh();
            }

            return count;
        }
    }

    /// <summary>As <see cref="Receive"/>, but the bytes stay.</summary>
    internal int Peek(Span<byte> buffer)
    {
        lock (_gate)
        {
            if (_aheadBytes < buffer.Length)
            {
                ReadAhead();
            }

            return _aheadBytes > 0 ? CopyAhead(buffer) : _isInputEnded ? -_error : -Errno.Again;
        }
    }

    /// <summary>Buffers the input that has arrived, as far as it fits. Returns whether there was any.</summary>
    [SkipLocalsInit]
    internal bool ReadAhead()
    {
        lock (_gate)
        {
            int before = _aheadBytes;
            Span<byte> input = stackalloc byte[PieceBytes];
            while (CanReadAhead && ReceiveFromKernel(input[..Math.Min(PieceBytes, ReadAheadBytes - _aheadBytes)]) is > 0 and var received)
            {
                Append(input[..received]);
            }

            return _aheadBytes > before;
        }
    }

    /// <summary>Bytes taken by the kernel, or a negated error number. .NET ignores SIGPIPE for the whole process.</summary>
    internal int Send(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return -Errno.BadDescriptor;
            }

            for (int total = 0; total < bytes.Length;)
            {
                int offered = Math.Min(bytes.Length - total, MaxSendBytes);
                int sent = socket.Send(bytes.Slice(total, offered), SocketFlags.None, out SocketError error);
                int result = error == SocketError.Success ? sent : Fail(error);
                total += Math.Max(result, 0);
                if (result < offered)
                {
                    _isSendBlocked = true;
                    _poller?.Refresh();
                    return total > 0 ? total : result;
                }
            }

            return bytes.Length;
        }
    }

    /// <summary>The error that ended the connection or its attempt; 0 if there is none.</summary>
    internal int FindError()
    {
        lock (_gate)
        {
            if (_error == 0 && !_isClosed)
            {
                Fail(PendingError());
            }

            // Windows reports a reset only to a send or a receive.
            if (_error == 0 && !_isClosed && !IsConnecting && !_isOutputEnded)
            {
                socket.Send(ReadOnlySpan<byte>.Empty, SocketFlags.None, out SocketError error);
                Fail(error);
            }

            return _error;
        }
    }

    internal void EndOutput()
    {
        lock (_gate)
        {
            _isOutputEnded = true;
            PortableSockets.TryApply(socket, static socket => socket.Shutdown(SocketShutdown.Send));
        }
    }

    /// <summary>Records which poller watches it; null for none.</summary>
    internal void SetPoller(SelectPoller? poller)
    {
        lock (_gate)
        {
            _poller = poller;
            if (_isClosed)
            {
                socket.Dispose();
            }
        }
    }

    internal void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            _aheadBytes = 0;
            ReleaseIfEmpty();

            // Disposing of a socket that is inside another thread's Select would block, and reset the connection.
            if (_poller is null or { IsOwnThread: true })
            {
                socket.Dispose();
            }
        }
    }

    private SocketError PendingError()
    {
        try
        {
            return (SocketError)(int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode;
        }
    }

    private int ReceiveFromKernel(Span<byte> buffer)
    {
        if (_isClosed || _isInputEnded)
        {
            return _isClosed ? -Errno.BadDescriptor : -_error;
        }

        int received = socket.Receive(buffer, SocketFlags.None, out SocketError error);
        int result = error == SocketError.Success ? received : Fail(error);
        _isInputEnded = result <= 0 && !Errno.IsRetry(-result) && !buffer.IsEmpty;
        return result;
    }

    /// <summary>Returns the negated error number, and keeps a lasting one: the kernel may report it only once.</summary>
    private int Fail(SocketError error)
    {
        int errno = Errno.From(error);
        if (_error == 0 && !Errno.IsRetry(errno))
        {
            _error = errno;
        }

        return -errno;
    }

    private void Append(ReadOnlySpan<byte> input)
    {
        int total = _aheadBytes + input.Length;
        if (_ahead is null || _aheadStart + total > _ahead.Length)
        {
            byte[] larger = ArrayPool<byte>.Shared.Rent(total);
            if (_ahead is not null)
            {
                CopyAhead(larger);
                ArrayPool<byte>.Shared.Return(_ahead);
            }

            (_ahead, _aheadStart) = (larger, 0);
        }

        input.CopyTo(_ahead.AsSpan(_aheadStart + _aheadBytes));
        _aheadBytes = total;
    }

    private int CopyAhead(Span<byte> buffer)
    {
        int count = Math.Min(buffer.Length, _aheadBytes);
        _ahead.AsSpan(_aheadStart, count).CopyTo(buffer);
        return count;
    }

    private void ReleaseIfEmpty()
    {
        if (_aheadBytes == 0 && _ahead is not null)
        {
            ArrayPool<byte>.Shared.Return(_ahead);
            (_ahead, _aheadStart) = (null, 0);
        }
    }
}
