using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>A wanted move and how it stands.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="To">The nodes that get a replica.</param>
/// <param name="From">The node that loses one, if any does.</param>
/// <param name="Reason">Why it moves.</param>
/// <param name="State">How far it is, or what holds it up.</param>
public sealed record MoveStatus(PartitionId Partition, IReadOnlyList<NodeId> To, NodeId? From, MoveReason Reason, MoveState State);
