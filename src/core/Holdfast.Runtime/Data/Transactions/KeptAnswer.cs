using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// The answer that a decision stores for retries, next to the home's own results. Slots may move before a retry, which is then split
/// differently or not at all. So from level 19 on, an answer is complete without the split. A client can reuse a token or a session number
/// for another request, so the bytes that are read as an answer can be any stored result, such as an old value.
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

    /// <summary>The refusal of a request that a stored result can't belong to.</summary>
    public static Reply Mismatch => new()
    {
        Fault = FaultCode.IdempotencyMismatch,
        Outcome = Outcome.NotApplied,
        Flags = ReplyFlags.AsWhole,
        Payload = "the idempotency key or session number was already used for a different request"u8,
    };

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

    /// <summary>Joins the items of all operations; false if the answer is not valid. An empty one stands for a single partition.</summary>
    /// <param name="answer">An answer that is no whole reply, and needs no split.</param>
    /// <param name="home">The home partition's items.</param>
    /// <param name="items">The result.</param>
    public static bool TryMerge(ReadOnlyMemory<byte> answer, ReadOnlyMemory<byte> home, out ReadOnlyMemory<byte> items)
    {
        items = home;
        if (ReadEntries(answer) is not { } entries)
        {
            return answer.IsEmpty;
        }

        foreach (ref ReadOnlyMemory<byte> entry in entries.AsSpan())
        {
            if (entry.IsEmpty && !SpreadBatch.TryTakeItem(ref home, out entry))
            {
                return false;
            }
        }

        items = ItemJoin.Of(entries);
        return true;
    }

    /// <summary>The index in the whole batch of one of the home partition's operations; null if the answer doesn't have it.</summary>
    public static int? IndexInBatch(ReadOnlyMemory<byte> answer, long homeIndex)
    {
        ReadOnlyMemory<byte>[] entries = ReadEntries(answer) ?? [];
        for (int index = 0; index < entries.Length; index++)
        {
            if (entries[index].IsEmpty && homeIndex-- == 0)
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
            return TryMerge(answer, home.Payload.ToArray(), out ReadOnlyMemory<byte> items)
                ? home with { Payload = items.Span }
                : Mismatch with { ServedBy = home.ServedBy, Partition = home.Partition };
        }
        else if (home.Outcome == Outcome.NotApplied)
        {
            home.Number = IndexInBatch(answer, home.Number) ?? -1;
        }

        return home;
    }

    // The item of each operation, which is empty for those of the home partition. Null if the answer is no such list.
    private static ReadOnlyMemory<byte>[]? ReadEntries(ReadOnlyMemory<byte> answer)
    {
        if (answer.Span is not [OperationsMark, ..])
        {
            return null;
        }

        List<ReadOnlyMemory<byte>> entries = [];
        for (ReadOnlyMemory<byte> rest = answer[1..]; !rest.IsEmpty;)
        {
            bool isAtHome = rest.Span[0] == AtHome;
            rest = rest[1..];
            ReadOnlyMemory<byte> item = default;
            if (!isAtHome && !SpreadBatch.TryTakeItem(ref rest, out item))
            {
                return null;
            }

            entries.Add(item);
        }

        return [.. entries];
    }
}
