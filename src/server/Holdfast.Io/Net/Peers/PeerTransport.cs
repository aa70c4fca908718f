using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>
/// The real <see cref="ITransport"/>: for each peer three TCP connections, kept for ever. Frames go one way; what the
/// other side has to say comes on connections of its own. What is sent within an iteration of the loop leaves in one write a
/// connection; entries and requests share one, since most iterations send both to the same peer (ADR 13). Only the loop's
/// thread uses it (or, before the loop runs, the thread that builds it).
/// </summary>
public sealed class PeerTransport : ITransport, IDisposable
{
    private static readonly TransportLane[][] LanesOfConnections =
        [[TransportLane.Liveness], [TransportLane.Entries, TransportLane.Requests], [TransportLane.Bulk]];

    private static readonly int[] ConnectionOfLane =
        [.. Enum.GetValues<TransportLane>().Select(lane => Array.FindIndex(LanesOfConnections, lanes => lanes.Contains(lane)))];

    private readonly EventLoop _loop;
    private readonly PeerDialer _dialer;
    private readonly LifeSigns _signs;

    // Indexed by handle; a closed peer leaves a hole, since handles are not used again.
    private readonly List<PeerConnection[]?> _peers = [];

    /// <summary>A transport without peers.</summary>
    public PeerTransport(EventLoop loop, PeerTransportOptions options, IPeerObserver observer)
    {
        _loop = loop;
        _dialer = new PeerDialer(loop, options, observer);
        _signs = new LifeSigns(loop, options);
    }

    /// <inheritdoc/>
    public long PeerBytes => _dialer.Options.PeerBytes;

    /// <inheritdoc/>
    /// <exception cref="FormatException"><paramref name="address"/> is not <c>host:port</c>.</exception>
    public PeerHandle Open(string address)
    {
        _loop.RequireOwnThread();
        var parsed = PeerAddress.Parse(address);
        var peer = new PeerHandle(_peers.Count);
        PeerConnection[] connections = [.. LanesOfConnections.Select(lanes => new PeerConnection(_dialer, peer, parsed, lanes))];
        _peers.Add(connections);
        foreach (PeerConnection connection in connections)
        {
            connection.Start();
        }

        return peer;
    }

    /// <inheritdoc/>
    public void Close(PeerHandle peer)
    {
        _loop.RequireOwnThread();
        CloseConnections(peer.Value);
    }

    /// <inheritdoc/>
    public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame) =>
        _peers[peer.Value] is { } connections && connections[ConnectionOfLane[(int)lane]].Send(lane, frame);

    /// <inheritdoc/>
    public long Unsent(PeerHandle peer, TransportLane lane) =>
        _peers[peer.Value] is { } connections ? connections[ConnectionOfLane[(int)lane]].Unsent : long.MaxValue;

    /// <inheritdoc/>
    public bool SendInPieces(PeerHandle peer, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest) =>
        _peers[peer.Value] is { } connections && connections[ConnectionOfLane[(int)TransportLane.Requests]].SendInPieces(head, rest);

    /// <inheritdoc/>
    public long UnsentPieces(PeerHandle peer) => _peers[peer.Value]?[ConnectionOfLane[(int)TransportLane.Requests]].UnsentPieces ?? 0;

    /// <inheritdoc/>
    public void Keep(PeerHandle peer, LifeSign sign, ReadOnlySpan<byte> frame)
    {
        if (_peers[peer.Value] is { } connections)
        {
            _signs.Keep(peer, connections[0].Address, sign, frame);
        }
    }

    /// <inheritdoc/>
    public void RenewLifeSigns() => _signs.Renew();

    /// <summary>Ends the connections to all peers. Any thread may call.</summary>
    public void Dispose()
    {
        _loop.Invoke(new Finish(this));
        _signs.Dispose();
    }

    private void CloseConnections(int index)
    {
        foreach (PeerConnection connection in _peers[index] ?? [])
        {
            connection.Close();
        }

        _peers[index] = null;
        _signs.Forget(new PeerHandle(index));
    }

    private sealed class Finish(PeerTransport transport) : ILoopWork
    {
        public void Execute()
        {
            for (int i = 0; i < transport._peers.Count; i++)
            {
                transport.CloseConnections(i);
            }
        }
    }
}
