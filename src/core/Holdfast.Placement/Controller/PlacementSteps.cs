using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>A change of the <see cref="PlacementRecord"/> that it was decided for. One that is lost is decided again later.</summary>
public abstract record RecordStep;

/// <summary>Records where the partitions should be from now on.</summary>
public sealed record AdoptWish(PlacementWish Wish) : RecordStep;

/// <summary>Orders new replicas of a partition, in the place of one that goes or in addition.</summary>
public sealed record OrderMove(PartitionId Partition, IReadOnlyList<NodeId> To, ReplicaId? Replaces, MoveReason Reason) : RecordStep;

/// <summary>Takes a move back; its partition rests if it failed.</summary>
public sealed record GiveUpMove(PartitionId Partition, bool Failed) : RecordStep;

/// <summary>Ends a move whose copies vote.</summary>
public sealed record EndMove(PartitionId Partition) : RecordStep;

/// <summary>Drops replicas of a partition that has more than people wish for.</summary>
public sealed record DropSurplus(PartitionId Partition, IReadOnlyList<ReplicaId> Surplus) : RecordStep;

/// <summary>Records the members that a group has, where the record names one that left it for good.</summary>
public sealed record KeepMembers(PartitionId Partition, IReadOnlyList<ReplicaId> Voters) : RecordStep;
