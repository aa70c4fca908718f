using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The changes of a keyspace in the order of their revisions, from some revision on: none is missing in between. What is kept depends
/// on the commands alone, so it is the same on all replicas, except that each starts new chains by itself (<see cref="CanAddDelta"/>).
/// </summary>
internal sealed unsafe partial class ChangeHistory
{
    // A chain's deltas take at most this fraction of its value's length, so rebuilding an earlier value costs about as much as copying it.
    private const int ValueBytesPerDeltaByte = 4;

    private readonly ChangeBlocks _blocks;
    private readonly ChangeReader _reader;
    private readonly ValueChains _chains;
    private readonly KeyspaceArena _arena;
    private readonly ulong _maxAgeMs;
    private readonly bool _isScratch;

    // Readers see the changes from the first on. Those before it, from the oldest in memory on, wait for a snapshot to write them.
    private long _first;
    private long _oldest;
    private HistoryWalk? _walk;
    private long _maxBytes;
    private long _shareBytes;
    private long _ceilingBytes;
    private bool _isShrinking;
    private long _droppedBytes;

    // The one that was added last, which may be gone.
    private Change _last;

    // What came since changes were let go for the last time, counted in the shortest changes that would take its room.
    private long _added;

    public ChangeHistory(KeyspaceArena arena, KeyspaceOptions options)
    {
        _blocks = new ChangeBlocks(arena);
        _reader = new ChangeReader(_blocks);
        _chains = new ValueChains(arena);
        _arena = arena;
        _maxBytes = _ceilingBytes = _shareBytes = options.MaxHistoryBytes;
        _maxAgeMs = options.HistoryMs;
        _isScratch = options.IsScratch;
        Causes = new CauseRecorder(this) { IsOn = _isScratch };
        _first = _oldest = _blocks.End;
    }

    /// <summary>Supplies the cause of each change. It is always on in a scratch keyspace, which has no feature level.</summary>
    public CauseRecorder Causes { get; }

    /// <summary>All changes after this revision are kept.</summary>
    public Revision Floor { get; private set; }

    /// <summary>The revision of the last change.</summary>
    public Revision Last { get; private set; }

    /// <summary>The number of changes kept.</summary>
    public long Count { get; private set; }

    /// <summary>
    /// What is kept: of each change its head, its key and its value; a long value that several changes have a part of, once.
    /// </summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes of memory that are the history's alone.</summary>
    public long MemoryBytes => _blocks.Bytes + _chains.Heap.Bytes;

    /// <summary>The position of the next change, for <see cref="ReportKeys"/>.</summary>
    public long End => _blocks.End;

    /// <summary>The long values.</summary>
    public ValueChains Chains => _chains;

    /// <summary>An empty history that begins after a revision.</summary>
    public void BeginAt(Revision revision)
    {
        Invariant.Require(Last == Revision.None, "only a new history is given its beginning");
        Floor = Last = revision;
    }

    /// <summary>Adds that a record was put, appended to, or given another deadline.</summary>
    public void AddPut(Record record, ulong timeMs)
    {
        _arena.Uses.NoteChange(record);
        if (_isScratch)
        {
            AddRemoval(ChangeKind.Put, record.Revision, record.Key, timeMs);
            return;
        }

        if (ValueChain.IsLong(record.Size))
        {
            AddLong(record, timeMs);
            return;
        }

        int payload = record.PayloadBytes;
        int size = Change.SizeFor(payload);
        Change change = Append(size, record.Revision, TakeStamp(record.Revision, record.Key, timeMs), _transaction);
        change.Fields.Kind = ChangeKind.Put;
        change.Fields.DeadlineMs = record.DeadlineMs;
        change.Fields.KeyLength = (ushort)record.Key.Length;
        change.Fields.ValueLength = record.ValueLength;

        // In a record, too, the value follows the key.
        new ReadOnlySpan<byte>(record.Address + Record.HeadSize, payload).CopyTo(new Span<byte>(change.Payload, payload));
        Bytes += size;
    }

    /// <summary>
    /// Whether about so many bytes of a long string may be overwritten in place. Otherwise its chain must keep the record as it is: a
    /// snapshot is writing the chain, or the chain has enough deltas.
    /// </summary>
    public bool CanAddDelta(Record record, int bytes)
    {
        ValueChain* chain = ValueChain.Of(record);
        return chain == null
            || ((long)chain->Deltas.Length + bytes <= record.ValueLength / ValueBytesPerDeltaByte && _walk?.MayNeed(chain->First) != true);
    }

    /// <summary>Adds that a long string was changed in place, with the <see cref="ValueDelta"/> of what that overwrote.</summary>
    public void AddOverwrite(Record record, ReadOnlySpan<byte> delta, ulong timeMs)
    {
        AddPut(record, timeMs);
        if (!delta.IsEmpty && _last.IsLong && _last.Chained.BaseRevision != 0)
        {
            delta.CopyTo(AddDelta(delta.Length));
        }
    }

