using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Linux;

namespace Holdfast.Net.Loop;

/// <summary>The connections of the loop, and what an iteration still has to do for them.</summary>
public sealed partial class EventLoop
{
    /// <summary>Up to this many unconsumed bytes go in front of new ones in the shared buffer; more are received in place.</summary>
    internal const int SharedInputHeadroom = 16 * 1024;

    private readonly byte[] _sharedInput;
    private readonly List<LoopConnection> _closed = [];
    private readonly Queue<ILoopWork> _afterOutput = new();
    private readonly List<LoopConnection> _leaving = [];
    private List<LoopConnection> _dirty = [];
    private List<LoopConnection> _flushing = [];
    private List<LoopConnection> _resumed = [];
    private List<LoopConnection> _redelivering = [];
    private long _lastId;

    internal Poller Poller { get; }

    internal OutputChunkPool Chunks { get; }

    internal LargeReads LargeReads { get; }

    internal MessagePace MessagePace { get; } = new();

    internal Memory<byte> SharedInput => _sharedInput;

    private bool HasWork => _dirty.Count > 0 || _resumed.Count > 0 || _closed.Count > 0 || _afterOutput.Count > 0 || _leaving.Count > 0
        || LargeReads.HasWaiting;

    /// <summary>Takes over a connected socket, which must not have been used asynchronously; the object is of no use afterwards.</summary>
    public LoopConnection Attach(Socket socket, IConnectionHandler handler)
    {
        RequireOwnThread();
        int fd = TcpSocket.TakeOver(socket);
        TcpSocket.TuneAccepted(fd);
        return Adopt(fd, TcpSocket.RemoteEndPoint(fd), handler, onGone: null);
    }

    /// <summary>Starts to connect; <see cref="IConnectionHandler.OnOpen"/> or <see cref="IConnectionHandler.OnClosed"/> follows.</summary>
    public LoopConnection Connect(IPEndPoint remote, IConnectionHandler handler) => Connect(remote, handler, channel: null);

    /// <summary>As above; without a channel bytes are sent as they are.</summary>
    internal LoopConnection Connect(IPEndPoint remote, IConnectionHandler handler, IByteChannel? channel)
    {
        RequireOwnThread();
        int fd = TcpSocket.StartConnect(remote);
        var connection = new LoopConnection(this, ++_lastId, fd, remote, handler, channel, onGone: null);
        if (fd < 0)
        {
            connection.StartFailed(-fd);
            return connection;
        }

        TcpSocket.TuneOutgoing(fd);
        connection.StartConnecting();
        return connection;
    }

    /// <summary>
    /// Takes over a connected, non-blocking descriptor. <paramref name="onGone"/> runs when it has closed. Without a channel bytes are sent as they are.
    /// </summary>
    internal LoopConnection Adopt(int fd, IPEndPoint? remote, IConnectionHandler handler, Action? onGone, IByteChannel? channel = null)
    {
        var connection = new LoopConnection(this, ++_lastId, fd, remote, handler, channel, onGone);
        connection.StartOpen();
        return connection;
    }

    /// <summary>
    /// As <see cref="Post"/>, but work from the loop's own thread runs within this iteration, right after its output was written. Any thread may call.
    /// </summary>
    internal void PostAfterOutput(ILoopWork work)
    {
        if (IsLoopThread)
        {
            _afterOutput.Enqueue(work);
        }
        else
        {
            Post(work);
        }
    }

    /// <summary>Leaves the unused output buffers to the garbage collector.</summary>
    public void ReleaseBuffers()
    {
        RequireOwnThread();
        Chunks.Clear();
    }

    internal void QueueDirty(LoopConnection connection) => _dirty.Add(connection);

    internal void QueueResumed(LoopConnection connection) => _resumed.Add(connection);

    internal void QueueClosed(LoopConnection connection) => _closed.Add(connection);

    internal void QueueLeaving(LoopConnection connection) => _leaving.Add(connection);

    /// <summary>Nothing is done here for a connection any more.</summary>
    internal void Unqueue(LoopConnection connection)
    {
        _dirty.Remove(connection);
        _resumed.Remove(connection);
        LargeReads.Remove(connection);
    }

    private void LetLeave()
    {
        for (int i = 0; i < _leaving.Count; i++)
        {
            _leaving[i].Leave();
        }

        _leaving.Clear();
    }

    private void RedeliverResumed()
    {
        // What is added meanwhile waits for the next iteration, so that no connection keeps the loop.
        (_resumed, _redelivering) = (_redelivering, _resumed);
        foreach (LoopConnection connection in _redelivering)
        {
            connection.Redeliver();
        }

        _redelivering.Clear();
    }

    private void FlushDirty()
    {
        (_dirty, _flushing) = (_flushing, _dirty);
        foreach (LoopConnection connection in _flushing)
        {
            connection.Flush();
        }

        _flushing.Clear();
        MessagePace.EndIteration(NowMicros);
        for (int left = _afterOutput.Count; left > 0; left--)
        {
            _afterOutput.Dequeue().Execute();
        }
    }

    private void TellClosed()
    {
        for (int i = 0; i < _closed.Count; i++)
        {
            _closed[i].TellClosed();
        }

        _closed.Clear();
    }
}
