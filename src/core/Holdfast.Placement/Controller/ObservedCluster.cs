using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>What the controller's node knows of another one.</summary>
/// <param name="Node">The node.</param>
/// <param name="SilentMillis">How long it has been silent; counted from the controller's start if it wasn't heard since.</param>
/// <param name="Heard">Whether it was heard since the controller's start.</param>
public sealed record ObservedNode(NodeId Node, long SilentMillis, bool Heard = true);

/// <summary>How far a learner is.</summary>
/// <param name="Replica">The learner.</param>
/// <param name="Percent">How much of the partition it has; 100 once it keeps up with the log.</param>
/// <param name="StillMillis">How long it has made no progress.</param>
public sealed record ObservedLearner(ReplicaId Replica, int Percent, long StillMillis);

/// <summary>The newest that is known of a partition's group.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Voters">Its voters, before and after the change while it is joint; empty until its configuration is known.</param>
/// <param name="IsJoint">Whether its voters are being changed.</param>
/// <param name="Leader">Its leader; null when none is known.</param>
/// <param name="Learners">Its learners.</param>
public sealed record ObservedGroup(
    PartitionId Partition, IReadOnlyList<ReplicaId> Voters, bool IsJoint, ReplicaId? Leader, IReadOnlyList<ObservedLearner> Learners);

/// <summary>What the controller's node sees of the cluster.</summary>
/// <param name="Nodes">The other nodes and itself.</param>
/// <param name="Groups">The group of each partition, in order.</param>
public sealed record ObservedCluster(IReadOnlyList<ObservedNode> Nodes, IReadOnlyList<ObservedGroup> Groups);
