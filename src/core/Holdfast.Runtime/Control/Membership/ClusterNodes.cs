using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>The nodes that a cluster has on record: those that formed it, until the map names them.</summary>
internal static class ClusterNodes
{
    /// <summary>The nodes as a node's directory knows them, also those that left.</summary>
    public static IReadOnlyList<NodeRecord> Of(Manifest manifest) => Of(ClusterMaps.NewestOf(manifest), manifest.Formation);

    /// <inheritdoc cref="Of(Manifest)"/>
    public static IReadOnlyList<NodeRecord> Of(ClusterMap? map, Formation formation) => map is { Nodes.Count: > 0 }
        ? map.Nodes
        : [.. formation.Members.Select(member => new NodeRecord { Member = member, Weight = 1, SystemReplica = new ReplicaId(new NodeId(member.Id), 0).Value })];

    /// <summary>The wanted number of replicas of each partition.</summary>
    public static int WantedReplicas(ClusterMap? map, Formation formation) =>
        (int)(map is { Replicas: > 0 } ? map.Replicas : formation.Settings.Replicas);

    /// <summary>The replicas that each partition should have. Nodes that are down count, and those that are leaving don't.</summary>
    public static int PossibleReplicas(ClusterMap? map, Formation formation) =>
        PossibleReplicas(Of(map, formation), WantedReplicas(map, formation));

    /// <inheritdoc cref="PossibleReplicas(ClusterMap, Formation)"/>
    public static int PossibleReplicas(IEnumerable<NodeRecord> nodes, int wanted) =>
        ReplicaCount.Possible(Math.Max(1, nodes.Count(node => TakesPart(node) && node.Standing == NodeStanding.Stays)), wanted);

    /// <summary>The nodes that take part, with the incarnations that are heard.</summary>
    public static Member[] MembersOf(Manifest manifest) => [.. Of(manifest).Where(TakesPart).Select(node => node.Member)];

    /// <summary>A node on record; null when there is none of that id.</summary>
    public static NodeRecord? Find(Manifest manifest, NodeId node) => Of(manifest).FirstOrDefault(record => record.Member.Id == node.Value);

    /// <summary>Whether a node has joined, and didn't leave.</summary>
    public static bool TakesPart(NodeRecord node) => node.Member.Incarnation != 0 && node.Standing != NodeStanding.Left;

    /// <summary>The replicas of group 0 that are to vote, and those that follow it without a vote.</summary>
    public static (IReadOnlyList<ReplicaId> Voters, IReadOnlyList<ReplicaId> Learners) SystemMembersOf(Manifest manifest)
    {
        ReplicaId[] all = [.. Of(manifest).Where(TakesPart).Select(node => new ReplicaId(node.SystemReplica))];
        ReplicaId[] voters = ClusterMaps.NewestOf(manifest) is { SystemVoters.Count: > 0 } map ? [.. map.SystemVoters.Select(replica => new ReplicaId(replica))] : all;
        return (voters, [.. all.Except(voters)]);
    }
}
