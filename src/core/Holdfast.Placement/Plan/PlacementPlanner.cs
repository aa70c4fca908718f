using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// Decides which nodes should hold each partition: a function of the nodes and of the placement before, the same on each machine.
/// The rules and their limits are in docs/adr/0021.
/// </summary>
public static class PlacementPlanner
{
    /// <summary>The plan for a resized cluster. The partitions that end up idle are planned apart, since they have no load.</summary>
    /// <param name="nodes">All nodes, in any order, each once.</param>
    /// <param name="replicas">The wanted number of replicas.</param>
    /// <param name="before">For each partition, the nodes that hold it or are about to.</param>
    /// <param name="active">How many of the first partitions are meant to own slots; null is all.</param>
    public static IReadOnlyList<IReadOnlyList<NodeId>> Of(
        IReadOnlyList<PlacementNode> nodes, int replicas, IReadOnlyList<IReadOnlyList<NodeId>> before, int? active) =>
        active is { } count && count < before.Count
            ? [.. Of(nodes, replicas, [.. before.Take(count)]), .. Of(nodes, replicas, [.. before.Skip(count)])]
            : Of(nodes, replicas, before);

    /// <summary>
    /// For each partition the nodes that should hold it, the preferred leader first. Leaving or dead nodes appear, last, only where the
    /// others are too few for the copies that there were.
    /// </summary>
    /// <param name="nodes">All nodes, in any order, each once.</param>
    /// <param name="replicas">The number of replicas wished for, at least one.</param>
    /// <param name="before">For each partition, of which there is one at least, the nodes that hold it or are about to.</param>
    public static IReadOnlyList<IReadOnlyList<NodeId>> Of(
        IReadOnlyList<PlacementNode> nodes, int replicas, IReadOnlyList<IReadOnlyList<NodeId>> before)
    {
        Invariant.Require(nodes.DistinctBy(node => node.Id).Count() == nodes.Count, "each node is given once");
        Invariant.Require(nodes.All(node => node.Weight is >= 1 and <= PlacementNode.MaxWeight), "a weight is 1..1000");
        PlacementNode[] staying = [.. nodes.Where(node => node.Stays).OrderBy(node => node.Id)];
        if (staying.Length == 0)
        {
            return before;
        }

        int wanted = ReplicaCount.Planned(staying.Length, replicas, before.Max(held => held.Count));
        int copies = Math.Min(wanted, staying.Length);
        var places = new Dictionary<NodeId, int>(staying.Select((node, place) => KeyValuePair.Create(node.Id, place)));
        var zones = new Zones(staying, copies);
        FairShare[] shares = FairShares.Of([.. staying.Select(node => node.Weight)], zones.Members, before.Count, copies, zones.PerZone);
        var table = new ReplicaTable(before.Count, staying.Length, zones);
        for (int partition = 0; partition < before.Count; partition++)
        {
            foreach (NodeId node in before[partition].Where(places.ContainsKey))
            {
                table.Add(partition, places[node]);
            }
        }

        new ReplicaPlan(table, new HashRing(staying, before.Count), shares, copies).Make(before.Count);
        IReadOnlyList<int>[] planned = [.. Enumerable.Range(0, before.Count).Select(table.NodesOf)];
        int[] preferred = [.. before.Select(held => held.Count > 0 ? places.GetValueOrDefault(held[0], -1) : -1)];
        IReadOnlyList<int> leaders = new LeaderPlan(planned, preferred, shares, copies).Make();

        // A live copy on a leaving node is worth more than a dead one.
        var others = nodes.Where(node => !node.Stays).ToDictionary(node => node.Id, node => node.Dead);
        return [.. before.Select((held, partition) => (IReadOnlyList<NodeId>)[
            staying[leaders[partition]].Id,
            .. planned[partition].Where(node => node != leaders[partition]).Select(node => staying[node].Id),
            .. held.Where(others.ContainsKey).OrderBy(node => others[node]).Take(wanted - copies)])];
    }
}
