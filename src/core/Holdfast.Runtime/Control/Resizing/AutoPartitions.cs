using System.Globalization;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>Applies <see cref="PartitionCount"/> to a cluster's map, and explains the result to operators.</summary>
internal static class AutoPartitions
{
    /// <summary>Whether the cluster splits automatically. Otherwise its number of partitions is pinned.</summary>
    public static bool IsOn(ClusterMap map, Formation formation) =>
        map.HasAutoPartitions ? map.AutoPartitions : formation.Settings.AutoPartitions;

    /// <summary>The number of partitions that the cluster has, or is being resized to.</summary>
    public static int CurrentCount(ClusterMap map) => (int?)map.Resize?.To ?? map.Partitions.Count;

    /// <summary>The number that suits the nodes. Draining and dead ones don't count, nor those that fail the filter.</summary>
    public static int SuitedCount(ClusterMap map, Formation formation, Predicate<NodeId>? counts = null)
    {
        int nodes = ClusterNodes.Of(map, formation).Count(node =>
            ClusterNodes.TakesPart(node) && node.Standing == NodeStanding.Stays
            && map.Wish?.Nodes.Any(planned => planned.Id == node.Member.Id && planned.IsDead) != true
            && counts?.Invoke(new NodeId(node.Member.Id)) != false);
        return PartitionCount.For(nodes, ClusterNodes.WantedReplicas(map, formation), ClusterMaps.PartitionByOf(formation.Settings));
    }

    /// <summary>Announces a planned split, or suggests a merge, which never starts automatically.</summary>
    public static IReadOnlyList<HintView> FindHints(ClusterMap map, Formation formation, IReadOnlyList<NodeView> nodes, uint level)
    {
        (int current, int suited) = (CurrentCount(map), SuitedCount(map, formation));
        if (map.SplitAtMs > 0 && suited > current)
        {
            DateTime time = DateTimeOffset.FromUnixTimeMilliseconds(map.SplitAtMs).UtcDateTime;
            return [new HintView(
                "split-planned",
                string.Create(CultureInfo.InvariantCulture, $"the cluster has grown, and splits into {suited} partitions after {time:u}"),
                "first update applications that use the .NET client of 0.4.0; to preview the split and start it now, run holdfast cluster "
                + string.Create(CultureInfo.InvariantCulture, $"update --partitions auto; to prevent it, use --partitions {current}"))];
        }

        // Nodes with several engines use more cores with more partitions. A number that was chosen knowing of auto is respected.
        bool wasChosen = !IsOn(map, formation) && (map.Resize is not null || map.FoundingLevel >= FeatureLevels.Resizing);
        return current > 1 && suited == 1 && !wasChosen && level >= FeatureLevels.Resizing
            && nodes.All(static node => node is { State: NodeState.Up, Engines: null or 1 })
            ? [new HintView(
                "merge-suggested",
                string.Create(CultureInfo.InvariantCulture, $"each node holds all data, so 1 partition would be faster than {current}"),
                "to preview the merge, run holdfast cluster update --partitions auto --dry-run")]
            : [];
    }
}
