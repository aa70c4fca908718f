using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>Checks an operator's request for another number of partitions, and describes its effect.</summary>
internal static class ResizeRequests
{
    /// <summary>The next map for a request.</summary>
    /// <param name="change">The request.</param>
    /// <param name="map">The newest map.</param>
    /// <param name="proposed">The map that was last proposed for this request, if any.</param>
    /// <param name="formation">The cluster's formation.</param>
    /// <param name="view">The cluster as this node sees it.</param>
    /// <param name="clusterMs">The cluster's time.</param>
    public static WishResult Apply(
        PlacementChange change, ClusterMap map, ClusterMap? proposed, Formation formation, ClusterView view, long clusterMs)
    {
        if (change is { IsAuto: true, Partitions: not null })
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the number of partitions can't be both automatic and given");
        }

        int? wanted = change.IsAuto ? AutoPartitions.SuitedCount(map, formation) : change.Partitions;
        if (wanted is not (>= 1 and <= SlotLayout.MaxPartitions and int partitions))
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the number of partitions must be from 1 to {SlotLayout.MaxPartitions}");
        }

        if (change.MaxSlotBytes is < 1 or > Limits.MaxBatchBytes)
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the size limit for a slot must be from 1 to {Limits.MaxBatchBytes} bytes");
        }

        if (!(view.FeatureLevel?.Active >= FeatureLevels.Resizing))
        {
            // A proxy of an older version stops automatically at that level.
            return WishResult.Refused(
                FaultCode.BadRequest, $"a resize needs feature level {FeatureLevels.Resizing}; upgrade all nodes and proxies first");
        }

        long maxSlotBytes = change.MaxSlotBytes ?? 0;
        bool hasCount = IsRecorded(map, proposed, partitions, maxSlotBytes);
        if (hasCount && AutoPartitions.IsOn(map, formation) == change.IsAuto)
        {
            return WishResult.Done;
        }

        ClusterMap next = hasCount
            ? ClusterMaps.After(map, formation)
            : ResizeMaps.Begin(map, formation, partitions, maxSlotBytes, clusterMs);
        (next.AutoPartitions, next.SplitAtMs) = (change.IsAuto, 0);
        return !hasCount && !change.IsDryRun && FindRefusal(next, view) is { } refusal
            ? WishResult.Refused(FaultCode.BadRequest, $"{refusal}")
            : WishResult.Record(next);
    }

    /// <summary>Adds the details of a resize to the reply.</summary>
    /// <param name="operation">The reply so far.</param>
    /// <param name="map">The newest map.</param>
    /// <param name="planned">In a dry run, the map that would be recorded. Otherwise null.</param>
    /// <param name="view">The cluster as this node sees it.</param>
    public static OperationView Describe(OperationView operation, ClusterMap map, ClusterMap? planned, ClusterView view)
    {
        if (ResizePlan.Of(planned ?? map)?.Forecast(view.Partitions) is not { } plan)
        {
            (int count, SlotLimits limits) = (map.Partitions.Count, SlotLimits.Of(map));
            return operation with
            {
                Resize = new ResizeView { From = count, To = count, MaxSlotBytes = limits.MaxBytes, MaxMovableBytes = limits.MovableBytes },
            };
        }

        bool isNew = plan.Map.Resize.Id != map.Resize?.Id;
        ResizeView resize = plan.Describe(view.Partitions) with { Refusal = isNew ? FindRefusal(plan, view) : null };
        return operation with
        {
            Resize = resize,
            Done = resize.SlotsMoved,
            Total = resize.SlotsMoved + resize.SlotsLeft,
            Bytes = resize.BytesLeft,
            Error = resize.Refusal,
        };
    }

    /// <summary>Why the resize in a map must not start; null if it may.</summary>
    public static string? FindRefusal(ClusterMap next, ClusterView view) =>
        FindRefusal(new ResizePlan(next).Forecast(view.Partitions), view);

    private static string? FindRefusal(ResizePlan plan, ClusterView view) => FindMissingQuorum(plan, view) ?? FindFullNode(plan, view);

    /// <summary>The same request after the end of a resize tries the heavy slots again, which may have shrunk.</summary>
    private static bool IsRecorded(ClusterMap map, ClusterMap? proposed, int partitions, long maxSlotBytes)
    {
        if (ResizePlan.Of(map) is not { } plan)
        {
            return partitions == map.Partitions.Count;
        }

        ResizeRecord resize = map.Resize;
        bool isSameLimit = resize.MaxSlotBytes == maxSlotBytes;
        return resize.To == partitions
            && (plan.SlotsLeft > 0 ? isSameLimit : resize.Heavy.Count == 0 || (isSameLimit && proposed?.Resize?.Id <= resize.Id));
    }

    /// <summary>Flushes and exports need every partition, so even an idle one without a quorum would stop them.</summary>
    private static string? FindMissingQuorum(ResizePlan plan, ClusterView view)
    {
        bool IsDown(uint id) => view.Nodes.Any(node => node.Id == id && node.State == NodeState.Down);
        return plan.Map.Wish.Partitions.Skip(view.Partitions.Count).Any(added => 2 * added.Nodes.Count(IsDown) >= added.Nodes.Count)
            ? "a new partition would have no quorum, because too many nodes are down; start them, or remove them"
            : null;
    }

    private static string? FindFullNode(ResizePlan plan, ClusterView view) =>
        MemoryFit.FindFullNode(view, plan.BytesAfter(view.Partitions), partition => plan.Map.Wish.Partitions[partition].Nodes) is { } full
            ? $"with {Plural.Of((int)plan.Map.Resize.To, "partition")}, {full}; raise it, delete keys, or choose more partitions"
            : null;
}
