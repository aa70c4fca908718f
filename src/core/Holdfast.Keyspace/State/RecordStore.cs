using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Finds, stores and removes the records of a keyspace. It gives each change a revision and adds it to the history, and keeps the old
/// record for as long as an undo, a snapshot, a cut or the last result needs it.
/// </summary>
internal sealed class RecordStore
{
    /// <summary>The memory that a key takes for its record's head and its share of the indexes (docs/operations/sizing.md).</summary>
    public const int KeyOverheadBytes = 62;

    // A removed record that the last result points into.
    private Record _shown;

    public RecordStore(
        KeyspaceArena arena, KeyspaceOptions options, RecordTable table, ChangeHistory history, AbsenceMarks marks, ulong timeMs)
    {
        (Options, History, Marks) = (options, history, marks);
        Clock = new KeyspaceClock(history.Last, timeMs);
        Tables = new TableSet(arena, options.Hasher, history.Chains, table);
        Cuts = new CutSet(arena, Tables, Clock);
        Elements = new ElementHasher(options.Hasher);
        Expired = new ExpiryCounter(new RecentExpiries(options.Hasher, timeMs));
    }

    public KeyspaceOptions Options { get; }

    public KeyspaceClock Clock { get; }

    public TableSet Tables { get; }

    /// <summary>The records. A flush replaces the table.</summary>
    public RecordTable Table => Tables.Current;

    public ChangeHistory History { get; }

    public CutSet Cuts { get; }

    public AbsenceMarks Marks { get; }

    public required StoredCatalog Catalog { get; init; }

    public required StoredSite Site { get; init; }

    /// <summary>The fence that applies. A partition without slots misses the changes of its record, and has no keys to guard.</summary>
    public Redis.SiteFence Fence => Ownership is { Slots.Count: 0 } ? Redis.SiteFence.None : Site.Current;

    public BatchUndo Undo { get; } = new();

    public LastUses LastUses { get; } = new();

    public ElementHasher Elements { get; }

    public ExpiryCounter Expired { get; }

    /// <inheritdoc cref="KeyspaceState.FeatureLevel"/>
    public uint FeatureLevel
    {
        get;
        set => (field, History.Causes.IsOn) = (value, History.Causes.IsOn || new ReplayRules(value).RecordsCauses);
    }

    /// <summary>The slots after the last hand-over; null before the first.</summary>
    public SlotOwnership? Ownership { get; set; }

    /// <inheritdoc cref="KeyspaceState.LimitShares"/>
    public int LimitShares => Ownership is null ? Options.LimitShares : Keyspace.LimitShares.OfSlots(Ownership.Slots.Count);

    /// <summary>The rules of the current feature level.</summary>
    public ReplayRules Rules => new(FeatureLevel, Ownership?.HighestShares ?? Options.LimitShares);

    /// <summary>
    /// The revision at which an absent space starts; zero until the partition's revision reaches <see cref="Revision.MaxLost"/>. A restore
    /// or recovery skips that many, so a lost space continues above its old revisions although its name is not known.
    /// </summary>
    public long SpaceFloor => Rules.HasSpaceFloor ? (long)(Clock.Revision.Value / Revision.MaxLost * Revision.MaxLost) : 0;

    /// <inheritdoc cref="KeyspaceState.MaxValueBytes"/>
    public int MaxValueBytes { get; set; }

    /// <summary>The longest result of a call or a batch at the current feature level.</summary>
    public int MaxReplyBytes => Math.Min(Options.MaxReplyBytes, Rules.HasHigherLimits ? Limits.MaxReplyBytes : Limits.MaxSmallReplyBytes);

    /// <summary>The <see cref="KeyspaceOptions.ReadResultLimit"/> if it is below <see cref="MaxReplyBytes"/>; otherwise 0.</summary>
    public int ReadResultLimit => Options.ReadResultLimit < MaxReplyBytes ? Options.ReadResultLimit : 0;

    /// <summary>The bytes of values that a call or a batch may read and copy at the current feature level.</summary>
    public int MaxWorkBytes => Rules.HasHigherLimits
        ? Options.MaxBatchWorkBytes
        : Math.Min(Options.MaxBatchWorkBytes, KeyspaceOptions.MaxSmallBatchWorkBytes);

    /// <summary>The walk of the snapshot that is being written.</summary>
    public StateWalk? Walk { get; private set; }

