using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>Estimates whether a planned placement fits the nodes' memory. A cache gets no exception, because it would lose keys.</summary>
internal static class MemoryFit
{
    /// <summary>Describes a node that would grow beyond its limit; null if all fit. A full node may keep as much as it has.</summary>
    /// <param name="view">The cluster as it is.</param>
    /// <param name="bytesAfter">The planned size of each partition.</param>
    /// <param name="nodesOf">The planned nodes of a partition.</param>
    public static string? FindFullNode(ClusterView view, IEnumerable<double> bytesAfter, Func<int, IEnumerable<uint>> nodesOf)
    {
        NodeView[] measured = [.. view.Nodes.Where(static node => node.State is NodeState.Up or NodeState.Draining)];
        long BytesOn(NodeView node) =>
            view.Partitions.Where(partition => partition.Replicas.Any(replica => replica.Node == node.Id)).Sum(static held => held.Bytes);

        // A partition's size counts only keys and values, and memory also holds the structures around them.
        double overhead = Math.Max(1, (double)measured.Sum(static node => node.MemoryBytes) / Math.Max(1, measured.Sum(BytesOn)));
        foreach (NodeView node in view.Nodes.Where(static node => node.MaxMemoryBytes > 0))
        {
            double bytes = bytesAfter.Where((_, partition) => nodesOf(partition).Contains(node.Id)).Sum();
            long needed = node.MemoryBytes + (long)((bytes - BytesOn(node)) * overhead);
            if (bytes >= BytesOn(node) + 1 && needed > node.MaxMemoryBytes)
            {
                return string.Create(
                    CultureInfo.InvariantCulture,
                    $"node {node.Id} would need about {needed} bytes of memory, but its --max-memory is {node.MaxMemoryBytes}");
            }
        }

        return null;
    }
}
