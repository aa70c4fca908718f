using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Listings;

/// <summary>
/// SCAN's cursors (<see cref="ScanCursor"/>) over all partitions. The partition follows
/// from the slot, since slots map to partitions in contiguous ranges: partition p of n begins at slot p · 16384 / n, rounded down.
/// </summary>
internal static class PartitionCursor
{
    /// <summary>The number of slots.</summary>
    public const int Slots = Primitives.Slot.Count;

    /// <summary>No cursor reaches this number, 2^53.</summary>
    public const long Limit = (long)Slots << ScanCursor.HashBits;

    /// <summary>The slot that a cursor stands in.</summary>
    public static int Slot(long cursor) => (int)(cursor >> ScanCursor.HashBits);

    /// <summary>The cursor at which a slot begins.</summary>
    public static long AtSlot(int slot) => (long)slot << ScanCursor.HashBits;

    /// <summary>The partition that a cursor stands in.</summary>
    public static int Partition(long cursor, int partitions) => (int)(((((cursor >> ScanCursor.HashBits) + 1) * partitions) - 1) / Slots);

    /// <summary>The cursor at which a partition begins.</summary>
    public static long First(int partition, int partitions) => AtSlot((int)((long)partition * Slots / partitions));
}
