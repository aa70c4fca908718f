using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>
/// The records of a keyspace with their indexes and the sums over them, in a heap of their own: a flush swaps the whole for an
/// empty one.
/// </summary>
internal sealed class RecordTable
{
    // What it costs to fetch a record from memory, in bytes of a scrub's budget.
    private const int CostOfLooking = 512;

    private readonly SipHash13 _hasher;
    private readonly OrderedTree<ByKey> _keys;

    // Of the records with a deadline alone.
    private readonly OrderedTree<ByDeadline> _deadlines;
    private readonly bool _ofSessions;

    // Records in orders below it were looked at, but for the items of these.
    private readonly Queue<(KeyPlace Place, Slot Slot, byte[] Key, TreeScrub Items)> _scrubbedTrees = new();
    private readonly Queue<ValueScrub> _scrubbedValues = new();
    private ulong _scrubbed;

    /// <summary>An empty state, of keys or of what a <see cref="SessionTable"/> holds.</summary>
    public RecordTable(KeyspaceArena arena, SipHash13 hasher, ValueChains? chains = null, bool ofSessions = false)
    {
        _hasher = hasher;
        _ofSessions = ofSessions;
        Heap = new SlabHeap(arena);
        Records = new RecordHeap(Heap, chains);
        Hashes = new HashTrie(Heap, hasher);
        _keys = new OrderedTree<ByKey>(Heap);
        _deadlines = new OrderedTree<ByDeadline>(Heap);
        Fields = new FieldSchedule(this);
        SlotSizes = ofSessions ? null : new SlotSizes();
    }

    public FieldSchedule Fields { get; }

    public SlabHeap Heap { get; }

    public RecordHeap Records { get; }

    public HashTrie Hashes { get; }

    /// <summary>Records that wait to be freed: those held back for walks that were given up, and the pieces of a command.</summary>
    public Queue<RecordQueue> Abandoned { get; } = new();

    /// <summary>How many snapshot walks, cuts and long calls read it (<see cref="TableSet.Acquire"/>).</summary>
    public int Readers { get; set; }

    /// <summary>Must be recalled before the heap is given up.</summary>
    public KeyspaceLoan? Loan { get; set; }

    /// <summary>Is notified of every change of a collection, including an undo. Null while there are no search indexes.</summary>
    public IndexSet? Indexes { get; set; }

    public long Count { get; private set; }

    public DatabaseCounts Databases { get; } = new();

    /// <summary>Null in a table of sessions.</summary>
    public SlotSizes? SlotSizes { get; }

    public long CountWithDeadline => _deadlines.Count;

    public long LogicalBytes { get; private set; }

    /// <summary>How many records hold something else than a string.</summary>
    public long Collections { get; private set; }

    /// <summary>How many of those are of a hidden type.</summary>
    public long Hidden { get; private set; }

    public long VisibleCount => Count - Hidden;

    /// <summary>Whether <see cref="FreeAbandoned"/> has work to do.</summary>
    public bool HasGarbage => Abandoned.Count > 0 || Records.Blocks.HasEnded;

    /// <summary>Whether the scrub still reads a large collection as it was earlier.</summary>
    public bool IsScrubbingTrees => _scrubbedTrees.Count > 0;

    /// <summary>Estimates the memory of evicted or given collections that a snapshot or cut holds, or that are not freed yet.</summary>
    public long EvictedBytes { get; set; }

    /// <summary>The memory of the records and their indexes, without what waits to be freed.</summary>
    public long UsedBytes
    {
        get
        {
            long bytes = Math.Max(0, Heap.UsedBytes - EvictedBytes);
            foreach (RecordQueue queue in Abandoned)
            {
                bytes -= queue.Bytes;
            }

            return bytes;
        }
    }

    public ulong Checksum { get; private set; }

    /// <summary>The record with the earliest deadline, the first in key order of those that share it; none when none has one.</summary>
    public Record FirstToExpire => ByDeadline().Current;

    /// <summary>Those with a deadline, the earliest first, optionally from a big-endian deadline on.</summary>
    public TreeCursor ByDeadline(scoped ReadOnlySpan<byte> from = default) => _deadlines.Seek(from, exclusive: false);

    public Record AnyWithDeadline(SeededRandom random) => _deadlines.Any(random);

    public KeyPlace PlaceOf(Slot slot, ReadOnlySpan<byte> key) => KeyPlace.Of(_hasher, slot, key);

