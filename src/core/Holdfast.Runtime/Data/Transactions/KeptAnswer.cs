using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// What a decision stores for retries, next to the home partition's own results. Slots may move before a retry, which is then split
/// differently or not at all. So from level 19 on, an answer is complete without the split.
/// </summary>
internal static class KeptAnswer
{
    /// <summary>The first byte, below level 19, of the other partitions' results in the order of the parts.</summary>
    private const byte PartsMark = 0;

    /// <summary>The first byte of a whole reply.</summary>
    private const byte ReplyMark = 1;

    /// <summary>The first byte of one entry per operation: <see cref="AtHome"/>, or <see cref="Elsewhere"/> and its item.</summary>
    private const byte OperationsMark = 2;

    private const byte AtHome = 0;
    private const byte Elsewhere = 1;

    /// <summary>Writes a transaction's answer; nothing if it needs none.</summary>
    public static void Write(Transaction transaction, IBufferWriter<byte> output)
    {
        if (!transaction.Failure.IsEmpty || (transaction.IsKept && transaction.HasComputedReply))
        {
            output.Write([ReplyMark]);
            output.Write((transaction.Failure.IsEmpty ? transaction.Computed : transaction.Failure).Span);
        }
        else if (transaction.IsKept && transaction.Home.Machine.State.FeatureLevel < FeatureLevels.Resizing)
        {
            output.Write([PartsMark]);
            transaction.Batch.WriteAnswer(transaction.Id, output);
        }
        else if (transaction.IsKept)
        {
            output.Write([OperationsMark]);
            foreach (ReadOnlyMemory<byte> item in transaction.Batch.PlaceOtherItems(transaction.Id))
            {
                output.Write([item.IsEmpty ? AtHome : Elsewhere]);
                output.Append(item.Span);
            }
        }
    }

    /// <summary>Reads an answer that is a whole reply.</summary>
    public static bool TryReadReply(ReadOnlySpan<byte> answer, out Reply reply)
    {
        reply = default;
        return answer is [ReplyMark, ..] && Reply.TryRead(answer[1..], out reply, out _) == OperationStatus.Done;
    }

    /// <summary>Whether an answer can only be read with the split of its first attempt.</summary>
    public static bool NeedsSplit(ReadOnlySpan<byte> answer) => answer is [PartsMark, ..];

    /// <summary>The items of all operations. Without an answer, the first attempt ran in one partition.</summary>
    /// <param name="answer">An answer that is no whole reply, and needs no split.</param>
    /// <param name="home">The home partition's items.</param>
    public static ReadOnlyMemory<byte> Merge(ReadOnlyMemory<byte> answer, ReadOnlyMemory<byte> home)
    {
        if (answer.IsEmpty)
        {
            return home;
        }

        List<ReadOnlyMemory<byte>> items = [];
        for (ReadOnlyMemory<byte> rest = answer[1..]; !rest.IsEmpty;)
        {
            items.Add(TakeEntry(ref rest) ?? SpreadBatch.TakeItem(ref home));
        }

        return new ItemJoin([.. items]).Finish();
    }

    /// <summary>The index in the whole batch of one of the home partition's operations; null if the answer doesn't have it.</summary>
    public static int? IndexInBatch(ReadOnlyMemory<byte> answer, long homeIndex)
    {
        ReadOnlyMemory<byte> rest = answer.Span is [OperationsMark, ..] ? answer[1..] : default;
        for (int index = 0; !rest.IsEmpty; index++)
        {
            if (TakeEntry(ref rest) is null && homeIndex-- == 0)
            {
                return index;
            }
        }

        return null;
    }

    /// <summary>The reply to a batch in one partition whose first attempt was a transaction.</summary>
    /// <param name="home">The reply from the stored results of the home partition.</param>
    /// <param name="answer">The answer that was stored with them.</param>
    public static Reply Complete(Reply home, byte[] answer)
    {
        if (TryReadReply(answer, out Reply whole))
        {
            return whole with { ServedBy = home.ServedBy };
        }

        if (NeedsSplit(answer))
        {
            (home.Fault, home.Outcome, home.Number) = (FaultCode.Timeout, Outcome.Unknown, -1);
            home.Payload = "the batch is a retry, and its stored result is from before an upgrade and a resize"u8;
        }
        else if (home.Fault == FaultCode.None)
        {
            home.Payload = Merge(answer, home.Payload.ToArray()).Span;
        }
        else if (home.Outcome == Outcome.NotApplied)
        {
            home.Number = IndexInBatch(answer, home.Number) ?? -1;
        }

        return home;
    }

    // Null for an operation of the home partition.
    private static ReadOnlyMemory<byte>? TakeEntry(ref ReadOnlyMemory<byte> entries)
    {
        bool isAtHome = entries.Span[0] == AtHome;
        entries = entries[1..];
        return isAtHome ? default(ReadOnlyMemory<byte>?) : SpreadBatch.TakeItem(ref entries);
    }
}
