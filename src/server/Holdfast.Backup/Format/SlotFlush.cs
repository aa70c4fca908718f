using Holdfast.Primitives;

namespace Holdfast.Backup.Format;

/// <summary>A flush in a cluster that was resized. It ends all earlier changes of its slots, whichever partition made them.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Revision">Its revision there.</param>
/// <param name="Slots">The first and the last slot of each range that the partition had then.</param>
public sealed record SlotFlush(int Partition, ulong Revision, IReadOnlyList<int[]> Slots)
{
    /// <summary>Describes a flush, given the partition's slots at a later time, and the moves that it took part in until then.</summary>
    internal static SlotFlush Of(int partition, ulong revision, SlotSet slots, IEnumerable<SlotMove> moves)
    {
        bool[] owned = new bool[Slot.Count];
        foreach (SlotRange range in slots.Ranges)
        {
            Array.Fill(owned, true, range.First.Value, range.Count);
        }

        foreach (SlotMove move in moves.Reverse())
        {
            Array.Fill(owned, move.Source.Value == partition, move.Slots.First.Value, move.Slots.Count);
        }

        var ranges = new List<int[]>();
        for (int end = 0; Array.IndexOf(owned, true, end) is >= 0 and int first;)
        {
            end = Array.IndexOf(owned, false, first) is >= 0 and int next ? next : Slot.Count;
            ranges.Add([first, end - 1]);
        }

        return new SlotFlush(partition, revision, ranges);
    }
}
