using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>
/// Says to the other nodes that this one lives while the engine has no time to: it copies a large value, or others have the processor.
/// A thread that sleeps nearly always is given one at once: it repeats the last frames that said so, on connections of its own. It stops when the engine
/// has stood still for so long that it may do so for ever: then others are to take over.
/// </summary>
/// <param name="engine">The engine's loop: once it has ended, its node does not live.</param>
/// <param name="options">How to connect.</param>
internal sealed class LifeSigns(EventLoop engine, PeerTransportOptions options) : ILoopTask, IPeerObserver, IDisposable
{
    /// <summary>Less than clients wait for an answer, so that one that stands still for ever is replaced in time.</summary>
    private const long LongestMs = 4_000;

    private const long LookMicros = 50_000;

    /// <summary>An engine that has its turns gives signs more often than this.</summary>
    private readonly long _quietMs = options.HeartbeatMicros * 3 / 2 / 1_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerHandle, Peer> _peers = [];
    private PeerDialer? _dialer;

    /// <inheritdoc/>
    public bool MayPoll => false;

    /// <summary>Takes the place of the last frame of its kind to a peer; an empty one is not repeated. The engine's thread calls.</summary>
    public void Keep(PeerHandle peer, PeerAddress address, LifeSign sign, ReadOnlySpan<byte> frame)
    {
        _dialer ??= Start();
        lock (_lock)
        {
            if (!_peers.TryGetValue(peer, out Peer? kept))
            {
                var connection = new PeerConnection(_dialer, peer, address, [TransportLane.Liveness]);
                _peers.Add(peer, kept = new Peer(connection));
                _dialer.Loop.Post(new LoopWork(connection.Start));
            }

            kept.Signs[(int)sign].Take(frame);
        }
    }

    /// <summary>The engine is busy, but not stuck, so the time limit starts again. The engine's thread calls.</summary>
    public void Renew()
    {
        lock (_lock)
        {
            foreach (Kept sign in _peers.Values.SelectMany(static peer => peer.Signs))
            {
                sign.Renew();
            }
        }
    }

    /// <summary>Nothing is said to a peer any more.</summary>
    public void Forget(PeerHandle peer)
    {
        lock (_lock)
        {
            if (_peers.Remove(peer, out Peer? forgotten))
            {
                _dialer!.Loop.Post(new LoopWork(forgotten.Connection.Close));
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _dialer?.Loop.Dispose();

    /// <inheritdoc/>
    public void Begin(long nowMicros)
    {
        // What is repeated has no time in it.
    }

    /// <inheritdoc/>
    public void Run(long nowMicros)
    {
        if (engine.HasEnded)
        {
            return;
        }

        lock (_lock)
        {
            foreach (Peer peer in _peers.Values)
            {
                peer.Repeat(_quietMs);
            }
        }
    }

    /// <inheritdoc/>
    public long End() => SharedWakeUps.Next(_dialer!.Loop.NowMicros, LookMicros);

    /// <inheritdoc/>
    public void OnPeerConnected(PeerHandle peer, TransportLane lane)
    {
        // The engine goes by the connections that it uses itself.
    }

    /// <inheritdoc/>
    public void OnPeerDisconnected(PeerHandle peer, TransportLane lane)
    {
        // It is made again.
    }

    /// <inheritdoc/>
    public void OnStranger(string address, RefusalReason reason)
    {
        // The engine's connections say the same.
    }

    private PeerDialer Start()
    {
        var loop = new EventLoop(engine.Options with { ThreadName = "holdfast-life", MaxPollMicros = 0, IdleChunkBytes = 1024 * 1024 });
        var dialer = new PeerDialer(loop, options, this);
        loop.SetTask(this);
        _dialer = dialer;
        loop.Start();
        return dialer;
    }

    private sealed class Peer(PeerConnection connection)
    {
        public PeerConnection Connection => connection;

        public Kept[] Signs { get; } = [.. Enum.GetValues<LifeSign>().Select(_ => new Kept())];

        public void Repeat(long quietMs)
        {
            if (connection.Unsent > 0)
            {
                // It would come too late.
                return;
            }

            long nowMs = Environment.TickCount64;
            foreach (Kept sign in Signs)
            {
                if (sign.IsDue(nowMs, quietMs))
                {
                    connection.Send(TransportLane.Liveness, sign.Frame);
                }
            }
        }
    }

    private sealed class Kept
    {
        private byte[] _bytes = [];
        private int _length;
        private long _keptMs;
        private long _saidMs;

        public ReadOnlySpan<byte> Frame => _bytes.AsSpan(0, _length);

        public void Take(ReadOnlySpan<byte> frame)
        {
            if (frame.Length > _bytes.Length)
            {
                _bytes = new byte[frame.Length * 2];
            }

            frame.CopyTo(_bytes);
            _length = frame.Length;
            _keptMs = _saidMs = Environment.TickCount64;
        }

        public void Renew() => _keptMs = Environment.TickCount64;

        public bool IsDue(long nowMs, long quietMs)
        {
            bool isDue = _length > 0 && nowMs - _saidMs >= quietMs && nowMs - _keptMs < LongestMs;
            _saidMs = isDue ? nowMs : _saidMs;
            return isDue;
        }
    }
}
