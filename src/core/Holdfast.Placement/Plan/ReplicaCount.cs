namespace Holdfast.Placement;

/// <summary>How many replicas a partition has: one on each node, up to the wanted count (docs/adr/0021).</summary>
public static class ReplicaCount
{
    /// <summary>The highest count that an operator can set.</summary>
    public const int Max = 99;

    /// <summary>The number of replicas that this many nodes allow.</summary>
    public static int Possible(int nodes, int wanted) => Math.Min(nodes, Odd(wanted));

    /// <summary>
    /// The fewest replicas that a partition may be left with. Unless fewer are wanted, it must tolerate as many failures as it does now.
    /// </summary>
    public static int Minimum(int current, int wanted) => Odd(Math.Min(current, wanted));

    /// <summary>The replicas that each partition is planned with. This exceeds the staying nodes if they are too few.</summary>
    /// <param name="staying">The number of nodes that may get replicas.</param>
    /// <param name="wanted">The wanted count.</param>
    /// <param name="current">The most replicas that a partition has.</param>
    public static int Planned(int staying, int wanted, int current) => Math.Max(Possible(staying, wanted), Minimum(current, wanted));

    /// <summary>The smallest number of voters that tolerates as many failures as the given one, and at least 1.</summary>
    public static int Odd(int voters) => Math.Max(1, voters % 2 == 0 ? voters - 1 : voters);
}
