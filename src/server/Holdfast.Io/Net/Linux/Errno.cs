using System.Net.Sockets;
using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Net.Linux;

/// <summary>The error numbers that decide something here. They are those of Linux on every system.</summary>
internal static class Errno
{
    internal const int NotPermitted = 1;
    internal const int Interrupted = 4;
    internal const int InputOutput = 5;
    internal const int BadDescriptor = 9;
    internal const int Again = 11;
    internal const int OutOfMemory = 12;
    internal const int AccessDenied = 13;
    internal const int TooManyOpenSystemWide = 23;
    internal const int TooManyOpen = 24;
    internal const int BrokenPipe = 32;
    internal const int NotImplemented = 38;
    internal const int Protocol = 71;
    internal const int AddressFamilyUnsupported = 97;
    internal const int AddressInUse = 98;
    internal const int AddressNotAvailable = 99;
    internal const int NetworkUnreachable = 101;
    internal const int ConnectionAborted = 103;
    internal const int ConnectionReset = 104;
    internal const int NoBuffers = 105;
    internal const int TimedOut = 110;
    internal const int ConnectionRefused = 111;
    internal const int HostUnreachable = 113;
    internal const int InProgress = 115;

    private static readonly (int Errno, SocketError Error)[] Equivalents =
    [
        (0, SocketError.Success),
        (Again, SocketError.WouldBlock),
        (Interrupted, SocketError.Interrupted),
        (AccessDenied, SocketError.AccessDenied),
        (AddressFamilyUnsupported, SocketError.AddressFamilyNotSupported),
        (AddressInUse, SocketError.AddressAlreadyInUse),
        (AddressNotAvailable, SocketError.AddressNotAvailable),
        (TooManyOpen, SocketError.TooManyOpenSockets),
        (TooManyOpenSystemWide, SocketError.TooManyOpenSockets),
        (NoBuffers, SocketError.NoBufferSpaceAvailable),
        (OutOfMemory, SocketError.NoBufferSpaceAvailable),
        (BrokenPipe, SocketError.Shutdown),
        (NetworkUnreachable, SocketError.NetworkUnreachable),
        (ConnectionAborted, SocketError.ConnectionAborted),
        (ConnectionReset, SocketError.ConnectionReset),
        (TimedOut, SocketError.TimedOut),
        (ConnectionRefused, SocketError.ConnectionRefused),
        (HostUnreachable, SocketError.HostUnreachable),
    ];

    /// <summary>Whether accepting failed for want of something that closing other connections gives back.</summary>
    internal static bool IsExhaustion(int errno) => errno is TooManyOpen or TooManyOpenSystemWide or NoBuffers or OutOfMemory;

    /// <summary>An exception for a failure that the caller of the room learns of.</summary>
    internal static SocketException ToException(int errno, string attempt) =>
        new((int)ToSocketError(errno), $"{attempt}: {Describe(errno)}");

    /// <summary>Whether the call should simply be made again when the descriptor is ready.</summary>
    internal static bool IsRetry(int errno) => errno is Again or Interrupted;

    internal static string Describe(int errno) =>
        Backend.IsPortable ? new SocketException((int)ToSocketError(errno)).Message : Marshal.GetPInvokeErrorMessage(errno);

    internal static int From(SocketError error)
    {
        foreach ((int errno, SocketError equivalent) in Equivalents)
        {
            if (equivalent == error)
            {
                return errno;
            }
        }

        return InputOutput;
    }

    private static SocketError ToSocketError(int errno) =>
        Equivalents.FirstOrDefault(pair => pair.Errno == errno, (Errno: errno, Error: SocketError.SocketError)).Error;
}
