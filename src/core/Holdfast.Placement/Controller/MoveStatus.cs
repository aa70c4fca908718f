using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>A wanted move and how it stands.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="To">The nodes that get a replica.</param>
/// <param name="From">The node that loses one, if any does.</param>
/// <param name="Reason">Why it moves.</param>
/// <param name="State">In words: <c>running 43 %</c>, <c>waiting for …</c> or <c>impossible: …</c>.</param>
public sealed record MoveStatus(PartitionId Partition, IReadOnlyList<NodeId> To, NodeId? From, MoveReason Reason, string State);
