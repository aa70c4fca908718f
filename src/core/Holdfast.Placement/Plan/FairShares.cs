namespace Holdfast.Placement;

/// <summary>
/// Divides all replicas among the nodes by weight, as far as the rules for single partitions let it: a node holds a partition once,
/// and a zone holds it <c>perZone</c> times at most. What a small zone or a heavy node can't take falls to the others.
/// </summary>
internal static class FairShares
{
    /// <summary>The share of each node.</summary>
    /// <param name="weights">The weight of each node.</param>
    /// <param name="zones">The nodes of each zone.</param>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="copies">The replicas of a partition: no more than the zones can take.</param>
    /// <param name="perZone">The most replicas of a partition in a zone.</param>
    public static FairShare[] Of(int[] weights, IReadOnlyList<int[]> zones, int partitions, int copies, int perZone)
    {
        var shares = new FairShare[weights.Length];
        Divide(shares, weights, zones, (long)partitions * copies, partitions, (long)partitions * perZone);
        return shares;
    }

    // Raises one level, the replicas for each unit of weight, until all are given out. What is full at a level stays full above it.
    private static void Divide(FairShare[] shares, int[] weights, IReadOnlyList<int[]> zones, long replicas, int nodeLimit, long zoneLimit)
    {
        var open = new List<int[]>(zones);
        var full = new HashSet<int>();
        long level = 0, weight = 1;
        for (bool changed = true; changed;)
        {
            int[] takers = [.. open.SelectMany(zone => zone).Where(node => !full.Contains(node))];
            if (takers.Length > 0)
            {
                level = replicas - ((long)nodeLimit * open.Sum(zone => zone.Count(full.Contains)));
                weight = takers.Sum(node => (long)weights[node]);
            }

            int[][] fullZones = [.. open.Where(zone => zone.Sum(Taken) > zoneLimit * weight)];
            foreach (int[] zone in fullZones)
            {
                Divide(shares, weights, [zone], zoneLimit, nodeLimit, zoneLimit);
                open.Remove(zone);
                replicas -= zoneLimit;
            }

            int before = full.Count;
            full.UnionWith(takers.Where(node => weights[node] * level > nodeLimit * weight));
            changed = fullZones.Length > 0 || full.Count > before;
        }

        foreach (int node in open.SelectMany(zone => zone))
        {
            shares[node] = full.Contains(node) ? new(nodeLimit, 1) : new(weights[node] * level, weight);
        }

        long Taken(int node) => full.Contains(node) ? nodeLimit * weight : Math.Min(nodeLimit * weight, weights[node] * level);
    }
}
