using System.Net;
using System.Net.Sockets;

namespace Holdfast.Net.Portable;

/// <summary>
/// Ends a Select, which waits only for sockets: a loopback UDP socket that is connected to itself, and so receives from nobody else.
/// <see cref="Signal"/> may come from any thread, also after <see cref="Dispose"/>.
/// </summary>
internal sealed class WakeSocket : IDisposable
{
    private readonly Lock _gate = new();
    private bool _isSignaled;
    private bool _isClosed;

    internal WakeSocket()
    {
        Socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Socket.Connect(Socket.LocalEndPoint!);
        Socket.Blocking = false;
    }

    internal Socket Socket { get; } = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    internal void Signal()
    {
        lock (_gate)
        {
            if (!_isSignaled && !_isClosed)
            {
                _isSignaled = Socket.Send("!"u8, SocketFlags.None, out _) > 0;
            }
        }
    }

    /// <summary>Consumes the signal, once Select has reported it.</summary>
    internal void Reset()
    {
        lock (_gate)
        {
            _isSignaled = false;
            Socket.Receive(stackalloc byte[1], SocketFlags.None, out _);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            Socket.Dispose();
        }
    }
}
