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
    private (uint Mode, LeaderState State) _sampled;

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

        (next.LeaderMode, next.SaturatedRate) = ((uint)mode, 0);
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
        var state = new LeaderState(map.GatherOrder.Count > 0, map.SaturatedRate);
        if ((map.LeaderMode, state) != _sampled)
        {
            _sampled = (map.LeaderMode, state);
            _policy.Reset();
        }

        uint[] nodes = [.. ClusterNodes.Of(map, formation).Where(Stays).Select(static node => node.Member.Id)];
        LeaderState decided = ModeOf(map) == LeaderMode.Auto
            ? _policy.Sample(state, Measure(map, nodes), IsFullyReplicated(map, nodes))
            : state with { IsGathered = ModeOf(map) == LeaderMode.Together };
        IReadOnlyList<uint> order = decided.IsGathered && nodes.Length > 1 && map.Partitions.Count > 1 ? Rank(map, nodes) : [];
        if (order.SequenceEqual(map.GatherOrder) && decided.SaturatedRate == map.SaturatedRate)
        {
            return null;
        }

        ClusterMap next = ClusterMaps.After(map, formation);
        next.GatherOrder.Clear();
        next.GatherOrder.Add(order);
        next.SaturatedRate = decided.SaturatedRate;
        return next;
    }

    private static bool Stays(NodeRecord node) => ClusterNodes.TakesPart(node) && node.Standing == NodeStanding.Stays;

    /// <summary>
    /// Whether every node applies every write anyway. With more nodes than replicas, several nodes would still lead, so most frames and
    /// forwarding would remain, and the first of those nodes would limit the others.
    /// </summary>
    private static bool IsFullyReplicated(ClusterMap map, uint[] nodes) =>
        map.Partitions.All(partition => partition.Replicas.Count >= nodes.Length);

    private TrafficSample Measure(ClusterMap map, uint[] nodes)
    {
        uint[] up = [.. nodes.Where(node => isUp(new NodeId(node)))];
        TrafficSample[] samples = [.. up.Select(loads.TrafficOf)];
        IEnumerable<uint> leading = map.GatherOrder.Count > 0 ? map.GatherOrder.Where(node => up.Contains(node)).Take(1) : up;
        return new TrafficSample(
            samples.Sum(static one => one.Total),
            samples.Sum(static one => one.Spanning),
            samples.Sum(static one => one.Writes),
            samples.Sum(static one => one.ForwardedWrites),
            leading.Select(node => loads.TrafficOf(node).CpuPercent).DefaultIfEmpty().Max());
    }

    private uint[] Rank(ClusterMap map, uint[] nodes)
    {
        // While replicas move, the best order changes with each of them.
        if (map.Moves.Count > 0 && map.GatherOrder.Count > 0)
        {
            return [.. map.GatherOrder];
        }

        IReadOnlyList<NodeId>[] placement =
            [.. map.Partitions.Select(static partition => partition.Replicas.Select(static id => new ReplicaId(id).Node).ToArray())];
        if (ModeOf(map) == LeaderMode.Auto && !GatherOrder.IsWorthwhile(placement))
        {
            return [];
        }

        // Ties keep the current order. A first order favors the node with the most clients, which saves them a hop.
        IEnumerable<NodeId> candidates = nodes
            .OrderBy(node => (uint)map.GatherOrder.IndexOf(node))
            .ThenByDescending(node => isUp(new NodeId(node)) ? loads.RateOf(node) ?? 0 : -1)
            .Select(static node => new NodeId(node));
        return [.. GatherOrder.Of(candidates, placement).Select(static node => node.Value)];
    }
}
