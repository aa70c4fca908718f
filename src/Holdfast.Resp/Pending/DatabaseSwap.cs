using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Pending;

/// <summary>SWAPDB: the keys of both databases are listed, then all get their new names as one change.</summary>
/// <param name="plan">Collects the keys.</param>
/// <param name="partitions">How many partitions there are.</param>
/// <param name="transaction">The batch of the transaction that contains the command. The renames are added to it instead of sent.</param>
internal sealed class DatabaseSwap(SwapPlan plan, int partitions, BatchBuilder? transaction = null) : GatheredReply
{
    private int ChangePart => 2 * partitions;

    private ReadOnlySpan<byte> EarlierOperations => transaction is null ? default : transaction.ToRequest(key: default).Value;

    /// <summary>Requests the first keys of both databases. Nothing is outstanding if a flush has emptied both.</summary>
    public void Start(RespSession session)
    {
        for (int side = 0; side < 2; side++)
        {
            int listed = plan.IsFlushedBy(side, EarlierOperations) ? 0 : partitions;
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
        if (plan.Error is { } error)
        {
            Fail(error);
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
        scoped Request listing = plan.ListingOf(part % 2);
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
        plan.AddWrittenKeys(EarlierOperations);
        BatchBuilder batch = transaction ?? new();
        byte[] key = plan.AddRenames(batch);
        if (transaction is null && batch.Count > 0)
        {
            Request change = batch.ToRequest(key, sequential: true);
            change.Id = RequestId.Of(Number, ChangePart);
            change.Flags |= RequestFlags.WithoutRevisions;
            Outstanding++;
            session.Send(change);
        }
    }
}
