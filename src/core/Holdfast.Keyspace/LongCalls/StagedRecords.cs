using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The long records that one command is about to store. They are copied and hashed in slices beforehand, so that applying the command only
/// links them. They are no part of the state: a record that is not taken only costs time.
/// </summary>
internal sealed unsafe class StagedRecords(KeyspaceArena arena, RecordStore store, bool isOfNextEntry)
{
    // Copying bytes to new memory and hashing them costs about this many times as much as comparing them. Most of it is page faults.
    private const int FillCost = 8;

    private readonly List<Item> _items = [];

    // By the offset of their bytes in the source.
    private readonly Dictionary<int, Item> _untaken = [];
    private ReadOnlyMemory<byte> _source;
    private SlabHeap _heap = new(arena);
    private int _readyCount;

    /// <summary>Whether <see cref="Step"/> has nothing to do.</summary>
    public bool IsReady => _readyCount == _items.Count;

    /// <summary>Announces a record. All records must have the same source, which must not change until <see cref="Clear"/>.</summary>
    /// <param name="source">The command.</param>
    /// <param name="slot">The record's slot.</param>
    /// <param name="key">Its key.</param>
    /// <param name="bytes">The part of the source that its value ends with. It is longer than <see cref="ValueChain.LongRecord"/>.</param>
    /// <param name="headBytes">How many bytes come before those in the value. The caller supplies them later.</param>
    public void Add(ReadOnlyMemory<byte> source, Slot slot, ReadOnlyMemory<byte> key, ReadOnlySpan<byte> bytes, int headBytes)
    {
        if (_items.Count == 0)
        {
            _source = source;
            store.Staged.Add(this);
        }

        bool isInSource = _source.Span.Overlaps(bytes, out int offset);
        Invariant.Require(isInSource, "the staged records of a command have one source");
        _items.Add(new Item(slot, key, offset, bytes.Length, headBytes));
        _untaken.Add(offset, _items[^1]);
    }

    /// <summary>Takes the records that an earlier run of the same command has filled. Their bytes then only have to be compared.</summary>
    public void TakeOver(StagedRecords earlier)
    {
        foreach (Item item in earlier.IsReady ? _items : [])
        {
            if (earlier.Remove(item.Offset, item.Slot, item.Key.Span, item.HeadBytes, item.Length) is { } done)
            {
                earlier._heap.GiveLarge(done.Record.Address, _heap);
                (item.Record, item.Sum, item.IsTakenOver) = (done.Record, done.Sum, true);
            }
        }
    }

    /// <summary>Runs one slice; true once all records are ready.</summary>
    public bool Step()
    {
        long budget = (long)store.Options.SliceSteps * WorkMeter.BytesPerStep;
        while (budget > 0 && !IsReady)
        {
            Item item = _items[_readyCount];
            long cost = item.IsTakenOver ? 1 : FillCost;
            int end = (int)Math.Min(item.ValueLength, (item.Filled + (budget / cost) + StateSum.PieceSize) & -StateSum.PieceSize);
            budget -= (end - item.Filled) * cost;
            Fill(item, end);
            _readyCount += item.Filled == item.ValueLength ? 1 : 0;
        }

        return IsReady;
    }

    /// <summary>
    /// Moves the record whose value is a head and these very bytes of the source into a table's heap; none if there is no such record. Its
    /// <see cref="Record.Sum"/> covers only its value.
    /// </summary>
    public Record Take(RecordTable table, Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> head, ReadOnlySpan<byte> bytes)
    {
        // Records are found by the address of their source. That of an earlier run may have been freed and reused.
        if (!isOfNextEntry || !IsReady || !_source.Span.Overlaps(bytes, out int offset)
            || Remove(offset, slot, key, head.Length, bytes.Length) is not { } item)
        {
            return Record.None;
        }

        Record record = item.Record;
        _heap.GiveLarge(record.Address, table.Heap);
        head.CopyTo(record.Resize(item.ValueLength));
        record.Sum = item.Sum + StateSum.OfValue(table.PlaceOf(record).Hash, record.Value[..StateSum.PieceSize]);
        return record;
    }

    /// <summary>Leaves the records that were not taken for <see cref="KeyspaceState.Reclaim(long)"/> to free.</summary>
    public void Clear()
    {
        if (_items.Count > 0)
        {
            store.Staged.Remove(this);
            store.Tables.Discard(_heap);
            _items.Clear();
            _untaken.Clear();
            (_source, _heap, _readyCount) = (default, new SlabHeap(arena), 0);
        }
    }

    private Item? Remove(int offset, Slot slot, ReadOnlySpan<byte> key, int headBytes, int length) =>
        _untaken.TryGetValue(offset, out Item? item) && (item.Slot, item.HeadBytes, item.Length) == (slot, headBytes, length)
        && key.SequenceEqual(item.Key.Span) && _untaken.Remove(offset)
            ? item
            : null;

    private void Fill(Item item, int end)
    {
        if (item.Record.IsNone)
        {
            item.Record = new RecordHeap(_heap).Create(item.Slot, item.Key.Span, item.ValueLength);
        }

        int start = Math.Max(item.Filled, item.HeadBytes);
        ReadOnlySpan<byte> bytes = _source.Span.Slice(item.Offset + start - item.HeadBytes, end - start);
        Span<byte> value = item.Record.Resize(item.ValueLength)[..end];
        if (!item.IsTakenOver)
        {
            // The first piece has the head, so it is hashed when the record is taken.
            bytes.CopyTo(value[start..]);
            item.Sum += StateSum.OfValue(store.Table.PlaceOf(item.Record).Hash, value, Math.Max(item.Filled, StateSum.PieceSize));
        }
        else if (!bytes.SequenceEqual(value[start..]))
        {
            (item.IsTakenOver, item.Sum, end) = (false, 0, 0);
        }

        item.Filled = end;
    }

    private sealed record Item(Slot Slot, ReadOnlyMemory<byte> Key, int Offset, int Length, int HeadBytes)
    {
        public int ValueLength => HeadBytes + Length;

        public Record Record { get; set; }

        /// <summary>How much of the value was copied or compared: whole pieces of the checksum, or all.</summary>
        public int Filled { get; set; }

        /// <summary>The checksum of the value after its first piece.</summary>
        public ulong Sum { get; set; }

        public bool IsTakenOver { get; set; }
    }
}
