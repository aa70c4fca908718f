using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A partition's slots after its last hand-over (docs/adr/0085). It is in the session table, so snapshots and checksums cover it:
/// <code> version u32, highest shares u8, given slots u16, given bytes u64, taken at u64, for each range: first u16, last u16</code>
/// </summary>
/// <param name="Version">The id of that move.</param>
/// <param name="Slots">The slots that the partition owns.</param>
/// <param name="HighestShares">The most <see cref="LimitShares"/> that it has had.</param>
/// <param name="GivenSlots">If it was the source, how many slots it gave.</param>
/// <param name="GivenBytes">Their size, or that of the first slot if it gave none.</param>
/// <param name="TakenAt">The revision of its last marker as a target; none if it has never taken slots.</param>
internal sealed record SlotOwnership(uint Version, SlotSet Slots, int HighestShares, int GivenSlots, long GivenBytes, Revision TakenAt)
{
    private const int HeadSize = sizeof(uint) + sizeof(byte) + sizeof(ushort) + (2 * sizeof(ulong));

    /// <summary>Decodes one; null if the bytes are not valid.</summary>
    public static SlotOwnership? Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        (uint version, byte shares, ushort givenSlots) = (reader.UInt32(), reader.Byte(), reader.UInt16());
        (long givenBytes, Revision takenAt) = ((long)reader.UInt64(), new Revision(reader.UInt64()));
        List<SlotRange> ranges = [];
        for (int lowest = 0; !reader.Failed && !reader.IsAtEnd; lowest = ranges[^1].Last.Value + 2)
        {
            (ushort first, ushort last) = (reader.UInt16(), reader.UInt16());
            if (first < lowest || last < first || last >= Slot.Count)
            {
                return null;
            }

            ranges.Add(new SlotRange(new Slot(first), new Slot(last)));
        }

        return reader.Failed || version == 0 || shares == 0 ? null
            : new(version, new SlotSet([.. ranges]), shares, givenSlots, givenBytes, takenAt);
    }

    public byte[] Encode()
    {
        byte[] bytes = new byte[HeadSize + (Slots.Ranges.Count * 2 * sizeof(ushort))];
        var writer = new ByteWriter(bytes);
        writer.UInt32(Version);
        writer.Byte((byte)HighestShares);
        writer.UInt16((ushort)GivenSlots);
        writer.UInt64((ulong)GivenBytes);
        writer.UInt64(TakenAt.Value);
        foreach (SlotRange range in Slots.Ranges)
        {
            writer.UInt16(range.First.Value);
            writer.UInt16(range.Last.Value);
        }

        return bytes;
    }
}
