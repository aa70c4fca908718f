using System.Buffers;
using Holdfast.Access;
using Holdfast.Net.Loop;
using Holdfast.Resp;

namespace Holdfast.Server.Connections;

/// <summary>A client of the Redis protocol: joins its session to its connection.</summary>
#pragma warning disable CA1001 // the loop calls OnClosed once for every connection, which disposes the session
internal sealed class RespConnection(RespOptions options, RespServer server, ClientConnections clients, string localAddress)
    : IConnectionHandler, IRespOutput, IClientConnection
#pragma warning restore CA1001
{
    private LoopConnection? _connection;
    private RespSession? _session;
    private bool _paused;
    private bool _inputEnded;
    private bool _wasBlocked;

    /// <inheritdoc/>
    public int InputLimit => options.MaxCommandBytes + (1024 * 1024);

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer => Connection.Output;

    /// <inheritdoc/>
    public long UnsentBytes => Connection.PendingOutput;

    /// <inheritdoc/>
    public bool IsAnswered => Session.IsIdle;

    /// <inheritdoc/>
    public bool IsAsking { get; private set; }

    /// <inheritdoc/>
    public long AskedMicros { get; private set; }

    /// <inheritdoc/>
    public long AnsweredMicros { get; private set; }

    /// <inheritdoc/>
    public LoopConnection Connection => _connection ?? throw new InvalidOperationException("the connection is not open yet");

    private RespSession Session => _session ?? throw new InvalidOperationException("the connection is not open yet");

    /// <inheritdoc/>
    public void OnOpen(LoopConnection connection)
    {
        _connection = connection;
        connection.OutputHighWater = long.MaxValue;
        _session = new RespSession(options, server, this, Caller.Of(connection.RemoteEndPoint, "resp", connection.ClientCertificate), localAddress);
        clients.Add(this);
    }

    /// <inheritdoc/>
    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        AskedMicros = connection.Loop.NowMicros;
        int consumed = Session.Consume(data);
        IsAsking = consumed < data.Length;
        if (IsAsking)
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
        Session.OnDrained();
        Settle();
    }

    /// <inheritdoc/>
    public void OnClosed(LoopConnection connection, CloseReason reason)
    {
        clients.Remove(this);
        _session?.Dispose();
    }

    /// <inheritdoc/>
    public void Changed()
    {
        // A message is no answer: a node that stops would wait for the end of them.
        AnsweredMicros = Session.GetsPushes ? AnsweredMicros : Connection.Loop.NowMicros;
        Settle();
    }

    /// <inheritdoc/>
    public void CutOff() => Connection.Abort();

    /// <inheritdoc/>
    public void RequestClose() => Connection.Loop.Post(new Close(Connection));

    /// <inheritdoc/>
    public void RequestUnblock(bool withError) => Connection.Loop.Post(new Unblock(Session, withError));

    private void Settle()
    {
        if (Session.CloseAfterFlush || (_inputEnded && Session.IsIdle))
        {
            Connection.Close();
            return;
        }

        // Who waits is still listened to, since it may leave. What it sent meanwhile is given to the session again.
        bool isBlocked = Session.IsBlocked;
        bool wasUnblocked = _wasBlocked && !isBlocked;
        _wasBlocked = isBlocked;
        bool pause = !Session.WantsInput && !isBlocked;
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
            Connection.Resume();
        }
    }

    private sealed class Unblock(RespSession session, bool withError) : ILoopWork
    {
        public void Execute() => session.Unblock(withError);
    }

    private sealed class Close(LoopConnection connection) : ILoopWork
    {
        public void Execute() => connection.Close();
    }
}
