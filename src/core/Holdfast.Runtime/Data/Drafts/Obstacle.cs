using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>The reason why a script has to wait outside the rounds: a partition without a leader, or slots that move.</summary>
internal sealed record Obstacle
{
    /// <summary>The partition that must get a leader.</summary>
    public PartitionId? Partition { get; init; }

    /// <summary>Whether the script doesn't use that partition, but a key that one of its transactions has locked.</summary>
    public bool IsLock { get; init; }

    /// <summary>The id of the move that has to end.</summary>
    public uint? Move { get; init; }

    public bool Remains(ScriptServices services) =>
        Partition is { } partition ? services.Availability.IsInDoubt(partition) : Move == services.Table.Layout!.Move?.Id;
}
