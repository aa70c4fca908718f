namespace Holdfast.Placement;

/// <summary>Which nodes hold which partitions while a plan is made. Both are numbered from 0 here.</summary>
internal sealed class ReplicaTable
{
    private readonly Zones _zones;
    private readonly List<int>[] _nodes;
    private readonly List<int>[] _partitions;

    /// <summary>A table without replicas.</summary>
    public ReplicaTable(int partitions, int nodes, Zones zones)
    {
        _zones = zones;
        _nodes = [.. Enumerable.Range(0, partitions).Select(_ => new List<int>())];
        _partitions = [.. Enumerable.Range(0, nodes).Select(_ => new List<int>())];
    }

    /// <summary>The nodes that hold a partition, in the order in which they got it.</summary>
    public IReadOnlyList<int> NodesOf(int partition) => _nodes[partition];

    /// <summary>The partitions that a node holds.</summary>
    public IReadOnlyList<int> PartitionsOf(int node) => _partitions[node];

    /// <summary>How many partitions a node holds.</summary>
    public int Load(int node) => _partitions[node].Count;

    /// <summary>Whether a node may hold a partition, in place of another one that does if that is given.</summary>
    public bool Accepts(int partition, int node, int instead = -1)
    {
        int inZone = 0;
        foreach (int other in _nodes[partition])
        {
            if (other == node)
            {
                return false;
            }

            inZone += other != instead && _zones.Of(other) == _zones.Of(node) ? 1 : 0;
        }

        return inZone < _zones.PerZone;
    }

    /// <summary>Whether the partition has more replicas in the node's zone than it should.</summary>
    public bool IsCrowded(int partition, int node) =>
        _nodes[partition].Count(other => _zones.Of(other) == _zones.Of(node)) > _zones.PerZone;

    /// <summary>Gives a node a replica.</summary>
    public void Add(int partition, int node)
    {
        _nodes[partition].Add(node);
        _partitions[node].Add(partition);
    }

    /// <summary>Takes a replica from a node.</summary>
    public void Remove(int partition, int node)
    {
        _nodes[partition].Remove(node);
        _partitions[node].Remove(partition);
    }

    /// <summary>Moves a replica.</summary>
    public void Move(int partition, int from, int to)
    {
        Remove(partition, from);
        Add(partition, to);
    }
}
