namespace Holdfast.Placement;

/// <summary>
/// The shortest chain in which each node hands one partition to the next. It levels two nodes where none can hand one to the other
/// directly. All its steps are valid together because a chain with steps that depend on each other would have a shorter one.
/// </summary>
internal static class Chain
{
    /// <summary>One node hands a partition to another.</summary>
    public readonly record struct Step(int Partition, int From, int To);

    /// <summary>The steps from one of the first nodes to one that is an end; none when there is no way.</summary>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="starts">The steps or, where <c>From</c> and <c>Partition</c> are negative, the nodes that it may begin with.</param>
    /// <param name="isEnd">Whether it ends at a node.</param>
    /// <param name="next">The steps that a node can take. Those to nodes that were reached already are ignored.</param>
    public static List<Step> Find(int nodes, IEnumerable<Step> starts, Predicate<int> isEnd, Func<int, IEnumerable<Step>> next)
    {
        var reachedBy = new Step?[nodes];
        var queue = new Queue<int>();
        int end = Reach(starts);
        while (end < 0 && queue.TryDequeue(out int node))
        {
            end = Reach(next(node));
        }

        var chain = new List<Step>();
        for (int node = end; node >= 0 && reachedBy[node] is { Partition: >= 0 } step; node = step.From)
        {
            chain.Add(step);
        }

        return chain;

        int Reach(IEnumerable<Step> steps)
        {
            foreach (Step step in steps)
            {
                if (reachedBy[step.To] is null)
                {
                    reachedBy[step.To] = step;
                    queue.Enqueue(step.To);
                    if (isEnd(step.To))
                    {
                        return step.To;
                    }
                }
            }

            return -1;
        }
    }
}