    /// <summary>Gives the last change, which is long, a delta for the caller to fill.</summary>
    public Span<byte> AddDelta(int length)
    {
        Span<byte> delta = _last.Chained.Chain->Deltas.Add(length, _chains.Heap);
        _last.MarkDelta();
        Bytes += _last.DeltaBytes;
        _added += length / Change.HeadSize;
        return delta;
    }

    /// <summary>Adds what was done to a collection: an <see cref="EditLog"/>, in the place of a value.</summary>
    public void AddEdit(Record record, ReadOnlySpan<byte> log, ulong timeMs)
    {
        _arena.Uses.NoteChange(record);
        ulong stamp = TakeStamp(record.Revision, record.Key, timeMs);
        Change change = AddBytes(record.Slot, record.Key, log, record.Revision, stamp, _transaction);
        (change.Fields.Kind, change.Fields.DeadlineMs) = (ChangeKind.Edit, record.DeadlineMs);
    }

    /// <summary>Adds a list of <see cref="ChangeCause"/> that no change has room for.</summary>
    public void AddEvents(Revision revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> causes, ulong timeMs)
    {
        Change change = AddBytes(slot: default, key, causes, revision, Change.StampOf(timeMs, default), transaction: default);
        (change.Fields.Kind, change.Fields.DeadlineMs) = (ChangeKind.Events, 0);
    }

    /// <summary>Adds the marker of a hand-over. Only a marker may skip revisions.</summary>
    public void AddMarker(Revision revision, SlotMarker marker, ulong timeMs)
    {
        SkipBefore(revision);
        Change change = AddBytes(slot: default, key: [], marker.ToBytes(), revision, Change.StampOf(timeMs, default), transaction: default);
        (change.Fields.Kind, change.Fields.DeadlineMs) = (ChangeKind.Slots, 0);
    }

    /// <summary>Lets the next change, a marker, have a later revision. The earlier changes are kept.</summary>
    public void SkipBefore(Revision marker) => Last = new Revision(marker.Value - 1);

    /// <summary>Adds the edit that has emptied a collection, if subkey notifications need it. The deletion must follow.</summary>
    public void AddFinalEdit(CollectionEdit edit, ulong timeMs)
    {
        if (FinalEditOf(edit) is { } value)
        {
            AddEvents(Last.Next, edit.Key, value, timeMs);
        }
    }

    /// <summary>Adds that a hash loses fields which no edit lists, for subkey notifications. The deletion must follow.</summary>
    public void AddUnlistedFields(ReadOnlySpan<byte> key, ulong timeMs) =>
        AddEvents(Last.Next, key, [.. ChangeItem.FinalEditPrefix, (byte)KeyType.Hash, (byte)EditStep.Untold], timeMs);

    /// <summary>The entry's value for an edit that has emptied a collection; null if subkey notifications don't need it.</summary>
    public byte[]? FinalEditOf(CollectionEdit edit) => Causes.IsOn && !_isScratch && edit is { Type: KeyType.Hash, Replaces: false }
        ? [.. ChangeItem.FinalEditPrefix, .. edit.Log]
        : null;

