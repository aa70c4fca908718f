using System.Net;
using System.Net.Sockets;
using Holdfast.Net.Kestrel;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Listening;

/// <summary>
/// One port that speaks everything: accepts, peeks at the first bytes without consuming them, and gives the connection to a
/// handler on the loop or to Kestrel.
/// </summary>
public sealed class PortListener : IDisposable
{
    /// <summary>How many connections at most it has beyond the clients that the limit allows, other nodes aside.</summary>
    public const int MaxSurplus = (2 * MaxUndecidedSurplus) + MaxRefusals;

    // As many as are accepted in a row: each can show that it is another node before it must make room.
    private const int MaxUndecidedSurplus = AcceptingSocket.MaxAcceptsPerIteration;
    private const int MaxRefusals = 16;
    private const long SurplusSilenceMicros = 1_000_000;

    private readonly EventLoop _loop;
    private readonly ListenerOptions _options;
    private readonly AcceptingSocket[] _sockets;
    private readonly UndecidedConnections _undecided;
    private readonly UndecidedConnections _surplus;
    private readonly Queue<LoopConnection> _refused = new();
    private readonly byte[] _sniffBuffer = GC.AllocateUninitializedArray<byte>(ProtocolSniffer.MaxBytes);
    private readonly Action _clientGone;
    private readonly Action _peerGone;
    private UnixSocketFile? _socketFile;
    private int _connections;
    private int _securedSurplus;

    private PortListener(EventLoop loop, ListenerOptions options, IReadOnlyList<BoundAddress> bound, IEnumerable<int> descriptors)
    {
        _loop = loop;
        _options = options;
        _socketFile = options.UnixSocket;
        _undecided = new UndecidedConnections(loop, options.SilenceMicros, CloseSilent);
        _surplus = new UndecidedConnections(loop, SurplusSilenceMicros, RefuseSilent);
        _clientGone = ClientGone;
        _peerGone = PeerGone;
        EndPoints = [.. bound.Select(address => address.EndPoint)];
        _sockets = [.. descriptors.Select(fd => new AcceptingSocket(this, loop, fd))];
    }

    /// <summary>Binds at once and accepts as soon as the loop runs. Any thread may call.</summary>
    /// <exception cref="SocketException">An address can't be bound; the message names it.</exception>
    public static PortListener Open(EventLoop loop, ListenerOptions options)
    {
        IReadOnlyList<BoundAddress> bound = options.UnixSocket is null ? BoundAddress.BindAll(options.Addresses, options.Backlog) : [];
        int[] descriptors = options.UnixSocket is { } file ? [file.Listen(options.Backlog)] : [.. bound.Select(address => address.Fd)];
        var listener = new PortListener(loop, options, bound, descriptors);
        loop.Post(new Begin(listener));
        return listener;
    }

    /// <summary>Binds the addresses, and releases them again.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">One can't be bound.</exception>
    public static void CheckFree(IReadOnlyList<IPEndPoint> addresses)
    {
        foreach (BoundAddress address in BoundAddress.BindAll(addresses, backlog: 1))
        {
            TcpSocket.Close(address.Fd);
        }
    }

    /// <summary>The addresses that it listens on, ports filled in.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints { get; }

    /// <summary>How many connections there are, those handed to HTTP included. Any thread may ask.</summary>
    public int Connections => Volatile.Read(ref _connections);

    internal Span<byte> SniffBuffer => _sniffBuffer;

    /// <summary>
    /// Takes who has connected already, then stops accepting: who comes later is told by the kernel. Connections live on. Any thread may call;
    /// returns once the port is closed.
    /// </summary>
    public void Dispose() => _loop.Invoke(new Finish(this));