    /// <summary>The record that <see cref="TryGet"/> found last.</summary>
    public Record LastFound { get; private set; }

    /// <summary>The bytes of strings and prepared transactions that were stored. Replicas may differ in it.</summary>
    public long StoredBytes { get; set; }

    /// <summary>The other bytes that operations have read, copied and hashed. Replicas may differ in it.</summary>
    public long TouchedBytes { get; set; }

    /// <inheritdoc cref="KeyspaceState.UsedBytes"/>
    public long UsedBytes => Table.UsedBytes - (Walk is { IsDetached: false } ? Walk.PendingBytes : 0) - (_shown.IsNone ? 0 : _shown.Size);

    /// <inheritdoc cref="KeyspaceState.HoldsRemovedItems"/>
    public bool HoldsRemovedItems => Walk is not null || !Cuts.IsEmpty || Table.HasGarbage || Table.IsScrubbingTrees;

    public bool IsValidKey(ReadOnlySpan<byte> key) => !key.IsEmpty && key.Length <= Options.MaxKeyBytes;

    /// <inheritdoc cref="KeyspaceState.TryGet"/>
    public bool TryGet(Slot slot, ReadOnlySpan<byte> key, out ValueView value)
    {
        Record record = LastFound = Table.Find(slot, key);
        bool found = KeyView.Shows(record, Clock.ActingMs);
        value = found ? record.ViewAt(Clock.ActingMs) : default;
        return found;
    }

    /// <summary>Looks up a key as clients see it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public KeyTarget LocateVisible(Slot slot, ReadOnlySpan<byte> key)
    {
        KeyPlace place = Table.PlaceOf(slot, key);
        Record stored = Table.Find(place, slot, key);
        return new KeyTarget(slot, key, place, stored, KeyView.Shows(stored, Clock.ActingMs));
    }

    /// <summary>Looks up a key of any type, hidden or not.</summary>
    public KeyTarget Locate(Slot slot, ReadOnlySpan<byte> key)
    {
        KeyPlace place = Table.PlaceOf(slot, key);
        Record stored = Table.Find(place, slot, key);
        return new KeyTarget(slot, key, place, stored, !stored.IsNone && !Clock.IsPast(stored));
    }

    /// <summary>Sets a key to a string. With <paramref name="showOld"/>, the old value stays valid until <see cref="FreeShown"/>.</summary>
    public void Put(scoped in KeyTarget target, scoped ReadOnlySpan<byte> value, ulong deadlineMs, bool showOld = false)
    {
        History.AddPut(Place(target, KeyType.String, isTree: false, value, deadlineMs, showOld), Clock.TimeMs);
        StoredBytes += value.Length;
    }

    /// <summary>Sets a key's whole value, in place if the old record fits and nothing needs it. The caller adds the change.</summary>
    public Record Place(
        scoped in KeyTarget target, KeyType type, bool isTree, scoped ReadOnlySpan<byte> value, ulong deadlineMs, bool showOld = false)
    {
        RecordTable table = Table;
        Record old = target.Stored;
        bool fits = !old.IsNone && !showOld && old.IsPlain(type) && !isTree && RecordHeap.FitsExactly(old, value.Length)
            && !IsInHistory(old);
        bool held = BeginReplacing(target, type, fits);
        bool inPlace = fits && !held;
        if (inPlace)
        {
            table.Exclude(old);
        }

        Record record = inPlace ? old : table.Records.Create(target.Slot, target.Key, value.Length);
        value.CopyTo(record.Resize(value.Length));
        if (type != KeyType.String)
        {
            record.Become(type, isTree);
        }

        record.Revision = Clock.NextRevision();
        if (inPlace)
        {
            table.Reschedule(record, deadlineMs);
            table.Include(target.Place, record);
        }
        else
        {
            record.DeadlineMs = deadlineMs;
            AddOrReplace(target, record, held, showOld);
        }

        return record;
    }

    /// <summary>Deletes a key that is present.</summary>
    public void Delete(scoped in KeyTarget target, bool showOld = false)
    {
        Drop(target.Place, target.Record, showOld);
        History.AddRemoval(ChangeKind.Delete, Clock.NextRevision(), target.Key, Clock.TimeMs);
    }

