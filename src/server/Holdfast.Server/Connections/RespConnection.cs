using System.Buffers;
using Holdfast.Access;
using Holdfast.Buffers;
using Holdfast.Net.Loop;
using Holdfast.Resp;

namespace Holdfast.Server.Connections;

/// <summary>A client of the Redis protocol: joins its session to its connection, and moves both to the engine that the session asks for.</summary>
/// <param name="options">The bounds of its port.</param>
/// <param name="loops">Those of all engines; it is accepted on the first.</param>
/// <param name="engine">The engine that is to serve it at first.</param>
/// <param name="localAddress">The address that it connected to.</param>
#pragma warning disable CA1001 // the loop calls OnClosed once for every connection, which disposes the session
internal sealed class RespConnection(RespOptions options, IReadOnlyList<ClientLoop> loops, int engine, string localAddress)
    : IConnectionHandler, IRespOutput, IClientConnection
#pragma warning restore CA1001
{
    /// <summary>At a stop, a client that sends nothing for this long has sent its whole pipeline, unless that is a long one.</summary>
    private const long QuietMicros = 50_000;

    /// <summary>How long a stopping node serves a client that is never quiet.</summary>
    private const long MaxBusyMicros = 2_000_000;

    /// <summary>The longest that it holds back replies. A longer silence could make a client time out and resend its pipeline.</summary>
    private const long HoldMicros = 500_000;

    /// <summary>How long a stopping node waits for the commands that it has started.</summary>
    private const long MaxInFlightMicros = 3_000_000;

    /// <summary>How much longer it serves, and waits for, a pipeline that must not be resent.</summary>
    private const long PipelineExtraMicros = 4_000_000;

    /// <summary>Clients write a long pipeline in pieces of at least this size.</summary>
    private const int PipelinePieceBytes = 4096;

    private ClientLoop _here = loops[0];
    private LoopConnection? _connection;
    private RespSession? _session;
    private bool _paused;
    private bool _inputEnded;
    private bool _wasBlocked;
    private long _commandIteration;

    // Whether the client has sent more than the session has consumed, and how much it has consumed since it last caught up.
    private bool _hasMoreInput;
    private long _pieceBytes;

    // Whether the last input may be only the first pieces of a pipeline that has written.
    private bool _isLongPipeline;

    // The steps of a stop.
    private bool _holdsAllReplies;
    private bool _refusesInput;
    private bool _skipsInput;

    /// <inheritdoc/>
    public int InputLimit => options.MaxCommandBytes + (1024 * 1024);

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer => Connection.Output;

    /// <inheritdoc/>
    public long UnsentBytes => Connection.PendingOutput;

    /// <inheritdoc/>
    public long WrittenBytes => Connection.WrittenOutput;

    /// <inheritdoc/>
    public Reservation? ReplyMemory { get; private set; }

    /// <inheritdoc/>
    public bool IsClosedByHost => !Connection.IsOpen;

    /// <inheritdoc/>
    /// <remarks>A command that is served in the iteration that started it has not blocked, so a half-close doesn't end it.</remarks>
    public bool IsClosedByClient => _commandIteration != Connection.Loop.Iteration && Connection.IsClosedByRemote;

    /// <inheritdoc/>
    public bool InvariantsAreFatal => false;

    /// <inheritdoc/>
    /// <remarks>A client that closes without reading resets the connection at its first reply. The rest of its pipeline must run.</remarks>
    public bool FinishesInputAfterReset => true;

    /// <inheritdoc/>
    public long ActiveMicros { get; private set; }

    /// <inheritdoc/>
    public bool IsInPipeline { get; private set; }

    /// <inheritdoc/>
    public LoopConnection Connection => _connection ?? throw new InvalidOperationException("the connection is not open yet");

    private RespSession Session => _session ?? throw new InvalidOperationException("the connection is not open yet");

    // Whether a close now would cut a pipeline or a transaction in two. A blocked pipeline can be resent if it has had no effect.
    private bool IsIncomplete => (IsInPipeline || !Session.IsBlocked) && (_hasMoreInput || Session.HasOpenTransaction || !Session.HasRoom);

    /// <inheritdoc/>
    public void OnOpen(LoopConnection connection)
    {
        _connection = connection;
        connection.OutputHighWater = long.MaxValue;
        ReplyMemory = connection.UseBudget(_here.Resp.Budget);
        _session = new RespSession(options, _here.Resp, this, Caller.Of(connection.RemoteEndPoint, "resp", connection.ClientCertificate), localAddress);
        _here.Clients.Add(this);
        if (engine != 0)
        {
            _session.NextEngine = engine;
            Settle();
        }
    }

    /// <inheritdoc/>
    public void OnLeaving(LoopConnection connection)
    {
        _here.Clients.Leave(this);
        Session.Leave();
    }

    /// <inheritdoc/>
    public void OnArrived(LoopConnection connection)
    {
        _here = loops[Session.NextEngine!.Value];
        _here.Clients.Arrive(this);
        Session.Arrive();
        Settle();
    }

    /// <inheritdoc/>
    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        ActiveMicros = connection.Loop.NowMicros;
        _refusesInput |= _here.Clients.IsNodeDrained;
        EndPipelineIfReplied();
        int consumed = _skipsInput ? Session.Skip(data) : _refusesInput ? 0 : Session.Consume(data);
        _commandIteration = consumed > 0 ? connection.Loop.Iteration : _commandIteration;
        _pieceBytes = (_hasMoreInput ? _pieceBytes : 0) + consumed;
        _isLongPipeline = _pieceBytes >= PipelinePieceBytes && Session.FollowsEffect;

        // A read can end between two commands of a long pipeline. A short request is not worth the system call to find that out.
        _hasMoreInput = consumed < data.Length
            || ((_hasMoreInput || data.Length >= PipelinePieceBytes) && Session.PipelineHasEffect && connection.HasMoreInput);
        if (consumed < data.Length)
        {
            connection.Await(Session.NeededBytes);
        }

        Settle();
        return consumed;
    }

    /// <inheritdoc/>
    public void OnEndOfInput(LoopConnection connection)
    {
        // A client that sends its commands and shuts its side down still reads the replies.
        _inputEnded = true;
        Settle();
    }

    /// <inheritdoc/>
    public void OnDrained(LoopConnection connection)
    {
        if (!_skipsInput)
        {
            Session.OnDrained();
            Settle();
        }
    }

    /// <inheritdoc/>
    public void OnClosed(LoopConnection connection, CloseReason reason)
    {
        _here.RecordClose(connection, reason);
        _here.Clients.Remove(this);
        _session?.Dispose();
    }

    /// <inheritdoc/>
    public void Changed()
    {
        // A message is no answer: a node that stops would wait for the end of them.
        ActiveMicros = Session.GetsPushes ? ActiveMicros : Connection.Loop.NowMicros;
        Settle();
    }

    /// <inheritdoc/>
    /// <remarks>
    /// Redis clients reconnect and retry after a close, but pass an error to the application. So commands are served until the close, and
    /// each one that has started gets its reply. Some clients resend a whole pipeline, so one that has had an effect gets all its replies
    /// (docs/adr/0079).
    /// </remarks>
    public void Drain(long stoppingSinceMicros, long nowMicros)
    {
        EndPipelineIfReplied();
        _hasMoreInput = Connection.HasMoreInput;
        if (_skipsInput)
        {
            // A client that streams is never quiet. It gets no errors, and resends the skipped commands when the process has exited.
            if (!_hasMoreInput && nowMicros - ActiveMicros >= QuietMicros && Session.TryRejectSkipped())
            {
                Connection.IsOutputHeld = true;
                Connection.Close();
            }

            return;
        }

        // Even a library that resends single commands needs the time to finish: ioredis fails the rest of a pipeline that is cut.
        RetryUnit retries = Session.RetryUnit;
        IsInPipeline = (Session.FollowsEffect || (Session.PipelineHasEffect && _hasMoreInput))
            && !(retries == RetryUnit.Command && Session.IsBlockedWithoutTimeout);
        if (IsInPipeline)
        {
            Session.Unblock(withError: false);
        }

        long elapsedMicros = nowMicros - stoppingSinceMicros;
        long extraMicros = IsInPipeline ? PipelineExtraMicros : 0;
        bool isLate = elapsedMicros >= MaxBusyMicros;
        bool isOutOfTime = elapsedMicros >= MaxBusyMicros + extraMicros;
        long quietMicros = _isLongPipeline && retries != RetryUnit.Command ? HoldMicros : QuietMicros;
        bool isQuiet = Session.IsIdle && nowMicros - ActiveMicros >= quietMicros;

        // A stream of large commands shows only by outlasting a pipeline's time. It is closed just before its commands would get errors.
        bool isStreaming = isLate && retries != RetryUnit.Pipeline
            && (_pieceBytes < PipelinePieceBytes || elapsedMicros >= MaxBusyMicros + PipelineExtraMicros - HoldMicros);
        _refusesInput |= isOutOfTime || (IsIncomplete ? isLate && isQuiet && !_hasMoreInput : isQuiet || isStreaming);

        // Callers that share a connection can keep the session busy forever. Without replies they stop sending.
        _holdsAllReplies = isLate && !_refusesInput && elapsedMicros < MaxBusyMicros + HoldMicros;
        bool isFinished = Session.IsIdle || Session.NeedsReader || elapsedMicros >= MaxInFlightMicros + extraMicros;
        if (!_refusesInput || !isFinished || Session.NextEngine is not null)
        {
            Settle();
        }
        else if (IsInPipeline && isOutOfTime && retries != RetryUnit.Command)
        {
            BeginSkipping();
        }
        else
        {
            Session.Stop();
            Connection.Close();
        }
    }

    /// <inheritdoc/>
    public void CountMessage(long bytes) => Connection.CountMessage(bytes);

    /// <inheritdoc/>
    public void CutOff() => Connection.Abort();

    /// <inheritdoc/>
    public void Fail(Exception failure) => Connection.Fail(failure);

    /// <inheritdoc/>
    /// <remarks>A graceful close can take seconds. A blocked client could meanwhile pop an element that it never receives.</remarks>
    public void RequestClose() => Post(() =>
    {
        if (Session.IsBlocked)
        {
            Connection.Abort();
        }
        else
        {
            Connection.Close();
        }
    });

    /// <inheritdoc/>
    public void Post(Action work) => Connection.Post(new LoopWork(work));

    /// <inheritdoc/>
    public void PostAfter(int delayMs, Action work) =>
        Connection.Loop.Schedule(Connection.Loop.NowMicros + (delayMs * 1000L), new LoopWork(() => Post(work)));

    // Comes before each look at new input, which begins another pipeline if it may have arrived after the last reply.
    private void EndPipelineIfReplied()
    {
        if (!_hasMoreInput)
        {
            Session.EndPipelineIfReplied();
        }
    }

    private void BeginSkipping()
    {
        _skipsInput = true;
        Session.Stop();
        ActiveMicros = Connection.Loop.NowMicros;
        (Connection.IsOutputHeld, Connection.ExpectsMoreOutput) = (false, false);
        Connection.CountRequests(default);

        // Delivers the unconsumed input again, even if the connection was not paused.
        Connection.Pause();
        Connection.Resume();
    }

    private void Settle()
    {
        if (_skipsInput)
        {
            return;
        }

        Connection.ExpectsMoreOutput = Session.ExpectsMoreReplies;

        // A client that waits for its last replies sends nothing more, so a stopping node finds it quiet and can close right behind them.
        Connection.IsOutputHeld = _here.Clients.IsStopping
            && ((Session.IsIdle && !IsIncomplete) || (_holdsAllReplies && Session.HasRoom));
        Connection.CountRequests(new RequestMemory(Session.PendingRequestBytes, Session.QueuedRequestBytes, Session.AwaitsServer));
        if (Session.CloseAfterFlush || (_inputEnded && Session.IsIdle) || (Connection.IsReset && Session.NeedsReader))
        {
            Connection.Close();
            return;
        }

        if (Session.NextEngine is { } next)
        {
            Connection.MoveTo(loops[next].Loop);
            return;
        }

        // Who waits is still listened to, since it may leave. What it sent meanwhile is given to the session again.
        bool isBlocked = Session.IsBlocked;
        bool wasUnblocked = _wasBlocked && !isBlocked;
        _wasBlocked = isBlocked;
        bool pause = _refusesInput || (!Session.WantsInput && !isBlocked);
        Connection.ReadAheadBytes = Session.ReadAheadBytes;
        if (wasUnblocked && !pause)
        {
            Connection.Pause();
            Connection.Resume();
        }

        if (pause == _paused)
        {
            return;
        }

        _paused = pause;
        if (pause)
        {
            Connection.Pause();
        }
        else
        {
            // What arrived during the pause was sent before the replies, so it belongs to their pipeline.
            _hasMoreInput = _hasMoreInput || (Session.PipelineHasEffect && Connection.HasMoreInput);
            Connection.Resume();
        }
    }
}