    private Change AddBytes(
        Slot slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Revision revision, ulong stamp, TransactionId transaction)
    {
        if (ValueChain.IsLong(Record.HeadSize + key.Length + value.Length))
        {
            Record copy = _chains.Records.Create(slot, key, value.Length);
            value.CopyTo(copy.Resize(value.Length));
            Change link = Append(Change.LongSize, revision, stamp, transaction);
            link.BeLong();
            (link.Fields.KeyLength, link.Fields.ValueLength) = (0, value.Length);
            LinkTo(_chains.NewOwner(copy), link);
            return link;
        }

        int size = Change.SizeFor(key.Length + value.Length);
        Change change = Append(size, revision, stamp, transaction);
        (change.Fields.KeyLength, change.Fields.ValueLength) = ((ushort)key.Length, value.Length);
        key.CopyTo(new Span<byte>(change.Payload, key.Length));
        value.CopyTo(new Span<byte>(change.Payload + key.Length, value.Length));
        Bytes += size;
        return change;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong TakeStamp(Revision revision, ReadOnlySpan<byte> key, ulong timeMs, bool isDeletion = false) =>
        Change.StampOf(timeMs, Causes.HasListed ? Causes.TakeListed(revision, key, timeMs) : Causes.Take(isDeletion));

    /// <summary>Whether a change without a value keeps its key in a record, since a change has to fit into one page.</summary>
    public static bool HasLongKey(ReadOnlySpan<byte> key) => key.Length > Api.Limits.MaxShortKeyBytes;

    /// <summary>Adds a change without a value, such as that a key went, or all.</summary>
    public void AddRemoval(ChangeKind kind, Revision revision, ReadOnlySpan<byte> key, ulong timeMs)
    {
        int size = HasLongKey(key) ? Change.LongSize : Change.SizeFor(key.Length);
        ulong stamp = kind is ChangeKind.Put or ChangeKind.Delete
            ? TakeStamp(revision, key, timeMs, isDeletion: kind == ChangeKind.Delete)
            : Change.StampOf(timeMs, Causes.TakeExpiry());

        // That a key expired is nobody's doing, also where a transaction comes upon it.
        Change change = Append(size, revision, stamp, kind == ChangeKind.Expire ? default : _transaction);
        change.Fields.Kind = kind;
        change.Fields.DeadlineMs = 0;
        change.Fields.KeyLength = 0;
        change.Fields.ValueLength = 0;
        if (HasLongKey(key))
        {
            change.BeLong();
            LinkTo(_chains.NewOwner(_chains.Records.Create(default, key, valueLength: 0)), change);
            return;
        }

        change.Fields.KeyLength = (ushort)key.Length;
        key.CopyTo(new Span<byte>(change.Payload, key.Length));
        Bytes += size;
    }

    /// <inheritdoc cref="KeyspaceState.ReadChanges"/>
    public ChangesResult Read<TVisitor>(in ChangeQuery query, ref TVisitor visitor)
        where TVisitor : IChangeVisitor, allows ref struct
    {
        if (query.After >= Last)
        {
            return new ChangesResult(query.After, More: false, HasGap: false);
        }

        return query.After < Floor
            ? new ChangesResult(Floor, More: Floor < Last, HasGap: true)
            : _reader.Read(PositionAfter(query.After), Last, query, ref visitor);
    }

    /// <summary>Reports the keys of the changes since an earlier <see cref="End"/>. The history must not have been trimmed since.</summary>
    public void ReportKeys(long from, IKeyObserver observer)
    {
        for (long position = _blocks.Settle(from), end = _blocks.End; position < end;)
        {
            Change change = _blocks.At(position);
            position = _blocks.After(position, change.Size);
            if (change.Fields.Kind != ChangeKind.Events)
            {
                observer.KeyChanged(change.Key, change.Fields.Kind);
            }
        }
    }

    /// <summary>Frees everything.</summary>
    public void Dispose()
    {
        long budget = long.MaxValue;
        _first = _oldest = _blocks.End;
        _blocks.Release(_oldest);
        _chains.Heap.Release(ref budget);
        _chains.Reset();
        Count = Bytes = 0;
    }

    // Long values are not copied: the change leans on the record.
    private void AddLong(Record record, ulong timeMs)
    {
        ValueChain* chain = _chains.ChainOf(record);
        Change change = Append(Change.LongSize, record.Revision, TakeStamp(record.Revision, record.Key, timeMs), _transaction);
        change.Fields.Kind = ChangeKind.Put;
        change.BeLong();
        change.Fields.DeadlineMs = record.DeadlineMs;
        change.Fields.KeyLength = 0;
        change.Fields.ValueLength = record.ValueLength;
        LinkTo(chain, change);
    }

    // Makes a change the last of its chain, whose value grew by it, if at all.
    private void LinkTo(ValueChain* chain, Change change)
    {
        bool goesOn = chain->Kept > 0;
        change.Chained = new Change.Link
        {
            Chain = chain,
            BaseRevision = goesOn ? chain->Last.Value : 0,
            BaseLength = goesOn ? chain->Length : 0,
            DeltaAt = chain->Deltas.Length,
        };
        chain->First = chain->Held == 0 ? change.Revision : chain->First;
        long before = chain->Bytes;
        chain->Kept++;
        chain->Held++;
        chain->Last = change.Revision;
        chain->Length = change.Fields.ValueLength;
        Bytes += Change.LongSize + chain->Bytes - before;
        _added += Math.Max(0, chain->Bytes - before) / Change.HeadSize;
    }

    // The size is without the transaction.
    private Change Append(int size, Revision revision, ulong stamp, TransactionId transaction)
    {
        Invariant.Require(
            revision == Last.Next || (revision == Last && Count > 0), "each revision has a change, and they come in the order of revisions");
        if (revision == Last)
        {
            _last.GoOn();
        }

        int added = transaction.IsNone ? 0 : TransactionId.Size;
        var change = new Change(_blocks.Append(size + added, revision));
        _last = change;
        change.Clear();
        if (added > 0)
        {
            change.Join(transaction, size);
            Bytes += added;
            _joined++;
        }

        change.Fields.Revision = revision.Value;
        change.Fields.Stamp = stamp;
        Last = revision;
        Count++;
        _added += size / Change.HeadSize;
        return change;
    }

    private long PositionAfter(Revision revision) => Math.Max(_blocks.Settle(_first), _blocks.Seek(revision));
}
