using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Listening;

/// <summary>A Unix domain socket to listen on.</summary>
/// <param name="Path">Its file.</param>
/// <param name="Mode">Its permissions; null leaves them to the umask.</param>
public sealed record UnixSocketFile(string Path, UnixFileMode? Mode)
{
    private const int AfUnix = 1;
    private const int Stream = 1;
    private const int NoSuchDevice = 6;

    /// <summary>Creates the file and listens. Replaces a socket that an ended process has left, but no other file.</summary>
    /// <exception cref="SocketException">The socket can't be created; the message names it.</exception>
    internal unsafe int Listen(int backlog)
    {
        int fd = Require(Libc.Socket(AfUnix, Stream | Libc.NonBlocking | Libc.CloseOnExec, 0));
        try
        {
            var endPoint = new UnixDomainSocketEndPoint(Path);
            if (IsSocket() && !IsInUse(endPoint))
            {
                File.Delete(Path);
            }

            SocketAddress address = endPoint.Serialize();
            fixed (byte* pointer = address.Buffer.Span)
            {
                Require(Libc.Bind(fd, pointer, (uint)address.Size));
            }

            // Nobody can connect before the call of listen, so the permissions apply to the first client too.
            if (Mode is { } mode && !OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(Path, mode);
            }

            Require(Libc.Listen(fd, backlog));
            return fd;
        }
        catch (Exception failure) when (failure is SocketException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            TcpSocket.Close(fd);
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

    private static int Require(int result) => result >= 0 ? result : throw Errno.ToException(Libc.LastError, "socket");

    private static bool IsInUse(UnixDomainSocketEndPoint endPoint)
    {
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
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

    // .NET doesn't report a file's type, but opening a socket fails with ENXIO (open(2)).
    private bool IsSocket()
    {
        try
        {
            File.OpenHandle(Path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return false;
        }
        catch (IOException failure)
        {
            return failure.HResult == NoSuchDevice;
        }
    }
}
