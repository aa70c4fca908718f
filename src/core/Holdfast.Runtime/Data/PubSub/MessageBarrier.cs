using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// Publishes the messages of a partition's entries as they are applied (docs/adr/0075). Until all nodes have acknowledged an entry's
/// messages, its reply and all later replies of the partition wait, and so does a transfer of leadership. Nothing that depends on the
/// entry can therefore publish from another engine before the entry's messages have arrived everywhere.
/// </summary>
/// <param name="raft">The partition's replica.</param>
/// <param name="publisher">The engine's publisher.</param>
/// <param name="queues">Counts the memory of the replies that wait.</param>
/// <param name="markDirty">Makes the engine send what <paramref name="raft"/> has to send.</param>
internal sealed class MessageBarrier(RaftNode raft, CommitPublisher publisher, ConnectionQueues queues, Action markDirty)
{
    private readonly Queue<DelayedReply> _delayed = new();

    // The proposals whose requests have timed out, but which may still commit.
    private readonly List<(EntryId Entry, byte[] Messages)> _abandoned = [];

    // The last proposal with messages, until it is applied or lost.
    private EntryId? _unapplied;

    /// <summary>The receivers of the recent commits here.</summary>
    public StoredReceivers Receivers { get; } = new();

    /// <summary>Records that an entry with messages was proposed.</summary>
    public void OnProposed(EntryId entry)
    {
        _unapplied = entry;
        raft.DelayTransfer();
    }

    /// <summary>Records that an entry was applied, after its reply has passed through here.</summary>
    public void OnApplied(EntryId entry)
    {
        if (_abandoned.Count > 0)
        {
            DropDisproved(entry);
            ReportAbandoned(entry.Index);
        }

        if (_unapplied is { } last && (entry.Index >= last.Index || entry.Term > last.Term))
        {
            _unapplied = null;
            AllowTransferIfIdle();
        }
    }

    /// <summary>Records that a proposal's request has ended before its outcome was known, so that nobody publishes its messages.</summary>
    public void Abandon(in PendingWrite write)
    {
        if (write.Messages is { } messages)
        {
            _abandoned.Add((write.Entry, messages));
        }
    }

    /// <summary>Reports the messages of the abandoned proposals up to an index as lost, because those may have committed.</summary>
    public void ReportAbandoned(LogIndex through)
    {
        foreach ((_, byte[] messages) in _abandoned.FindAll(write => write.Entry.Index <= through))
        {
            publisher.ReportLost(messages);
        }

        _abandoned.RemoveAll(write => write.Entry.Index <= through);
    }

    /// <summary>Publishes the messages of an entry that has just committed, and replies once they are acknowledged.</summary>
    public void Publish(ReadOnlySpan<byte> messages, EngineSession session, in Reply reply, SessionNumber number, MessageOrigin origin)
    {
        DelayedReply delayed = Delay(session, reply);
        delayed.IsPublishing = true;
        publisher.Publish(messages, OnAcknowledged, origin);

        void OnAcknowledged(byte[] receivers, bool isDelivered)
        {
            (delayed.Receivers, delayed.IsPublishing) = (receivers, false);
            Receivers.Add(number, receivers);
            Release();
        }
    }

    /// <summary>Replies to an entry that publishes nothing. A retry gets the receivers of its first attempt, once they are known.</summary>
    public void Skip(byte[] messages, EngineSession session, in Reply reply, SessionNumber retried, MessageOrigin origin)
    {
        DelayedReply delayed = Delay(session, reply);
        (delayed.Skipped, delayed.Retried, delayed.Origin) = (messages, retried, origin);
        Release();
    }

    /// <summary>Keeps a reply behind the messages of earlier entries; false if none is in flight.</summary>
    public bool TryDelay(EngineSession session, in Reply reply)
    {
        if (_delayed.Count == 0)
        {
            return false;
        }

        Delay(session, reply);
        return true;
    }

    private void DropDisproved(EntryId applied) =>
        _abandoned.RemoveAll(write => write.Entry.Index == applied.Index ? write.Entry != applied : write.Entry.Term < applied.Term);

    private DelayedReply Delay(EngineSession session, in Reply reply)
    {
        var delayed = new DelayedReply(session, session.Handover, Replies.Encode(reply));
        session.Handover = default;
        queues.UndeliveredBytes += delayed.Encoded.Length;
        queues.CountWork(delayed.Encoded.Length);
        _delayed.Enqueue(delayed);
        return delayed;
    }

    private void Release()
    {
        while (_delayed.TryPeek(out DelayedReply? next) && !next.IsPublishing)
        {
            _delayed.Dequeue();
            queues.UndeliveredBytes -= next.Encoded.Length;
            _ = Reply.TryRead(next.Encoded.Span, out Reply reply, out _);
            if (next.Encoded.Length >= SharedArrays.MinBytes)
            {
                // The session can then send a huge reply without copying it.
                SharedArrays.ReleaseHeader(reply.Payload, Reply.HeaderBytes);
            }

            byte[]? receivers = next.Skipped is null ? next.Receivers
                : publisher.ReceiversOfRetry(Receivers, next.Retried, next.Skipped, next.Origin);
            next.Session.Handover = next.Handover;
            next.Session.Reply(receivers is null ? reply : BatchMessages.WithReceivers(reply, receivers));
        }

        AllowTransferIfIdle();
    }

    private void AllowTransferIfIdle()
    {
        if (_unapplied is null && _delayed.Count == 0)
        {
            raft.AllowTransfer();
            if (raft.TransferTarget is not null)
            {
                markDirty();
            }
        }
    }

    private sealed record DelayedReply(EngineSession Session, Handover Handover, ReadOnlyMemory<byte> Encoded)
    {
        public bool IsPublishing { get; set; }

        public byte[]? Receivers { get; set; }

        public byte[]? Skipped { get; set; }

        public SessionNumber Retried { get; set; }

        public MessageOrigin Origin { get; set; }
    }
}
