using System.Buffers.Binary;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>The maps of a cluster: the first follows from its formation, and each later one has the next version.</summary>
internal static class ClusterMaps
{
    /// <summary>The map of a new cluster: a function of its formation, so that any leader of group 0 proposes the same.</summary>
    public static ClusterMap Initial(Formation formation)
    {
        NodeId[] nodes = [.. formation.Members.Select(member => new NodeId(member.Id))];
        IReadOnlyList<IReadOnlyList<NodeId>> placement = InitialPlacement.Of(
            nodes, (int)formation.Settings.Partitions, (int)formation.Settings.Replicas);
        var map = new ClusterMap { HashSeed = new SeededRandom(TagOf(formation)).NextUInt64() };
        foreach (IReadOnlyList<NodeId> replicas in placement)
        {
            map.Partitions.Add(new PartitionPlacement { Replicas = { replicas.Select(node => new ReplicaId(node, 0).Value) } });
        }

        return map;
    }

    private const ulong RescueLead = 1_000_000_000;

    /// <summary>The map that follows on one: the same, to be changed, with all on record that followed from the formation until then.</summary>
    public static ClusterMap After(ClusterMap map, Formation formation)
    {
        ClusterMap next = map.Clone();
        next.Version++;
        if (next.Nodes.Count == 0)
        {
            next.Nodes.Add(ClusterNodes.Of(map, formation));
            next.SystemVoters.Add(next.Nodes.Select(node => node.SystemReplica));
            next.Replicas = formation.Settings.Replicas;
        }

        return next;
    }

    /// <summary>
    /// The version of the first map after a majority was lost. It is so far ahead that no lost node can know a newer one: should one be found again, it
    /// learns that it was given up.
    /// </summary>
    public static ulong VersionAfterRescue(ulong newest) => ((newest / RescueLead) + 1) * RescueLead;

    /// <summary>The cluster's epoch. What was lost with a majority may have been seen, so who watches has to read anew.</summary>
    public static ulong EpochOf(ClusterMap? map) => 1 + ((map?.Version ?? 0) / RescueLead);

    /// <summary>Whether a map can take the place of one: it was made from it, or is the first after a majority was lost.</summary>
    public static bool Follows(ClusterMap next, ClusterMap? map) =>
        map is not null && (next.Version == map.Version + 1 || (next.Version > map.Version && next.Version % RescueLead == 0));

    /// <summary>The newest map that group 0 has; null before the first.</summary>
    public static ClusterMap? NewestOf(SystemSnapshot state) => state.NewestMap ?? state.Map;

    /// <summary>The newest map that a node has written down; null before the first.</summary>
    public static ClusterMap? NewestOf(Manifest manifest) => manifest.NewestMap ?? manifest.Map;

    /// <summary>The owners of the slots.</summary>
    public static SlotLayout LayoutOf(ClusterMap map) =>
        map.Layout.IsEmpty ? new SlotLayout(map.Partitions.Count)
        : SlotLayout.TryRead(map.Layout.Span, out SlotLayout? layout) ? layout
        : throw Invariant.Unreachable("a map has a valid layout");

    /// <summary>How many partitions share the nodes' budgets: those that are meant to own slots. Zero before the formation.</summary>
    public static int CountActivePartitions(Manifest manifest) =>
        (int)(NewestOf(manifest)?.Resize?.To ?? manifest.Formation?.Settings.Partitions ?? 0);

    /// <summary>The approximate number of slots of the largest partition.</summary>
    public static int MaxSlotsPerPartition(ClusterMap map) => map.Layout.IsEmpty
        ? Slot.Count / map.Partitions.Count
        : LayoutOf(map).Runs.GroupBy(static run => run.Owner).Max(static runs => runs.Sum(static run => run.Slots.Count));

    /// <summary>What decides a key's slot.</summary>
    public static PartitionBy PartitionByOf(ClusterSettings settings) => settings.PartitionByFirstLevel ? PartitionBy.FirstLevel : PartitionBy.Key;

    /// <summary>The short form of the cluster's id that every frame carries.</summary>
    public static ulong TagOf(Formation formation) => BinaryPrimitives.ReadUInt64LittleEndian(formation.ClusterId.Span);
}
