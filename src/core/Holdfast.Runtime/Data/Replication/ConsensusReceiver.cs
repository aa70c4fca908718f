using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Runtime.Peers.Liveness;
using Holdfast.Wire.Frames;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>Decodes the Raft messages and heartbeats of other nodes, and steps the replicas that they are for.</summary>
internal sealed class ConsensusReceiver(
    LocalNode node, GroupSet groups, ReplicaHost host, ReplicaDriver driver, LogMemory memory, FrameRelay? relay, RaftClock clock)
{
    private readonly MessageReader _reader = new();

    /// <summary>The positions of those heartbeats in the current frame that need more than the standard reply.</summary>
    private readonly Queue<int> _needStep = new();

    public void ReceiveMessages(Peer peer, ReadOnlySpan<byte> body)
    {
        byte[] copy = BufferPool.Rent(body.Length);
        body.CopyTo(copy);
        _reader.Begin(copy.AsMemory(0, body.Length));
        while (_reader.TryRead(out GroupId group, out Message message, out _))
        {
            if (message.From.Node != peer.Id)
            {
                continue;
            }

            if (groups.Find(group) is not { } replica)
            {
                HandleAbsent(peer, group, message);
            }
            else if (message.To == replica.Raft.Id)
            {
                if (message.Kind == MessageKind.Append && message.Term >= replica.Raft.Term)
                {
                    // Even if the append is rejected: the replica is not up to date until it has what is committed.
                    replica.HearCommit(message.Commit);
                }

                if (message.Kind == MessageKind.Append && !message.Entries.IsEmpty && !group.IsSystem && !memory.AcceptsEntries())
                {
                    continue;
                }

                replica.Raft.Step(message);
                groups.MarkDirty(replica);

                // A chunk's bytes are valid only until the next message is read.
                if (message.Kind == MessageKind.SnapshotChunk)
                {
                    driver.Drain(replica);
                }
            }
        }

        _reader.End();
        BufferPool.Return(copy);
    }

    public void ReceiveHeartbeats(Peer peer, ReadOnlySpan<byte> body, bool isIdle)
    {
        ReadOnlySpan<GroupHeartbeat> heartbeats = peer.Answers.Expand(body);
        if (heartbeats.IsEmpty)
        {
            return;
        }

        _needStep.Clear();
        for (int i = 0; i < heartbeats.Length; i++)
        {
            GroupHeartbeat heartbeat = heartbeats[i];
            if (FindFollower(peer, heartbeat)?.Raft.TryHearQuietly(heartbeat.From, heartbeat.Term) != true)
            {
                _needStep.Enqueue(i);
            }
        }

        if (_needStep.Count == 0)
        {
            peer.Answers.AnswerPlainly(mayHold: isIdle);
            return;
        }

        for (int i = 0; i < heartbeats.Length; i++)
        {
            if (_needStep.TryPeek(out int next) && next == i)
            {
                _needStep.Dequeue();
                Step(peer, heartbeats[i]);
            }
            else
            {
                peer.Answers.Add(heartbeats[i].Group, ResponseTo(heartbeats[i]));
            }
        }
    }

    public void ReceiveHeartbeatReply(Peer peer, ReadOnlySpan<byte> body)
    {
        if (!HeartbeatFrame.TryReadAnswer(body, out ulong epoch, out bool isKnown)
            || relay?.TrySendHeartbeatReply(HeartbeatSender.EngineOf(epoch), peer, body) == true)
        {
            return;
        }

        if (!isKnown)
        {
            peer.RoundTrip.OnUnknownEpoch(epoch, clock.Micros);
        }

        foreach (ref readonly GroupHeartbeat heartbeat in peer.Heartbeats.Answered(epoch, isKnown))
        {
            if (groups.Find(heartbeat.Group) is { } replica && heartbeat.From == replica.Raft.Id)
            {
                replica.Raft.Step(ResponseTo(heartbeat));
                if (replica.Raft.HasReady)
                {
                    groups.MarkDirty(replica);
                }
            }
        }
    }

    private static Message ResponseTo(in GroupHeartbeat heartbeat) =>
        Message.HeartbeatResponse(heartbeat.To, heartbeat.From, heartbeat.Term, heartbeat.Round);

    private Replica? FindFollower(Peer peer, GroupHeartbeat heartbeat) =>
        heartbeat.From.Node == peer.Id && groups.Find(heartbeat.Group) is { } replica && heartbeat.To == replica.Raft.Id ? replica : null;

    private void Step(Peer peer, GroupHeartbeat heartbeat)
    {
        var message = Message.Heartbeat(heartbeat.From, heartbeat.To, heartbeat.Term, heartbeat.Round);
        if (FindFollower(peer, heartbeat) is { } replica)
        {
            replica.Raft.Step(message);
            groups.MarkDirty(replica);
        }
        else
        {
            // A heartbeat must be able to start a replica too: the leader sends no more entries until it gets a reply.
            HandleAbsent(peer, heartbeat.Group, message);
        }
    }

    /// <summary>Handles a message for a replica that this engine doesn't have.</summary>
    private void HandleAbsent(Peer peer, GroupId group, in Message message)
    {
        if (node.Owns(group))
        {
            host.StartIfPlaced(group, message.To);
        }
        else
        {
            relay!.SendMessage(peer, group, message);
        }
    }
}