    internal void Accepted(int fd, IPEndPoint? remote)
    {
        Interlocked.Increment(ref _connections);
        bool isSurplus = !_options.Clients.TryAdd();
        var connection = new SniffingConnection(this, _loop.Poller, fd, remote) { IsSurplus = isSurplus };
        if (isSurplus)
        {
            if (_surplus.Count == MaxUndecidedSurplus)
            {
                _surplus.EndOldest();
            }

            _surplus.Add(connection);
        }
        else if (!Serves(Protocol.Resp))
        {
            // A client of Redis may connect long before it has something to say; all others begin by saying it.
            _undecided.Add(connection);
        }
    }

    /// <summary>Whether a client, not another node, has sent something on a new connection and then closed it.</summary>
    internal bool IsAbandoned(int fd) => TcpSocket.IsClosedByRemote(fd)
        && TcpSocket.PeekAt(fd, _sniffBuffer) is > 0 and var peeked && ProtocolSniffer.Sniff(SniffBuffer[..peeked]) != Protocol.Peer;

    /// <summary>Something came, though not enough to tell the protocol.</summary>
    internal void Began(SniffingConnection connection)
    {
        if (!connection.IsWaiting)
        {
            _undecided.Add(connection);
        }
    }

    internal void Decided(SniffingConnection connection, Protocol protocol, ReadOnlySpan<byte> first)
    {
        if (RefusalOf(protocol, connection.IsSurplus, isSecured: false) is { } reason)
        {
            Refuse(connection, protocol, reason);
        }
        else if (protocol == Protocol.Tls)
        {
            _securedSurplus += connection.IsSurplus ? 1 : 0;
            var inside = new SecuredConnection(this, connection.IsSurplus);
            _loop.Adopt(connection.Fd, connection.Remote, inside, _clientGone, _options.Tls!.Identity.Accept(first));
        }
        else if (protocol is Protocol.Http1 or Protocol.Http2)
        {
            if (_options.Http?.TryHandOff(HandoffEndPoint.Of(protocol), _loop, connection.Fd, _clientGone) is not true)
            {
                Refuse(connection, protocol, HttpRefusal);
            }
        }
        else if (_options.Handlers(protocol) is { } handler)
        {
            _loop.Adopt(connection.Fd, connection.Remote, handler, GoneOf(protocol)).IsClient = protocol != Protocol.Peer;
        }
        else
        {
            Refuse(connection, protocol, RefusalReason.ProtocolNotServed);
        }
    }

    /// <summary>As above, for what is spoken within TLS. Returns how much of it was consumed.</summary>
    internal int Decided(LoopConnection connection, bool isSurplus, Protocol protocol, ReadOnlySpan<byte> data)
    {
        if (_options.RequiresClientCertificate && connection.ClientCertificate is null)
        {
            return Refuse(connection, protocol, RefusalReason.CertificateNotConfirmed, data);
        }

        if (RefusalOf(protocol, isSurplus, isSecured: true) is { } reason)
        {
            return Refuse(connection, protocol, reason, data);
        }

        if (protocol is Protocol.Http1 or Protocol.Http2)
        {
            return _options.Http?.TryHandOff(HandoffEndPoint.Of(protocol), connection, data, _clientGone) is true
                ? data.Length
                : Refuse(connection, protocol, HttpRefusal, data);
        }

        if (_options.Handlers(protocol) is not { } handler)
        {
            return Refuse(connection, protocol, RefusalReason.ProtocolNotServed, data);
        }

        connection.OnGone = GoneOf(protocol);
        connection.IsClient = protocol != Protocol.Peer;
        return connection.Become(handler, data);
    }

    /// <summary>Says no over TLS. Returns how much was consumed.</summary>
    internal int Refuse(LoopConnection connection, Protocol protocol, RefusalReason reason, ReadOnlySpan<byte> data)
    {
        if (reason != RefusalReason.CertificateNotConfirmed)
        {
            // Of that one more has been told than a reason.
            _loop.Options.Observer.OnRefused(connection.RemoteEndPoint, reason);
        }

        Refused(connection);
        return connection.Become(new Refusal(protocol, reason), data);
    }

