using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>
/// Gives each slot of a resized cluster one owner after a quorum loss. The surviving replicas and maps may be from different moments,
/// so a slot can have several owners or none. It goes to the replica that owned it last, which has its newest surviving keys.
/// </summary>
internal sealed class SurvivingSlots
{
    /// <summary>Added to the highest surviving move id, so that no id of a lost move, which clients may have seen, is used again.</summary>
    private const uint MaxLostMoves = 100_000;

    private readonly HashSet<GroupId> _reset = [];
    private readonly SlotLayout _first;

    /// <summary>Decides the owners.</summary>
    /// <param name="map">The newest surviving map.</param>
    /// <param name="formation">The cluster's formation.</param>
    /// <param name="partitions">What is left of each partition, in order.</param>
    /// <param name="replicas">The surviving replicas by group.</param>
    public SurvivingSlots(
        ClusterMap map, Formation formation, IReadOnlyList<GroupOutlook> partitions, ILookup<uint, SurvivingReplica> replicas)
    {
        _first = new SlotLayout((int)formation.Settings.Partitions).WithPartitions(partitions.Count);
        SlotLayout mapped = ClusterMaps.LayoutOf(map);
        PartitionId?[] claimed = FindLastOwners(partitions);
        PartitionId[] owners = [.. claimed.Select((owner, slot) => owner ?? mapped.PartitionOf(new Slot((ushort)slot)))];
        LostSlots = claimed.Where((owner, slot) => owner is null && partitions[(int)owners[slot].Value].Best is not null).Count();

        var decided = SlotLayout.Of(owners, new uint[partitions.Count]);
        _reset.UnionWith(partitions.Where(partition => !IsInAgreement(partition)).Select(static partition => partition.Group));
        uint version = MaxLostMoves + Math.Max(mapped.Version, replicas.Max(static group => group.Max(static one => one.SlotVersion)));
        Layout = SlotLayout.Of(owners, [.. partitions.Select(one => NeedsReset(one.Group) ? version : one.Best!.SlotVersion)]);

        // A step that only some replicas have logged might be committed after the restart, or not.
        bool IsInAgreement(GroupOutlook partition) => partition is { HasMajority: true, Best: { Parcel: null } best }
            && SlotsOf(best).SequenceEqual(decided.SlotsOf(partition.Group.Partition).Ranges)
            && replicas[best.Group].All(replica => replica.SlotVersion == best.SlotVersion);
    }

    /// <summary>The layout after the recovery. It has no move in progress.</summary>
    public SlotLayout Layout { get; }

    /// <summary>The number of slots whose keys no surviving replica has, apart from those of partitions that are lost entirely.</summary>
    public int LostSlots { get; }

    /// <summary>Whether a partition has to continue from one replica, which then takes its slots from <see cref="Layout"/>.</summary>
    public bool NeedsReset(GroupId group) => _reset.Contains(group);

    private static SlotRange RangeOf(SlotSpan span) => new(new Slot((ushort)span.First), new Slot((ushort)span.Last));

    private IEnumerable<SlotRange> SlotsOf(SurvivingReplica replica) =>
        replica.SlotVersion == 0 ? _first.SlotsOf(new GroupId(replica.Group).Partition).Ranges : replica.Slots.Select(RangeOf);

    /// <summary>A source takes its parcel back, unless the target, whose version is then at least as high, has taken it.</summary>
    private PartitionId?[] FindLastOwners(IReadOnlyList<GroupOutlook> partitions)
    {
        var owners = new PartitionId?[Slot.Count];
        IEnumerable<SurvivingReplica> best = partitions.Select(static partition => partition.Best).OfType<SurvivingReplica>();
        foreach (SurvivingReplica replica in best.OrderBy(static one => one.SlotVersion).ThenBy(static one => one.Parcel is null))
        {
            foreach (SlotRange range in replica.Parcel is { } parcel ? SlotsOf(replica).Append(RangeOf(parcel)) : SlotsOf(replica))
            {
                owners.AsSpan(range.First.Value, range.Count).Fill(new GroupId(replica.Group).Partition);
            }
        }

        return owners;
    }
}
