using Holdfast.Net.Linux;

namespace Holdfast.Net.Loop;

/// <summary>How a connection goes from one loop to another, with its handler, its TLS, and what it has not consumed or sent.</summary>
public sealed partial class LoopConnection
{
    private volatile EventLoop _loop;
    private EventLoop? _destination;
    private volatile bool _isUnderWay;

    /// <summary>
    /// Moves it at the end of this iteration, unless it closes first. Nothing more is delivered here. The handler is told <see cref="IConnectionHandler.OnLeaving"/>
    /// on this loop's thread, then <see cref="IConnectionHandler.OnArrived"/> on the other's.
    /// </summary>
    public void MoveTo(EventLoop loop)
    {
        if (_destination is null && IsOpen)
        {
            _destination = loop;
            Loop.QueueLeaving(this);
        }
    }

    /// <summary>Runs work on the loop that the connection is on by then, as a part of its handler. Any thread may call.</summary>
    public void Post(ILoopWork work) => Loop.Post(Follow(work));

    /// <summary>Wraps work so that it runs on the loop that the connection is on by then.</summary>
    internal ILoopWork Follow(ILoopWork work) => new Following(this, work);

    internal void Leave()
    {
        if (!IsOpen)
        {
            _destination = null;
            return;
        }

        EventLoop destination = _destination!;
        Guard(() => _handler.OnLeaving(this));
        if (!IsOpen)
        {
            return;
        }

        // A connection moves only after its first request, and a timer belongs to one loop.
        CancelTimeout();
        Loop.Poller.Remove(_registration, _fd);
        Loop.Unqueue(this);
        (_isDirty, _isRedeliveryQueued, _awaitsTurn, _isUnderWay) = (false, false, false, true);
        _loop = destination;
        destination.Post(new Arrival(this));
    }

    private void Arrive()
    {
        (_destination, _isUnderWay, _awaited) = (null, false, 0);
        _interest = PollEvents.Readable;
        _registration = Loop.Poller.Register(_fd, _interest, this);
        MarkDirty();
        QueueRedelivery();
        Guard(() => _handler.OnArrived(this));
    }

    private void Guard(Action work)
    {
        try
        {
            work();
        }
        catch (Exception failure) when (IsSurvivable(failure))
        {
            Fail(failure);
        }
    }

    private sealed class Arrival(LoopConnection connection) : ILoopWork
    {
        public void Execute() => connection.Arrive();
    }

    private sealed class Following(LoopConnection connection, ILoopWork work) : ILoopWork
    {
        private readonly Action _execute = work.Execute;

        public void Execute()
        {
            if (connection.Loop.IsLoopThread && !connection._isUnderWay)
            {
                connection.Guard(_execute);
            }
            else
            {
                connection.Loop.Post(this);
            }
        }
    }
}
