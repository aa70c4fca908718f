using System.Buffers;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Chooses the strategy of a batch (docs/adr/0073). Any other request on a key is direct, and a script is computed.</summary>
internal static class StrategyClassifier
{
    /// <summary>The strategy of a batch; null if the batch is invalid.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="table">The partitions.</param>
    /// <param name="reads">Splits a batch that only reads.</param>
    /// <param name="read">For <see cref="RequestStrategy.Read"/>, the batch split by partition.</param>
    public static RequestStrategy? Classify(in Request batch, RoutingTable table, ReadOnlyTransactions reads, out SpreadRead? read)
    {
        read = null;
        if (table.Layout is not { } ranges
            || RequestCheck.Refuse(batch, ranges, table.PartitionBy, table.MaxValueBytes, out bool isSpread) is not null)
        {
            return null;
        }

        if (isSpread && BatchCheck.OnlyReads(batch))
        {
            // Splitting fails for data flow, so the keys need not be hashed once more to look for it.
            read = reads.TrySplit(batch, ranges);
            return read is null ? RequestStrategy.Computed : RequestStrategy.Read;
        }

        return !isSpread ? RequestStrategy.Direct
            : HasDataFlow(batch.Value, ranges, table.PartitionBy) ? RequestStrategy.Computed
            : RequestStrategy.Independent;
    }

    // Whether a single operation needs several partitions. A snapshot doesn't, because each partition takes its own.
    private static bool HasDataFlow(ReadOnlySpan<byte> rest, SlotLayout ranges, PartitionBy partitionBy)
    {
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (operation.Operation is Operation.Call or Operation.Query or Operation.Copy or Operation.Rename or Operation.Flush
                && KeysPlace.Of(operation, ranges, partitionBy) is null)
            {
                return true;
            }
        }

        return false;
    }
}
