using System.Buffers;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Wire.Frames;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>
/// Passes frames from other nodes on to the engine that they are for. Partition traffic needs this only between nodes with different
/// numbers of engines.
/// </summary>
internal sealed class FrameRelay(LocalNode node, EngineOutbox outbox)
{
    /// <summary>Frames for an engine with this large a backlog are dropped, as a network would.</summary>
    private const long MaxUnreadBytes = 64 << 20;

    private ArrayBufferWriter<byte> _frame = new(256);

    public void Send(int engine, ReadOnlySpan<byte> frame)
    {
        if (outbox.UnreadBy(engine) < MaxUnreadBytes)
        {
            outbox.Add(engine, new ItemHead(ItemKind.Frame), frame);
        }
    }

    /// <summary>Sends one Raft message to the engine that owns its group.</summary>
    public void SendMessage(Peer from, GroupId group, in Message message)
    {
        MessageWriter.Write(StartFrame(from, FrameKind.Consensus), group, message);
        Send(node.EngineOf(group), _frame.WrittenSpan);
        Scratch.ReleaseIfLarge(ref _frame);
    }

    /// <summary>Sends a heartbeat reply to the engine that it names. Returns false if that is no other engine.</summary>
    public bool TrySendHeartbeatReply(int engine, Peer from, ReadOnlySpan<byte> body)
    {
        if (!outbox.IsOtherEngine(engine))
        {
            return false;
        }

        StartFrame(from, FrameKind.HeartbeatAnswer).Write(body);
        Send(engine, _frame.WrittenSpan);
        return true;
    }

    private ArrayBufferWriter<byte> StartFrame(Peer from, FrameKind kind)
    {
        _frame.ResetWrittenCount();
        new PeerFrame(kind, from.Id, from.Incarnation, node.ClusterTag).Write(_frame);
        return _frame;
    }
}
