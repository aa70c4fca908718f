namespace Holdfast.Primitives;

/// <summary>The slots of one partition. Immutable.</summary>
public sealed class SlotSet
{
    private readonly SlotRange[] _ranges;

    /// <summary>Creates a set of ranges that are in order, and neither overlap nor touch.</summary>
    public SlotSet(params ReadOnlySpan<SlotRange> ranges)
    {
        _ranges = ranges.ToArray();
        foreach (SlotRange range in ranges)
        {
            Count += range.Count;
        }
    }

    /// <summary>The set of all slots.</summary>
    public static SlotSet All { get; } = new(SlotRange.Of(0, Slot.Count));

    /// <summary>Its ranges, in order. An idle partition has none.</summary>
    public IReadOnlyList<SlotRange> Ranges => _ranges;

    /// <summary>The number of its slots.</summary>
    public int Count { get; }

    /// <summary>Whether it has every slot.</summary>
    public bool IsAll => Count == Slot.Count;

    /// <summary>Whether it includes a slot.</summary>
    public bool Contains(Slot slot) => RangeFrom(slot) is { } range && range.First <= slot;

    /// <summary>The range that includes a slot, or else the next one; null if there is neither.</summary>
    public SlotRange? RangeFrom(Slot slot)
    {
        foreach (SlotRange range in _ranges)
        {
            if (range.Last >= slot)
            {
                return range;
            }
        }

        return null;
    }
}
