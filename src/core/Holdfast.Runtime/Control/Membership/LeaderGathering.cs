using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Decides, on the leader of group 0, whether partition leaders are gathered on one node or spread over all (docs/adr/0058). The
/// decision is recorded in the map, and each leader hands over accordingly.
/// </summary>
internal sealed class LeaderGathering(LoadHistory loads, Predicate<NodeId> isUp)
{
    private readonly LeaderPolicy _policy = new();
    private (uint Mode, NodeId? GatheredAt) _sampled;

    /// <summary>The node that the clients use, as of the last <see cref="Decide"/>; null if the leaders follow none.</summary>
    public NodeId? Followed { get; private set; }

    /// <summary>The mode that a map records. One of a newer version counts as automatic.</summary>
    public static LeaderMode ModeOf(ClusterMap map) =>
        map.LeaderMode <= (uint)LeaderMode.Together ? (LeaderMode)map.LeaderMode : LeaderMode.Auto;

    /// <summary>Applies an operator's choice of mode to the next map.</summary>
    public static WishResult Pin(LeaderMode mode, ClusterMap next)
    {
        if (mode == ModeOf(next))
        {
            return WishResult.Done;
        }

        next.LeaderMode = (uint)mode;
        if (mode == LeaderMode.Spread)
        {
            next.GatherOrder.Clear();
        }

        return WishResult.Record(next);
    }

    /// <summary>Called when this node doesn't decide.</summary>
    public void Reset() => _policy.Reset();

    /// <summary>Called once a second. Returns the next map, or null if nothing changes.</summary>
    public ClusterMap? Decide(ClusterMap map, Formation formation)
    {
        NodeId? gatheredAt = map.GatherOrder.Count > 0 ? new NodeId(map.GatherOrder[0]) : null;
        if ((map.LeaderMode, gatheredAt) != _sampled)
        {
            _sampled = (map.LeaderMode, gatheredAt);
            _policy.Reset();
        }

        uint[] nodes = [.. ClusterNodes.Of(map, formation).Where(Stays).Select(static node => node.Member.Id)];
        (bool isGathered, Followed) = ModeOf(map) == LeaderMode.Auto
            ? _policy.Sample(gatheredAt, Measure(nodes), IsFullyReplicated(map, nodes))
            : new LeaderChoice(ModeOf(map) == LeaderMode.Together);
        IReadOnlyList<uint> order = isGathered && nodes.Length > 1 ? Rank(map, nodes) : [];
        if (order.SequenceEqual(map.GatherOrder))
        {
            return null;
        }

        ClusterMap next = ClusterMaps.After(map, formation);
        next.GatherOrder.Clear();
        next.GatherOrder.Add(order);
        return next;
    }

    private static bool Stays(NodeRecord node) => ClusterNodes.TakesPart(node) && node.Standing == NodeStanding.Stays;

    /// <summary>With more nodes than replicas, several nodes would still lead, and the first of them would limit the others.</summary>
    private static bool IsFullyReplicated(ClusterMap map, uint[] nodes) =>
        ActiveOf(map).All(partition => partition.Replicas.Count >= nodes.Length);

    private static IEnumerable<PartitionPlacement> ActiveOf(ClusterMap map) => map.Partitions.Take((int?)map.Resize?.To ?? int.MaxValue);

    private Dictionary<NodeId, TrafficSample> Measure(uint[] nodes) =>
        nodes.Where(node => isUp(new NodeId(node))).ToDictionary(static node => new NodeId(node), loads.TrafficOf);

    private uint[] Rank(ClusterMap map, uint[] nodes)
    {
        // While replicas move, the best order changes with each of them.
        if (map.Moves.Count > 0 && map.GatherOrder.Count > 0)
        {
            return [.. map.GatherOrder];
        }

        IReadOnlyList<NodeId>[] placement =
            [.. ActiveOf(map).Select(static partition => partition.Replicas.Select(static id => new ReplicaId(id).Node).ToArray())];
        if (ModeOf(map) == LeaderMode.Auto && !GatherOrder.IsWorthwhile(placement))
        {
            return [];
        }

        // Among equals, the followed node comes first, and then the current order holds.
        // A first order favors the node with the most clients, which saves them a hop.
        IEnumerable<NodeId> candidates = nodes
            .OrderBy(node => node != Followed?.Value)
            .ThenBy(node => (uint)map.GatherOrder.IndexOf(node))
            .ThenByDescending(node => isUp(new NodeId(node)) ? loads.RateOf(node) ?? 0 : -1)
            .Select(static node => new NodeId(node));
        return [.. GatherOrder.Of(candidates, placement).Select(static node => node.Value)];
    }
}
