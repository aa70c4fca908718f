using System.Buffers;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Chooses the strategy of a batch (docs/adr/0073). Any other request on a key is direct, and a script is computed.</summary>
internal static class StrategyClassifier
{
    /// <summary>The strategy of a batch; null if the batch is invalid.</summary>
    public static RequestStrategy? Classify(in Request batch, RoutingTable table)
    {
        if (table.Ranges is not { } ranges
            || RequestCheck.Refuse(batch, ranges, table.PartitionBy, table.MaxValueBytes, out bool isSpread) is not null)
        {
            return null;
        }

        return !isSpread ? RequestStrategy.Direct
            : HasDataFlow(batch.Value, ranges, table.PartitionBy) ? RequestStrategy.Computed
            : BatchCheck.OnlyReads(batch) ? RequestStrategy.Read
            : RequestStrategy.Independent;
    }

    // Whether a single operation needs several partitions. A snapshot doesn't, because each partition takes its own.
    private static bool HasDataFlow(ReadOnlySpan<byte> rest, SlotRanges ranges, PartitionBy partitionBy)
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
