using System.Net;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;

namespace Holdfast.Net.Listening;

/// <summary>One bound address of a listener.</summary>
internal sealed class AcceptingSocket(PortListener listener, EventLoop loop, int fd) : IPollSource, ILoopWork
{
    // So that a burst of new connections doesn't hold up those that are being served.
    internal const int MaxAcceptsPerIteration = 32;

    private const long RetryMicros = 100_000;

    private PollHandle? _registration;
    private bool _isClosed;

    internal void Start()
    {
        if (!_isClosed)
        {
            _registration = loop.Poller.Register(fd, PollEvents.Readable, this);
        }
    }

    internal void Close()
    {
        if (_isClosed)
        {
            return;
        }

        _isClosed = true;
        TcpSocket.Close(fd);
        if (_registration is { } registration)
        {
            loop.Poller.Forget(registration);
        }
    }

    /// <summary>
    /// Closes it once nobody waits to be accepted: whom the kernel has connected may have sent a request, and closing would reset them.
    /// </summary>
    internal void Finish()
    {
        if (!_isClosed && _registration is not null)
        {
            TcpSocket.ConnectNoMore(fd);
            AcceptAll(dropsAbandoned: false);
        }

        Close();
    }

    void IPollSource.OnReady(PollEvents events)
    {
        for (int i = 0; i < MaxAcceptsPerIteration && !_isClosed; i++)
        {
            if (TryAccept(dropsAbandoned: false, out int errno))
            {
                continue;
            }

            if (Errno.IsExhaustion(errno))
            {
                // The connection stays in the kernel's queue. Watching on would spin until a descriptor is free.
                loop.Options.Observer.OnAcceptFailed(errno);
                Watch(PollEvents.None);
                loop.Schedule(loop.NowMicros + RetryMicros, this);
                return;
            }

            if (errno == Errno.Again)
            {
                return;
            }

            // Any other error is that of one connection that went away before it was accepted (accept(2)).
        }
    }

    void IPollSource.OnLoopStopped() => listener.CloseOnLoop();

    void IPollSource.OnStalled() => AcceptAll(dropsAbandoned: true);

    /// <summary>Time to try again after there had been no descriptor left.</summary>
    void ILoopWork.Execute()
    {
        if (!_isClosed)
        {
            Watch(PollEvents.Readable);
        }
    }

    private void AcceptAll(bool dropsAbandoned)
    {
        while (TryAccept(dropsAbandoned, out int errno) || !(errno == Errno.Again || Errno.IsExhaustion(errno)))
        {
            // On to the next.
        }
    }

    private bool TryAccept(bool dropsAbandoned, out int errno)
    {
        int accepted = TcpSocket.Accept(fd, out IPEndPoint? remote);
        errno = Math.Max(-accepted, 0);
        if (accepted >= 0 && dropsAbandoned && listener.IsAbandoned(accepted))
        {
            TcpSocket.Close(accepted);
        }
        else if (accepted >= 0)
        {
            listener.Accepted(accepted, remote);
        }

        return accepted >= 0;
    }

    private void Watch(PollEvents interest) => loop.Poller.Change(_registration!.Value, fd, interest);
}
