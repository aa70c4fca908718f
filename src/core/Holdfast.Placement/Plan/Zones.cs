namespace Holdfast.Placement;

/// <summary>The zones of the nodes, which are numbered from 0 here. A node without a zone is one by itself.</summary>
internal sealed class Zones
{
    private readonly int[] _zoneOf;

    /// <summary>The zones of these nodes, for partitions with so many replicas.</summary>
    public Zones(IReadOnlyList<PlacementNode> nodes, int copies)
    {
        Members = [.. Enumerable.Range(0, nodes.Count)
            .GroupBy(node => (nodes[node].Zone, nodes[node].Zone is null ? node : -1))
            .Select(zone => zone.ToArray())];
        _zoneOf = new int[nodes.Count];
        for (int zone = 0; zone < Members.Count; zone++)
        {
            foreach (int node in Members[zone])
            {
                _zoneOf[node] = zone;
            }
        }

        PerZone = 1;
        while (Members.Sum(zone => Math.Min(zone.Length, PerZone)) < copies)
        {
            PerZone++;
        }
    }

    /// <summary>The nodes of each zone.</summary>
    public IReadOnlyList<int[]> Members { get; }

    /// <summary>The most replicas of a partition that a zone holds: one when there are enough zones.</summary>
    public int PerZone { get; }

    /// <summary>The number of a node's zone.</summary>
    public int Of(int node) => _zoneOf[node];
}
