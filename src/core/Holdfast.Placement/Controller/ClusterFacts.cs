using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>What follows from the record and from what is seen of the cluster, for one round of the controller.</summary>
internal sealed class ClusterFacts
{
    private readonly PlacementLimits _limits;
    private readonly Dictionary<NodeId, RecordedNode> _recorded;
    private readonly Dictionary<NodeId, ObservedNode> _observed;
    private readonly Dictionary<NodeId, PlacementNode> _nodes;

    /// <summary>The facts of a round.</summary>
    public ClusterFacts(PlacementRecord record, ObservedCluster cluster, PlacementLimits limits)
    {
        _limits = limits;
        _recorded = record.Nodes.ToDictionary(node => node.Node.Id);
        _observed = cluster.Nodes.ToDictionary(node => node.Node);
        var dead = record.Wish.Nodes.Where(node => node.Dead).Select(node => node.Id).ToHashSet();
        Nodes = [.. record.Nodes.Select(node => node.Node with { Dead = IsDead(node.Node.Id, dead.Contains(node.Node.Id)) })];
        _nodes = Nodes.ToDictionary(node => node.Id);
    }

    /// <summary>The nodes on record, with those marked that are dead.</summary>
    public IReadOnlyList<PlacementNode> Nodes { get; }

    /// <summary>A node on record, marked if it is dead; null for one that isn't on record.</summary>
    public PlacementNode? Find(NodeId node) => _nodes.GetValueOrDefault(node);

    /// <summary>Whether a node answers.</summary>
    public bool IsLive(NodeId node) =>
        _observed.GetValueOrDefault(node) is { Heard: true } seen && seen.SilentMillis < _limits.SilentMillis;

    /// <summary>How long a node has been silent.</summary>
    public long SilentMillis(NodeId node) => _observed.GetValueOrDefault(node)?.SilentMillis ?? 0;

    /// <summary>Whether a replica can still be there: its node is on record, and didn't lose its disk since.</summary>
    public bool Exists(ReplicaId replica) =>
        _recorded.GetValueOrDefault(replica.Node) is { } node && replica.Generation >= node.FirstGeneration;

    /// <summary>Whether a replica is there and its node answers.</summary>
    public bool Answers(ReplicaId replica) => Exists(replica) && IsLive(replica.Node);

    /// <summary>The replicas that a partition shouldn't have, the least useful first: lost ones, silent ones, leaving ones.</summary>
    public ReplicaId[] Surplus(IReadOnlyList<ReplicaId> replicas, IReadOnlyList<NodeId> wish) =>
        [.. replicas
            .Where(replica => !Exists(replica) || !wish.Contains(replica.Node))
            .OrderBy(Exists).ThenBy(Answers).ThenBy(replica => Find(replica.Node) is { Leaving: false }).ThenBy(replica => replica)];

    // A new controller knows of no silence before its start. So who was dead stays so until it is heard.
    private bool IsDead(NodeId node, bool wasDead) => wasDead ? !IsLive(node) : SilentMillis(node) >= _limits.DeadMillis;
}
