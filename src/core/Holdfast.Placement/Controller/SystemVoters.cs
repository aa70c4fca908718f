using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>Decides which nodes vote in group 0, the system group. The others copy its state.</summary>
public static class SystemVoters
{
    /// <summary>More voters would make each change slower, and survive failures that no partition does.</summary>
    private const int Wanted = 5;

    /// <summary>
    /// The nodes that should vote, ascending. Who votes and stays keeps its vote, unless a cluster was formed with more voters. One that leaves or is dead is replaced when a staying node
    /// can take its place. If none can, a leaving one is dropped, and a dead one stays as long as that keeps their number odd or as it was.
    /// </summary>
    /// <param name="nodes">All nodes, in any order, each once.</param>
    /// <param name="before">The nodes that vote now, at least one.</param>
    public static IReadOnlyList<NodeId> Of(IReadOnlyList<PlacementNode> nodes, IReadOnlyList<NodeId> before)
    {
        PlacementNode[] staying = [.. nodes.Where(node => node.Stays)];
        if (staying.Length == 0)
        {
            return before;
        }

        var voters = staying.Where(node => before.Contains(node.Id)).ToList();
        while (voters.Count > Wanted)
        {
            voters.Remove(voters.MaxBy(node => (voters.Count(voter => node.Zone is not null && voter.Zone == node.Zone), node.Id))!);
        }

        int kept = voters.Count;
        int most = Math.Max(Math.Min(before.Count, Wanted), ReplicaCount.Odd(Math.Min(staying.Length, Wanted)));
        var others = staying.Except(voters).OrderBy(node => node.Id).ToList();
        while (voters.Count < most && others.Count > 0)
        {
            PlacementNode next = others.MinBy(node => voters.Count(voter => node.Zone is not null && voter.Zone == node.Zone))!;
            others.Remove(next);
            voters.Add(next);
        }

        IEnumerable<PlacementNode> dead = nodes.Where(node => node is { Dead: true, Leaving: false } && before.Contains(node.Id));
        voters.AddRange(dead.Take(most - voters.Count));

        // An even number survives no more failures than one fewer. But nobody who stays loses a vote for that.
        bool isOneTooMany = voters.Count % 2 == 0 && voters.Count != before.Count && voters.Count > kept;
        return [.. voters.SkipLast(isOneTooMany ? 1 : 0).Select(node => node.Id).Order()];
    }
}
