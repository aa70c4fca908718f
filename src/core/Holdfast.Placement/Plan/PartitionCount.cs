using System.Numerics;
using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>The policy of <c>--partitions auto</c>. Load and size play no part: a split would slow commands on several keys.</summary>
public static class PartitionCount
{
    private const int FewestWhenSplit = 16;
    private const int PerNode = 3;

    /// <summary>The number of partitions that suits a cluster. It rises by doubling, because each split moves most of the data.</summary>
    /// <param name="nodes">The nodes that can hold data.</param>
    /// <param name="replicas">The wanted number of replicas. With no more nodes than that, each node has all data anyway.</param>
    /// <param name="partitionBy">With first-level, slots are often too large to move, so the number never changes.</param>
    public static int For(int nodes, int replicas, PartitionBy partitionBy) =>
        partitionBy == PartitionBy.FirstLevel ? FewestWhenSplit
        : nodes <= replicas ? 1
        : Math.Clamp((int)BitOperations.RoundUpToPowerOf2((uint)(PerNode * nodes)), FewestWhenSplit, SlotLayout.MaxPartitions);
}
