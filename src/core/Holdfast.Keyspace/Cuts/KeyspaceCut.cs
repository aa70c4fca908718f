using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The pairs of a keyspace as they were at one moment, read in key order while the keyspace goes on changing: a record that changes for the first time since
/// then is copied before it does. What lies before the place that a reader has reached isn't kept any longer. Only the reader's replica has it: it is no part
/// of the state.
/// </summary>
internal sealed class KeyspaceCut
{
    // A step forward frees about so many records at most; the next one frees more.
    private const int FreedAtOnce = 4096;

    // A search reads a cut within moments. One that lasts longer, like a backup's, soon stops to list the changed keys.
    private const int MaxChangedBytes = 256 << 10;
    private const int BytesPerChangedKey = 64;

    private readonly RecordHeap _records;
    private readonly OrderedTree<ByKey> _kept;

    // Each has a record without a value among the kept ones.
    private readonly Dictionary<byte[], EditedString> _edited = new(BytesComparer.Instance);
    private byte[] _reached = [];
    private long _changedBytes;

    /// <summary>A cut through the state as it is now.</summary>
    public KeyspaceCut(KeyspaceArena arena, Revision revision, ulong timeMs, long[] counts, RecordTable table)
    {
        Heap = new SlabHeap(arena);
        _records = new RecordHeap(Heap, blocks: table.Records.Blocks);
        _kept = new OrderedTree<ByKey>(Heap);
        (Revision, TimeMs, Counts, Table) = (revision, timeMs, counts, table);
    }

    /// <summary>The memory that is the cut's alone.</summary>
    public SlabHeap Heap { get; }

    /// <summary>The memory that counts toward <see cref="CutSet.MaxBytes"/>.</summary>
    public long UsedBytes => Heap.UsedBytes + (_edited.Count == 0 ? 0 : _edited.Values.Sum(static edited => edited.MemoryBytes));

    /// <summary>The state's revision at that moment.</summary>
    public Revision Revision { get; }

    /// <summary>Group time at that moment.</summary>
    public ulong TimeMs { get; }

    /// <summary>The number of keys in each database at that moment.</summary>
    public long[] Counts { get; }

    /// <summary>The table that has the unchanged records, and the blocks of large collections. It may have been flushed since.</summary>
    public RecordTable Table { get; }

    /// <summary>Selects the records that it covers; null for all.</summary>
    public Predicate<Record>? Filter { get; init; }

    /// <summary>The slots that the table has given up since that moment, if any.</summary>
    public SlotMask? Departed { get; set; }

    /// <summary>The slots that it has gained, if any.</summary>
    public SlotMask? Arrived { get; set; }

    /// <summary>The indexed keys that have changed since that moment, with their slots; null if there were too many.</summary>
    public Dictionary<byte[], Slot>? IndexedChanges { get; private set; } = new(BytesComparer.Instance);

    public KeyView View => new(Revision, TimeMs) { Arrived = Arrived };

    /// <summary>The records that were kept, in the order of their keys.</summary>
    public TreeCursor Kept => _kept.Seek(default, exclusive: false);

    /// <summary>Whether it has large collections in common with the state, so that its memory can't be freed unseen.</summary>
    public bool HasCollections { get; private set; }

    /// <summary>Whether a record that is about to change or go still has to be read here.</summary>
    public bool Needs(Record record) =>
        View.Includes(record) && record.Key.SequenceCompareTo(_reached) >= 0 && Filter?.Invoke(record) != false
        && FindEdited(record.Key) is null;

    public void NoteIndexedChange(Record record)
    {
        if (IndexedChanges?.GetAlternateLookup<ReadOnlySpan<byte>>().TryAdd(record.Key, record.Slot) == true
            && (_changedBytes += BytesPerChangedKey + record.Key.Length) > MaxChangedBytes)
        {
            IndexedChanges = null;
        }
    }

    /// <summary>Keeps a copy of a record that <see cref="Needs"/> says it needs.</summary>
    public void Keep(Record record)
    {
        HasCollections |= record.IsTree;
        _kept.Insert(_records.Clone(record));
    }

