using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>One process's way to the others: it keeps a connection a lane to each peer, and sets up anew what breaks.</summary>
internal sealed class SimTransport : ITransport
{
    private const int TypicalPiecesMicros = 3_000;

    private readonly World _world;
    private readonly SimHost _host;
    private readonly SeededRandom _random;
    private readonly List<Peer> _peers = [];
    private readonly int _boot;

    public SimTransport(World world, SimHost host, SeededRandom random)
    {
        _world = world;
        _host = host;
        _random = random;
        _boot = host.Boot;
        world.Network.Attach(host, this);
    }

    public PeerHandle Open(string address)
    {
        Peer peer = new(new PeerHandle(_peers.Count), address);
        _peers.Add(peer);
        for (int lane = 0; lane < SimNetwork.Lanes; lane++)
        {
            ScheduleConnect(peer, (TransportLane)lane, _random.Next(200, 3_000));
        }

        return peer.Handle;
    }

    public void Close(PeerHandle peer)
    {
        Peer closed = Find(peer);
        closed.IsClosed = true;
        closed.Connections.AsSpan().Clear();
    }

    public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame)
    {
        if (Find(peer).Connections[(int)lane] is not { } connection)
        {
            return false;
        }

        _world.Network.Send(_host, connection, lane, frame);
        return true;
    }

    /// <summary>The frame leaves after a while, and those from <see cref="Send"/> pass it meanwhile.</summary>
    public bool SendInPieces(PeerHandle peer, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest)
    {
        Peer to = Find(peer);
        if (to.Connections[(int)TransportLane.Requests] is not { } connection)
        {
            return false;
        }

        to.InPieces.Enqueue([.. head.Span, .. rest.Span]);
        _world.After(_random.LongTailed(TypicalPiecesMicros), () =>
        {
            if (_host.Boot == _boot && to.Connections[(int)TransportLane.Requests] == connection)
            {
                _world.Network.Send(_host, connection, TransportLane.Requests, to.InPieces.Dequeue());
            }
        });
        return true;
    }

    public long UnsentPieces(PeerHandle peer) => Find(peer).InPieces.Sum(static frame => (long)frame.Length);

    public long Unsent(PeerHandle peer, TransportLane lane) => Find(peer).Connections[(int)lane] is null ? long.MaxValue : 0;

    /// <summary>A real node repeats such a frame while its engine has no turn. Here that may happen at any time, so that it is seen to do no harm.</summary>
    public void Keep(PeerHandle peer, LifeSign sign, ReadOnlySpan<byte> frame)
    {
        if (!frame.IsEmpty && _random.Chance(0.02))
        {
            byte[] repeated = frame.ToArray();
            _world.After(_random.Next(75_000, 4_000_000), () =>
            {
                if (_host.Boot == _boot && !_peers[peer.Value].IsClosed)
                {
                    Send(peer, TransportLane.Liveness, repeated);
                }
            });
        }
    }

    /// <summary>Breaks the connections to a host, or that of one lane; they come back after a while.</summary>
    public void Break(int to, TransportLane? only)
    {
        foreach (Peer peer in _peers)
        {
            for (int lane = 0; lane < SimNetwork.Lanes; lane++)
            {
                if (peer.Connections[lane] is { } connection && connection.To == to && (only is null || (int)only == lane))
                {
                    connection.Break(_random);
                    peer.Connections[lane] = null;
                    if (lane == (int)TransportLane.Requests)
                    {
                        peer.InPieces.Clear();
                    }

                    Tell(peer, (TransportLane)lane, isUp: false);
                    _world.Network.TellEnded(_host, to, (TransportLane)lane);
                    ScheduleConnect(peer, (TransportLane)lane, _random.Next(5_000, 100_000));
                }
            }
        }
    }

    /// <summary>A connection of the host at an address to this one ended.</summary>
    public void TellEnded(string address, TransportLane lane)
    {
        if (_peers.Find(peer => peer.Address == address && !peer.IsClosed) is { } peer)
        {
            _host.Post(_boot, node => node.OnPeerEnded(peer.Handle, lane));
        }
    }

    private void ScheduleConnect(Peer peer, TransportLane lane, long delay) => _world.After(delay, () => Connect(peer, lane));

    private void Connect(Peer peer, TransportLane lane)
    {
        if (peer.IsClosed || _host.Boot != _boot)
        {
            return;
        }

        if (!_world.Network.TryConnect(_host, peer.Address, lane, out int to))
        {
            ScheduleConnect(peer, lane, _random.Next(20_000, 100_000));
            return;
        }

        peer.Connections[(int)lane] = new Connection(to);
        Tell(peer, lane, isUp: true);
    }

    private void Tell(Peer peer, TransportLane lane, bool isUp)
    {
        _world.Record(isUp ? TraceKind.Connected : TraceKind.Disconnected, _host.Index, (long)lane, note: $"{peer.Address} lane {lane}");
        _host.Post(_boot, node => node.OnPeerConnection(peer.Handle, lane, isUp));
    }

    private Peer Find(PeerHandle handle)
    {
        Peer peer = _peers[handle.Value];
        Invariant.Require(!peer.IsClosed, "a peer is not used after it was closed");
        return peer;
    }

    private sealed class Peer(PeerHandle handle, string address)
    {
        public PeerHandle Handle => handle;

        public string Address => address;

        public bool IsClosed { get; set; }

        public Connection?[] Connections { get; } = new Connection?[SimNetwork.Lanes];

        public Queue<byte[]> InPieces { get; } = new();
    }
}
