using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>Applies the steps of hand-overs (docs/adr/0085). A step of a move that the partition has passed changes nothing.</summary>
internal sealed class HandOverRunner
{
    /// <summary>The bytes of copied idempotency keys that any parcel has room for. Part of what the log means.</summary>
    private const long MinCopiedBytes = 1 << 20;

    private readonly RecordStore _store;
    private readonly SessionTable _sessions;
    private readonly NameLocks _locks;
    private readonly KeyspaceCompactor _compactor;

    /// <summary>Takes over the slots that a snapshot has restored.</summary>
    public HandOverRunner(RecordStore store, SessionTable sessions, NameLocks locks, KeyspaceCompactor compactor)
    {
        (_store, _sessions, _locks, _compactor) = (store, sessions, locks, compactor);
        store.Ownership = sessions.Find(SessionKey.Slots) is { IsNone: false } record ? SlotOwnership.Read(record.Value) : null;
    }

    /// <inheritdoc cref="KeyspaceState.ParcelSlots"/>
    public SlotRange? ParcelSlots =>
        _sessions.Find(SessionKey.Parcel) is { IsNone: false } stored && Parcel.TryRead(stored.Value, out Parcel parcel)
            ? parcel.Marker.Move.Slots
            : null;

    private uint Version => _store.Ownership?.Version ?? 0;

    private static ReadOnlySpan<byte> WrongVersion => "the hand-over does not follow the last one that the partition took part in"u8;

    private static ReadOnlySpan<byte> HasLocks => "the partition has a prepared transaction or an unfinished flush; retry later"u8;

    /// <summary>Applies <see cref="CommandKind.GiveSlots"/>.</summary>
    public void Give(in Command command, ref ApplyResult result)
    {
        _ = SlotLayout.TryRead(command.Value, out SlotLayout? layout);
        SlotMove move = layout?.Move ?? throw Invariant.Unreachable("the layout of a hand-over was read before");
        if (move.Id != Version && (!MayStart(layout.VersionOf(move.Source), command.By > 0, ref result)
            || !TryGive(layout, goalBytes: (long)command.Bound.Value, maxBytes: command.By, ref result)))
        {
            return;
        }

        (result.Number, result.Revision) = (_store.Ownership!.GivenSlots, new Revision((ulong)_store.Ownership.GivenBytes));
        result.Payload = _sessions.Find(SessionKey.Parcel) is { IsNone: false } parcel ? parcel.Value : default;
    }

    /// <summary>Applies <see cref="CommandKind.TakeSlots"/>. Returns the source's feature level, or zero if nothing was taken.</summary>
    public uint Take(in Command command, ref ApplyResult result)
    {
        Invariant.Require(Parcel.TryRead(command.Value, out Parcel parcel), "a parcel was read before");
        (SlotMove move, Revision givenAt) = parcel.Marker;
        result.Revision = _store.Clock.Revision;
        if (move.Id <= Version || !MayStart(parcel.Layout.VersionOf(move.Target), movesKeys: true, ref result))
        {
            return 0;
        }

        _store.Clock.MoveTo(parcel.TimeMs);
        _sessions.RaiseChanges(parcel.SessionChanges);
        RemoveStrays(move.Slots);
        _store.BeforeArrival(move.Slots);
        Insert(parcel);
        if (parcel.MaxValueBytes > _store.MaxValueBytes)
        {
            _store.MaxValueBytes = _sessions.ValueLimit = parcel.MaxValueBytes;
        }

        // An idle partition misses the changes of the catalog.
        if (parcel.Layout.SlotsOf(move.Target).Count == 0)
        {
            _store.Catalog.Replace(IndexCatalog.Read(parcel.Catalog)!);
        }

        bool isRaised = givenAt > _store.Clock.Revision && !_store.Options.Bugs.KeepsRevisionOnTake;
        result.Revision = _store.Clock.Revision = (isRaised ? givenAt : _store.Clock.Revision).Next;
        _store.History.AddMarker(result.Revision, parcel.Marker, _store.Clock.TimeMs);
        Own(move.Id, parcel.Layout.AfterMove(move.Slots.Count).SlotsOf(move.Target), takenAt: result.Revision);
        return parcel.FeatureLevel;
    }

