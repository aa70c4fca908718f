using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>
/// Bounds the writes that are admitted although memory is full: moves, and scripts that add data after they have removed some. A node
/// may grow by a fixed amount from its usage at the first such write. That usage may be far above a limit that was just lowered.
/// Moves may also double a node that has the memory, so that a whole queue fits: Laravel's workers take no job until all due jobs moved.
/// </summary>
internal sealed class MemoryReserve
{
    private const int PartsOfLimit = 4;
    private const int MovedPartsOfLimit = 8;
    private const long MinBytes = 2 << 20;

    private readonly Dictionary<NodeId, (long MaxBytes, long Ceiling)> _nodes = [];
    private readonly Dictionary<NodeId, long> _capacities = [];

    /// <summary>Records a node's <see cref="EngineOptions.KeyCapacityBytes"/>.</summary>
    public void SetCapacity(NodeId node, long bytes) => _capacities[node] = bytes;

    /// <summary>Whether a node can take a write.</summary>
    /// <param name="node">A node that holds the partition.</param>
    /// <param name="growthBytes">The net growth that the write causes in the cluster; zero if it mostly moves data.</param>
    /// <param name="engines">How many engines of the cluster admit writes. Each has its own reserve, so they divide the amount.</param>
    public bool Admits(FullestNode node, long growthBytes, int engines)
    {
        if (!node.IsFull)
        {
            return true;
        }

        if (!_nodes.TryGetValue(node.Id, out (long MaxBytes, long Ceiling) known) || known.MaxBytes != node.MaxBytes)
        {
            _nodes[node.Id] = known = (node.MaxBytes, node.UsedBytes + Math.Max(MinBytes, node.MaxBytes / PartsOfLimit / engines));
        }

        if (growthBytes > 0)
        {
            return node.UsedBytes + growthBytes <= known.Ceiling;
        }

        // Moved data may come from other nodes, and is counted twice until its transaction has finished.
        long minMovedBytes = Math.Max(Limits.MaxSmallBatchBytes, node.MaxBytes / MovedPartsOfLimit);
        long doubledBytes = Math.Min((2 * node.MaxBytes) + (node.MaxBytes / PartsOfLimit), _capacities.GetValueOrDefault(node.Id));
        return node.UsedBytes <= Math.Max(known.Ceiling + minMovedBytes, doubledBytes);
    }

    /// <summary>Called when no node is full.</summary>
    public void Reset() => _nodes.Clear();
}