    /// <summary>
    /// Stands in for a change that nothing will see, because it is one of a trial's <see cref="LastUses"/>. It takes the same revisions and
    /// events, so that the later operations give the same results.
    /// </summary>
    public void Omit(scoped in KeyTarget target)
    {
        Invariant.Require(Undo.IsActive, "only a trial omits changes");
        if (!target.Stored.IsNone && target.Record.IsNone)
        {
            History.AddRemoval(ChangeKind.Expire, Clock.NextRevision(), key: [], Clock.TimeMs);
        }

        History.AddRemoval(ChangeKind.Put, Clock.NextRevision(), key: [], Clock.TimeMs);
    }

    /// <summary>Removes a stored record, as a change of a kind.</summary>
    public void Remove(KeyPlace place, Record record, ChangeKind kind, Revision revision)
    {
        History.AddRemoval(kind, revision, record.Key, Clock.TimeMs);
        Drop(place, record);
    }

    /// <summary>Removes a stored record without a change in the history.</summary>
    public void Drop(KeyPlace place, Record record, bool showOld = false)
    {
        Cuts.BeforeRemoval(record);
        bool held = IsHeld(place, record);
        Table.Remove(place, record);
        Dismiss(record, held, showOld);
    }

    /// <summary>Like <see cref="Drop"/>, but a large collection's memory counts as free immediately, to avoid evictions.</summary>
    public void DropAndFree(KeyPlace place, Record record, ref long budget)
    {
        (long expected, bool isTree) = (Table.Heap.UsedBytes - record.LogicalBytes, record.IsTree);
        Drop(place, record);
        if (isTree)
        {
            Table.Records.Blocks.Reclaim(ref budget);
            Table.EvictedBytes += Math.Max(0, Table.Heap.UsedBytes - expected);
        }
    }

    /// <summary>Removes all records as one change, in constant time. Snapshots, cuts and long calls continue on the old table.</summary>
    public void Flush()
    {
        History.AddRemoval(ChangeKind.Flush, Clock.NextRevision(), [], Clock.TimeMs);
        Table.Loan?.Recall();
        Cuts.DiscardEnded();
        if (Walk is { IsDetached: false })
        {
            Walk.Detach();
        }

        Tables.Flush();
    }

    /// <summary>Called before the records of some slots are added, which are new here although their revisions may be low.</summary>
    public void BeforeArrival(SlotRange slots)
    {
        Cuts.BeforeArrival(slots);
        Table.Loan?.Exclude(slots);
        Expired.Recent.ForgetUntil(Clock.TimeMs);
        if (Walk is { IsDetached: false } && !Options.Bugs.SnapshotsReturnedSlots)
        {
            Walk.Exclude(slots);
        }
    }

    /// <summary>Whether a snapshot or a cut still has to read a record as it is.</summary>
    public bool HasReaders(KeyPlace place, Record record) => Cuts.Needs(record) || (Walk is not null && Walk.Needs(place, record));

    /// <summary>Called before a record changes or is removed. True if an undo or a snapshot takes it over, intact.</summary>
    public bool IsHeld(KeyPlace place, Record record)
    {
        if (Undo.IsActive)
        {
            return Undo.TryTake(record);
        }

        Cuts.Preserve(record);
        return Walk is not null && Walk.TryTake(place, record);
    }

    /// <summary>
    /// As <see cref="IsHeld"/>, for a change that fits into the record. An undo keeps a copy of a small record instead of the record,
    /// because replacing that takes a search in each ordered index, and so does putting it back.
    /// </summary>
    public bool IsHeldBeforeEdit(KeyPlace place, Record record)
    {
        if (!Undo.IsActive || record.IsLarge || HasReaders(place, record))
        {
            return IsHeld(place, record);
        }

        Undo.KeepCopy(record, Table.Records);
        return false;
    }

    /// <summary>Frees the old value that the last result pointed into.</summary>
    public void FreeShown()
    {
        if (!_shown.IsNone)
        {
            Table.Records.Free(_shown);
            _shown = Record.None;
        }
    }

    /// <summary>Starts changes that end with <see cref="Commit"/> or <see cref="RollBack"/>.</summary>
    public void BeginUndoable() => Undo.Begin(Clock.Revision, History.Mark(), Expired.Tally);

