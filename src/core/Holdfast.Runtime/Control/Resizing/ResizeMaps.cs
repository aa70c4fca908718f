using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>The changes that a resize makes to the cluster map (docs/adr/0085).</summary>
internal static class ResizeMaps
{
    /// <summary>The map that starts a resize. It has the missing partitions, which are idle, and a new plan for all replicas.</summary>
    public static ClusterMap Begin(ClusterMap map, Formation formation, int partitions, long maxSlotBytes, long clusterMs)
    {
        ClusterMap next = ClusterMaps.After(map, formation);
        SlotLayout layout = ClusterMaps.LayoutOf(map);
        next.Layout = ByteString.CopyFrom(layout.WithPartitions(Math.Max(partitions, layout.Partitions)).ToBytes());
        next.SplitAtMs = 0;
        next.Resize = new ResizeRecord
        {
            Id = next.Version,
            From = (uint)layout.Owners.Count,
            To = (uint)partitions,
            MaxSlotBytes = maxSlotBytes,
            FormerCounts = { map.Resize?.FormerCounts.Union([map.Resize.To]) ?? [] },
        };

        PlacementRecord record = PlacementRecords.Of(map, formation).Resized(partitions);
        next.Partitions.Add(record.Placement.Skip(map.Partitions.Count)
            .Select(static founders => new PartitionPlacement { Founders = { founders.Select(static replica => replica.Value) } }));
        PlacementRecords.Write(record, next);
        OperationLog.CallOff(next, PlacementChangeKind.Resize, clusterMs);
        OperationLog.Begin(next, PlacementChangeKind.Resize, node: null, clusterMs);
        return next;
    }

    /// <summary>The map that announces a move.</summary>
    public static ClusterMap Announce(ResizePlan plan, Formation formation, SlotRange slots, PartitionId target)
    {
        ClusterMap next = ClusterMaps.After(plan.Map, formation);
        next.Layout = ByteString.CopyFrom(plan.Layout.WithMove(slots, target).ToBytes());
        return next;
    }

    /// <summary>The map that ends the move in progress.</summary>
    public static ClusterMap End(ResizePlan plan, Formation formation, HandOverResult result, long clusterMs)
    {
        ClusterMap next = ClusterMaps.After(plan.Map, formation);
        next.Layout = ByteString.CopyFrom(plan.Layout.AfterMove(result.Slots).ToBytes());
        next.Resize.MovedSlots += (uint)result.Slots;
        if (result is { Slots: 0, Bytes: > 0 } && IsWanted(plan.Layout.Move!.Value, (int)next.Resize.To))
        {
            next.Resize.Heavy.Add(new HeavySlot { Slot = plan.Layout.Move.Value.Slots.First.Value, Bytes = result.Bytes });
        }

        OperationLog.GoOn(next, clusterMs);
        return next;
    }

    /// <summary>Sets the layout after a quorum loss. The resize continues from there, even if its record was lost.</summary>
    public static void Recover(ClusterMap next, SlotLayout layout)
    {
        next.Layout = ByteString.CopyFrom(layout.ToBytes());
        next.Resize ??= new ResizeRecord
        {
            Id = next.Version,
            From = (uint)layout.Owners.Count,
            To = (uint)layout.Partitions,
        };
        next.Resize.Heavy.Clear();
    }

    /// <summary>False if a newer resize leaves the move's first slot with its source anyway.</summary>
    private static bool IsWanted(SlotMove move, int partitions) => new SlotLayout(partitions).PartitionOf(move.Slots.First) != move.Source;
}