    public KeyPlace PlaceOf(Record record) => KeyPlace.Of(_hasher, record);

    public Record Find(KeyPlace place, Slot slot, ReadOnlySpan<byte> key) => Hashes.Find(place, slot, key);

    public Record Find(Slot slot, ReadOnlySpan<byte> key) => Hashes.Find(PlaceOf(slot, key), slot, key);

    /// <summary>Finds a key that has not expired at a time.</summary>
    public Record FindLive(in CallKey key, ulong timeMs) =>
        Find(key.Slot, key.Key) is { IsNone: false } record && !record.IsPast(timeMs) ? record : Record.None;

    /// <summary>Finds a key whose slot is not known, through the ordered index.</summary>
    public Record FindByName(ReadOnlySpan<byte> key) =>
        Seek(key, exclusive: false).Current is { IsNone: false } record && record.Key.SequenceEqual(key) ? record : Record.None;

    public long CountInSlot(Slot slot) => Hashes.CountInSlot(slot);

    public TreeCursor Seek(ReadOnlySpan<byte> key, bool exclusive) => _keys.Seek(key, exclusive);

    /// <inheritdoc cref="KeyspaceState.PostponeOrder"/>
    public void PostponeOrder(LoadWorkers? workers = null)
    {
        _keys.Postpone(Hashes, workers);
        _deadlines.Postpone(Hashes, workers);
    }

    /// <inheritdoc cref="KeyspaceState.BuildOrder"/>
    public void BuildOrder()
    {
        _keys.Build();
        _deadlines.Build();
    }

    /// <summary>Adds a finished record whose key is not there. See <see cref="Include"/> for <paramref name="hasSum"/>.</summary>
    public void Add(KeyPlace place, Record record, bool hasSum = false)
    {
        Hashes.Insert(place, record);
        _keys.Insert(record);
        if (record.HasDeadline)
        {
            AddDeadline(record);
        }

        Fields.Add(record);
        Count++;
        Databases.CountKey(record, 1);
        Include(place, record, hasSum);
    }

    /// <summary>Takes a record out of the indexes and sums; its memory is the caller's.</summary>
    public void Remove(KeyPlace place, Record record)
    {
        Hashes.Remove(place, record);
        _keys.Remove(record);
        if (record.HasDeadline)
        {
            RemoveDeadline(record);
        }

        Fields.Remove(record);
        Count--;
        Databases.CountKey(record, -1);
        Exclude(record);
    }

    private void AddDeadline(Record record)
    {
        _deadlines.Insert(record);
        Databases.CountDeadline(record, 1);
    }

    private void RemoveDeadline(Record record)
    {
        _deadlines.Remove(record);
        Databases.CountDeadline(record, -1);
    }

    /// <summary>Puts a finished record in the place of one with the same key, whose memory is the caller's.</summary>
    public void Replace(KeyPlace place, Record old, Record replacement, bool hasSum = false)
    {
        Exclude(old);
        replacement.Use = old.Use;
        Hashes.LinkOf(place, old).PointTo(replacement);
        _keys.LinkOf(old).PointTo(replacement);
        if (old.HasDeadline && old.DeadlineMs == replacement.DeadlineMs)
        {
            _deadlines.LinkOf(old).PointTo(replacement);
        }
        else
        {
            if (old.HasDeadline)
            {
                RemoveDeadline(old);
            }

            if (replacement.HasDeadline)
            {
                AddDeadline(replacement);
            }
        }

        Fields.Remove(old);
        Fields.Add(replacement);
        Include(place, replacement, hasSum);
    }

    /// <summary>Moves an earlier copy of a small record back into that record, which has the same room. The copy is freed.</summary>
    public void Restore(KeyPlace place, Record record, Record copy, bool hasSum)
    {
        Exclude(record);
        Fields.Remove(record);
        Reschedule(record, copy.DeadlineMs);
        copy.Use = record.Use;
        Records.Move(copy, record);
        Fields.Add(record);
        Include(place, record, hasSum);
    }

    /// <summary>Changes the deadline of a record that is not counted into the sums at the moment.</summary>
    public void Reschedule(Record record, ulong deadlineMs)
    {
        if (record.DeadlineMs == deadlineMs)
        {
            return;
        }

        if (record.HasDeadline)
        {
            RemoveDeadline(record);
        }

        record.DeadlineMs = deadlineMs;
        Indexes?.Mark(record);
        if (record.HasDeadline)
        {
            AddDeadline(record);
        }
    }

