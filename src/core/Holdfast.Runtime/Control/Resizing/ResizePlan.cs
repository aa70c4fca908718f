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
    private readonly List<SlotTransfer> _transfers = [];
    private readonly Dictionary<int, HeavySlotView> _heavy;
    private readonly long[] _heavyBytes;

    /// <summary>Creates the plan of a map that has a resize.</summary>
    public ResizePlan(ClusterMap map)
        : this(map, expectedHeavy: [])
    {
    }

    private ResizePlan(ClusterMap map, IEnumerable<HeavySlotView> expectedHeavy)
    {
        (Map, Layout, Limits) = (map, ClusterMaps.LayoutOf(map), SlotLimits.Of(map));
        _heavy = map.Resize.Heavy.Select(heavy => new HeavySlotView((int)heavy.Slot, OwnerOf((int)heavy.Slot), heavy.Bytes))
            .Concat(expectedHeavy).DistinctBy(static heavy => heavy.Slot).ToDictionary(static heavy => heavy.Slot);
        _heavyBytes = new long[Layout.Partitions];
        foreach (HeavySlotView heavy in _heavy.Values)
        {
            _heavyBytes[heavy.Partition] += heavy.Bytes;
        }

        SlotLayout owners = Layout;
        if (Layout.Move is { } move)
        {
            // It ends first, even if the wanted count has changed since.
            _transfers.Add(new SlotTransfer(move.Slots, move.Source, move.Target));
            owners = Layout.AfterMove(move.Slots.Count);
        }

        _transfers.AddRange(Compare(owners, new SlotLayout((int)map.Resize.To)));
        SlotsLeft = _transfers.Sum(static transfer => transfer.Slots.Count);
    }

    public ClusterMap Map { get; }

    public SlotLayout Layout { get; }

    public int SlotsLeft { get; }

    public SlotLimits Limits { get; }

    /// <summary>
    /// The slots in motion, or else those that move next; null at the end. A split starts with the highest partition and a merge with
    /// the lowest, so that a partition gives its own slots away before it receives others.
    /// </summary>
    public SlotTransfer? Next => _transfers.Count == 0 ? null
        : _transfers[Layout.Move is null ? Math.Max(0, _transfers.FindLastIndex(static one => one.Target.Value > one.Source.Value)) : 0];

    /// <summary>The plan of a map; <paramref name="cached"/> if that is still right. Null if the cluster was never resized.</summary>
    public static ResizePlan? Of(ClusterMap? map, ResizePlan? cached = null) =>
        map?.Resize is null ? null : ReferenceEquals(cached?.Map, map) ? cached : new ResizePlan(map);

    /// <summary>The plan without the slots that are reported as too large now. The driver measures each slot when it reaches it.</summary>
    public ResizePlan Forecast(IReadOnlyList<PartitionView> partitions) => new(Map, FindToMove(partitions, Limits.MaxBytes));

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
        MaxSlotBytes = Limits.MaxBytes,
        MaxMovableBytes = Limits.MovableBytes,
        HeavySlots = LargestFirst(_heavy.Values),
        AcceptedSlots = LargestFirst(FindToMove(partitions, Limits.DefaultBytes).Where(slot => slot.Bytes <= Limits.MaxBytes)),
    };

    /// <summary>Assumes that all slots of the source have the same size, apart from the heavy and the largest ones.</summary>
    public double BytesOf(SlotTransfer transfer, IReadOnlyList<PartitionView> partitions)
    {
        HeavySlotView[] known = [.. LargestOf(transfer.Source, partitions)];
        HeavySlotView[] moved = [.. known.Where(slot => IsIn(transfer, slot))];
        long allBytes = partitions.ElementAtOrDefault((int)transfer.Source.Value)?.Bytes ?? 0;
        long bytes = Math.Max(0, allBytes - _heavyBytes[transfer.Source.Value]);
        long otherBytes = Math.Max(0, bytes - known.Sum(static slot => slot.Bytes));
        double share = (double)(transfer.Slots.Count - moved.Length) / Math.Max(1, Layout.SlotsOf(transfer.Source).Count - known.Length);
        return Math.Min(bytes, moved.Sum(static slot => slot.Bytes) + (otherBytes * share));
    }

    private static bool IsIn(SlotTransfer transfer, HeavySlotView slot) => transfer.Slots.Contains(new Slot((ushort)slot.Slot));

    private static HeavySlotView[] LargestFirst(IEnumerable<HeavySlotView> slots) =>
        [.. slots.OrderByDescending(static slot => slot.Bytes).ThenBy(static slot => slot.Slot)];

    private uint OwnerOf(int slot) => Layout.PartitionOf(new Slot((ushort)slot)).Value;

    /// <summary>A report can be older than the last move.</summary>
    private IEnumerable<HeavySlotView> LargestOf(PartitionId partition, IReadOnlyList<PartitionView> partitions) =>
        (partitions.ElementAtOrDefault((int)partition.Value)?.LargestSlots ?? [])
            .Where(slot => OwnerOf(slot.Slot) == partition.Value && !_heavy.ContainsKey(slot.Slot));

    /// <summary>The slots above a size that have to move, and are not in motion yet.</summary>
    private IEnumerable<HeavySlotView> FindToMove(IReadOnlyList<PartitionView> partitions, long aboveBytes) => _transfers
        .Skip(Layout.Move is null ? 0 : 1)
        .SelectMany(transfer => LargestOf(transfer.Source, partitions).Where(slot => slot.Bytes > aboveBytes && IsIn(transfer, slot)));

    private IEnumerable<SlotTransfer> Compare(SlotLayout now, SlotLayout goal)
    {
        (PartitionId Source, PartitionId Target)? WayOf(int number) =>
            new Slot((ushort)number) is var slot && now.PartitionOf(slot) != goal.PartitionOf(slot) && !_heavy.ContainsKey(number)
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
