using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// Gives each partition its nodes, starting from those that hold it. Replicas move only where a rule is broken: a node left, a zone
/// holds a partition too often, or a node is far from its share.
/// </summary>
internal sealed class ReplicaPlan(ReplicaTable table, HashRing ring, IReadOnlyList<FairShare> shares, int copies)
{
    private readonly List<(int Partition, int Node)> _new = [];

    /// <summary>Changes the table until it keeps all rules.</summary>
    public void Make(int partitions)
    {
        for (int partition = 0; partition < partitions; partition++)
        {
            RemoveSurplus(partition);
        }

        foreach (int node in Nodes(node => table.Load(node) > shares[node].Most).ToArray())
        {
            int surplus = table.Load(node) - shares[node].Most;
            int[] farthest = [.. table.PartitionsOf(node).OrderByDescending(partition => ring.Distance(partition, node)).Take(surplus)];
            Array.ForEach(farthest, partition => table.Remove(partition, node));
        }

        // In rounds, so that no node is filled beyond its share while others are empty.
        Fill(partitions, node => table.Load(node) < shares[node].Floor);
        Fill(partitions, node => table.Load(node) < shares[node].Ceiling);
        Fill(partitions, node => table.Load(node) < shares[node].Most);
        for (int partition = 0; partition < partitions; partition++)
        {
            while (table.NodesOf(partition).Count < copies)
            {
                AddByChain(partition);
            }
        }

        foreach (int node in Nodes(node => table.Load(node) < shares[node].Least))
        {
            while (table.Load(node) < shares[node].Floor)
            {
                if (!TakeNew(node))
                {
                    MoveTo(node);
                }
            }
        }
    }

    private long Fullness(int node) => shares[node].Fullness(table.Load(node));

    private void RemoveSurplus(int partition)
    {
        while (true)
        {
            IReadOnlyList<int> nodes = table.NodesOf(partition);
            int[] crowded = [.. nodes.Where(node => table.IsCrowded(partition, node))];
            if (crowded.Length == 0 && nodes.Count <= copies)
            {
                return;
            }

            table.Remove(partition, (crowded.Length > 0 ? crowded : nodes).MaxBy(Fullness));
        }
    }

    private void Fill(int partitions, Predicate<int> hasRoom)
    {
        int room = Enumerable.Range(0, shares.Count).Count(node => hasRoom(node));
        for (int partition = 0; partition < partitions && room > 0; partition++)
        {
            while (room > 0 && table.NodesOf(partition).Count < copies)
            {
                int node = ring.FirstAfter(partition, node => hasRoom(node) && table.Accepts(partition, node));
                if (node < 0)
                {
                    break;
                }

                table.Add(partition, node);
                _new.Add((partition, node));
                room -= hasRoom(node) ? 0 : 1;
            }
        }
    }

    private void AddByChain(int partition)
    {
        IEnumerable<Chain.Step> starts = Nodes(node => table.Accepts(partition, node)).Select(node => new Chain.Step(partition, -1, node));
        Follow(Chain.Find(shares.Count, starts, node => table.Load(node) < shares[node].Ceiling, StepsFrom));
    }

    // What this plan itself placed is not copied twice when it goes elsewhere.
    private bool TakeNew(int node)
    {
        int found = _new.FindIndex(replica =>
            table.Load(replica.Node) > shares[replica.Node].Floor
            && table.NodesOf(replica.Partition).Contains(replica.Node)
            && table.Accepts(replica.Partition, node, replica.Node));
        if (found >= 0)
        {
            table.Move(_new[found].Partition, _new[found].Node, node);
            _new[found] = (_new[found].Partition, node);
        }

        return found >= 0;
    }

    // The fullest node that can hand one over directly does so: of the partitions, the one whose point on the ring is nearest.
    private void MoveTo(int node)
    {
        int[] givers = [.. Nodes(giver => table.Load(giver) > shares[giver].Floor).OrderByDescending(Fullness)];
        foreach (int giver in givers)
        {
            int[] possible = [.. table.PartitionsOf(giver).Where(partition => table.Accepts(partition, node, giver))];
            if (possible.Length > 0)
            {
                table.Move(possible.MinBy(partition => ring.Distance(partition, node)), giver, node);
                return;
            }
        }

        Follow(Chain.Find(shares.Count, givers.Select(giver => new Chain.Step(-1, -1, giver)), end => end == node, StepsFrom));
    }

    private IEnumerable<int> Nodes(Func<int, bool> accepted) => Enumerable.Range(0, shares.Count).Where(accepted);

    private IEnumerable<Chain.Step> StepsFrom(int node) =>
        from partition in table.PartitionsOf(node)
        from next in Nodes(next => table.Accepts(partition, next, node))
        select new Chain.Step(partition, node, next);

    private void Follow(List<Chain.Step> chain)
    {
        Invariant.Require(chain.Count > 0, "shares that the zones allow can be reached");
        foreach (Chain.Step step in chain)
        {
            if (step.From >= 0)
            {
                table.Remove(step.Partition, step.From);
            }

            table.Add(step.Partition, step.To);
        }
    }
}
