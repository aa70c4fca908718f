using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime;

/// <summary>The engine's own routing table, for front ends on its thread.</summary>
internal sealed class LiveRoutes(NodeId self, RoutingTable table, Func<long> nowMicros, EngineIndex seat = default) : IRouteMap
{
    private const long LatelyMicros = 3_600_000_000;

    /// <inheritdoc/>
    public NodeId Self => self;

    private SlotLayout Layout => table.Layout ?? throw Invariant.Unreachable("routes are asked for once the partitions are known");

    /// <inheritdoc/>
    public int SlotOf(ReadOnlySpan<byte> key) => SlotHash.Of(key, table.PartitionBy).Value;

    /// <inheritdoc/>
    public PartitionId PartitionOf(int slot) => Layout.PartitionOf(new Slot((ushort)slot));

    /// <inheritdoc/>
    public int EngineOf(PartitionId partition) => seat.EngineOf(partition.Group, table.FirstLayout!.Partitions);

    /// <inheritdoc/>
    public NodeId? LeaderOf(PartitionId partition) => table.LeaderOf(partition);

    /// <inheritdoc/>
    public bool HasLedLately(PartitionId partition) =>
        table.FactsOf(partition) is { } replica
            ? replica.IsLeader || replica.LedUntilMicros is not { } until || nowMicros() - until < LatelyMicros
            : table.HeldUntil(partition) is { } left && nowMicros() - left < LatelyMicros;

    /// <inheritdoc/>
    public bool HasReplica(PartitionId partition) => table.HasReplica(partition);
}