    /// <summary>How long a connection over TLS may take to show what it speaks, in microseconds.</summary>
    internal long SilenceMicrosOf(bool isSurplus) => isSurplus ? SurplusSilenceMicros : _options.SilenceMicros;

    /// <summary>A connection over TLS that was one too many is that no more.</summary>
    internal void SecuredSurplusGone() => _securedSurplus--;

    /// <summary>A client's connection has closed. Any thread may call.</summary>
    internal void ClientGone()
    {
        _options.Clients.Remove();
        PeerGone();
    }

    internal void CloseOnLoop()
    {
        foreach (AcceptingSocket socket in _sockets)
        {
            socket.Close();
        }
    }

    internal bool Serves(Protocol protocol) => _options.Only?.Contains(protocol) ?? true;

    /// <summary>The HTTP server starts before the loop, but a client that has already connected can outlast it.</summary>
    private RefusalReason HttpRefusal => _options.Http is null ? RefusalReason.ProtocolNotServed : RefusalReason.Stopping;

    private void PeerGone() => Interlocked.Decrement(ref _connections);

    /// <summary>What a connection of this protocol tells once it has closed. Other nodes are no clients.</summary>
    private Action GoneOf(Protocol protocol)
    {
        if (protocol != Protocol.Peer)
        {
            return _clientGone;
        }

        _options.Clients.Remove();
        return _peerGone;
    }

    private RefusalReason? RefusalOf(Protocol protocol, bool isSurplus, bool isSecured)
    {
        TlsMode mode = _options.Tls?.Mode ?? TlsMode.Off;
        return protocol switch
        {
            Protocol.Tls when mode == TlsMode.Off => RefusalReason.TlsNotSupported,
            Protocol.Tls when isSecured => RefusalReason.ProtocolNotServed,
            Protocol.Tls => isSurplus && _securedSurplus == MaxUndecidedSurplus ? RefusalReason.TooManyConnections : null,
            _ when (mode == TlsMode.Require || _options.RequiresTls) && !isSecured => RefusalReason.TlsRequired,
            Protocol.UnknownNative => RefusalReason.ProtocolNotServed,
            _ when !Serves(protocol) => RefusalReason.ProtocolNotServed,
            Protocol.Peer => null,
            _ => isSurplus && _options.Clients.IsExceeded ? RefusalReason.TooManyConnections : null,
        };
    }

    private void Refuse(SniffingConnection connection, Protocol protocol, RefusalReason reason)
    {
        _loop.Options.Observer.OnRefused(connection.Remote, reason);
        Refused(_loop.Adopt(connection.Fd, connection.Remote, new Refusal(protocol, reason), _clientGone));
    }

    private void Refused(LoopConnection connection)
    {
        if (_refused.Count == MaxRefusals)
        {
            // It has had its answer, and would wait for the client to close first.
            _refused.Dequeue().Abort();
        }

        _refused.Enqueue(connection);
    }

    private void CloseSilent(SniffingConnection connection)
    {
        _loop.Options.Observer.OnRefused(connection.Remote, RefusalReason.Silent);
        connection.End();
    }

    /// <summary>Who says nothing is most likely a client of Redis, which would have refused it at once.</summary>
    private void RefuseSilent(SniffingConnection connection)
    {
        connection.Release();
        Refuse(connection, Protocol.Resp, RefusalReason.TooManyConnections);
    }

    private sealed class Begin(PortListener listener) : ILoopWork
    {
        public void Execute()
        {
            foreach (AcceptingSocket socket in listener._sockets)
            {
                socket.Start();
            }
        }
    }

    private sealed class Finish(PortListener listener) : ILoopWork
    {
        public void Execute()
        {
            foreach (AcceptingSocket socket in listener._sockets)
            {
                socket.Finish();
            }

            listener._socketFile?.Remove();
            listener._socketFile = null;
        }
    }
}
