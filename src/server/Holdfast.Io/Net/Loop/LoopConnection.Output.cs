using Holdfast.Net.Linux;

namespace Holdfast.Net.Loop;

/// <summary>How output leaves: at the end of an iteration, or when the kernel has room again.</summary>
public sealed partial class LoopConnection
{
    private const long MaxHoldMicros = 2_000;

    private bool _isDirty;
    private bool _isWaitingToWrite;
    private bool _tellsDrained;
    private bool _hasSaidEnd;
    private OutputHold? _hold;
    private long _messageBytes;

    /// <summary>While this is set, up to 16 KiB of output wait for up to 2 ms before they are sent.</summary>
    public bool ExpectsMoreOutput
    {
        get;
        set
        {
            field = value;
            if (!value && _hold is { IsHolding: true })
            {
                MarkDirty();
            }
        }
    }

    /// <summary>
    /// While this is set, buffered output waits. <see cref="Close"/> sends it in one segment with the FIN, so a connection pool that has
    /// read it also sees the close, and doesn't use the connection again.
    /// </summary>
    public bool IsOutputHeld
    {
        get;
        set
        {
            if (field && !value)
            {
                MarkDirty();
            }

            field = value;
        }
    }

    /// <summary>All bytes that were written so far, sent or not.</summary>
    public long WrittenOutput => _output.Written;

    /// <summary>Its socket, while bytes can be given to that as they are; else null.</summary>
    internal int? DirectDescriptor => _state == State.Open && _channel is null && !_isWaitingToWrite ? _fd : null;

    /// <summary>Marks written bytes as a pub/sub message. Output that has nothing else follows the <see cref="MessagePace"/>.</summary>
    public void CountMessage(long bytes) => _messageBytes += bytes;

    internal void OnOutputWritten()
    {
        if (_budget?.TryGrowOutput(PendingOutput) == false)
        {
            End(CloseReason.OutputLimit);
        }
        else if (!_isDirty && !_isWaitingToWrite)
        {
            MarkDirty();
        }
        else if (PendingOutput > OutputLimit)
        {
            // It waits for the other side, which doesn't read: no flush would notice.
            MarkDirty();
        }
    }

    /// <summary>Sends what is pending. Called once for each connection that was marked.</summary>
    internal void Flush()
    {
        _isDirty = false;
        if (_state is not (State.Open or State.Flushing))
        {
            return;
        }

        if (IsOutputHeld && _state == State.Open)
        {
            UpdateInterest();
            return;
        }

        bool hasOnlyMessages = _messageBytes > 0 && _messageBytes >= _output.Pending;
        long untilMicros = ExpectsMoreOutput ? Loop.NowMicros + MaxHoldMicros : hasOnlyMessages ? Loop.MessagePace.NextMicros : 0;
        if (untilMicros > Loop.NowMicros && _state == State.Open && !_isWaitingToWrite
            && (_hold ??= new OutputHold(this)).TryHold(untilMicros))
        {
            return;
        }

        if (hasOnlyMessages)
        {
            Loop.MessagePace.CountSend();
        }

        _messageBytes = 0;
        _hold?.Release();

        // A handler may have paused because of much output, however quickly the other side reads it.
        _tellsDrained |= _output.Pending > OutputChunk.StandardBytes;
        if (!_isWaitingToWrite && HasOutput && !TrySend())
        {
            return;
        }

        _budget?.CountOutput(_output.Pending);
        if (_output.Pending > OutputLimit)
        {
            End(CloseReason.OutputLimit);
            return;
        }

        if (_state == State.Flushing && !HasOutput && !_hasSaidEnd)
        {
            _hasSaidEnd = true;
            _channel?.EndOutput();
        }

        if (HasOutput && !_isWaitingToWrite)
        {
            MarkDirty();
        }

        UnblockInput();
        UpdateInterest();
        if (!HasOutput)
        {
            Drained();
        }
    }

    private bool HasOutput => _output.Pending > 0 || (_channel is { HasOutput: true } && !IsReset);

    private bool TrySend()
    {
        bool isBlocked = false;
        int sent = _channel is { HasOutput: true } ? _channel.Flush(_fd) : 0;
        if (sent == 0)
        {
            sent = _output.Send(_fd, _channel, Loop.Options.WriteBytes, out isBlocked);
        }

        if (sent >= 0 && _channel is { HasOutput: true })
        {
            sent = _channel.Flush(_fd);
        }

        if (sent < 0)
        {
            Fail(-sent);
            return false;
        }

        _isWaitingToWrite = (isBlocked && _output.Pending > 0) || _channel is { HasOutput: true };
        _tellsDrained |= _isWaitingToWrite;
        return true;
    }

    private void UnblockInput()
    {
        if (IsOutputHigh)
        {
            _isOutputBlocking = true;
        }
        else if (_isOutputBlocking && _output.Pending <= OutputHighWater / 2)
        {
            _isOutputBlocking = false;
            QueueRedelivery();
        }
    }

    private void Drained()
    {
        if (_state == State.Flushing)
        {
            Linger();
        }
        else if (_tellsDrained)
        {
            _tellsDrained = false;
            try
            {
                _handler.OnDrained(this);
            }
            catch (Exception failure) when (IsSurvivable(failure))
            {
                Fail(failure);
            }
        }
    }

    private void Linger()
    {
        if (_isInputEnded)
        {
            End(CloseReason.Requested);
            return;
        }

        TcpSocket.EndOutput(_fd);
        _state = State.Lingering;
        UpdateInterest();
    }

    internal void MarkDirty()
    {
        if (!_isDirty)
        {
            _isDirty = true;
            Loop.QueueDirty(this);
        }
    }
}
