using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>What has stopped a script: a partition without a leader, or a key that is blocked or used by a long script.</summary>
internal sealed record Obstacle(PartitionId? Partition, BlockedAccess? Blocked)
{
    public bool Remains(ScriptServices services) => Partition is { } partition
        ? services.Availability.IsInDoubt(partition)
        : services.Blocked.Blocks(Blocked!) || services.Lane.Blocks(Blocked!.Key, Blocked.Age);
}
