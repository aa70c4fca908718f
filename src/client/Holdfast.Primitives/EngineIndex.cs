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
    /// The engine that has a group, of a cluster with so many partitions. Each has a run of them: leaders take turns from one partition to the next, so all engines lead
    /// alike. Stored data leans on this rule.
    /// </summary>
    public int EngineOf(GroupId group, int partitions) => group.IsSystem || group.Partition.Value >= partitions ? 0 : (int)(group.Partition.Value * Count / partitions);

    /// <summary>Of a node with so many engines, the one that has this one's first partition.</summary>
    public int CounterpartAmong(int engines) => Number * engines / Count;
}
