using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Holdfast.Net.Portable;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>
/// Non-blocking TCP over raw descriptors. Calls that may fail in ordinary operation return the negated error number; setting up
/// a listener throws <see cref="SocketException"/>. The portable back end passes each call to <see cref="PortableSockets"/>, or skips
/// it if it is only tuning.
/// </summary>
internal static unsafe class TcpSocket
{
    private const int Stream = 1;
    private const int AfInet = 2;
    private const int AfInet6 = 10;
    private const int SolSocket = 1;
    private const int SoReuseAddress = 2;
    private const int SoError = 4;
    private const int SoKeepAlive = 9;
    private const int SoLinger = 13;
    private const int SoAttachFilter = 26;
    private const int IpProtoTcp = 6;
    private const int TcpNoDelay = 1;
    private const int TcpCork = 3;
    private const int TcpKeepIdle = 4;
    private const int TcpKeepInterval = 5;
    private const int TcpKeepCount = 6;
    private const int TcpInfo = 11;
    private const int TcpQuickAck = 12;
    private const int TcpUserTimeout = 18;
    private const int IpProtoIpv6 = 41;
    private const int Ipv6Only = 26;
    private const int Peek = 2;
    private const int Truncate = 0x20;
    private const int NoSignal = 0x4000;
    private const int ShutWrite = 1;
    private const int MaxAddressBytes = 28;