    /// <summary>Takes a record out of the order of deadlines: it must neither change nor go until <see cref="Resume"/>.</summary>
    public void Suspend(Record record)
    {
        Fields.Remove(record);
        if (record.HasDeadline)
        {
            // Built later, the order would have the record again.
            _deadlines.Build();
            RemoveDeadline(record);
        }
    }

    /// <summary>Puts a record that was suspended back.</summary>
    public void Resume(Record record)
    {
        Fields.Add(record);
        if (record.HasDeadline)
        {
            AddDeadline(record);
        }
    }

    /// <summary>The indexes' references to a record, good until the next change of the indexes.</summary>
    public RecordLinks LinksOf(KeyPlace place, Record record) => new(
        Hashes.LinkOf(place, record), _keys.LinkOf(record), record.HasDeadline ? _deadlines.LinkOf(record) : default);

    /// <summary>Moves a small record out of its retired page. The caller updates the hash index.</summary>
    public unsafe Record Evacuate(Record record, ref long budget)
    {
        // A suspended record is missing from the order of deadlines.
        TreeCursor key = _keys.LinkOf(record);
        TreeCursor deadline = record.HasDeadline ? _deadlines.FindLink(record) : default;
        budget -= HeapCompactor.SearchCost * (record.HasDeadline ? 2 : 1);
        var moved = new Record(Heap.Evacuate(record.Address, ref budget));
        key.PointTo(moved);
        deadline.PointTo(moved);
        return moved;
    }

    /// <inheritdoc cref="OrderedTree{TOrder}.Compact"/>
    public byte[]? CompactKeyOrder(byte[] from, ref long budget) => _keys.Compact(from, ref budget);

    /// <inheritdoc cref="OrderedTree{TOrder}.Compact"/>
    public byte[]? CompactDeadlineOrder(byte[] from, ref long budget) => _deadlines.Compact(from, ref budget);

    /// <summary>Counts a record into the sums. It is hashed, unless its <see cref="Record.Sum"/> is right already.</summary>
    public void Include(KeyPlace place, Record record, bool hasSum = false)
    {
        LogicalBytes += record.LogicalBytes;
        SlotSizes?.Add(record.Slot, Parcel.SizeOf(record));
        CountType(record, 1);
        record.Sum = hasSum ? record.Sum : SumOf(place, record);
        Checksum += record.Sum;
    }

    /// <summary>Counts a record out of the sums, before it changes.</summary>
    public void Exclude(Record record)
    {
        LogicalBytes -= record.LogicalBytes;
        SlotSizes?.Add(record.Slot, -Parcel.SizeOf(record));
        CountType(record, -1);
        Checksum -= record.Sum;
    }

    /// <summary>Counts the end of a record's value out of the sums, before it is appended to.</summary>
    public void ExcludeEnd(KeyPlace place, Record record)
    {
        ulong gone = SumOfEnd(place, record, StateSum.LastPieceOf(record.ValueLength));
        Adjust(record, -record.LogicalBytes, 0 - gone);
    }

    /// <summary>Counts the end of a record's value back in, after it was appended to at a length.</summary>
    public void IncludeEnd(KeyPlace place, Record record, int lengthBefore)
    {
        Adjust(record, record.LogicalBytes, SumOfEnd(place, record, StateSum.LastPieceOf(lengthBefore)));
    }

    /// <summary>Counts a change of a record into the sums whose difference the caller knows.</summary>
    public void Adjust(Record record, long logicalBytes, ulong sum)
    {
        LogicalBytes += logicalBytes;
        SlotSizes?.Add(record.Slot, logicalBytes);
        record.Sum += sum;
        Checksum += sum;
    }

    /// <summary>Frees what walks that were given up had held back, and large collections that nobody has any more, until the budget is used up.</summary>
    public void FreeAbandoned(ref long budget)
    {
        Records.Blocks.Reclaim(ref budget);
        while (budget > 0 && Abandoned.TryPeek(out RecordQueue? queue))
        {
            if (!queue.TryDequeue(out Record record))
            {
                Abandoned.Dequeue();
                continue;
            }

            budget -= record.Size;
            Records.Free(record);
        }
    }

