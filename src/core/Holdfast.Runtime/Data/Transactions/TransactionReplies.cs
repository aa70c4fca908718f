using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>Builds the replies to transactions, and sends each client exactly one.</summary>
internal sealed class TransactionReplies(NodeId self, CommitPublisher publisher)
{
    /// <summary>The refusal of a transaction whose results don't fit into one reply.</summary>
    public static Reply ReplyTooLong => new()
    {
        Fault = FaultCode.ValueTooLarge,
        Outcome = Outcome.NotApplied,
        Flags = ReplyFlags.AsWhole,
        Number = -1,
        Payload = Encoding.UTF8.GetBytes(LimitErrors.ReplyTooLong),
    };

    /// <summary>The reply to a batch that was applied, but whose results can't be sent.</summary>
    public static Reply AppliedReplyTooLong => new()
    {
        Fault = FaultCode.ValueTooLarge,
        Outcome = Outcome.Done,
        Flags = ReplyFlags.AsWhole,
        Payload = LimitErrors.AppliedReplyTooLong.Span,
    };

    /// <summary>How many transactions have no reply yet.</summary>
    public int Unanswered { get; private set; }

    /// <summary>The refusal of a transaction whose results exceed what the coordinator or the client's node can buffer.</summary>
    public static Reply OverBudget(int limit) => ReplyTooLong with { Payload = StoredErrors.ResultOverBudget(limit) };

    /// <summary>Encodes a partition's refusal as the reply to the whole batch, with the failed operation's index in that batch.</summary>
    public static ReadOnlyMemory<byte> FailureOf(Transaction transaction, SpreadBatch.Part part, Reply reply, NodeId self)
    {
        // A stored failure may be from an attempt with another split, so its partition has translated the index.
        long index = (reply.Flags & ReplyFlags.Repeated) != ReplyFlags.None ? reply.Number : part.IndexInBatch(reply.Number);
        (reply.Id, reply.ServedBy, reply.Number, reply.Flags) = (transaction.Request.Id, self, index, reply.Flags & ~ReplyFlags.Repeated);
        var encoded = new ArrayBufferWriter<byte>();
        reply.Write(encoded);
        return encoded.WrittenMemory;
    }

    /// <summary>The results of a prepare, without the revisions that its trial has made up.</summary>
    /// <param name="prepared">The reply to the prepare.</param>
    /// <param name="isOfRound">Whether an operation that changes nothing may show a revision that another member has made up.</param>
    public static byte[] WithoutRevisions(in Reply prepared, bool isOfRound)
    {
        byte[] items = prepared.Payload.ToArray();
        ReadOnlySpan<byte> rest = items;
        for (int at = 0; BatchItem.TryRead(ref rest, out BatchItem item); at = items.Length - rest.Length)
        {
            if ((item.Flags & BatchItemFlags.Changed) != BatchItemFlags.None || (isOfRound && item.Revision > prepared.Revision))
            {
                BinaryPrimitives.WriteUInt64LittleEndian(items.AsSpan(at + BatchItem.RevisionAt), 0);
            }
        }

        return items;
    }

    /// <summary>
    /// Called when all partitions have prepared. Completes the reply if it is made of the results of the prepares. Returns the refusal if
    /// the reply is too long, and otherwise a reply without a fault.
    /// </summary>
    public Reply PrepareReply(Transaction transaction, int maxReplyBytes)
    {
        SpreadBatch batch = transaction.Batch;
        if (batch.MergeListings() is { } limit)
        {
            return ReplyTooLong with { Payload = limit };
        }

        // A computed reply lacks only the results of listings. Without those it is final, and may be a failure.
        bool usesPrepares = transaction.IsComputed ? batch.NeedsAllPrepares : transaction.NeedsAllPrepares;
        ReadOnlyMemory<byte> items = !usesPrepares ? default
            : transaction.IsComputed ? batch.WithListings(transaction.Computed[Reply.HeaderBytes..])
            : batch.Merge(transaction.Id);
        long bytes = usesPrepares ? items.Length : transaction.OtherResultBytes;
        if (ReplyLimits.Exceeds(bytes, transaction.ReplyLimit))
        {
            return OverBudget(transaction.ReplyLimit);
        }

        if (bytes > maxReplyBytes)
        {
            return ReplyTooLong;
        }

        transaction.Computed = usesPrepares ? SuccessOf(transaction, items.Span) : transaction.Computed;
        return default;
    }

    /// <summary>Counts a new transaction.</summary>
    public void Expect() => Unanswered++;

    /// <summary>Marks a transaction as answered; false if it was already.</summary>
    public bool TryClose(Transaction transaction)
    {
        if (transaction.IsAnswered)
        {
            return false;
        }

        transaction.IsAnswered = true;
        Unanswered--;
        return true;
    }

    /// <summary>Replies that the deadline has passed, or that the outcome is unknown.</summary>
    public void SendLate(Transaction transaction, bool mayBeApplied)
    {
        if (TryClose(transaction))
        {
            transaction.Request.Session.RefuseLate(self, transaction.Request.Id, Operation.Batch, mayBeApplied);
        }
    }

