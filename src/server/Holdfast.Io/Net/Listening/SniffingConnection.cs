using System.Net;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Listening;

/// <summary>
/// An accepted connection of which it isn't known yet what it speaks. Its bytes stay in the kernel, for whoever takes it over.
/// Edge-triggered: bytes that were seen and don't suffice must not wake the loop again.
/// </summary>
internal sealed class SniffingConnection : IPollSource
{
    private readonly PortListener _listener;
    private readonly Poller _poller;
    private readonly PollHandle _registration;

    internal SniffingConnection(PortListener listener, Poller poller, int fd, IPEndPoint? remote)
    {
        _listener = listener;
        _poller = poller;
        Fd = fd;
        Remote = remote;
        Place = new LinkedListNode<SniffingConnection>(this);
        _registration = poller.Register(fd, PollEvents.Readable | PollEvents.PeerClosed | PollEvents.EdgeTriggered, this);
    }

    internal int Fd { get; }

    internal IPEndPoint? Remote { get; }

    /// <summary>When its time to show its protocol is over, while <see cref="IsWaiting"/>.</summary>
    internal long DeadlineMicros { get; set; }

    /// <summary>Whether it is one client too many, unless it turns out to be none.</summary>
    internal bool IsSurplus { get; init; }

    /// <summary>Its place among those whose time is limited.</summary>
    internal LinkedListNode<SniffingConnection> Place { get; }

    /// <summary>Whether its time is limited.</summary>
    internal bool IsWaiting => Place.List is not null;

    void IPollSource.OnReady(PollEvents events)
    {
        Span<byte> buffer = _listener.SniffBuffer;
        int peeked = TcpSocket.PeekAt(Fd, buffer);
        if (peeked < 0 && Errno.IsRetry(-peeked))
        {
            return;
        }

        if (peeked <= 0)
        {
            End();
            return;
        }

        if (ProtocolSniffer.Sniff(buffer[..peeked]) is { } protocol)
        {
            Release();
            _listener.Decided(this, protocol, buffer[..peeked]);
        }
        else if ((events & (PollEvents.PeerClosed | PollEvents.HangUp)) != PollEvents.None)
        {
            // No more will come, and what came is not a whole first line.
            End();
        }
        else
        {
            _listener.Began(this);
        }
    }

    void IPollSource.OnLoopStopped() => End();

    void IPollSource.OnStalled()
    {
        if (_listener.IsAbandoned(Fd))
        {
            End();
        }
    }

    /// <summary>Leaves the descriptor to someone else.</summary>
    internal void Release()
    {
        Place.List?.Remove(Place);
        _poller.Remove(_registration, Fd);
    }

    /// <summary>Closes it without a word.</summary>
    internal void End()
    {
        Place.List?.Remove(Place);
        _poller.Forget(_registration);
        TcpSocket.Close(Fd);
        _listener.ClientGone();
    }
}
