using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Plan;

/// <summary>The rules that each plan keeps, worked out here in another way than the planner does.</summary>
internal static class PlannerChecks
{
    /// <summary>Fails unless a plan for these nodes keeps all rules.</summary>
    public static void AssertSound(IReadOnlyList<PlacementNode> nodes, IReadOnlyList<IReadOnlyList<NodeId>> plan, int copies)
    {
        PlacementNode[] staying = [.. nodes.Where(node => !node.Leaving)];
        var byId = staying.ToDictionary(node => node.Id);
        int perZone = PerZone(staying, copies);
        foreach (IReadOnlyList<NodeId> replicas in plan)
        {
            Assert.Equal(copies, replicas.Count);
            Assert.Equal(copies, replicas.Distinct().Count());
            Assert.All(replicas, node => Assert.True(byId.ContainsKey(node), $"{node} leaves or is unknown, and is a target"));
            int crowd = replicas.GroupBy(node => ZoneOf(byId[node])).Max(zone => zone.Count());
            Assert.True(crowd <= perZone, $"{crowd} of {copies} replicas are in one zone, {perZone} would do");
        }

        Dictionary<NodeId, double> shares = Shares(staying, plan.Count, copies, perZone);
        var loads = plan.SelectMany(replicas => replicas).CountBy(node => node).ToDictionary();
        var leads = plan.CountBy(replicas => replicas[0]).ToDictionary();
        foreach (PlacementNode node in staying)
        {
            int load = loads.GetValueOrDefault(node.Id);
            double share = shares[node.Id];
            Assert.True(load <= Math.Ceiling((1.15 * share) - 1e-6), $"node {node} holds {load}, its share is {share}");
            Assert.True(load >= Math.Floor((share / 1.15) + 1e-6), $"node {node} holds {load} only, its share is {share}");
            int lead = leads.GetValueOrDefault(node.Id);
            bool even = lead > (Math.Min(load, share) / copies) - 1 && lead < (Math.Max(load, share) / copies) + 1;
            Assert.True(even, $"node {node} leads {lead} of its {load} partitions, its share is {share}");
        }
    }

    /// <summary>Fails unless the plans are equal. Xunit compares nested lists slowly, so it only describes a difference.</summary>
    public static void AssertSame(IReadOnlyList<IReadOnlyList<NodeId>> expected, IReadOnlyList<IReadOnlyList<NodeId>> actual)
    {
        if (expected.Count != actual.Count || expected.Zip(actual).Any(pair => !pair.First.SequenceEqual(pair.Second)))
        {
            Assert.Equal(expected, actual);
        }
    }

    /// <summary>How many replicas are on nodes that didn't hold them before.</summary>
    public static int Moved(IReadOnlyList<IReadOnlyList<NodeId>> before, IReadOnlyList<IReadOnlyList<NodeId>> after) =>
        after.Zip(before, (now, then) => now.Except(then).Count()).Sum();

    private static int PerZone(PlacementNode[] nodes, int copies)
    {
        int[] sizes = [.. nodes.GroupBy(ZoneOf).Select(zone => zone.Count())];
        return Enumerable.Range(1, copies).First(most => sizes.Sum(size => Math.Min(size, most)) >= copies);
    }

    // By halving: the level at which all nodes together take all replicas.
    private static Dictionary<NodeId, double> Shares(PlacementNode[] nodes, int partitions, int copies, int perZone)
    {
        PlacementNode[][] zones = [.. nodes.GroupBy(ZoneOf).Select(zone => zone.ToArray())];
        double level = LevelAt(level => zones.Sum(zone => InZone(zone, level)), (double)partitions * copies);
        var shares = new Dictionary<NodeId, double>();
        foreach (PlacementNode[] zone in zones)
        {
            double inZone = LevelAt(level => zone.Sum(node => OfNode(node, level)), InZone(zone, level));
            foreach (PlacementNode node in zone)
            {
                shares[node.Id] = OfNode(node, inZone);
            }
        }

        return shares;

        double OfNode(PlacementNode node, double level) => Math.Min(partitions, node.Weight * level);
        double InZone(PlacementNode[] zone, double level) => Math.Min((double)partitions * perZone, zone.Sum(node => OfNode(node, level)));
    }

    private static double LevelAt(Func<double, double> taken, double wanted)
    {
        (double low, double high) = (0, SlotLayout.MaxPartitions + 1);
        for (int i = 0; i < 80; i++)
        {
            double middle = (low + high) / 2;
            (low, high) = taken(middle) < wanted ? (middle, high) : (low, middle);
        }

        return high;
    }

    private static string ZoneOf(PlacementNode node) => node.Zone ?? $"only {node.Id}";
}
