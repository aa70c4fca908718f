using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>
/// Chooses the preferred leader of each partition among its nodes, so that a node's share of the leaders is that of its replicas,
/// give or take one. It changes as few as it can of those given.
/// </summary>
internal sealed class LeaderPlan
{
    private readonly IReadOnlyList<IReadOnlyList<int>> _replicas;
    private readonly int[] _leaders;
    private readonly List<int>[] _led;
    private readonly int[] _least;
    private readonly int[] _most;

    /// <summary>A plan that starts from the preferred leaders before.</summary>
    /// <param name="replicas">The nodes of each partition.</param>
    /// <param name="before">The preferred leader of each partition; one that doesn't hold it any more counts as none.</param>
    /// <param name="shares">The share of the replicas that each node should hold.</param>
    /// <param name="copies">The replicas of a partition.</param>
    public LeaderPlan(IReadOnlyList<IReadOnlyList<int>> replicas, IReadOnlyList<int> before, IReadOnlyList<FairShare> shares, int copies)
    {
        _replicas = replicas;
        _leaders = new int[replicas.Count];
        _led = [.. shares.Select(_ => new List<int>())];

        // Each node could lead one in `copies` of its partitions, so whole numbers on both sides of that can be reached.
        var loads = new int[shares.Count];
        foreach (int node in replicas.SelectMany(nodes => nodes))
        {
            loads[node]++;
        }

        _least = [.. shares.Select((share, node) => Math.Min(share.Floor, loads[node]) / copies)];
        _most = [.. shares.Select((share, node) => (Math.Max(share.Ceiling, loads[node]) + copies - 1) / copies)];
        var open = new List<int>();
        for (int partition = 0; partition < replicas.Count; partition++)
        {
            int leader = before[partition];
            if (replicas[partition].Contains(leader) && _led[leader].Count < _most[leader])
            {
                Lead(partition, leader);
            }
            else
            {
                open.Add(partition);
            }
        }

        open.ForEach(partition => Lead(partition, replicas[partition].MinBy(node => _led[node].Count - _least[node])));
    }

    /// <summary>Makes the plan, and returns the preferred leader of each partition.</summary>
    public IReadOnlyList<int> Make()
    {
        for (int node = 0; node < _led.Length; node++)
        {
            while (_led[node].Count > _most[node])
            {
                Hand([node], end => _led[end].Count < _most[end]);
            }
        }

        for (int node = 0; node < _led.Length; node++)
        {
            while (_led[node].Count < _least[node])
            {
                Hand([.. Enumerable.Range(0, _led.Length).Where(giver => _led[giver].Count > _least[giver])], end => end == node);
            }
        }

        return _leaders;
    }

    private void Hand(int[] from, Predicate<int> isEnd)
    {
        List<Chain.Step> chain = Chain.Find(_led.Length, from.Select(node => new Chain.Step(-1, -1, node)), isEnd, StepsFrom);
        Invariant.Require(chain.Count > 0, "leaders can be as even as replicas are");
        foreach (Chain.Step step in chain)
        {
            _led[step.From].Remove(step.Partition);
            Lead(step.Partition, step.To);
        }
    }

    private void Lead(int partition, int node)
    {
        _led[node].Add(partition);
        _leaders[partition] = node;
    }

    private IEnumerable<Chain.Step> StepsFrom(int node) =>
        from partition in _led[node]
        from next in _replicas[partition]
        select new Chain.Step(partition, node, next);
}
