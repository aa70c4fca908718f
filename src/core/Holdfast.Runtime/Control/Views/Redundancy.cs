using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.Views;

/// <summary>Counts how many more nodes may fail before a group loses its quorum.</summary>
internal static class Redundancy
{
    /// <summary>The failures that a partition with these voters tolerates.</summary>
    public static int Of(PartitionView partition, IReadOnlyCollection<ReplicaId> voters) => partition.State == PartitionState.NoLeader
        ? 0
        : Spare(voters.Count, voters.Count(voter => partition.Replicas.Where(replica => replica.Node == voter.Node.Value).All(IsLive)));

    /// <summary>The failures that the system group tolerates.</summary>
    public static int Of(SystemView system, IReadOnlyList<NodeView> nodes) => system.Leader is null
        ? 0
        : Spare(system.Voters.Count, nodes.Count(node => node.State != NodeState.Down && system.Voters.Contains(node.Id)));

    private static bool IsLive(ReplicaView replica) => replica.State is ReplicaState.Ok or ReplicaState.CatchingUp;

    private static int Spare(int voters, int live) => Math.Max(0, live - ((voters / 2) + 1));
}