    /// <summary>Binds and listens. <paramref name="isDual"/>: an address of IPv6 takes IPv4 too, for which it stands.</summary>
    internal static int Listen(IPEndPoint local, bool isDual, int backlog, out IPEndPoint bound)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.Listen(local, isDual, backlog, out bound);
        }

        int fd = Require(Libc.Socket(Family(local), Stream | Libc.NonBlocking | Libc.CloseOnExec, 0), "socket", local);
        try
        {
            Set(fd, SolSocket, SoReuseAddress, 1);
            if (local.AddressFamily == AddressFamily.InterNetworkV6)
            {
                // Else the same port could not be bound for IPv4 by a descriptor of its own.
                Set(fd, IpProtoIpv6, Ipv6Only, isDual ? 0 : 1);
            }

            SocketAddress address = local.Serialize();
            fixed (byte* pointer = address.Buffer.Span)
            {
                Require(Libc.Bind(fd, pointer, (uint)address.Size), "bind", local);
            }

            // Accepted descriptors inherit these (tcp(7)), so that accepting one needs no further calls.
            TuneAccepted(fd);
            Require(Libc.Listen(fd, backlog), "listen", local);
            bound = LocalEndPoint(fd) ?? throw Errno.ToException(Libc.LastError, $"getsockname {local}");
            return fd;
        }
        catch
        {
            Close(fd);
            throw;
        }
    }

    /// <summary>Makes a socket non-blocking, and returns its descriptor. The caller must not use the object any more.</summary>
    internal static int TakeOver(Socket socket)
    {
        socket.Blocking = false;
        if (Backend.IsPortable)
        {
            return PortableSockets.Add(socket);
        }

        int fd = (int)socket.Handle;
        socket.SafeHandle.SetHandleAsInvalid();
        return fd;
    }

    /// <summary>Starts to connect. A descriptor that becomes writable, or a negated error number.</summary>
    internal static int StartConnect(IPEndPoint remote)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.StartConnect(remote);
        }

        int fd = Libc.Socket(Family(remote), Stream | Libc.NonBlocking | Libc.CloseOnExec, 0);
        if (fd < 0)
        {
            return -Libc.LastError;
        }

        SocketAddress address = remote.Serialize();
        fixed (byte* pointer = address.Buffer.Span)
        {
            if (Libc.Connect(fd, pointer, (uint)address.Size) < 0 && Libc.LastError != Errno.InProgress)
            {
                int errno = Libc.LastError;
                Close(fd);
                return -errno;
            }
        }

        return fd;
    }

    internal static int Accept(int listener, out IPEndPoint? remote)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.Accept(listener, out remote);
        }

        byte* address = stackalloc byte[MaxAddressBytes];
        uint length = MaxAddressBytes;
        int fd = Libc.Accept(listener, address, &length, Libc.NonBlocking | Libc.CloseOnExec);
        if (fd < 0)
        {
            remote = null;
            return -Libc.LastError;
        }

        remote = ToEndPoint(new ReadOnlySpan<byte>(address, (int)length));
        return fd;
    }

    /// <summary>Sends small messages at once, and notices a client whose machine is gone within two minutes.</summary>
    internal static void TuneAccepted(int fd) => Tune(fd, idleSeconds: 60, intervalSeconds: 15, probes: 4);

    /// <summary>Sends small messages at once, and notices a peer that is gone, or takes nothing, within ten seconds.</summary>
    internal static void TuneOutgoing(int fd)
    {
        Tune(fd, idleSeconds: 4, intervalSeconds: 2, probes: 3);
        Set(fd, IpProtoTcp, TcpUserTimeout, 10_000);
    }

    /// <summary>
    /// Makes a listener drop new connection requests (SO_ATTACH_FILTER, socket(7)), so that none is queued between the last accept and the
    /// close, and then reset. Those clients retry within a second, and are refused. A handshake that is already in flight can still be reset.
    /// </summary>
    internal static void ConnectNoMore(int fd)
    {
        if (Backend.IsPortable)
        {
            return;
        }

        // TCP's flags are its header's byte 13, SYN among them is 2: then 0 bytes of the packet are kept, else all.
        Libc.FilterStep* steps = stackalloc Libc.FilterStep[]
        {
            new() { Code = Libc.LoadByte, Value = 13 },
            new() { Code = Libc.JumpIfSet, Value = 2, IfFalse = 1 },
            new() { Code = Libc.Return, Value = 0 },
            new() { Code = Libc.Return, Value = uint.MaxValue },
        };
        var filter = new Libc.Filter { Length = 4, Steps = steps };
        _ = Libc.SetOption(fd, SolSocket, SoAttachFilter, (int*)&filter, (uint)sizeof(Libc.Filter));
    }

    /// <summary>Acknowledges every second small segment instead of each one, until the connection is idle (TCP_QUICKACK, tcp(7)).</summary>
    internal static void DelayAcks(int fd) => Set(fd, IpProtoTcp, TcpQuickAck, 0);

    /// <summary>Holds back a partial segment, so that it leaves together with the end of the output (TCP_CORK, tcp(7)).</summary>
    internal static void Cork(int fd)
    {
        if (!Backend.IsPortable)
        {
            Set(fd, IpProtoTcp, TcpCork, 1);
        }
        else if (OperatingSystem.IsLinux())
        {
            PortableSockets.TryApply(
                PortableSockets.Of(fd).Socket, static socket => socket.SetRawSocketOption(IpProtoTcp, TcpCork, BitConverter.GetBytes(1)));
        }
    }

    /// <summary>
    /// The bytes that the kernel has taken but not sent yet; 0 if it doesn't say. It takes megabytes at once, and then no more until a
    /// third of them is gone, so only this shows the progress of a slow reader.
    /// </summary>
    internal static int UnsentBytes(int fd)
    {
        if (Backend.IsPortable)
        {
            return 0;
        }

        // tcpi_notsent_bytes in struct tcp_info, since Linux 4.6.
        const int Field = 144 / sizeof(int);
        int* info = stackalloc int[Field + 1];
        const uint Wanted = (Field + 1) * sizeof(int);
        uint length = Wanted;
        return Libc.GetOption(fd, IpProtoTcp, TcpInfo, info, &length) == 0 && length == Wanted ? info[Field] : 0;
    }

    /// <summary>Whether the other side has closed, shut down or reset the connection, even if input is still unread.</summary>
    internal static bool IsClosedByRemote(int fd)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.IsClosedByRemote(fd);
        }

        var request = new Libc.PollRequest { Fd = fd, Events = (short)PollEvents.PeerClosed };
        return Libc.Poll(&request, 1, 0) > 0;
    }

    internal static int ConnectError(int fd)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.ConnectError(fd);
        }

        int errno = 0;
        uint length = sizeof(int);
        return Libc.GetOption(fd, SolSocket, SoError, &errno, &length) < 0 ? Libc.LastError : errno;
    }

    /// <summary>
    /// Whether a descriptor is connected to itself, which happens on loopback when nobody listens on a port of the ephemeral range
    /// and the kernel draws that very port. It would keep the real listener from binding.
    /// </summary>
    internal static bool IsSelfConnected(int fd) => LocalEndPoint(fd) is { } local && local.Equals(RemoteEndPoint(fd));

    internal static IPEndPoint? LocalEndPoint(int fd)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.EndPointOf(fd, isRemote: false);
        }

        byte* address = stackalloc byte[MaxAddressBytes];
        uint length = MaxAddressBytes;
        return Libc.LocalName(fd, address, &length) < 0 ? null : ToEndPoint(new ReadOnlySpan<byte>(address, (int)length));
    }

    internal static IPEndPoint? RemoteEndPoint(int fd)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.EndPointOf(fd, isRemote: true);
        }

        byte* address = stackalloc byte[MaxAddressBytes];
        uint length = MaxAddressBytes;
        return Libc.RemoteName(fd, address, &length) < 0 ? null : ToEndPoint(new ReadOnlySpan<byte>(address, (int)length));
    }

    /// <summary>The IPv4 address that an IPv6 address stands for, if it does.</summary>
    internal static IPEndPoint Unmapped(IPEndPoint endPoint) =>
        endPoint.Address.IsIPv4MappedToIPv6 ? new IPEndPoint(endPoint.Address.MapToIPv4(), endPoint.Port) : endPoint;

    /// <summary>Bytes received, 0 at the end of the stream, or a negated error number.</summary>
    internal static int Receive(int fd, Span<byte> buffer) => Receive(fd, buffer, flags: 0);

    /// <summary>As <see cref="Receive(int, Span{byte})"/>, but the bytes stay in the kernel.</summary>
    internal static int PeekAt(int fd, Span<byte> buffer) => Receive(fd, buffer, Peek);

    /// <summary>Bytes taken by the kernel, or a negated error number. Never raises SIGPIPE.</summary>
    internal static int Send(int fd, byte* buffer, int length)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.Of(fd).Send(new ReadOnlySpan<byte>(buffer, length));
        }

        nint sent = Libc.Send(fd, buffer, length, NoSignal);
        return sent < 0 ? -Libc.ImmediateError : (int)sent;
    }

    /// <summary>As above, of memory that may move.</summary>
    internal static int Send(int fd, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* pointer = bytes)
        {
            return Send(fd, pointer, bytes.Length);
        }
    }

    /// <summary>As above, of several pieces.</summary>
    internal static int Send(int fd, Libc.IoVector* vectors, int count)
    {
        if (Backend.IsPortable)
        {
            return PortableSockets.Send(fd, vectors, count);
        }

        var message = new Libc.MessageHeader { Vectors = vectors, VectorCount = count };
        nint sent = Libc.SendMessage(fd, &message, NoSignal);
        return sent < 0 ? -Libc.ImmediateError : (int)sent;
    }

    internal static void EndOutput(int fd)
    {
        if (Backend.IsPortable)
        {
            PortableSockets.Of(fd).EndOutput();
            return;
        }

        _ = Libc.Shutdown(fd, ShutWrite);
    }

    /// <summary>Drops up to so many bytes that came, without copying them (MSG_TRUNC, tcp(7)).</summary>
    internal static void DropInput(int fd, int bytes)
    {
        if (Backend.IsPortable)
        {
            PortableSockets.DropInput(fd, bytes);
            return;
        }

        _ = Libc.Receive(fd, null, bytes, Truncate);
    }

    /// <summary>Makes closing reset the connection and drop what is unsent (SO_LINGER with no time, socket(7)).</summary>
    internal static void ResetOnClose(int fd)
    {
        if (Backend.IsPortable)
        {
            PortableSockets.ResetOnClose(fd);
            return;
        }

        int* linger = stackalloc int[] { 1, 0 };
        _ = Libc.SetOption(fd, SolSocket, SoLinger, linger, 2 * sizeof(int));
    }

    internal static void Close(int fd)
    {
        if (Backend.IsPortable)
        {
            PortableSockets.Close(fd);
            return;
        }

        _ = Libc.Close(fd);
    }

    private static int Receive(int fd, Span<byte> buffer, int flags)
    {
        if (Backend.IsPortable)
        {
            return flags == Peek ? PortableSockets.Of(fd).Peek(buffer) : PortableSockets.Of(fd).Receive(buffer);
        }

        fixed (byte* pointer = buffer)
        {
            nint received = Libc.Receive(fd, pointer, buffer.Length, flags);
            return received < 0 ? -Libc.ImmediateError : (int)received;
        }
    }

    private static void Tune(int fd, int idleSeconds, int intervalSeconds, int probes)
    {
        if (Backend.IsPortable)
        {
            PortableSockets.Tune(fd, idleSeconds, intervalSeconds, probes);
            return;
        }

        Set(fd, IpProtoTcp, TcpNoDelay, 1);
        Set(fd, SolSocket, SoKeepAlive, 1);
        Set(fd, IpProtoTcp, TcpKeepIdle, idleSeconds);
        Set(fd, IpProtoTcp, TcpKeepInterval, intervalSeconds);
        Set(fd, IpProtoTcp, TcpKeepCount, probes);
    }

    // Options are tuning: a socket whose other side is already gone may refuse them, and the next read tells.
    private static void Set(int fd, int level, int name, int value)
    {
        if (Backend.IsPortable)
        {
            return;
        }

        _ = Libc.SetOption(fd, level, name, &value, sizeof(int));
    }

    private static int Family(IPEndPoint endPoint) => endPoint.AddressFamily == AddressFamily.InterNetworkV6 ? AfInet6 : AfInet;

    private static IPEndPoint? ToEndPoint(ReadOnlySpan<byte> native)
    {
        if (native.Length < sizeof(ushort))
        {
            return null;
        }

        IPAddress? any = MemoryMarshal.Read<ushort>(native) switch
        {
            AfInet => IPAddress.Any,
            AfInet6 => IPAddress.IPv6Any,
            _ => null,
        };
        if (any is null)
        {
            return null;
        }

        var address = new SocketAddress(any.AddressFamily, native.Length);
        native.CopyTo(address.Buffer.Span);
        return Unmapped((IPEndPoint)new IPEndPoint(any, 0).Create(address));
    }

    private static int Require(int result, string call, IPEndPoint endPoint)
    {
        if (result >= 0)
        {
            return result;
        }

        throw Errno.ToException(Libc.LastError, $"{call} {endPoint}");
    }
}
