using System.Net.Sockets;

namespace Holdfast.Net.Portable;

/// <summary>The three lists of a Select, and the call itself, with what it needs on macOS.</summary>
/// <param name="isUnsafeHighest">Whether Select must not be called if this is its highest descriptor; null if any is fine.</param>
internal sealed class SelectLists(Func<nint, bool>? isUnsafeHighest)
{
    private const int SeparateCheckMicros = 2_000;

    private readonly List<(List<Socket> List, Socket Socket)> _readySeparately = [];

    internal List<Socket> Read { get; } = [];

    internal List<Socket> Write { get; } = [];

    internal List<Socket> Error { get; } = [];

    /// <summary>On macOS, .NET 10 allocates its sets one bit too short for some descriptors, and then writes past their end.</summary>
    internal static SelectLists ForThisSystem() => new(OperatingSystem.IsMacOS() ? static fd => fd >= 1024 && fd % 32 == 0 : null);

    internal void Clear()
    {
        Read.Clear();
        Write.Clear();
        Error.Clear();
    }

    /// <summary>Leaves only the ready sockets in the lists. It may return early with none. A timeout of -1 never comes.</summary>
    internal void Select(int timeoutMicros)
    {
        while (isUnsafeHighest is not null && FindHighest() is { } highest && isUnsafeHighest(highest.Handle))
        {
            CheckSeparately(Read, highest, SelectMode.SelectRead);
            CheckSeparately(Write, highest, SelectMode.SelectWrite);

            // macOS reports a failed connect as a hang-up, which counts as readable.
            CheckSeparately(Error, highest, SelectMode.SelectRead);
            timeoutMicros = _readySeparately.Count > 0 ? 0 : (int)Math.Min((uint)timeoutMicros, SeparateCheckMicros);
        }

        SelectOrSleep(timeoutMicros);
        foreach ((List<Socket> list, Socket socket) in _readySeparately)
        {
            list.Add(socket);
        }

        _readySeparately.Clear();
    }

    private void SelectOrSleep(int timeoutMicros)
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

    private Socket? FindHighest() => Read.Concat(Write).Concat(Error).MaxBy(static socket => socket.Handle);

    private void CheckSeparately(List<Socket> list, Socket socket, SelectMode mode)
    {
        if (list.Remove(socket) && socket.Poll(0, mode))
        {
            _readySeparately.Add((list, socket));
        }
    }
}