    /// <summary>Applies <see cref="CommandKind.DropParcel"/>.</summary>
    public void Drop(uint moveId)
    {
        if (moveId == Version)
        {
            RemoveParcel();
        }
    }

    /// <summary>
    /// Applies <see cref="CommandKind.ResetSlots"/>: takes a stored parcel back, and deletes the keys of other partitions' slots. The
    /// history gets no marker, since a recovery makes all watchers reload.
    /// </summary>
    public void Reset(in Command command)
    {
        Invariant.Require(SlotLayout.TryRead(command.Value, out SlotLayout? layout), "the layout of a reset was read before");
        var partition = new PartitionId(command.Limit);
        if (_sessions.Find(SessionKey.Parcel) is { IsNone: false } stored && Parcel.TryRead(stored.Value.ToArray(), out Parcel parcel))
        {
            RemoveStrays(parcel.Marker.Move.Slots);
            _store.BeforeArrival(parcel.Marker.Move.Slots);
            Insert(parcel);
        }

        foreach ((SlotRange slots, _) in layout.Runs.Where(run => run.Owner != partition))
        {
            _store.Cuts.BeforeDeparture(slots);
            RemoveStrays(slots);
        }

        Own(layout.VersionOf(partition), layout.SlotsOf(partition));
    }

    // The leader waits for locks, but a transaction that names no key doesn't delay it.
    private bool MayStart(uint expectedVersion, bool movesKeys, ref ApplyResult result)
    {
        bool matches = expectedVersion == Version;
        if (matches && (!movesKeys || _locks.IsEmpty))
        {
            return true;
        }

        result.Status = matches ? ApplyStatus.Busy : ApplyStatus.InvalidArgument;
        result.Payload = matches ? HasLocks : WrongVersion;
        return false;
    }

    private bool TryGive(SlotLayout layout, long goalBytes, long maxBytes, ref ApplyResult result)
    {
        SlotMove move = layout.Move!.Value;
        if (maxBytes == 0)
        {
            Own(move.Id, layout.SlotsOf(move.Source));
            return true;
        }

        var contents = new ParcelContents(_store.Table, _sessions.State, move.Slots);
        contents.Choose(move.Slots, Math.Min(goalBytes, Parcel.MaxRecordBytes), Math.Min(maxBytes, Parcel.MaxRecordBytes));
        long room = Math.Max(MinCopiedBytes, Math.Min(Math.Max(goalBytes, maxBytes), Parcel.MaxRecordBytes) - contents.Bytes);
        if (contents.Slots > 0 && contents.CopiedBytes > room)
        {
            result.Status = ApplyStatus.Busy;
            result.Payload = "the partition has too many idempotency keys without a slot; retry when they have expired"u8;
            return false;
        }

        Own(move.Id, layout.AfterMove(contents.Slots).SlotsOf(move.Source), contents.Slots, contents.Bytes);
        if (contents.Slots > 0)
        {
            Pack(layout, contents);
        }

        return true;
    }

