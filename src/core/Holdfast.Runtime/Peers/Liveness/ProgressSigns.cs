using System.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>
/// The signs of life of an engine that applies one entry for a long time (docs/adr/0052). Its heartbeats are repeated, so no election
/// starts. Other nodes, proxies and engines also learn that the entry advances, so their requests don't time out.
/// </summary>
internal sealed class ProgressSigns(ITransport transport, LocalNode node, PeerTable peers, ProxyTable proxies, EngineOutbox? outbox)
{
    /// <summary>About 200 ms of work. A shorter turn endangers no deadline.</summary>
    private const int RenewalsPerSign = 10;

    private int _renewals;

    /// <summary>Called about every 20 ms of work on entries.</summary>
    public void Renew()
    {
        transport.RenewLifeSigns();
        if (++_renewals % RenewalsPerSign != 0)
        {
            return;
        }

        outbox?.SendAll(new WorkAdvanced());
        if (_renewals == RenewalsPerSign && node.FeatureLevel >= FeatureLevels.ProgressFrames)
        {
            var frame = new ArrayBufferWriter<byte>(PeerFrame.HeaderBytes);
            node.Header(FrameKind.Progress).Write(frame);
            Keep(frame.WrittenSpan);
        }
    }

    /// <summary>The engine can send its own frames again.</summary>
    public void EndTurn()
    {
        if (_renewals >= RenewalsPerSign)
        {
            Keep(default);
        }

        _renewals = 0;
    }

    private void Keep(ReadOnlySpan<byte> frame)
    {
        foreach (Peer peer in peers.All.Concat(proxies.All))
        {
            transport.Keep(peer.Handle, LifeSign.Progress, frame);
        }
    }
}
