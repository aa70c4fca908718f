using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// Consistent hashing: each node has several points on a ring (virtual nodes), each partition has one, and prefers the nodes in the
/// order in which they follow it. So a node that comes or goes changes the preferences of few partitions, and its work is spread over
/// all others. Nodes are numbered from 0 here.
/// </summary>
internal sealed class HashRing
{
    private const int PointsPerNode = 32;
    private const int MaxPoints = 1024;

    private readonly int[] _owners;
    private readonly int[] _starts;
    private readonly int[][] _places;

    /// <summary>A ring of these nodes, on which a heavier node has more points, for so many partitions.</summary>
    public HashRing(IReadOnlyList<PlacementNode> nodes, int partitions)
    {
        long weight = nodes.Sum(node => (long)node.Weight);
        var points = new List<ulong>();
        var owners = new List<int>();
        for (int node = 0; node < nodes.Count; node++)
        {
            var random = new SeededRandom(nodes[node].Id.Value);
            long count = Math.Clamp((long)PointsPerNode * nodes[node].Weight * nodes.Count / weight, 1, MaxPoints);
            for (long point = 0; point < count; point++)
            {
                points.Add(random.NextUInt64());
                owners.Add(node);
            }
        }

        ulong[] sorted = [.. points];
        _owners = [.. owners];
        Array.Sort(sorted, _owners);
        _starts = [.. Enumerable.Range(0, partitions).Select(partition => PositionOf(partition, sorted))];
        ILookup<int, int> places = Enumerable.Range(0, _owners.Length).ToLookup(place => _owners[place]);
        _places = [.. Enumerable.Range(0, nodes.Count).Select(node => places[node].ToArray())];
    }

    /// <summary>The first node after a partition's point that is accepted; -1 when none is.</summary>
    public int FirstAfter(int partition, Predicate<int> accepts)
    {
        int start = _starts[partition];
        for (int step = 0; step < _owners.Length; step++)
        {
            int node = _owners[(start + step) % _owners.Length];
            if (accepts(node))
            {
                return node;
            }
        }

        return -1;
    }

    /// <summary>How many points lie between a partition's point and the next one of a node.</summary>
    public int Distance(int partition, int node)
    {
        int[] places = _places[node];
        int next = Array.BinarySearch(places, _starts[partition]);
        next = next >= 0 ? next : ~next;
        return next < places.Length ? places[next] - _starts[partition] : places[0] + _owners.Length - _starts[partition];
    }

    // Complemented, so that a partition and a node of the same number don't share a point.
    private static int PositionOf(int partition, ulong[] points)
    {
        int found = Array.BinarySearch(points, new SeededRandom(~(ulong)partition).NextUInt64());
        return found >= 0 ? found : ~found;
    }
}
