using Holdfast.Net.Linux;
using Holdfast.Primitives;

namespace Holdfast.Net.Loop;

/// <summary>
/// How bytes reach the handler. As long as little is left unconsumed, all connections share the loop's buffer: what is left goes
/// in front and new bytes behind it. A connection in the middle of something large receives right into a buffer of its own.
/// </summary>
public sealed partial class LoopConnection
{
    private const int MaxBulkReadBytes = 4 << 20;

    private InputBuffer _input;
    private int _awaited;
    private int _deliveringBytes;
    private long _receivedBytes;
    private bool _isDelivering;
    private bool _isPaused;
    private bool _isOutputBlocking;
    private bool _isInputEnded;
    private bool _isEndTold;
    private bool _isRedeliveryQueued;
    private bool _awaitsTurn;

    /// <summary>
    /// Set while the handler receives long frames. Each iteration then reads several. Otherwise they would fill the kernel's buffers
    /// while iterations are long, and the small frames between them would wait.
    /// </summary>
    internal bool IsReceivingBulk { get; set; }

    /// <summary>When input last arrived after <see cref="Close"/>, in the loop's time; zero if none has.</summary>
    public long DiscardedMicros { get; private set; }

    /// <summary>Whether unconsumed input has arrived, apart from what is being delivered. It may cost a system call.</summary>
    public bool HasMoreInput => _state == State.Open
        && (_input.Length > _deliveringBytes || _channel is { HasInput: true } || TcpSocket.PeekAt(_fd, stackalloc byte[1]) > 0);

    /// <summary>Whether the other side has closed or half-closed it, even if the loop has yet to notice. Costs a system call.</summary>
    public bool IsClosedByRemote => _isInputEnded || IsReset || (IsOpen && TcpSocket.IsClosedByRemote(_fd));

    /// <summary>Gives the handler what it left, after a pause or after high output has drained.</summary>
    internal void Redeliver()
    {
        _isRedeliveryQueued = false;
        UpdateInterest();
        if (WantsDelivery && _input.Length > 0 && _input.Length >= _awaited)
        {
            DeliverOwn();
        }

        CountInput();
        if (_channel is { HasInput: true } && WantsInput)
        {
            Receive();
        }

        TellEndOfInput();
    }

    /// <summary>Updates the budget, and stops or resumes reading.</summary>
    internal void CountInput()
    {
        if (_state == State.Open && _budget is { } budget && budget.CountInput(Math.Max(_input.Length, _awaited)))
        {
            UpdateInterest();
            if (_channel is { HasInput: true })
            {
                QueueRedelivery();
            }
        }
    }

    /// <summary>Reads the next part of a large request, when <see cref="LargeReads"/> has room for it.</summary>
    internal void ReceiveInTurn()
    {
        _awaitsTurn = false;
        if (WantsInput)
        {
            ReceiveAll();
        }
    }

    /// <inheritdoc cref="TcpSocket.DelayAcks"/>
    internal void DelayAcks() => TcpSocket.DelayAcks(_fd);

    private void QueueRedelivery()
    {
        if (!_isRedeliveryQueued)
        {
            _isRedeliveryQueued = true;
            Loop.QueueResumed(this);
        }
    }

    private bool WantsDelivery => _state == State.Open && !_isPaused && !_isOutputBlocking && _destination is null;

    private int ReadBytes => Math.Min(
        IsClient && !Loop.LargeReads.HasRoom ? LargeReads.ShortReadBytes : Loop.Options.ReadBytes, _budget?.MaxReadBytes ?? int.MaxValue);

    private bool IsReceivingLargeRequest => IsClient && _awaited > Loop.Options.ReadBytes;

    private void Receive()
    {
        if (_awaitsTurn)
        {
            return;
        }

        if (IsReceivingLargeRequest && !Loop.LargeReads.HasRoom)
        {
            _awaitsTurn = true;
            Loop.LargeReads.Add(this);
            return;
        }

        ReceiveAll();
    }

    private void ReceiveAll()
    {
        bool isLarge = IsReceivingLargeRequest;
        long start = _receivedBytes;
        long before;
        do
        {
            before = _receivedBytes;
            ReceiveOnce();
        }
        while (IsReceivingBulk && _receivedBytes > before && _receivedBytes - start < MaxBulkReadBytes && WantsDelivery);

        Loop.LargeReads.Count(isLarge || IsReceivingLargeRequest ? (int)(_receivedBytes - start) : 0);
    }