    /// <summary>Replies to a committed transaction: all its partitions have applied it, or the client needs no revisions.</summary>
    public void SendDone(Transaction transaction)
    {
        if (transaction.HasComputedReply || !transaction.Failure.IsEmpty)
        {
            Send(transaction, transaction.Failure.IsEmpty ? transaction.Computed : transaction.Failure);
        }
        else if (!transaction.IsAnswered)
        {
            SendItems(transaction, transaction.Batch.Merge(transaction.Id));
        }
    }

    /// <summary>Replies with the result that the home partition has kept under the same session number or token.</summary>
    public void SendRepeated(Transaction transaction, in Reply reply)
    {
        int length = BinaryPrimitives.ReadInt32LittleEndian(reply.Payload);
        byte[] answer = reply.Payload.Slice(sizeof(int), length).ToArray();
        byte[] home = reply.Payload[(sizeof(int) + length)..].ToArray();
        bool isWhole = KeptAnswer.TryReadReply(answer, out Reply kept);
        if (transaction is { IsPack: true, WasPrepared: false } && kept.Fault == FaultCode.None)
        {
            // Some partition may not have applied it yet, so its place in the connection's order is not certain.
            SendLate(transaction, mayBeApplied: true);
        }
        else if (isWhole)
        {
            kept.Id = transaction.Request.Id;
            Send(transaction, kept);
        }
        else if (KeptAnswer.NeedsSplit(answer) && transaction.Layout.Version > 0)
        {
            // It is from before an upgrade, and its split is no longer known.
            SendLate(transaction, mayBeApplied: true);
        }
        else if (TryMerge(transaction, answer, home, out ReadOnlyMemory<byte> items))
        {
            SendItems(transaction, items);
        }
        else if (TryClose(transaction))
        {
            // Session numbers have no fingerprint, and a native client chooses that of its token.
            transaction.Request.Session.Reply(KeptAnswer.Mismatch with { Id = transaction.Request.Id, ServedBy = self });
        }
    }

    /// <summary>Sends an encoded reply.</summary>
    public void Send(Transaction transaction, ReadOnlyMemory<byte> encoded)
    {
        _ = Reply.TryRead(encoded.Span, out Reply reply, out _);
        reply.Number = reply.Fault == FaultCode.None && transaction.Removed > 0 ? transaction.Removed : reply.Number;
        Send(transaction, reply);
    }

    /// <summary>
    /// Encodes the reply to a request for a snapshot: the id by which the partitions know it, and their number. Once it is decided, its
    /// time to live is the time of the decision, at which all partitions were locked.
    /// </summary>
    public ReadOnlyMemory<byte> NameOf(Transaction transaction)
    {
        byte[] id = new byte[TransactionId.Size];
        transaction.Id.Write(id);
        ulong timeMs = transaction.Home.Machine.State.Cuts.PositionOf(transaction.Id)?.TimeMs ?? 0;
        return SuccessOf(transaction, id, transaction.Layout.Partitions, new Revision(transaction.Layout.Version), timeMs);
    }

    /// <summary>Encodes a successful reply.</summary>
    public ReadOnlyMemory<byte> SuccessOf(
        Transaction transaction, ReadOnlySpan<byte> payload, long number = -1, Revision revision = default, ulong timeMs = 0)
    {
        var encoded = new ArrayBufferWriter<byte>();
        PartitionId home = transaction.Home.Group.Partition;
        ulong id = transaction.Request.Id;
        var reply = new Reply { Id = id, Number = number, Revision = revision, ServedBy = self, Partition = home, Payload = payload };
        (reply with { TimeToLiveMs = timeMs }).Write(encoded);
        return encoded.WrittenMemory;
    }

    // False if the stored result can't be that of this request.
    private static bool TryMerge(Transaction transaction, byte[] answer, byte[] home, out ReadOnlyMemory<byte> items)
    {
        if (KeptAnswer.NeedsSplit(answer))
        {
            return transaction.Batch.TryMerge(home, answer.AsMemory(1), out items);
        }

        if (!KeptAnswer.TryMerge(answer, home, out items))
        {
            return false;
        }

        ReadOnlySpan<byte> unmatched = items.Span;
        ReadOnlySpan<byte> operations = transaction.Request.Decode().Value;
        while (MergeRules.TryTake(ref operations, out _))
        {
            if (!BatchItem.TryRead(ref unmatched, out _))
            {
                return false;
            }
        }

        // Without a move, a batch that is spread now can't have run in one partition before.
        return unmatched.IsEmpty && !items.IsEmpty && (answer.Length > 0 || transaction.Home.Machine.State.SlotVersion > 0);
    }

    private void SendItems(Transaction transaction, ReadOnlyMemory<byte> items)
    {
        bool fits = items.Length <= Limits.MaxReplyBytes;
        Send(transaction, new Reply
        {
            Id = transaction.Request.Id,
            Fault = fits ? FaultCode.None : FaultCode.ValueTooLarge,
            Outcome = Outcome.Done,
            Flags = fits ? ReplyFlags.None : ReplyFlags.AsWhole,
            Number = -1,
            ServedBy = self,
            Partition = transaction.Home.Group.Partition,
            Payload = fits ? items.Span : LimitErrors.AppliedReplyTooLong.Span,
        });
    }

    private void Send(Transaction transaction, in Reply reply)
    {
        if (TryClose(transaction))
        {
            transaction.Request.Session.Reply(DecisionMessages.AddReceivers(transaction, reply, publisher));
        }
    }
}
