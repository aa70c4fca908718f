using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>The reason why a script has to wait: a partition without a leader, a key that is in use, or slots that move.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Blocked">The access to the key.</param>
/// <param name="Script">The script's name if the key is not blocked, but used by a long call of the same script.</param>
internal sealed record Obstacle(PartitionId? Partition, BlockedAccess? Blocked, string? Script = null)
{
    /// <summary>The id of the move that has to end.</summary>
    public uint? Move { get; init; }

    public bool Remains(ScriptServices services) => Move is not null ? Move == services.Table.Layout!.Move?.Id
        : Partition is { } partition ? services.Availability.IsInDoubt(partition)
        : Script is not null ? services.Scheduler.Script?.Blocks(Script, Blocked!) == true
        : services.Blocked.Blocks(Blocked!);
}
