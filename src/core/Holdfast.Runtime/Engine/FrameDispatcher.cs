using Holdfast.Primitives;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime;

/// <summary>Dispatches incoming frames. Every engine handles the partition traffic of known peers; its role handles the rest.</summary>
internal sealed class FrameDispatcher(
    LocalNode node, PeerTable peers, EngineClock clock, ConsensusReceiver consensus, PeerSessions sessions, Router router, INodeRole role)
{
    /// <summary>Handles a frame from another node. Returns the sender, if the frame was accepted.</summary>
    public PeerHandle? Receive(ReadOnlySpan<byte> frame, bool isRelayed)
    {
        if (!PeerFrame.TryRead(frame, out PeerFrame header, out ReadOnlySpan<byte> body))
        {
            return null;
        }

        if (header.Kind is not (FrameKind.Heartbeats or FrameKind.HeartbeatAnswer or FrameKind.Report))
        {
            clock.NoteActivity();
        }

        if (!IsPartitionTraffic(header.Kind) || peers.Find(header.From) is not { } peer || peer.Incarnation != header.Incarnation)
        {
            return role.Receive(frame, header, body, isRelayed);
        }

        if (!node.IsSameCluster(header) || peer.IsOutdated)
        {
            return null;
        }

        clock.NoteInput(peer);
        switch (header.Kind)
        {
            case FrameKind.Requests:
                sessions.Of(peer, isProxy: false).Submit(body);
                break;
            case FrameKind.Replies:
                router.Forwarder.OnReplies(body);
                break;
            case FrameKind.Consensus when node.Participates:
                consensus.ReceiveMessages(peer, body);
                break;
            case FrameKind.Heartbeats when node.Participates:
                consensus.ReceiveHeartbeats(peer, body, clock.IsIdle);
                break;
            case FrameKind.HeartbeatAnswer when node.Participates:
                consensus.ReceiveHeartbeatReply(peer, body);
                break;
            default:
                break;
        }

        return peer.Handle;
    }

    /// <summary>Handles the frames, requests and replies that another engine of this node passed on.</summary>
    public void Receive(MessageBatch batch)
    {
        for (ReadOnlySpan<byte> items = batch.Items; !items.IsEmpty;)
        {
            ReadOnlySpan<byte> bytes = MessageBatch.Take(ref items, out ItemHead head);
            switch (head.Kind)
            {
                case ItemKind.Frame:
                    Receive(bytes, isRelayed: true);
                    break;
                case ItemKind.ForwardedReply:
                    router.Forwarder.OnReplies(bytes);
                    break;
                default:
                    router.ProxySessions!.Receive(batch.From, head, bytes, clock.Raft.Micros);
                    break;
            }
        }

        batch.IsRead = true;
    }

    private static bool IsPartitionTraffic(FrameKind kind) =>
        kind is FrameKind.Consensus or FrameKind.Heartbeats or FrameKind.HeartbeatAnswer or FrameKind.Requests or FrameKind.Replies;
}
