using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Peers;

/// <summary>Takes frames that other nodes sent. Called on the loop's thread.</summary>
public interface IFrameReceiver
{
    /// <summary>One complete frame, valid during the call only. Gives the peer that it came from; null when that is not known.</summary>
    PeerHandle? OnFrame(ReadOnlySpan<byte> frame);

    /// <summary>A connection on which a peer sent frames has ended; frames that were on their way may be lost.</summary>
    void OnEnd(PeerHandle peer, TransportLane lane);
}

/// <summary>Learns of the connections that a <see cref="PeerTransport"/> keeps. Called on the loop's thread.</summary>
public interface IPeerObserver
{
    /// <summary>A lane's connection is up; frames sent from now on may arrive.</summary>
    void OnPeerConnected(PeerHandle peer, TransportLane lane);

    /// <summary>A lane's connection broke; frames that were on their way may be lost.</summary>
    void OnPeerDisconnected(PeerHandle peer, TransportLane lane);

    /// <summary>Whoever answers at an address doesn't go together with this node. Said again with each attempt to connect.</summary>
    /// <param name="address">The address.</param>
    /// <param name="reason">
    /// <see cref="RefusalReason.SecretUnknown"/>: it has another secret, or none, or this one has none. <see cref="RefusalReason.TlsRequired"/>: one speaks TLS
    /// alone, and the other doesn't. <see cref="RefusalReason.PeerCertificateUnknown"/>: one doesn't take the other's certificate.
    /// </param>
    void OnStranger(string address, RefusalReason reason);
}
