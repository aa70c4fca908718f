using System.Net.Sockets;

namespace Holdfast.Net.Portable;

/// <summary>The three lists of a Select, and the call itself.</summary>
internal sealed class SelectLists
{
    internal List<Socket> Read { get; } = [];

    internal List<Socket> Write { get; } = [];

    internal List<Socket> Error { get; } = [];

    internal void Clear()
    {
        Read.Clear();
        Write.Clear();
        Error.Clear();
    }

    /// <summary>Leaves only the ready sockets in the lists. It may return early with none. A timeout of -1 never comes.</summary>
    internal void Select(int timeoutMicros)
    {
        if (Read.Count + Write.Count + Error.Count == 0)
        {
            Thread.Sleep(timeoutMicros / 1000);
            return;
        }

        try
        {
            Socket.Select(Read, Write, Error, timeoutMicros);
        }
        catch (SocketException failure) when (failure.SocketErrorCode is SocketError.Interrupted or SocketError.WouldBlock)
        {
            // On macOS, .NET doesn't retry after a signal.
            Clear();
        }
    }
}