    private void ReceiveOnce()
    {
        if (_input.Length >= _handler.InputLimit)
        {
            // Full while it was paused, and about to be delivered.
            return;
        }

        if (_isRedeliveryQueued && WantsDelivery && _input.Length >= Math.Max(_awaited, Loop.Options.ReadBytes))
        {
            // A full portion is about to be delivered. A handler that pauses within each portion would fall ever further behind.
            return;
        }

        int received = WantsDelivery && _input.Length <= EventLoop.SharedInputHeadroom ? ReceiveShared() : ReceiveOwn();
        if (received > 0)
        {
            _receivedBytes += received;
            CountInput();
            if (_channel is { HasInput: true })
            {
                // The socket won't tell of that.
                QueueRedelivery();
            }

            return;
        }

        if (received < 0)
        {
            if (Errno.IsRetry(-received))
            {
                return;
            }

            Fail(-received);
            if (_state != State.Open)
            {
                return;
            }
        }

        _isInputEnded = true;
        UpdateInterest();
        TellEndOfInput();
    }

    private int Receive(Memory<byte> buffer)
    {
        int received = _channel is null ? TcpSocket.Receive(_fd, buffer.Span) : _channel.Receive(_fd, buffer);
        Loop.RefreshTime();
        if (_channel is { HasOutput: true } && _state == State.Open)
        {
            // Its own answer, as in a handshake.
            MarkDirty();
        }

        return received;
    }

    private int ReceiveShared()
    {
        int held = _input.Length;
        Memory<byte> shared = Loop.SharedInput;
        int wanted = Math.Min(ReadBytes, _handler.InputLimit - held);
        int received = Receive(shared.Slice(held, wanted));
        if (received <= 0)
        {
            return received;
        }

        Span<byte> buffer = shared.Span;
        _input.Bytes.CopyTo(buffer);
        ReadOnlySpan<byte> all = buffer[..(held + received)];
        int consumed = all.Length >= _awaited && WantsDelivery ? Deliver(all) : 0;
        if (_state == State.Open)
        {
            _input.Replace(all[consumed..]);
            CheckInputLimit();
        }

        return received;
    }

    private int ReceiveOwn()
    {
        Memory<byte> room = _input.Room(_awaited);

        // The rest of one large message is only copied, so more of it at once starves nobody.
        int most = Math.Max(ReadBytes, Math.Min(_awaited - _input.Length, Loop.Options.WriteBytes));
        int wanted = Math.Min(Math.Min(room.Length, most), _handler.InputLimit - _input.Length);
        int received = Receive(room[..wanted]);
        if (received > 0)
        {
            _input.Commit(received);
            if (!WantsDelivery)
            {
                UpdateInterest();
            }
            else if (_input.Length >= _awaited)
            {
                DeliverOwn();
            }
        }

        return received;
    }

    /// <summary>Delivers a portion of what was read ahead, so that no connection keeps the loop, and the rest in the next iterations.</summary>
    private void DeliverOwn()
    {
        int length = _input.Length;
        int portion = Math.Min(length, Math.Max(_awaited, Loop.Options.ReadBytes));
        int consumed = Deliver(_input.Bytes[..portion]);
        while (consumed == 0 && portion < length && _awaited <= length && WantsDelivery)
        {
            // It needs more. What it says may be the next part of something long: with no more than that each time, input would come in faster than it goes.
            portion = _awaited == 0 ? length : Math.Min(length, Math.Max(_awaited, 2 * portion));
            consumed = Deliver(_input.Bytes[..portion]);
        }

        if (_state != State.Open)
        {
            return;
        }

        _input.Consume(consumed);
        CheckInputLimit();
        if (portion < length && WantsDelivery)
        {
            QueueRedelivery();
        }
    }

    private int Deliver(ReadOnlySpan<byte> data)
    {
        _awaited = 0;
        (_isDelivering, _deliveringBytes) = (true, data.Length);
        try
        {
            int consumed = _handler.OnData(this, data);
            Invariant.Require((uint)consumed <= (uint)data.Length, $"a handler consumes what it was given: {consumed} of {data.Length}");
            _isOutputBlocking |= consumed < data.Length && IsOutputHigh;
            return consumed;
        }
        catch (Exception failure) when (IsSurvivable(failure))
        {
            Fail(failure);
            return data.Length;
        }
        finally
        {
            (_isDelivering, _deliveringBytes) = (false, 0);
        }
    }

    private void CheckInputLimit()
    {
        if (WantsDelivery && (_input.Length >= _handler.InputLimit || _awaited > _handler.InputLimit))
        {
            End(CloseReason.InputLimit);
        }
    }

    private void TellEndOfInput()
    {
        if (!_isInputEnded || _isEndTold || !WantsDelivery || _isRedeliveryQueued)
        {
            return;
        }

        _isEndTold = true;
        try
        {
            _handler.OnEndOfInput(this);
        }
        catch (Exception failure) when (IsSurvivable(failure))
        {
            Fail(failure);
        }
    }

    private void Discard()
    {
        int received = TcpSocket.Receive(_fd, Loop.SharedInput.Span);
        if (received > 0)
        {
            DiscardedMicros = Loop.NowMicros;
        }
        else if (received == 0 && _state == State.Flushing)
        {
            _isInputEnded = true;
        }
        else if (received == 0 || !Errno.IsRetry(-received))
        {
            End(_state == State.Flushing ? CloseReason.Reset : CloseReason.Requested);
        }
    }
}
