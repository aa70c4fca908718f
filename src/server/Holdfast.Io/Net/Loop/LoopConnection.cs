using System.Net;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Buffers;
using Holdfast.Net.Linux;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Loop;

/// <summary>A TCP connection on an <see cref="EventLoop"/>. Only the loop's thread uses it.</summary>
#pragma warning disable CA1001 // closing the connection disposes its budget
public sealed partial class LoopConnection : IPollSource, ILoopWork
#pragma warning restore CA1001
{
    private readonly int _fd;
    private readonly OutputQueue _output;
    private IConnectionHandler _handler;
    private IByteChannel? _channel;
    private PollHandle _registration;
    private PollEvents _interest;
    private State _state;
    private int _readAheadBytes;
    private CloseReason _closeReason;
    private ConnectionBudget? _budget;
    private TimerQueue.Timer? _timeout;

    internal LoopConnection(EventLoop loop, long id, int fd, IPEndPoint? remote, IConnectionHandler handler, IByteChannel? channel, Action? onGone)
    {
        _loop = loop;
        Id = id;
        RemoteEndPoint = remote;
        _fd = fd;
        _handler = handler;
        _channel = channel;
        OnGone = onGone;
        _output = new OutputQueue(this);
    }

    private enum State
    {
        Connecting,

        /// <summary>The channel and the other side agree on how to go on.</summary>
        Opening,
        Open,

        /// <summary>Closed by the handler; output is still to be sent.</summary>
        Flushing,

        /// <summary>All is sent. Closing now with unread input would make the kernel reset, and the last reply could be lost.</summary>
        Lingering,
        Closed,
    }

    /// <summary>The loop that it lives on.</summary>
    public EventLoop Loop => _loop;

    /// <summary>A number that no other connection that began on its loop has had.</summary>
    public long Id { get; }

    /// <summary>The other side; null when the kernel no longer knew.</summary>
    public IPEndPoint? RemoteEndPoint { get; }

    /// <summary>The certificate that the other side showed over TLS, if an authority of this node confirms it; else null.</summary>
    public X509Certificate2? ClientCertificate => _channel?.Facts?.Confirmed;

    /// <summary>
    /// Where replies are written. What was advanced over is sent at the end of the iteration, in one system call. After the
    /// connection closed it takes bytes and drops them.
    /// </summary>
    public IDirectWriter Output => _output;

    /// <summary>Bytes written that the kernel has not taken yet.</summary>
    public long PendingOutput => _output.Pending;

    /// <summary>
    /// From this many pending bytes on the connection is not read; reading goes on at half of it. 1 MiB unless set.
    /// </summary>
    public long OutputHighWater { get; set; } = 1024 * 1024;

    /// <summary>With more pending bytes than this after a write the connection is closed. The default exceeds any one reply.</summary>
    public long OutputLimit { get; set; } = 1L << 30;

    /// <summary>
    /// How many unconsumed bytes may come while it is paused, to be kept for later; none unless set. For clients that send all before they read.
    /// </summary>
    public int ReadAheadBytes
    {
        get => _readAheadBytes;
        set
        {
            if (value != _readAheadBytes)
            {
                _readAheadBytes = value;
                UpdateInterest();
            }
        }
    }

    /// <summary>
    /// Whether <see cref="OutputHighWater"/> is reached: a handler should stop consuming then; what it left comes again when the
    /// output has drained.
    /// </summary>
    public bool IsOutputHigh => PendingOutput >= OutputHighWater;

    /// <summary>Whether it is open and not closing.</summary>
    public bool IsOpen => _state == State.Open;

    /// <summary>Whether nothing can be sent any more; see <see cref="IConnectionHandler.FinishesInputAfterReset"/>.</summary>
    public bool IsReset { get; private set; }

    /// <summary>The last system error of this connection; 0 when there was none.</summary>
    public int LastErrno { get; private set; }

    /// <summary>What the handshake of TLS found out; null in clear text.</summary>
    internal TlsFacts? Facts => _channel?.Facts;

    /// <summary>Whether a client, not another node, has opened it.</summary>
    internal bool IsClient { get; set; }

    /// <summary>Runs when it has closed.</summary>
    internal Action? OnGone { get; set; }

    /// <summary>The bytes sent and received. Any thread may read it; once the connection has closed, it means nothing.</summary>
    internal long TransferredBytes => _output.Sent - TcpSocket.UnsentBytes(_fd) + _receivedBytes;

    /// <summary>Whether input is not being delivered, because of <see cref="Pause"/> or high output.</summary>
    internal bool IsPaused => _isPaused || _isOutputBlocking;

    // A client that sends a whole pipeline before it reads would otherwise never get the last output.
    private bool DiscardsInput => _state is State.Flushing or State.Lingering && !_isInputEnded;

    private bool WantsInput => _state == State.Open && !_isInputEnded && (WantsDelivery || _input.Length < _readAheadBytes)
        && _budget is not { MayRead: false };

    /// <summary>Counts the connection's buffers in the node's budget from now on. Returns the reservation that holds its output.</summary>
    public Reservation UseBudget(BufferBudget budget) => (_budget = new ConnectionBudget(this, budget)).Replies;

    /// <summary>Updates the memory of the requests that the handler has consumed. The connection stops reading if it doesn't fit.</summary>
    public void CountRequests(in RequestMemory requests)
    {
        _budget?.Handler = requests;
        if (!_isDelivering)
        {
            CountInput();
        }
    }

    /// <summary>
    /// Tells the loop, from within <see cref="IConnectionHandler.OnData"/>, not to call again before there are this many
    /// unconsumed bytes, and lets it size its buffer. Counts for the next delivery only.
    /// </summary>
    public void Await(int bytes) => _awaited = bytes;

    /// <summary>Stops reading, until <see cref="Resume"/>.</summary>
    public void Pause()
    {
        if (!_isPaused)
        {
            _isPaused = true;
            UpdateInterest();
        }
    }

    /// <summary>Reads again, and gives the handler again what it left unconsumed, soon.</summary>
    public void Resume()
    {
        if (_isPaused)
        {
            _isPaused = false;
            _awaited = 0;
            QueueRedelivery();
        }
    }

    /// <summary>Delivers no more input, sends what was written, then closes.</summary>
    public void Close()
    {
        if (_state is State.Connecting or State.Opening)
        {
            Abort();
        }
        else if (IsReset)
        {
            End(CloseReason.Reset);
        }
        else if (_state == State.Open)
        {
            if (IsOutputHeld)
            {
                TcpSocket.Cork(_fd);
            }

            _state = State.Flushing;
            UpdateInterest();
            MarkDirty();
            SetTimeout(Loop.Options.CloseTimeoutMicros, this);
        }
    }

    /// <summary>Closes at once; pending output is lost.</summary>
    public void Abort() => End(CloseReason.Requested);

    /// <summary>Reports an exception of its handler, and closes at once.</summary>
    public void Fail(Exception failure)
    {
        Loop.Options.Observer.OnHandlerFailed(RemoteEndPoint, failure);
        End(CloseReason.HandlerFailed);
    }

    /// <summary>The time for an orderly close is over.</summary>
    void ILoopWork.Execute() => End(CloseReason.Requested);

    void IPollSource.OnLoopStopped() => End(CloseReason.LoopStopped);

    void IPollSource.OnStalled()
    {
        // A client whose close was seen before the stall did not give up because of it.
        if (IsClient && IsOpen && !_isInputEnded && !IsReset && TcpSocket.IsClosedByRemote(_fd)
            && (_input.Length > 0 || _channel is { HasInput: true } || TcpSocket.PeekAt(_fd, Loop.SharedInput.Span[..1]) > 0))
        {
            End(CloseReason.Reset);
        }
    }

    void IPollSource.OnReady(PollEvents events)
    {
        if (_state == State.Connecting)
        {
            FinishConnecting();
            return;
        }

        if (_state == State.Opening)
        {
            GoOnOpening(events);
            return;
        }

        if ((events & PollEvents.Writable) != PollEvents.None)
        {
            _isWaitingToWrite = false;
            MarkDirty();
        }

        if ((events & (PollEvents.Readable | PollEvents.Error | PollEvents.HangUp)) == PollEvents.None)
        {
            return;
        }

        if (DiscardsInput)
        {
            Discard();
        }
        else if (WantsInput)
        {
            Receive();
        }
        else if ((events & (PollEvents.Error | PollEvents.HangUp)) != PollEvents.None)
        {
            // Nothing can be sent any more, and the kernel would report it in every iteration.
            Fail(TcpSocket.ConnectError(_fd));
        }
        else
        {
            Watch(_interest & ~PollEvents.Readable);
        }
    }

    /// <summary>
    /// Runs work unless the connection's current phase ends in time: its handshake, its first request, or its close. A connection has one
    /// timeout, which ends with it, so that the timer doesn't keep a closed connection's memory.
    /// </summary>
    internal void SetTimeout(long micros, ILoopWork onTimeout)
    {
        CancelTimeout();
        _timeout = _state == State.Closed ? null : Loop.StartTimer(micros, onTimeout);
    }

    internal void CancelTimeout()
    {
        _timeout?.Cancel();
        _timeout = null;
    }

    internal void StartOpen()
    {
        _interest = PollEvents.Readable;
        _registration = Loop.Poller.Register(_fd, _interest, this);
        BeginOpening();
    }

    internal void StartConnecting()
    {
        _state = State.Connecting;
        _interest = PollEvents.Writable;
        _registration = Loop.Poller.Register(_fd, _interest, this);
    }

    internal void StartFailed(int errno)
    {
        LastErrno = errno;
        _state = State.Closed;
        _closeReason = CloseReason.ConnectFailed;
        _output.Close();
        Loop.QueueClosed(this);
    }

    internal void TellClosed()
    {
        CancelTimeout();

        // Not earlier: a handler that closes its connection may still be looking at the input.
        _input.Release();
        _budget?.Dispose();
        OnGone?.Invoke();
        try
        {
            _handler.OnClosed(this, _closeReason);
        }
        catch (Exception failure) when (IsSurvivable(failure))
        {
            Loop.Options.Observer.OnHandlerFailed(RemoteEndPoint, failure);
        }
    }

    private void FinishConnecting()
    {
        LastErrno = TcpSocket.ConnectError(_fd);
        if (LastErrno != 0 || TcpSocket.IsSelfConnected(_fd))
        {
            End(CloseReason.ConnectFailed);
            return;
        }

        BeginOpening();
    }

    private void TellOpen()
    {
        try
        {
            _handler.OnOpen(this);
        }
        catch (Exception failure) when (IsSurvivable(failure))
        {
            Fail(failure);
        }
    }

    private bool IsSurvivable(Exception failure) =>
        failure is not EngineFailedException && !(failure is InvariantViolationException && _handler.InvariantsAreFatal);

    private void Fail(int errno)
    {
        LastErrno = IsReset ? LastErrno : errno;
        if (_state != State.Open || !_handler.FinishesInputAfterReset)
        {
            End(CloseReason.Reset);
            return;
        }

        if (!IsReset)
        {
            // The kernel keeps the input that arrived before a reset. After any other failure, the shutdown makes the other side close.
            (IsReset, _isWaitingToWrite, _tellsDrained) = (true, false, true);
            TcpSocket.EndOutput(_fd);
            _output.Close();
            MarkDirty();
        }

        UpdateInterest();
    }

    internal void End(CloseReason reason)
    {
        if (_state == State.Closed)
        {
            return;
        }

        _state = State.Closed;
        _closeReason = _hasFailedToOpen ? CloseReason.HandshakeFailed : reason;
        _output.Close();
        _channel?.Dispose();
        Loop.Poller.Forget(_registration);
        TcpSocket.Close(_fd);
        Loop.QueueClosed(this);
    }

    private void UpdateInterest()
    {
        if (_state is State.Connecting or State.Opening or State.Closed)
        {
            return;
        }

        if (IsReset && !WantsInput)
        {
            // The kernel would otherwise report the hang-up in every iteration.
            Watch(PollEvents.EdgeTriggered);
            return;
        }

        // Most pauses end before more input arrives. So only unwanted input ends the interest in it, which saves two system calls.
        Watch((WantsInput || DiscardsInput ? PollEvents.Readable : _interest & PollEvents.Readable)
            | (_isWaitingToWrite ? PollEvents.Writable : PollEvents.None));
    }

    private void Watch(PollEvents interest)
    {
        if (interest != _interest)
        {
            _interest = interest;
            Loop.Poller.Change(_registration, _fd, interest);
        }
    }
}
