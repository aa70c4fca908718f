using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime;

/// <summary>The engine's own routing table, for front ends on its thread.</summary>
internal sealed class LiveRoutes(NodeId self, RoutingTable table, Func<long> nowMicros, EngineIndex seat = default) : IRouteMap
{
    private const long LatelyMicros = 3_600_000_000;
    private const long JustMicros = 30_000_000;

    // For each partition that has gained slots, until when this node led the partitions that they came from.
    private readonly Dictionary<(PartitionId Partition, bool CountsStart), long> _inherited = [];

    /// <inheritdoc/>
    public NodeId Self => self;

    private SlotLayout Layout => table.Layout ?? throw Invariant.Unreachable("routes are used after the partitions are known");

    /// <inheritdoc/>
    public int SlotOf(ReadOnlySpan<byte> key) => SlotHash.Of(key, table.PartitionBy).Value;

    /// <inheritdoc/>
    public PartitionId PartitionOf(int slot) => Layout.PartitionOf(new Slot((ushort)slot));

    /// <inheritdoc/>
    public int EngineOf(PartitionId partition) => seat.EngineOf(partition.Group, table.FirstLayout!.Partitions);

    /// <inheritdoc/>
    public NodeId? LeaderOf(PartitionId partition) => table.LeaderOf(partition);

    /// <inheritdoc/>
    public bool HasLedLately(PartitionId partition) => nowMicros() - LedUntil(partition, countsStart: true) < LatelyMicros;

    /// <inheritdoc/>
    public bool HasJustLed(PartitionId partition) => nowMicros() - LedUntil(partition, countsStart: false) < JustMicros;

    /// <inheritdoc/>
    public bool HasReplica(PartitionId partition) => table.HasReplica(partition);

    /// <summary>Remembers where the slots that this node has led are in the next layout.</summary>
    public void Follow(SlotLayout next)
    {
        SlotLayout last = Layout;
        HashSet<(PartitionId From, PartitionId To)> moves = [];

        // A slot's owners differ from those of the slot before it only where a run of either layout starts.
        moves.UnionWith(last.Runs.Concat(next.Runs).Select(run => (last.PartitionOf(run.Slots.First), next.PartitionOf(run.Slots.First))));
        foreach ((PartitionId from, PartitionId to) in moves.Where(static move => move.From != move.To))
        {
            Inherit(from, to, countsStart: true);
            Inherit(from, to, countsStart: false);
        }
    }

    private void Inherit(PartitionId from, PartitionId to, bool countsStart)
    {
        if (LedUntil(from, countsStart) is { } until)
        {
            _inherited[(to, countsStart)] = Math.Max(until, _inherited.GetValueOrDefault((to, countsStart), until));
        }
    }

    // The last moment at which this node may have led one of a partition's slots; null if it never has. The start of a replica can
    // count as such a moment, because the process doesn't know what came before.
    private long? LedUntil(PartitionId partition, bool countsStart)
    {
        long? own = table.FactsOf(partition) is not { } replica ? table.HeldUntil(partition)
            : replica.IsLeader ? nowMicros()
            : countsStart || replica.HasLed ? replica.LedUntilMicros ?? nowMicros()
            : null;
        return _inherited.TryGetValue((partition, countsStart), out long inherited) ? Math.Max(own ?? inherited, inherited) : own;
    }
}
