using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Legacy;

/// <summary>
/// SWAPDB below <see cref="FeatureLevels.Listings"/>: the keys of both databases are listed, then all get their new names as one change.
/// A key that is created in between stays where it is.
/// </summary>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
/// <param name="plan">Collects the keys.</param>
/// <param name="partitions">How many partitions there are.</param>
/// <param name="transaction">The batch of the transaction that contains the command. The renames are added to it instead of sent.</param>
internal sealed class DatabaseSwap(SwapPlan plan, int partitions, BatchBuilder? transaction = null) : GatheredReply
{
    /// <summary>A name that exists in both databases takes three operations of a batch.</summary>
    private const int MaxKeys = Limits.MaxSmallBatchOperations / 3;

    private int ChangePart => 2 * partitions;

    private ReadOnlySpan<byte> EarlierOperations => transaction is null ? default : transaction.ToRequest(key: default).Value;

    /// <summary>Requests the first keys of both databases. Nothing is outstanding if a flush has emptied both.</summary>
    public void Start(RespSession session)
    {
        for (int side = 0; side < 2; side++)
        {
            int listed = IsFlushed(plan.DatabaseOf(side)) ? 0 : partitions;
            for (int partition = 0; partition < listed; partition++)
            {
                List(session, (2 * partition) + side, after: default);
            }
        }

        if (Outstanding == 0)
        {
            Change(session);
        }
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (part == ChangePart)
        {
            return true;
        }

        ReadOnlySpan<byte> last = plan.AddPage(part % 2, reply.Payload);
        if (plan.Count > MaxKeys)
        {
            Fail(SwapPlan.TooManyKeys(MaxKeys));
        }
        else if (plan.Bytes > Limits.MaxSmallBatchBytes)
        {
            Fail($"ERR {LimitErrors.ChangesTooLarge(Limits.MaxSmallBatchOperations, Limits.MaxSmallBatchBytes)}");
        }
        else if ((reply.Flags & ReplyFlags.More) != ReplyFlags.None)
        {
            List(session, part, last);
        }
        else if (Outstanding == 0 && !Failed)
        {
            Change(session);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();

    private void List(RespSession session, int part, ReadOnlySpan<byte> after)
    {
        ReadOnlySpan<byte> prefix = KeyDatabase.Prefix(plan.DatabaseOf(part % 2));
        scoped var listing = new Request { Operation = Operation.List, Flags = RequestFlags.KeysOnly, Key = prefix };
        listing.Value = KeyRange.EndOfPrefix(prefix);
        (listing.Partition, listing.Id) = (new PartitionId((uint)(part / 2)), RequestId.Of(Number, part));
        if (!after.IsEmpty)
        {
            listing.Key = after;
            listing.Flags |= RequestFlags.AfterStart;
        }

        Outstanding++;
        session.Send(listing);
    }

    private void Change(RespSession session)
    {
        AddWrittenKeys();
        BatchBuilder batch = transaction ?? new();
        byte[] key = [];
        foreach ((byte[] from, byte[] to) in plan.Renames())
        {
            // In a sequential batch, the rename of an absent key does nothing.
            batch.Add(new Request { Operation = Operation.Rename, Key = from, Value = to });
            key = from;
        }

        if (transaction is null && batch.Count > 0)
        {
            Request change = batch.ToRequest(key, sequential: true);
            change.Id = RequestId.Of(Number, ChangePart);
            change.Flags |= RequestFlags.WithoutRevisions;
            Outstanding++;
            session.Send(change);
        }
    }

    private bool IsFlushed(int database)
    {
        ReadOnlySpan<byte> rest = EarlierOperations;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            if (operation.Operation == Operation.Flush && (operation.Argument == 0 || operation.Argument == database + 1))
            {
                return true;
            }
        }

        return false;
    }

    // Adds the keys that the transaction's earlier operations may create.
    private void AddWrittenKeys()
    {
        ReadOnlySpan<byte> rest = EarlierOperations;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            if (operation.Operation == Operation.Call && CallBody.TryRead(operation.Value, out CallBody call))
            {
                ArgumentReader arguments = call.Arguments;
                for (int i = 0; i < call.KeyCount; i++)
                {
                    AddWritten(arguments.Next());
                }
            }
            else if (operation.Row() is { IsWrite: true, HasKey: true } && operation.Operation != Operation.Delete)
            {
                AddWritten(operation.Operation is Operation.Copy or Operation.Rename ? operation.Value : operation.Key);
            }
        }
    }

    private void AddWritten(ReadOnlySpan<byte> key)
    {
        if (!key.StartsWith(SwapPlan.Aside))
        {
            plan.Add(side: 0, key);
            plan.Add(side: 1, key);
        }
    }
}
