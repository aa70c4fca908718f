using Holdfast.Net.Linux;

namespace Holdfast.Net.Loop;

/// <summary>
/// What comes between the connected socket and the handler: the handshake of a channel, and after it the choice of who handles the connection.
/// </summary>
public sealed partial class LoopConnection
{
    /// <summary>Why it did not open, after <see cref="CloseReason.HandshakeFailed"/>.</summary>
    internal string HandshakeFailure => _channel?.Failure ?? "the handshake timed out, or the peer closed the connection";

    private bool _hasFailedToOpen;
    private bool _isWorkedOn;

    /// <summary>Lets another handler go on from here; what the first left unconsumed is for it. Within <see cref="IConnectionHandler.OnData"/>.</summary>
    internal int Become(IConnectionHandler handler, ReadOnlySpan<byte> data)
    {
        _handler = handler;
        CancelTimeout();
        TellOpen();
        return WantsDelivery ? handler.OnData(this, data) : _state == State.Open ? 0 : data.Length;
    }

    /// <summary>
    /// Gives the socket and its channel to somebody outside the loop, within <see cref="IConnectionHandler.OnData"/>. Nobody is told that this object ends.
    /// </summary>
    internal int Detach(out IByteChannel? channel)
    {
        channel = _channel;
        _state = State.Closed;
        _closeReason = CloseReason.Requested;
        OnGone = null;
        _channel = null;
        _output.Close();
        Loop.Poller.Remove(_registration, _fd);
        Loop.QueueClosed(this);
        return _fd;
    }

    private void BeginOpening()
    {
        _state = State.Opening;
        if (_channel is not null)
        {
            SetTimeout(Loop.Options.HandshakeMicros, new Lateness(this));
        }

        GoOnOpening(PollEvents.None);
    }

    private void GoOnOpening(PollEvents events)
    {
        if (_isWorkedOn)
        {
            if ((events & (PollEvents.Error | PollEvents.HangUp)) != PollEvents.None)
            {
                // The kernel would report it until the work is done.
                End(CloseReason.Reset);
            }

            return;
        }

        int result = _channel?.Open(_fd, PostWorked) ?? 0;
        switch (-result)
        {
            case 0:
                FinishOpening();
                break;
            case Errno.InProgress:
                _isWorkedOn = true;
                Watch(PollEvents.None);
                break;
            case Errno.Again or Errno.Interrupted:
                Watch(PollEvents.Readable | (_channel!.HasOutput ? PollEvents.Writable : PollEvents.None));
                break;
            default:
                FailToOpen(-result);
                break;
        }
    }

    private void FinishOpening()
    {
        _state = State.Open;
        CancelTimeout();
        UpdateInterest();
        if (HasOutput)
        {
            MarkDirty();
        }

        TellOpen();
        if (_channel is { HasInput: true })
        {
            // It came with the end of the handshake: the socket won't tell of it.
            QueueRedelivery();
        }
    }

    /// <summary>Closes in order, so that an alert is read before the connection is reset.</summary>
    private void FailToOpen(int errno)
    {
        LastErrno = errno;
        _hasFailedToOpen = true;
        _hasSaidEnd = true;
        _state = State.Flushing;
        MarkDirty();
        SetTimeout(Loop.Options.CloseTimeoutMicros, this);
    }

    /// <summary>On the thread that worked.</summary>
    private void PostWorked() => Loop.Post(new Worked(this));

    private sealed class Worked(LoopConnection connection) : ILoopWork
    {
        public void Execute()
        {
            connection._isWorkedOn = false;
            if (connection._state == State.Opening)
            {
                connection.GoOnOpening(PollEvents.None);
            }
        }
    }

    private sealed class Lateness(LoopConnection connection) : ILoopWork
    {
        public void Execute()
        {
            if (connection._state == State.Opening)
            {
                connection._hasFailedToOpen = true;
                connection.End(CloseReason.HandshakeFailed);
            }
        }
    }
}
