using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Portable;

/// <summary>What <see cref="TcpSocket"/> does on the portable back end, where a descriptor is a key in a table. Thread-safe.</summary>
internal static class PortableSockets
{
    private const int GatherBytes = 256 * 1024;

    /// <summary>.NET doesn't report the kernel's unsent bytes. With a larger buffer, a slow reader would seem to have stalled.</summary>
    private const int SendBufferBytes = 128 * 1024;

    // SIO_TCP_INITIAL_RTO
    private const int InitialTimeoutControl = unchecked((int)0x98000011);

    private static readonly ConcurrentDictionary<int, PortableSocket> Open = new();
    private static int s_lastDescriptor;

    internal static PortableSocket Of(int fd) => Open[fd];

    /// <summary>Takes over a non-blocking socket, and returns its descriptor.</summary>
    internal static int Add(Socket socket, bool isListening = false)
    {
        var added = new PortableSocket(socket) { IsListening = isListening };
        int fd;
        do
        {
            fd = Interlocked.Increment(ref s_lastDescriptor) & int.MaxValue;
        }
        while (!Open.TryAdd(fd, added));

        return fd;
    }

    /// <summary>
    /// Sets no option for reusing the address. On Unix, .NET sets SO_REUSEADDR itself. Windows needs none to bind a port that has closed
    /// connections, and there the option would let two servers share the port.
    /// </summary>
    internal static int Listen(IPEndPoint local, bool isDual, int backlog, out IPEndPoint bound)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            if (local.AddressFamily == AddressFamily.InterNetworkV6)
            {
                socket.DualMode = isDual;
            }

            socket.Bind(local);
            socket.Listen(backlog);
            bound = (IPEndPoint)socket.LocalEndPoint!;
            return Add(socket, isListening: true);
        }
        catch (SocketException failure)
        {
            socket?.Dispose();
            throw new SocketException((int)failure.SocketErrorCode, $"bind {local}: {failure.Message}");
        }
    }

    internal static int StartConnect(IPEndPoint remote)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
            FailFastOnLoopback(socket, remote);
            socket.Connect(remote);
        }
        catch (SocketException failure)
        {
            if (socket is null || failure.SocketErrorCode is not (SocketError.WouldBlock or SocketError.InProgress))
            {
                socket?.Dispose();
                return -Errno.From(failure.SocketErrorCode);
            }
        }

        int fd = Add(socket);
        Of(fd).IsConnecting = true;
        return fd;
    }

    internal static int Accept(int listener, out IPEndPoint? remote)
    {
        remote = null;
        Socket? accepted = null;
        try
        {
            // Asking first is much cheaper than the exception of an empty queue.
            if (!Open.TryGetValue(listener, out PortableSocket? listening) || !listening.Socket.Poll(0, SelectMode.SelectRead))
            {
                return -Errno.Again;
            }

            accepted = listening.Socket.Accept();
            accepted.Blocking = false;
        }
        catch (SocketException failure)
        {
            accepted?.Dispose();
            return -Errno.From(failure.SocketErrorCode);
        }
        catch (ArgumentException)
        {
            // On macOS, a connection that was reset in the queue has an empty address, which .NET can't parse.
            return -Errno.ConnectionAborted;
        }

        int fd = Add(accepted);
        remote = EndPointOf(fd, isRemote: true);
        if (remote is not null)
        {
            TryApply(accepted, static socket => socket.SendBufferSize = SendBufferBytes);
            TcpSocket.TuneAccepted(fd);
        }

        return fd;
    }

    internal static void Tune(int fd, int idleSeconds, int intervalSeconds, int probes) => TryApply(Of(fd).Socket, socket =>
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, intervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, probes);
    });

    internal static bool IsClosedByRemote(int fd)
    {
        PortableSocket socket = Of(fd);
        socket.ReadAhead();
        return socket.IsInputEnded || socket.FindError() != 0;
    }

    internal static int ConnectError(int fd)
    {
        PortableSocket socket = Of(fd);
        int errno = socket.FindError();
        socket.IsConnecting = false;
        return errno;
    }

    internal static IPEndPoint? EndPointOf(int fd, bool isRemote)
    {
        try
        {
            Socket socket = Of(fd).Socket;
            return (isRemote ? socket.RemoteEndPoint : socket.LocalEndPoint) is IPEndPoint found ? TcpSocket.Unmapped(found) : null;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // The connection is gone. macOS then returns an empty address, which .NET can't parse.
            return null;
        }
    }

    /// <summary>Copies the pieces together, because a system call for each would cost more.</summary>
    internal static unsafe int Send(int fd, Libc.IoVector* vectors, int count)
    {
        byte[] gathered = ArrayPool<byte>.Shared.Rent(GatherBytes);
        int total = 0;
        int sent = 0;
        for (int next = 0, length = 0; next < count && sent == length;)
        {
            for (length = 0; next < count && length + vectors[next].Length <= GatherBytes; length += (int)vectors[next++].Length)
            {
                BytesOf(vectors[next]).CopyTo(gathered.AsSpan(length));
            }

            ReadOnlySpan<byte> bytes = length > 0 || next == count ? gathered.AsSpan(0, length) : BytesOf(vectors[next++]);
            length = bytes.Length;
            sent = Of(fd).Send(bytes);
            total += Math.Max(sent, 0);
        }

        ArrayPool<byte>.Shared.Return(gathered);
        return total > 0 ? total : sent;
    }

    internal static void DropInput(int fd, int bytes)
    {
        Span<byte> dropped = stackalloc byte[4096];
        while (bytes > 0 && Of(fd).Receive(dropped) is > 0 and var received)
        {
            bytes -= received;
        }
    }

    internal static void ResetOnClose(int fd) => TryApply(Of(fd).Socket, static socket => socket.LingerState = new LingerOption(true, 0));

    internal static void Close(int fd)
    {
        if (Open.TryRemove(fd, out PortableSocket? socket))
        {
            socket.Close();
        }
    }

    /// <summary>Makes a call that may fail without harm: a socket whose other side is gone refuses it, and the next read tells.</summary>
    internal static void TryApply(Socket socket, Action<Socket> call)
    {
        try
        {
            call(socket);
        }
        catch (SocketException)
        {
            // Nothing depends on the call.
        }
    }

    private static unsafe ReadOnlySpan<byte> BytesOf(Libc.IoVector vector) => new(vector.Base, (int)vector.Length);

    /// <summary>Windows retries a refused connect for two seconds, so a stopped node on this machine would be noticed late.</summary>
    private static void FailFastOnLoopback(Socket socket, IPEndPoint remote)
    {
        if (OperatingSystem.IsWindows() && IPAddress.IsLoopback(remote.Address))
        {
            // TCP_INITIAL_RTO_UNSPECIFIED_RTT and TCP_INITIAL_RTO_NO_SYN_RETRANSMISSIONS
            TryApply(socket, static socket => socket.IOControl(InitialTimeoutControl, [0xFF, 0xFF, 0xFE, 0], null));
        }
    }
}
