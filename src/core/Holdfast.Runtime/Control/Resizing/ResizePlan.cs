using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Resizing;

/// <summary>Consecutive slots that have to move from one partition to another.</summary>
internal readonly record struct SlotTransfer(SlotRange Slots, PartitionId Source, PartitionId Target);

/// <summary>The remaining moves of a resize: the difference between its layout and even ranges, without the heavy slots.</summary>
internal sealed class ResizePlan
{
    /// <summary>The default size above which a slot stays where it is.</summary>
    public const long DefaultMaxSlotBytes = 32 << 20;

    /// <summary>A node holds a parcel several times: as a reply, as a request, and in two logs.</summary>
    private const int BufferBudgetDivisor = 16;

    private readonly List<SlotTransfer> _transfers = [];
    private readonly long[] _heavyBytes;

    /// <summary>Creates the plan of a map that has a resize.</summary>
    public ResizePlan(ClusterMap map)
    {
        (Map, Layout) = (map, ClusterMaps.LayoutOf(map));
        _heavyBytes = new long[Layout.Partitions];
        foreach (HeavySlot heavy in map.Resize.Heavy)
        {
            _heavyBytes[Layout.PartitionOf(new Slot((ushort)heavy.Slot)).Value] += heavy.Bytes;
        }

        SlotLayout owners = Layout;
        if (Layout.Move is { } move)
        {
            // It ends first, even if the wanted count has changed since.
            _transfers.Add(new SlotTransfer(move.Slots, move.Source, move.Target));
            owners = Layout.AfterMove(move.Slots.Count);
        }

        _transfers.AddRange(Compare(owners, new SlotLayout((int)map.Resize.To), [.. map.Resize.Heavy.Select(static heavy => heavy.Slot)]));
        SlotsLeft = _transfers.Sum(static transfer => transfer.Slots.Count);
        MaxSlotBytes = map.Nodes
            .Where(static node => node.Standing != NodeStanding.Left && node.BufferBudgetBytes > 0)
            .Select(static node => node.BufferBudgetBytes / BufferBudgetDivisor)
            .Append(map.Resize.MaxSlotBytes)
            .Min();
    }

    public ClusterMap Map { get; }

    public SlotLayout Layout { get; }

    public int SlotsLeft { get; }

    /// <summary>The operator's limit for one slot, or less if a node can't buffer that much.</summary>
    public long MaxSlotBytes { get; }

    /// <summary>
    /// The slots in motion, or else those that move next; null at the end. A split starts with the highest partition and a merge with
    /// the lowest, so that a partition gives its own slots away before it receives others.
    /// </summary>
    public SlotTransfer? Next => _transfers.Count == 0 ? null
        : _transfers[Layout.Move is null ? Math.Max(0, _transfers.FindLastIndex(static one => one.Target.Value > one.Source.Value)) : 0];

    /// <summary>The plan of a map; <paramref name="cached"/> if that is still right. Null if the cluster was never resized.</summary>
    public static ResizePlan? Of(ClusterMap? map, ResizePlan? cached = null) =>
        map?.Resize is null ? null : ReferenceEquals(cached?.Map, map) ? cached : new ResizePlan(map);

    /// <summary>Estimates the bytes of each partition after the resize.</summary>
    public double[] BytesAfter(IReadOnlyList<PartitionView> partitions)
    {
        double[] bytes = [.. Enumerable.Range(0, Layout.Partitions).Select(i => (double)(partitions.ElementAtOrDefault(i)?.Bytes ?? 0))];
        foreach (SlotTransfer transfer in _transfers)
        {
            bytes[transfer.Source.Value] -= BytesOf(transfer, partitions);
            bytes[transfer.Target.Value] += BytesOf(transfer, partitions);
        }

        return bytes;
    }

    public ResizeView Describe(IReadOnlyList<PartitionView> partitions) => new()
    {
        From = (int)Map.Resize.From,
        To = (int)Map.Resize.To,
        SlotsMoved = (int)Map.Resize.MovedSlots,
        SlotsLeft = SlotsLeft,
        BytesLeft = (long)_transfers.Sum(transfer => BytesOf(transfer, partitions)),
        MaxSlotBytes = MaxSlotBytes,
        HeavySlots =
        [
            .. Map.Resize.Heavy.Select(heavy =>
                new HeavySlotView((int)heavy.Slot, Layout.PartitionOf(new Slot((ushort)heavy.Slot)).Value, heavy.Bytes)),
        ],
    };

    /// <summary>Assumes that all slots of the source have the same size, apart from the heavy ones that are known.</summary>
    public double BytesOf(SlotTransfer transfer, IReadOnlyList<PartitionView> partitions)
    {
        long bytes = (partitions.ElementAtOrDefault((int)transfer.Source.Value)?.Bytes ?? 0) - _heavyBytes[transfer.Source.Value];
        return (double)Math.Max(0, bytes) * transfer.Slots.Count / Math.Max(1, Layout.SlotsOf(transfer.Source).Count);
    }

    private static IEnumerable<SlotTransfer> Compare(SlotLayout now, SlotLayout goal, HashSet<uint> heavy)
    {
        (PartitionId Source, PartitionId Target)? WayOf(int number) =>
            new Slot((ushort)number) is var slot && now.PartitionOf(slot) != goal.PartitionOf(slot) && !heavy.Contains(slot.Value)
                ? (now.PartitionOf(slot), goal.PartitionOf(slot))
                : null;

        int first = 0;
        for (int end = 1; end <= Slot.Count; end++)
        {
            if (end == Slot.Count || WayOf(end) != WayOf(first))
            {
                if (WayOf(first) is var (source, target))
                {
                    yield return new SlotTransfer(SlotRange.Of(first, end - first), source, target);
                }

                first = end;
            }
        }
    }
}
