using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The cuts of a keyspace: its keys as they were when a transaction ran. They are not part of the replicated state.</summary>
public sealed class CutSet
{
    private readonly KeyspaceArena _arena;
    private readonly TableSet _tables;
    private readonly KeyspaceClock _clock;
    private readonly HashRun _run = new();
    private readonly Dictionary<TransactionId, KeyspaceCut> _cuts = [];

    // What remains of the cuts that needed too much memory.
    private readonly Dictionary<TransactionId, (Revision Revision, long[] Counts)> _lost = [];

    // Ended cuts that share collections with the current table, so that their records must be freed one by one.
    private readonly Queue<KeyspaceCut> _ended = new();
    private ulong _lastLocalId;

    internal CutSet(KeyspaceArena arena, TableSet tables, KeyspaceClock clock) => (_arena, _tables, _clock) = (arena, tables, clock);

    /// <summary>The most memory that all cuts together may take. A cut that needs more is lost.</summary>
    public long MaxBytes { get; set; } = long.MaxValue;

    /// <summary>Whether this replica keeps the cuts that transactions request.</summary>
    public bool KeepsRequested { get; set; }

    /// <summary>Whether no cut holds records.</summary>
    internal bool IsEmpty => _cuts.Count + _ended.Count == 0;

    internal long MemoryBytes => _cuts.Count == 0 ? 0 : _cuts.Values.Sum(static cut => cut.Heap.Bytes);

    /// <summary>Keeps the current state until <see cref="End"/>. Does nothing if the transaction already has a cut.</summary>
    public void Begin(TransactionId id)
    {
        if (!_cuts.ContainsKey(id))
        {
            long[] counts = UnexpiredKeys.Count(_tables.Current, _clock);
            _cuts.Add(id, new KeyspaceCut(_arena, _clock.Revision, _clock.TimeMs, counts, _tables.Acquire()));
        }
    }

    /// <summary>The number of keys in a cut, or in one database of it; null if it is unknown. A lost cut still has its counts.</summary>
    public long? Count(TransactionId id, out Revision revision, int? database = null)
    {
        (Revision Revision, long[]? Counts) kept =
            _cuts.TryGetValue(id, out KeyspaceCut? cut) ? (cut.Revision, cut.Counts) : _lost.GetValueOrDefault(id);
        revision = kept.Revision;
        return database is { } one ? kept.Counts?[one] : kept.Counts?.Sum();
    }

    /// <summary>The revision and the group time of a cut; null if it isn't kept.</summary>
    public (Revision Revision, ulong TimeMs)? PositionOf(TransactionId id) =>
        _cuts.TryGetValue(id, out KeyspaceCut? cut) ? (cut.Revision, cut.TimeMs) : null;

    /// <summary>As <see cref="KeyspaceState.List"/>. A query for values frees what lies before its start; one for keys does not.</summary>
    public CutLoss? List<TVisitor>(TransactionId id, in ListQuery query, ref TVisitor visitor, out ListResult result)
        where TVisitor : IPairVisitor, allows ref struct
    {
        result = default;
        if (!_cuts.TryGetValue(id, out KeyspaceCut? cut))
        {
            return LossOf(id);
        }

        if (!query.KeysOnly)
        {
            cut.Reach(query.Start);
        }

        CutCursor records = cut.Seek(query.Start, query.StartExclusive && !query.Start.IsEmpty);
        result = RecordListing.List(records, cut.View, query, ref visitor, cut);
        return null;
    }

    /// <summary>As <see cref="KeyspaceState.Scan"/>. The keys that have changed since the cut come last.</summary>
    public CutLoss? Scan<TVisitor>(TransactionId id, ScanCursor from, ScanCursor end, int count, ref TVisitor visitor, out ScanCursor next)
        where TVisitor : IPairVisitor, allows ref struct
    {
        next = ScanCursor.Zero;
        if (!_cuts.TryGetValue(id, out KeyspaceCut? cut))
        {
            return LossOf(id);
        }

        next = RecordListing.Scan(_run, cut.Table, cut.View, from, end, count, ref visitor);
        ulong before = next == ScanCursor.Zero ? end.Value : next.Value;
        for (KeyCursor<TreeCursor> kept = cut.View.Over(cut.Kept); kept.IsBefore([]); kept.MoveNext())
        {
            if (kept.TryGet(out Record record) && cut.Table.PlaceOf(record).Order >> KeyPlace.CursorShift is var at
                && at >= from.Value && at < before)
            {
                visitor.Visit(new PairView(record.Slot, record.Key, record.ViewAt(cut.TimeMs)));
            }
        }

        return null;
    }

    /// <summary>Ends a cut, if it exists. <see cref="KeyspaceState.Reclaim(long)"/> frees its memory.</summary>
    public void End(TransactionId id)
    {
        _lost.Remove(id);
        if (!_cuts.Remove(id, out KeyspaceCut? cut))
        {
            return;
        }

        if (cut.HasCollections && cut.Table == _tables.Current)
        {
            _ended.Enqueue(cut);
        }
        else
        {
            _tables.Discard(cut.Heap);
        }

        _tables.Release(cut.Table);
    }

    /// <summary>Begins a cut of some records for a search. No transaction has an ID like the returned one.</summary>
    internal TransactionId BeginLocal(Predicate<Record> filter)
    {
        var id = new TransactionId(0, ++_lastLocalId);
        long[] noCounts = new long[KeyDatabase.Count];
        _cuts.Add(id, new KeyspaceCut(_arena, _clock.Revision, _clock.TimeMs, noCounts, _tables.Acquire()) { Filter = filter });
        return id;
    }