    private void Pack(SlotLayout layout, ParcelContents contents)
    {
        var parcel = new Parcel
        {
            Layout = layout,
            GivenSlots = contents.Slots,
            GivenAt = _store.Clock.NextRevision(),
            FeatureLevel = _store.FeatureLevel,
            TimeMs = _store.Clock.TimeMs,
            SessionChanges = _sessions.Changes,
            MaxValueBytes = _store.MaxValueBytes,
            Catalog = _store.Catalog.Current.Encoded,
        };
        long bytes = contents.Bytes + contents.CopiedBytes;
        List<Record> sessionRecords = [.. contents.SessionRecords, .. contents.CopiedTokens];
        if (_sessions.Find(SessionKey.Site) is { IsNone: false } site)
        {
            // The target may be idle, or get the slot whose owner has the newest record.
            sessionRecords.Add(site);
            bytes += Parcel.SizeOf(site);
        }

        PooledBuffer encoded = parcel.Encode(contents.Keys, sessionRecords, bytes);
        _sessions.Put(SessionKey.Parcel, encoded.Written);
        encoded.Clear();
        _store.StoredBytes += bytes;
        _store.Cuts.BeforeDeparture(parcel.Marker.Move.Slots);
        long budget = 2 * contents.Bytes;
        contents.Keys.ForEach(record => _store.DropAndFree(_store.Table.PlaceOf(record), record, ref budget));
        _compactor.NoteGiven(contents.Keys.Count, contents.Bytes);
        foreach (Record record in contents.SessionRecords.Concat(contents.EndedMarks))
        {
            _sessions.Remove(record);
        }

        _store.History.AddMarker(parcel.GivenAt, parcel.Marker, parcel.TimeMs);
    }

    // Only leaders check who owns a slot. A key that got past them must not stop every replica as a duplicate.
    private void RemoveStrays(SlotRange slots)
    {
        var run = new HashRun();
        run.Seek(_store.Table.Hashes, KeyPlace.StartOf(slots.First));
        while (run.TryNext(out PlacedRecord placed) && slots.Contains(placed.Record.Slot))
        {
            _store.Drop(_store.Table.PlaceOf(placed.Record), placed.Record);
            run.Seek(_store.Table.Hashes, placed.Order);
        }
    }

    private void Insert(in Parcel parcel)
    {
        RecordTable table = _store.Table;
        var loader = new RecordLoader(_store.Options.Hasher, table.Records);
        var rules = new ReplayRules(parcel.FeatureLevel);
        var limits = new SnapshotSums(parcel.GivenAt, Count: 0, parcel.Records.Length, Checksum: 0);
        for (ReadOnlySpan<byte> rest = parcel.Records; !rest.IsEmpty;)
        {
            bool isKey = rest[0] != SnapshotFormat.SessionRecordKind;
            SnapshotRecordHead head = isKey ? RecordLoader.ReadHead(rest, limits, loadedBytes: 0) : SnapshotFormat.ReadRecordHead(rest);
            rest = rest[(isKey ? RecordLoader.HeadSizeOf(rest[0], rules) : SnapshotFormat.RecordHeadSize)..];
            ReadOnlySpan<byte> key = rest[..head.KeyLength];
            rest = rest[key.Length..];
            if (isKey)
            {
                loader.Begin(head, key);
                Record record = loader.Feed(ref rest);
                table.Add(table.PlaceOf(record), record);
            }
            else if (key.SequenceEqual(SessionKey.Site))
            {
                _store.Site.Adopt(Redis.SiteFence.Read(rest[..(int)head.ValueLength])!);
                rest = rest[(int)head.ValueLength..];
            }
            else
            {
                _sessions.Adopt(new Slot(head.Slot), key, rest[..(int)head.ValueLength], head.DeadlineMs, _store.Clock.TimeMs);
                rest = rest[(int)head.ValueLength..];
            }
        }

        _store.StoredBytes += parcel.Records.Length;
    }

    private void Own(uint version, SlotSet slots, int givenSlots = 0, long givenBytes = 0, Revision? takenAt = null)
    {
        // A move starts only after the one before it has ended, so an older parcel was taken.
        RemoveParcel();
        int shares = Math.Max(_store.Rules.Shares, LimitShares.OfSlots(slots.Count));
        takenAt ??= _store.Ownership?.TakenAt;
        _store.Ownership = new SlotOwnership(version, slots, shares, givenSlots, givenBytes, takenAt ?? default);
        _sessions.Put(SessionKey.Slots, _store.Ownership.Encode());
        _sessions.Rules = _store.Rules;
    }

    private void RemoveParcel()
    {
        if (_sessions.Find(SessionKey.Parcel) is { IsNone: false } parcel)
        {
            _sessions.Remove(parcel);
        }
    }
}
