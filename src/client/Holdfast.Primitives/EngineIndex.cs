namespace Holdfast.Primitives;

/// <summary>The position of an engine among its node's engines, which determines the groups that it owns.</summary>
public readonly record struct EngineIndex
{
    /// <summary>The most engines of a node.</summary>
    public const int MaxEngines = 16;

    private readonly int _others;

    /// <summary>The engine of a number, from 0, among so many.</summary>
    public EngineIndex(int number, int count)
    {
        Invariant.Require(count is >= 1 and <= MaxEngines && number >= 0 && number < count, "an engine is one of at most 16");
        Number = number;
        _others = count - 1;
    }

    /// <summary>Its number, from 0.</summary>
    public int Number { get; }

    /// <summary>How many engines the node has; one by default.</summary>
    public int Count => _others + 1;

    /// <summary>Whether it is the one that has group 0, and speaks for the node.</summary>
    public bool IsFirst => Number == 0;

    /// <summary>
    /// The engine that has a group. Each has a run of the first partitions: leaders take turns from one partition to the next, so all
    /// engines lead alike. Stored data depends on this rule.
    /// </summary>
    /// <param name="group">The group.</param>
    /// <param name="firstPartitions">The number of partitions that the cluster was formed with.</param>
    public int EngineOf(GroupId group, int firstPartitions) => group.IsSystem || firstPartitions == 0 ? 0
        : group.Partition.Value < firstPartitions ? (int)(group.Partition.Value * Count / firstPartitions)
        : EngineOfAdded((int)group.Partition.Value, firstPartitions);

    /// <summary>Of a node with so many engines, the one that has this one's first partition.</summary>
    public int CounterpartAmong(int engines) => Number * engines / Count;

    private int EngineOfAdded(int partition, int firstPartitions)
    {
        if (partition < Count)
        {
            // The next engine that has no partition yet.
            return (((partition - firstPartitions + 1) * Count) - 1) / (Count - firstPartitions);
        }

        // Each round gives every engine one. It starts at an irregular offset, or else one engine could get all leaders of a node.
        const uint GoldenRatio = 0x9E3779B9;
        int offset = (int)(((ulong)unchecked((uint)(partition / Count) * GoldenRatio) * (ulong)Count) >> 32);
        return (partition + offset) % Count;
    }
}