    /// <summary>Null if the cut has ended or is lost.</summary>
    internal KeyspaceCut? Find(TransactionId id) => _cuts.GetValueOrDefault(id);

    internal void EndAll()
    {
        Array.ForEach([.. _cuts.Keys], End);
        DiscardEnded();
    }

    /// <summary>Called before the current table is dropped, which also drops the collections that ended cuts share with it.</summary>
    internal void DiscardEnded()
    {
        while (_ended.TryDequeue(out KeyspaceCut? cut))
        {
            _tables.Discard(cut.Heap);
        }
    }

    /// <summary>Whether a cut still has to read a record as it is.</summary>
    internal bool Needs(Record record)
    {
        foreach (KeyspaceCut cut in _cuts.Values)
        {
            if (cut.Needs(record))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Copies a record that is about to change into the cuts that need it.</summary>
    internal void Preserve(Record record)
    {
        if (_cuts.Count > 0)
        {
            CopyToCuts(record);
        }
    }

    /// <summary>Called when a key of an index changes. A search on a cut has to undo that in its view of the index.</summary>
    internal void NoteIndexedChange(Record record)
    {
        foreach (KeyspaceCut cut in _cuts.Values)
        {
            if (cut.Filter is null)
            {
                cut.NoteIndexedChange(record);
            }
        }
    }

    /// <summary>Called before a long string is edited. Cuts without room for a copy keep an <see cref="EditedString"/>.</summary>
    internal void BeforeEdit(Record record)
    {
        long copiedBytes = 0;
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (cut.Filter is null && cut.Needs(record) && UsedBytes(isFiltered: false) + (copiedBytes += record.Size) > MaxBytes)
            {
                cut.KeepEdited(record);
                if (UsedBytes(isFiltered: false) > MaxBytes)
                {
                    Lose(id, cut);
                }
            }
        }
    }

    /// <summary>Called after <see cref="BeforeEdit"/>, for each range that the edit overwrites.</summary>
    internal void BeforeOverwrite(Record record, int offset, int count)
    {
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (FindEdited(cut, record)?.TrySave(record.Value, offset, count, MaxBytes - UsedBytes(isFiltered: false)) == false)
            {
                Lose(id, cut);
            }
        }
    }

    /// <summary>Called before a record is replaced or removed. The cuts that depend on its value are lost.</summary>
    internal void BeforeRemoval(Record record)
    {
        if (_cuts.Count > 0 && !record.IsNone)
        {
            LoseDependents(record);
        }
    }

    /// <summary>Called before the records of some slots are removed for a hand-over.</summary>
    internal void BeforeDeparture(SlotRange slots)
    {
        foreach (KeyspaceCut cut in _cuts.Values.Where(cut => cut.Table == _tables.Current))
        {
            (cut.Departed ??= new()).Add(slots);
        }
    }

    /// <summary>Hides arriving slots from the cuts. A cut that has copies from their earlier stay is lost.</summary>
    internal void BeforeArrival(SlotRange slots)
    {
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts.Where(pair => pair.Value.Table == _tables.Current))
        {
            (cut.Arrived ??= new()).Add(slots);
            if (cut.Departed?.Overlaps(slots) == true)
            {
                Lose(id, cut);
            }
        }
    }

    internal void AfterRollBack()
    {
        foreach (KeyspaceCut cut in _cuts.Values)
        {
            cut.ForgetUnedited();
        }
    }

    /// <summary>Frees the records of ended cuts until the budget is used up. Returns whether some are left.</summary>
    internal bool Reclaim(ref long budget)
    {
        // A cut keeps a flushed table in memory. That is harmless until new keys need the room.
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (cut.Table != _tables.Current && Math.Min(cut.Table.UsedBytes, _tables.Current.UsedBytes) > MaxBytes)
            {
                Lose(id, cut);
            }
        }

        while (budget > 0 && _ended.TryPeek(out KeyspaceCut? cut) && cut.FreeKept(ref budget))
        {
            _tables.Discard(_ended.Dequeue().Heap);
        }

        return _ended.Count > 0;
    }

    private void CopyToCuts(Record record)
    {
        // Searches have their own allowance, so that they can't fail a backup.
        Span<long> used = [-1, -1];
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (!cut.Needs(record))
            {
                continue;
            }

            ref long usedBytes = ref used[cut.Filter is null ? 0 : 1];
            usedBytes = usedBytes < 0 ? UsedBytes(isFiltered: cut.Filter is not null) : usedBytes;
            if (usedBytes + record.Size > MaxBytes)
            {
                usedBytes -= cut.UsedBytes;
                Lose(id, cut);
            }
            else
            {
                usedBytes += record.Size;
                cut.Keep(record);
            }
        }
    }

    private void LoseDependents(Record record)
    {
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (FindEdited(cut, record) is not null)
            {
                Lose(id, cut);
            }
        }
    }

    // After a flush, the same key names an unrelated string.
    private EditedString? FindEdited(KeyspaceCut cut, Record record) => cut.Table == _tables.Current ? cut.FindEdited(record.Key) : null;

    private long UsedBytes(bool isFiltered) => _cuts.Values.Sum(cut => cut.Filter is not null == isFiltered ? cut.UsedBytes : 0);

    // Safe during an enumeration of the cuts: a dictionary allows removals.
    private void Lose(TransactionId id, KeyspaceCut cut)
    {
        End(id);
        _lost.Add(id, (cut.Revision, cut.Counts));
    }

    private CutLoss LossOf(TransactionId id) => _lost.ContainsKey(id) ? CutLoss.TooMuchChanged : CutLoss.Unknown;
}
