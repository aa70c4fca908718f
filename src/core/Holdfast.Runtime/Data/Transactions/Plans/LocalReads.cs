using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>Runs queries on this engine's replicas as they are. The results may be stale, so they serve only as guesses.</summary>
internal sealed class LocalReads(RoutingTable table)
{
    /// <summary>The result of an encoded query; null if its key has no usable replica here.</summary>
    public StepResult? Query(byte[] encoded)
    {
        _ = Request.TryRead(encoded, out Request query, out _);
        Slot slot = SlotHash.Of(query.Key, table.PartitionBy);
        return table.LocalReplica(table.Layout!.PartitionOf(slot)) is { IsOpen: true, IsFilling: false } replica
            && replica.Machine.Slots.Contains(slot)
            ? StepResult.Of(replica.Machine.Read(query, slot))
            : null;
    }
}