    /// <summary>
    /// Goes on looking at records, until the budget is used up: one whose bytes changed though nothing wrote it counts in the checksum as it is now.
    /// True when all were looked at; then it begins anew.
    /// </summary>
    public bool Scrub(HashRun run, ElementHasher hasher, bool isMemoryShort, ref long budget)
    {
        run.Seek(Hashes, _scrubbed);
        while (ScrubValues(ref budget) && ScrubTrees(isMemoryShort, ref budget) && budget > 0)
        {
            if (!run.TryNext(out PlacedRecord placed))
            {
                _scrubbed = 0;
                return true;
            }

            // Zero after the last order there is: then it begins anew without saying so.
            _scrubbed = placed.Order + 1;
            do
            {
                Record record = placed.Record;
                if (!record.IsTree && record.ValueLength >= ValueScrub.MinBytes)
                {
                    _scrubbedValues.Enqueue(new ValueScrub(PlaceOf(record), record));
                    continue;
                }

                Adjust(record, logicalBytes: 0, SumOf(PlaceOf(record), record) - record.Sum);
                budget -= CostOfLooking + record.Size;
                if (record.IsTree)
                {
                    _scrubbedTrees.Enqueue((PlaceOf(record), record.Slot, record.Key.ToArray(), new TreeScrub(hasher, record)));
                }
            }
            while (run.TryNextAt(placed.Order, out placed));
        }

        return false;
    }

    /// <summary>Continues with long values; true when none is left.</summary>
    private bool ScrubValues(ref long budget)
    {
        while (_scrubbedValues.TryPeek(out ValueScrub? value) && value.Continue(this, ref budget))
        {
            _scrubbedValues.Dequeue();
        }

        return _scrubbedValues.Count == 0;
    }

    /// <summary>Goes on with the items of large collections; true when none is left. What doesn't add up counts in the collection's sum from then on.</summary>
    private bool ScrubTrees(bool isMemoryShort, ref long budget)
    {
        while (_scrubbedTrees.TryPeek(out (KeyPlace Place, Slot Slot, byte[] Key, TreeScrub Items) tree))
        {
            // What was deleted or trimmed meanwhile would count as used for minutes. The next round looks at the rest.
            Record record = Find(tree.Place, tree.Slot, tree.Key);
            bool isWorthIt = !record.IsNone && record.IsTree && record.Collection.Bytes >= tree.Items.Bytes / 2;

            // A compaction must free the memory of a space at once if writes depend on it.
            isWorthIt = isWorthIt && !(isMemoryShort && record.Type == KeyType.Space && record.Collection.Sum != tree.Items.Expected);
            if (isWorthIt && !tree.Items.GoOn(ref budget))
            {
                return false;
            }

            _scrubbedTrees.Dequeue();
            tree.Items.End(Records.Blocks);
            if (isWorthIt && tree.Items.Found != tree.Items.Expected)
            {
                record.Collection.Sum += tree.Items.Found - tree.Items.Expected;
                Adjust(record, logicalBytes: 0, SumOf(tree.Place, record) - record.Sum);
            }
        }

        return true;
    }

    /// <summary>The checksum, computed anew.</summary>
    public ulong RecomputeChecksum(ElementHasher hasher)
    {
        ulong sum = 0;
        var run = new HashRun();
        run.Seek(Hashes, 0);
        while (run.TryNext(out PlacedRecord placed))
        {
            Record record = placed.Record;
            if (!record.IsTree)
            {
                sum += SumOf(PlaceOf(record), record);
                continue;
            }

            long budget = long.MaxValue;
            var items = new TreeScrub(hasher, record);
            items.GoOn(ref budget);
            items.End(Records.Blocks);
            record.Collection.Sum = items.Found;
            sum += SumOf(PlaceOf(record), record);
            record.Collection.Sum = items.Expected;
        }

        return sum;
    }

    private void CountType(Record record, int change)
    {
        if (record.Type != KeyType.String)
        {
            Collections += change;
            Hidden += record.IsHidden ? change : 0;
            Indexes?.Mark(record);
        }
    }

    private ulong SumOf(KeyPlace place, Record record) =>
        _ofSessions ? SessionSum.Of(place.Hash, record) : StateSum.Of(place.Hash, record);

    private static ulong SumOfEnd(KeyPlace place, Record record, int from) => record.IsTree
        ? StateSum.OfCollection(place.Hash, record)
        : StateSum.OfHead(place.Hash, record) + StateSum.OfValue(place.Hash, record.Value, from);
}
