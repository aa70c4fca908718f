using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Which replicas a node holds. Those that it was formed with follow from the formation and the first map; of the others, and of those that it gave up, its manifest says so.
/// </summary>
internal static class HostedReplicas
{
    /// <summary>This node's replica of a group; null when it has none.</summary>
    public static ReplicaId? Find(Manifest manifest, GroupId group)
    {
        if (manifest.Replicas.FirstOrDefault(hosted => hosted.Group == group.Value) is { } hosted)
        {
            return hosted.IsGivenUp ? null : new ReplicaId(hosted.Replica);
        }

        if (manifest.HasJoined)
        {
            return null;
        }

        var founding = new ReplicaId(new NodeId(manifest.Self.Id), 0);
        return group.IsSystem || PlacementIn(manifest.Map, group)?.Replicas.Contains(founding.Value) == true ? founding : null;
    }

    /// <summary>
    /// The replica with which this node has yet to found a partition that a resize added; null if there is none. A later directory of
    /// the node has a higher first generation, so it can't found the group again without the votes of the earlier one.
    /// </summary>
    public static ReplicaId? FindUnfounded(Manifest manifest, GroupId group) => FoundersOf(manifest, group)
        .Where(founder => founder.Node.Value == manifest.Self.Id && CanAdd(manifest, group, founder))
        .Where(founder => IsMember(ClusterMaps.NewestOf(manifest)!, group, founder))
        .Select(static founder => (ReplicaId?)founder)
        .FirstOrDefault();

    /// <summary>The configuration that a replica begins with: the members of a group at its birth, and nobody where it joins one.</summary>
    public static Configuration FirstConfiguration(Manifest manifest, GroupId group)
    {
        if (Find(manifest, group) is { Generation: > 0 } replica)
        {
            return FoundersOf(manifest, group).Contains(replica) ? new Configuration(FoundersOf(manifest, group)) : Configuration.None;
        }

        if (group.IsSystem)
        {
            Formation formation = manifest.Formation ?? throw Invariant.Unreachable("group 0 exists only in a formed cluster");
            return new Configuration(formation.Members.Select(member => new ReplicaId(new NodeId(member.Id), 0)));
        }

        ClusterMap map = manifest.Map ?? throw Invariant.Unreachable("a partition exists only once the map is on record");
        return new Configuration(map.Partitions[(int)group.Partition.Value].Replicas.Select(replica => new ReplicaId(replica)));
    }

    /// <summary>Whether the node may get a replica: one that it gave up, or lost with an earlier directory, never comes back.</summary>
    public static bool CanAdd(Manifest manifest, GroupId group, ReplicaId replica) =>
        replica.Generation > 0
        && replica.Generation >= ClusterNodes.Find(manifest, new NodeId(manifest.Self.Id))!.FirstGeneration
        && (manifest.Replicas.FirstOrDefault(hosted => hosted.Group == group.Value) is not { } last || new ReplicaId(last.Replica) < replica);

    /// <summary>Notes that the node gets a replica.</summary>
    public static void Add(Manifest manifest, GroupId group, ReplicaId replica) => Set(manifest, new HostedReplica { Group = group.Value, Replica = replica.Value });

    /// <summary>Notes that the node gives up its replica, so that it never takes part again.</summary>
    public static void GiveUp(Manifest manifest, GroupId group, ReplicaId replica) =>
        Set(manifest, new HostedReplica { Group = group.Value, Replica = replica.Value, IsGivenUp = true });

    private static PartitionPlacement? PlacementIn(ClusterMap? map, GroupId group) =>
        group.IsSystem ? null : map?.Partitions.ElementAtOrDefault((int)group.Partition.Value);

    /// <summary>After a quorum loss, founders that were too late must not form a second group.</summary>
    private static bool IsMember(ClusterMap map, GroupId group, ReplicaId replica) =>
        PlacementIn(map, group)!.Replicas.Contains(replica.Value)
        || map.Moves.Any(move => move.Partition == group.Partition.Value && move.HasReplaces && move.Replaces == replica.Value);

    private static IEnumerable<ReplicaId> FoundersOf(Manifest manifest, GroupId group) =>
        PlacementIn(ClusterMaps.NewestOf(manifest), group)?.Founders.Select(static founder => new ReplicaId(founder)) ?? [];

    private static void Set(Manifest manifest, HostedReplica hosted)
    {
        if (manifest.Replicas.FirstOrDefault(known => known.Group == hosted.Group) is { } before)
        {
            manifest.Replicas.Remove(before);
        }

        manifest.Replicas.Add(hosted);
    }
}
