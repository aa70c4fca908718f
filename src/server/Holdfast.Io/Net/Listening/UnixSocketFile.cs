using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;
using Holdfast.Net.Portable;
using Holdfast.Primitives;

namespace Holdfast.Net.Listening;

/// <summary>A Unix domain socket to listen on.</summary>
/// <param name="Path">Its file.</param>
/// <param name="Mode">Its permissions; null leaves them to the umask.</param>
public sealed record UnixSocketFile(string Path, UnixFileMode? Mode)
{
    private const int AfUnix = 1;
    private const int Stream = 1;

    /// <summary>What opening a socket's file fails with: ERROR_CANT_ACCESS_FILE, EOPNOTSUPP or ENXIO.</summary>
    private static readonly int OpenError = OperatingSystem.IsWindows() ? unchecked((int)0x80070780) : OperatingSystem.IsMacOS() ? 102 : 6;

    /// <summary>Creates the file and listens. Replaces a socket that an ended process has left, but no other file.</summary>
    /// <exception cref="SocketException">The socket can't be created; the message names it.</exception>
    internal int Listen(int backlog)
    {
        try
        {
            var endPoint = new UnixDomainSocketEndPoint(Path);
            if (IsSocket() && !IsInUse(endPoint))
            {
                File.Delete(Path);
            }

            return Backend.IsPortable ? ListenPortably(endPoint, backlog) : ListenOnLinux(endPoint, backlog);
        }
        catch (Exception failure) when (failure is SocketException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new SocketException((int)SocketError.SocketError, $"can't listen on the Unix socket {Path}: {failure.Message}");
        }
    }

    /// <summary>Removes the file, if that is possible. The next start removes one that stays.</summary>
    internal void Remove()
    {
        try
        {
            File.Delete(Path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Not worth failing a shutdown for.
        }
    }

    private unsafe int ListenOnLinux(UnixDomainSocketEndPoint endPoint, int backlog)
    {
        int fd = Require(Libc.Socket(AfUnix, Stream | Libc.NonBlocking | Libc.CloseOnExec, 0));
        try
        {
            SocketAddress address = endPoint.Serialize();
            fixed (byte* pointer = address.Buffer.Span)
            {
                Require(Libc.Bind(fd, pointer, (uint)address.Size));
            }

            ApplyMode();
            Require(Libc.Listen(fd, backlog));
            return fd;
        }
        catch
        {
            TcpSocket.Close(fd);
            throw;
        }
    }

    private int ListenPortably(UnixDomainSocketEndPoint endPoint, int backlog)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            socket.Bind(endPoint);
            ApplyMode();
            socket.Listen(backlog);
            return PortableSockets.Add(socket, isListening: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Nobody can connect before the call of listen, so the permissions apply to the first client too.
    private void ApplyMode()
    {
        if (Mode is { } mode && !OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Path, mode);
        }
    }

    private static int Require(int result) => result >= 0 ? result : throw Errno.ToException(Libc.LastError, "socket");

    private static bool IsInUse(UnixDomainSocketEndPoint endPoint)
    {
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
        {
            // Windows would only begin to connect. Elsewhere, a full queue would block.
            Blocking = OperatingSystem.IsWindows(),
        };
        try
        {
            probe.Connect(endPoint);
            return true;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode != SocketError.ConnectionRefused;
        }
    }

    // .NET doesn't report a file's type, but opening a socket fails with an error of its own.
    private bool IsSocket()
    {
        try
        {
            File.OpenHandle(Path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return false;
        }
        catch (IOException failure)
        {
            return failure.HResult == OpenError;
        }
    }
}
