using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>The reason why a script has to wait: a partition without a leader, or a key that is in use.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Blocked">The access to the key.</param>
/// <param name="Script">The script's name if the key is not blocked, but used by a long call of the same script.</param>
internal sealed record Obstacle(PartitionId? Partition, BlockedAccess? Blocked, string? Script = null)
{
    public bool Remains(ScriptServices services) => Partition is { } partition ? services.Availability.IsInDoubt(partition)
        : Script is not null ? services.Lane.Blocks(Script, Blocked!)
        : services.Blocked.Blocks(Blocked!);
}
