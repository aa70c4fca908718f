using System.Collections;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The slots that have moved since a reader of an earlier state began. Such a reader recognizes newer records by their revisions, which
/// doesn't work for those that a hand-over brings.
/// </summary>
internal sealed class SlotMask
{
    private readonly BitArray _slots = new(Slot.Count);

    public void Add(SlotRange range)
    {
        for (int slot = range.First.Value; slot <= range.Last.Value; slot++)
        {
            _slots[slot] = true;
        }
    }

    public bool Contains(Slot slot) => _slots[slot.Value];

    public bool Overlaps(SlotRange range) => Enumerable.Range(range.First.Value, range.Count).Any(_slots.Get);
}