    /// <summary>Keeps the changes. The records that they replaced are freed, or passed to the cuts and the snapshot.</summary>
    public void Commit()
    {
        foreach (ref readonly BatchUndo.Image image in Undo.Images)
        {
            if (image.Old.IsNone)
            {
                continue;
            }

            Cuts.Preserve(image.Old);
            if (Walk is null || !Walk.TryTake(Table.PlaceOf(image.Old), image.Old))
            {
                Table.Records.Free(image.Old);
            }
        }

        Undo.End();
    }

    /// <summary>Restores the records, the history, the revision and the counts of expiries.</summary>
    public void RollBack()
    {
        Marks.KeepAll();
        History.CutBack(Undo.Mark);
        Undo.Revert(Table, History.Chains);
        Cuts.AfterRollBack();
        Catalog.RollBack();
        Site.RollBack();
#if !SHIPPING
        if (Options.Bugs.LosesIndexMarksOnUndo)
        {
            Table.Indexes?.LoseMarks();
        }
#endif
        Clock.Revision = Undo.Before;
        Expired.Tally = Undo.Expired;
        Undo.End();
    }

    /// <summary>Makes the next changes one transaction in the history: part of one across partitions, or else a new one.</summary>
    public void BeginTransaction(TransactionId ofPartitions = default)
    {
        if (Rules.NamesTransactions)
        {
            History.BeginTransaction(ofPartitions.IsNone ? new TransactionId(0, Clock.Revision.Next.Value) : ofPartitions);
        }
    }

    public StateWalk BeginWalk()
    {
        Invariant.Require(Walk is null, "a keyspace has one snapshot walk at a time");
        return Walk = new StateWalk(Tables.Acquire(), Clock.Revision, SnapshotFormat.RecordKind);
    }

    public void EndWalk(StateWalk walk)
    {
        Invariant.Require(Walk == walk, "a walk ends once");
        Walk = null;
        History.EndWalk();
        Tables.Release(walk.State);
    }

    /// <summary>Frees memory that is no longer used, until the budget is used up. Returns whether there is more.</summary>
    public bool Reclaim(ref long budget)
    {
        bool more = Cuts.Reclaim(ref budget);
        Table.FreeAbandoned(ref budget);
        if (Table.EvictedBytes > 0 && Walk is not { PendingBytes: > 0 } && Cuts.IsEmpty && !Table.HasGarbage)
        {
            Table.EvictedBytes = 0;
        }

        more |= History.Reclaim(ref budget);
        more |= Tables.Reclaim(ref budget);
        return more || Table.HasGarbage;
    }

    /// <summary>Drops all records, cuts and changes. <see cref="Reclaim"/> then frees their memory.</summary>
    public void Close()
    {
        Cuts.EndAll();
        Tables.Close();
        History.Dispose();
        Expired.Recent.Close();
        _shown = Record.None;
    }

    private static unsafe bool IsInHistory(Record record) => ValueChain.Of(record) != null;

    // Called before a key gets a whole new value. True if an undo or a snapshot takes its record over.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool BeginReplacing(scoped in KeyTarget target, KeyType type, bool fits)
    {
        Record old = target.Stored;
        History.Causes.NotePrior(old, target.Record, type);
        if (target.Record.IsNone)
        {
            Marks.NoteCreated(target.Place);
        }

        Cuts.BeforeRemoval(old);
        bool held = !old.IsNone && (fits ? IsHeldBeforeEdit(target.Place, old) : IsHeld(target.Place, old));
        if (!old.IsNone && target.Record.IsNone)
        {
            // The expiry of the old record is a separate change, before this one.
            Expired.CountRecord(old);
            History.AddRemoval(ChangeKind.Expire, Clock.NextRevision(), target.Key, Clock.TimeMs);
        }

        return held;
    }

    private void AddOrReplace(scoped in KeyTarget target, Record record, bool held, bool showOld)
    {
        if (!target.Stored.IsNone)
        {
            Table.Replace(target.Place, target.Stored, record);
            Dismiss(target.Stored, held, showOld);
            return;
        }

        Table.Add(target.Place, record);
        if (Undo.IsActive)
        {
            Undo.NoteAdded(target.Slot, target.Key);
        }
    }

    // A record that has left the indexes is freed by its holder, by the next command, or now.
    private void Dismiss(Record record, bool held, bool show)
    {
        if (!held && show)
        {
            _shown = record;
        }
        else if (!held)
        {
            Table.Records.Free(record);
        }
    }
}
