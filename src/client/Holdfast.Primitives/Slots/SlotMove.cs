namespace Holdfast.Primitives;

/// <summary>A hand-over of slots from one partition to another (docs/adr/0085). A cluster makes one at a time.</summary>
/// <param name="Id">Its number, from 1. It becomes the <see cref="SlotLayout.Version"/> when the move ends.</param>
/// <param name="Source">The partition that owns the slots before.</param>
/// <param name="Target">The partition that owns them afterward.</param>
/// <param name="Slots">The slots. The source may give only the first of them, or none, if they hold too much data.</param>
public readonly record struct SlotMove(uint Id, PartitionId Source, PartitionId Target, SlotRange Slots)
{
    /// <summary>The size of its encoding.</summary>
    public const int Size = sizeof(uint) + (4 * sizeof(ushort));

    /// <summary>Whether a partition is the source or the target.</summary>
    public bool Involves(PartitionId partition) => partition == Source || partition == Target;

    /// <summary>Encodes it: the id (u32), then the source, the target, the first and the last slot (u16 each).</summary>
    public void Write(ref ByteWriter writer)
    {
        writer.UInt32(Id);
        writer.UInt16((ushort)Source.Value);
        writer.UInt16((ushort)Target.Value);
        writer.UInt16(Slots.First.Value);
        writer.UInt16(Slots.Last.Value);
    }

    /// <summary>Decodes one; null if the bytes are not a valid move.</summary>
    public static SlotMove? Read(ref ByteReader reader)
    {
        (uint id, ushort source, ushort target) = (reader.UInt32(), reader.UInt16(), reader.UInt16());
        (ushort first, ushort last) = (reader.UInt16(), reader.UInt16());
        bool isValid = !reader.Failed && id > 0 && source != target && Math.Max(source, target) < SlotLayout.MaxPartitions
            && first <= last && last < Slot.Count;
        return isValid ? new SlotMove(id, new(source), new(target), new SlotRange(new Slot(first), new Slot(last))) : null;
    }
}