    /// <summary>As <see cref="Keep"/>, for a string that is about to be edited. Its value is not copied.</summary>
    public void KeepEdited(Record record)
    {
        byte[] key = record.Key.ToArray();
        Record head = _records.Create(record.Slot, key, valueLength: 0);
        (head.Revision, head.DeadlineMs) = (record.Revision, record.DeadlineMs);
        _kept.Insert(head);
        _edited.Add(key, new EditedString(Table, record.Slot, key, record.ValueLength));
    }

    public EditedString? FindEdited(ReadOnlySpan<byte> key) =>
        _edited.Count > 0 && _edited.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out EditedString? edited) ? edited : null;

    /// <summary>Forgets the strings whose edits were all rolled back. They would otherwise be listed twice.</summary>
    public void ForgetUnedited()
    {
        foreach ((byte[] key, EditedString edited) in _edited)
        {
            if (edited.Current.Revision <= Revision)
            {
                Forget(_kept.Seek(key, exclusive: false).Current);
            }
        }
    }

    /// <summary>Frees the records one by one, once nobody reads them, until the budget is used up; whether none is left.</summary>
    public bool FreeKept(ref long budget)
    {
        Record first = _kept.Seek(default, exclusive: false).Current;
        for (; budget > 0 && !first.IsNone; first = _kept.Seek(default, exclusive: false).Current)
        {
            _kept.Remove(first);
            budget -= first.Size;
            _records.Free(first);
        }

        return first.IsNone;
    }

    /// <summary>The reader goes on from a key, and never asks for what lies before it.</summary>
    public void Reach(ReadOnlySpan<byte> key)
    {
        if (key.SequenceCompareTo(_reached) > 0)
        {
            _reached = key.ToArray();
        }

        for (int freed = 0; freed < FreedAtOnce; freed++)
        {
            Record first = _kept.Seek(default, exclusive: false).Current;
            if (first.IsNone || first.Key.SequenceCompareTo(_reached) >= 0)
            {
                return;
            }

            Forget(first);
        }
    }

    /// <summary>The record that a key had at that moment; none if it had none.</summary>
    public Record Find(Slot slot, ReadOnlySpan<byte> key) =>
        _kept.Seek(key, exclusive: false).Current is { IsNone: false } kept && kept.Key.SequenceEqual(key) ? kept
        : Table.Find(slot, key) is { IsNone: false } record && View.Includes(record) ? record
        : Record.None;

    /// <summary>The first record at a key, or after it when exclusive. Those that are newer than the cut are to be passed over.</summary>
    public CutCursor Seek(ReadOnlySpan<byte> key, bool exclusive) => new(Table.Seek(key, exclusive), _kept.Seek(key, exclusive));

    private void Forget(Record kept)
    {
        _edited.GetAlternateLookup<ReadOnlySpan<byte>>().Remove(kept.Key);
        _kept.Remove(kept);
        _records.Free(kept);
    }
}

/// <summary>Why a cut can't be read any more.</summary>
public enum CutLoss : byte
{
    /// <summary>It isn't known here: it ended, or another replica has it.</summary>
    Unknown,

    /// <summary>What changed since takes more memory than it may.</summary>
    TooMuchChanged,
}

/// <summary>Goes through the records of a state and those that a cut has kept, in the order of their keys.</summary>
internal struct CutCursor(TreeCursor present, TreeCursor kept) : IRecordCursor
{
    /// <inheritdoc/>
    public readonly Record Current => IsAtKept ? kept.Current : present.Current;

    // Of one key, what is there now comes first: a page that ends at it goes on with what was there.
    private readonly bool IsAtKept =>
        !kept.Current.IsNone && (present.Current.IsNone || kept.Current.Key.SequenceCompareTo(present.Current.Key) < 0);

    /// <inheritdoc/>
    public void MoveNext()
    {
        if (IsAtKept)
        {
            kept.MoveNext();
        }
        else
        {
            present.MoveNext();
        }
    }
}
