using System.Collections.Concurrent;
using System.Net;
using Holdfast.Net.Listening;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tls;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Peers;

/// <summary>A node as far as the transport is concerned: a loop, a port, a transport, and what came in.</summary>
internal sealed class PeerEnd : IFrameReceiver, IPeerObserver, IDisposable
{
    internal const int MaxAssembledBytes = 40 << 20;

    internal PeerEnd(
        int port = 0,
        IReadOnlyList<IPEndPoint>? addresses = null,
        ClusterSecret? secret = null,
        TlsSettings? tls = null,
        long connectTimeoutMicros = 500_000,
        long? peerBytes = null)
    {
        var options = new PeerTransportOptions
        {
            BackoffMinMicros = 1000,
            BackoffMaxMicros = 20_000,
            ConnectTimeoutMicros = connectTimeoutMicros,
            Secret = secret,
            Tls = tls,
            PeerBytes = peerBytes ?? new PeerTransportOptions().PeerBytes,
        };
        Transport = new PeerTransport(Test.Loop, options, this);
        Listener = PortListener.Open(
            Test.Loop,
            new ListenerOptions
            {
                Addresses = addresses ?? ListenerOptions.AddressesFor([], port),
                Handlers = protocol => protocol == Protocol.Peer
                    ? new PeerConnectionHandler(this, secret, tls?.PeerCertificate) { MaxAssembledBytes = MaxAssembledBytes }
                    : null,
                Clients = new ClientLimit(0),
                Tls = tls,
            });
    }

    internal TestLoop Test { get; } = new();

    internal PeerTransport Transport { get; }

    internal PortListener Listener { get; }

    internal LaneRecord[] Lanes { get; } = [.. Enum.GetValues<TransportLane>().Select(_ => new LaneRecord())];

    internal string Address => Listener.EndPoints[0].ToString();

    internal ConcurrentQueue<byte[]> Received { get; } = new();

    internal PeerHandle Open(string address)
    {
        PeerHandle peer = default;
        Test.OnLoop(() => peer = Transport.Open(address));
        return peer;
    }

    internal bool Send(PeerHandle peer, TransportLane lane, byte[] frame)
    {
        bool isTaken = false;
        Test.OnLoop(() => isTaken = Transport.Send(peer, lane, frame));
        return isTaken;
    }

    internal long Unsent(PeerHandle peer)
    {
        long unsent = 0;
        Test.OnLoop(() => unsent = Transport.Unsent(peer, TransportLane.Requests));
        return unsent;
    }

    internal void WaitUntilUp(PeerHandle peer)
    {
        Eventually.True(() => Lanes.All(lane => lane.Ups == lane.Downs + 1), "all lanes are up");
        Assert.All(Lanes, lane => Assert.Equal(peer, lane.LastPeer));
    }

    internal ConcurrentQueue<string> Strangers { get; } = new();

    internal ConcurrentQueue<RefusalReason> Reasons { get; } = new();

    internal ConcurrentQueue<TransportLane> Ended { get; } = new();

    public PeerHandle? OnFrame(ReadOnlySpan<byte> frame)
    {
        Received.Enqueue(frame.ToArray());
        return default(PeerHandle);
    }

    public void OnEnd(PeerHandle peer, TransportLane lane) => Ended.Enqueue(lane);

    public void OnPeerConnected(PeerHandle peer, TransportLane lane)
    {
        Lanes[(int)lane].LastPeer = peer;
        Lanes[(int)lane].Ups++;
    }

    public void OnPeerDisconnected(PeerHandle peer, TransportLane lane) => Lanes[(int)lane].Downs++;

    public void OnStranger(string address, RefusalReason reason)
    {
        Strangers.Enqueue(address);
        Reasons.Enqueue(reason);
    }

    public void Dispose()
    {
        Transport.Dispose();
        Test.Dispose();
        Listener.Dispose();
    }

    /// <summary>What happened on a lane. Written on the loop's thread.</summary>
    internal sealed class LaneRecord
    {
        internal volatile int Ups;

        internal volatile int Downs;

        internal PeerHandle LastPeer { get; set; }
    }
}
