using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Makes, grows and frees records in a heap. Those that a chain leans on are not freed but are the chain's from then on.</summary>
internal sealed unsafe class RecordHeap(SlabHeap heap, ValueChains? chains = null, BlockHeap? blocks = null)
{
    /// <summary>The large collections that the records have. They may be another heap's, whose records have them, too.</summary>
    public BlockHeap Blocks { get; set; } = blocks ?? new BlockHeap(heap);

    /// <summary>A record with that key and an unwritten value; <paramref name="room"/> is how long the value may become in place.</summary>
    public Record Create(Slot slot, ReadOnlySpan<byte> key, int valueLength, int room = 0)
    {
        int size = Record.HeadSize + key.Length + Math.Max(valueLength, room);
        var record = Record.Write(heap.Allocate(size), SlabHeap.IsLarge(size), slot, key, valueLength);
        record.Use = heap.Uses.OfNew;
        return record;
    }

    /// <summary>A record equal to another, with that much room.</summary>
    public Record Clone(Record original, int room = 0)
    {
        Record copy = Create(original.Slot, original.Key, original.ValueLength, room);
        copy.Revision = original.Revision;
        copy.DeadlineMs = original.DeadlineMs;
        copy.Sum = original.Sum;
        copy.Use = original.Use;
        original.Value.CopyTo(copy.Resize(original.ValueLength));
        if (original.Type != KeyType.String)
        {
            copy.Become(original.Type, original.IsTree);
            Share(copy);
        }

        return copy;
    }

    /// <summary>The longest value that fits where the record is.</summary>
    public static int RoomOf(Record record) => SlabHeap.CapacityOf(record.Address, record.IsLarge) - SizeWith(record, 0);

    /// <summary>Whether a value of that length fits where the record is.</summary>
    public static bool Fits(Record record, int valueLength) =>
        SizeWith(record, valueLength) <= SlabHeap.CapacityOf(record.Address, record.IsLarge);

    /// <summary>Whether a value of that length fits where the record is and would not be given a smaller place.</summary>
    public static bool FitsExactly(Record record, int valueLength) =>
        SlabHeap.CapacityFor(SizeWith(record, valueLength)) == SlabHeap.CapacityOf(record.Address, record.IsLarge);

    /// <summary>The record in a place with that much room for its value; it may move, and the old record is gone.</summary>
    public Record Grow(Record record, int room)
    {
        if (record.IsLarge)
        {
            return new Record(heap.ResizeLarge(record.Address, SizeWith(record, room)));
        }

        Record grown = Clone(record, room);
        Free(record);
        return grown;
    }

    /// <summary>Overwrites a small record with another of the same key and room, and frees that one's memory.</summary>
    public void Move(Record source, Record destination)
    {
        if (destination.IsTree)
        {
            ReleaseTree(destination);
        }

        new ReadOnlySpan<byte>(source.Address, source.Size).CopyTo(new Span<byte>(destination.Address, source.Size));
        heap.Free(source.Address, large: false);
    }

    /// <summary>A large record without more room than it needs; it may move, and the old record is gone.</summary>
    public Record Trim(Record record) => new(heap.ResizeLarge(record.Address, record.Size));

    /// <summary>A record has the same large collection as another, if it has one: who changes it copies what changes.</summary>
    public static void Share(Record record)
    {
        if (record.IsTree)
        {
            BlockHeap.Share(new Block(record.Collection.Items));
            BlockHeap.Share(record.SecondTree);
        }
    }

    /// <summary>Gives up a record's references to its large collection.</summary>
    public void ReleaseTree(Record record)
    {
        Blocks.Release(new Block(record.Collection.Items));
        Blocks.Release(record.SecondTree);
    }

    public void Free(Record record)
    {
        if (record.IsTree)
        {
            ReleaseTree(record);
        }

        if (chains is not null && ValueChain.Of(record) != null)
        {
            chains.Keep(record, heap);
        }
        else
        {
            heap.Free(record.Address, record.IsLarge);
        }
    }

    private static int SizeWith(Record record, int valueLength) => Record.HeadSize + record.Key.Length + valueLength;
}
