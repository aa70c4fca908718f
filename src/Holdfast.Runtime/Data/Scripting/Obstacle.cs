using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>What has stopped a script: either a partition without a leader, or a blocked key.</summary>
internal sealed record Obstacle(PartitionId? Partition, BlockedAccess? Blocked)
{
    public bool Remains(ScriptServices services) =>
        Partition is { } partition ? services.Availability.IsInDoubt(partition) : services.Blocked.Blocks(Blocked!);
}
