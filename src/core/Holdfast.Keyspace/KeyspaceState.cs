using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The key-value state of one partition, outside the garbage-collected heap. It connects the parts of the state machine, and passes
/// commands and reads to them (docs/internals/state-machine.md). The same commands in the same order give the same state, results and
/// order of iteration on every replica. Not thread-safe.
/// </summary>
public sealed class KeyspaceState : IDisposable
{
    private readonly KeyspaceArena _arena;
    private readonly KeyReader _reader;
    private readonly OperationRunner _operations;
    private readonly BulkDeleter _deleter;
    private readonly TransactionLocks _locks;
    private readonly TransactionParticipant _transactions;
    private readonly ExpirySweep _expiry;
    private readonly HandOverRunner _handOvers;
    private readonly CommandRunner _commands;
    private readonly RetryFilter _retries;
    private readonly StateChecksum _checksum;
    private readonly Borrower? _borrower;
    private SnapshotWalk? _lastSnapshot;

    /// <summary>An empty keyspace.</summary>
    public KeyspaceState(KeyspaceArena arena, KeyspaceOptions options)
        : this(arena, options, table: null, new ChangeHistory(arena, options), NewSessions(arena, options), timeMs: 0)
    {
    }

    internal KeyspaceState(
        KeyspaceArena arena, KeyspaceOptions options, RecordTable? table, ChangeHistory history, SessionTable sessions, ulong timeMs)
    {
        options.Validate();
        (_arena, Sessions) = (arena, sessions);
        table ??= new RecordTable(arena, options.Hasher, history.Chains);
        Store = new RecordStore(arena, options, table, history, new AbsenceMarks(sessions, options), timeMs)
        {
            Catalog = new(sessions),
            Site = new(sessions),
        };
        Indexes = new IndexSet(arena, Store);
        Store.MaxValueBytes = Math.Max(options.MaxValueBytes, sessions.ValueLimit);
        Pieces = new PieceStore(sessions);
        _reader = new KeyReader(Store.Tables, Store.Clock);
        _locks = new TransactionLocks(Store.Tables, Store.Clock, sessions);
        _checksum = new StateChecksum(Store, sessions);
        _borrower = options.IsScratch ? new Borrower(Store) : null;
        Uses = new KeyUses(Store, arena);
        Eviction = new KeyEvictor(Store, arena, Locks);

        var collections = new CollectionWriter(Store);
        Scope = new CallScope(Store, new RecordEditor(Store), collections);
        Estimates = new CallEstimates(this);
        Lookahead = NewLookahead();
        Calls = new CallRunner(Scope, collections, Lookahead, Uses);
        _operations = new OperationRunner(Store, Scope.Editor, collections, Calls, Uses, Scope.Meter);
        _deleter = new BulkDeleter(Store, Scope.Meter, new PendingFlush(sessions, Locks));
        _expiry = new ExpirySweep(Store, Scope, sessions, _locks);

        Effects = new EffectsRunner(Store, sessions, _reader, _operations);
        Batches = new BatchRunner(Store, sessions, Scope, _operations, Effects, new ListingRunner(Store, _reader, Scope));
        _transactions = new TransactionParticipant(Store, sessions, _locks, Batches, Effects, _deleter);
        Compactor = new KeyspaceCompactor(Store, Indexes);
        _handOvers = new HandOverRunner(Store, sessions, Locks, Compactor);
        _commands = new CommandRunner(
            Store, sessions, _operations, Effects, Batches, _transactions, _deleter, _expiry, Eviction, _handOvers);
        _retries = new RetryFilter(sessions, Store, _commands);
        _transactions.LockPrepared();
    }

    /// <summary>Runs queries, which are calls that change nothing.</summary>
    public CallRunner Calls { get; }

    /// <summary>Runs the long calls of the next command ahead of it.</summary>
    public CommandLookahead Lookahead { get; }

    /// <inheritdoc cref="CallEstimates"/>
    public CallEstimates Estimates { get; }

    /// <summary>Is called about every 20 ms during work that is not run in slices. It must not use the keyspace.</summary>
    public Action? OnProgress { get => Scope.Meter.OnProgress; set => Scope.Meter.OnProgress = value; }

    /// <summary>Applies the effects of scripts, and finds their receipts.</summary>
    public EffectsRunner Effects { get; }

    /// <summary>Holds the pieces of commands that are too large for one log entry.</summary>
    public PieceStore Pieces { get; }

    /// <summary>The indexes of hashes and documents.</summary>
    public IndexSet Indexes { get; }

    /// <summary>Chooses keys to evict.</summary>
    public KeyEvictor Eviction { get; }

    /// <summary>Tracks when or how often keys are used.</summary>
    public KeyUses Uses { get; }

    /// <summary>Are notified of the keys that each command has changed.</summary>
    public KeyObservers Observers { get; } = new();

    /// <summary>The keys as they were at earlier moments.</summary>
    public CutSet Cuts => Store.Cuts;

    /// <summary>The marks of watched keys that are absent.</summary>
    public AbsenceMarks Marks => Store.Marks;

    /// <summary>The keys that prepared transactions have locked. The leader delays requests that conflict with them.</summary>
    public NameLocks Locks => _locks.Names;

    /// <summary>Where recent flushes and deletions by prefix started, for the restore points of backups.</summary>
    public RecentDeletions Deletions => _deleter.Recent;

    /// <summary>Whether a flush has keys left to delete. They stay locked until advances have deleted them all.</summary>
    public bool IsFlushing => _deleter.IsFlushing;

    /// <summary>Whether it belongs to a standby. It then refuses the writes of clients, and removes no keys by itself.</summary>
    public bool IsFenced => Store.Fence.Writer != 0;

    /// <summary>Whether it belongs to a standby whose data is incomplete, so that clients must not read it.</summary>
    public bool IsLoading => Store.Site.Current.IsLoading && Store.Fence.IsLoading && !Store.Options.Bugs.ReadsWhileLoading;

    /// <summary>Counts what has expired since this object was created.</summary>
    public ExpiryCounter Expired => Store.Expired;

    /// <summary>The number of changes so far. A flush is one change, and a write over an expired key is two.</summary>
    public Revision Revision => Store.Clock.Revision;

    /// <summary>The slots that it owns since its last hand-over; null before the first.</summary>
    public SlotSet? Slots => Store.Ownership?.Slots;

    /// <summary>The slots of the parcel that it stores; null if it has none.</summary>
    public SlotRange? ParcelSlots => _handOvers.ParcelSlots;

    /// <summary>The id of the last move that it took part in (<see cref="SlotLayout.VersionOf"/>).</summary>
    public uint SlotVersion => Store.Ownership?.Version ?? 0;

    /// <summary>Group time in Unix ms: the highest timestamp applied. A key is absent from its deadline on, even if still stored.</summary>
    public ulong TimeMs => Store.Clock.TimeMs;

    /// <summary>The earliest deadline of a key, hash field, session or token; 0 if there is none. An advance is due then.</summary>
    public ulong NextDeadlineMs => _expiry.NextDeadlineMs;

    /// <inheritdoc cref="ExpirySweep.IsBehind"/>
    public bool HasExpiryBacklog => _expiry.IsBehind;

    /// <summary>The level that gates commands and snapshot formats (<see cref="FeatureLevels"/>). It starts at 0.</summary>
    public uint FeatureLevel
    {
        get => Store.FeatureLevel;
        internal set
        {
            Store.FeatureLevel = value;
            Sessions.Rules = Store.Rules;
        }
    }

    /// <summary>How many times it gets the limits that are not part of the log's meaning. It follows the slots that it owns.</summary>
    public int LimitShares => Store.LimitShares;

    /// <summary>The longest value: that of the options, unless a <see cref="CommandKind.ValueLimit"/> has raised it.</summary>
    public int MaxValueBytes => Store.MaxValueBytes;

    /// <summary>The <see cref="Command.ResultLimit"/> for the commands that this node creates for the keyspace.</summary>
    public int WriteResultLimit => Store.Options.ReadResultLimit;

    /// <summary>The number of keys. Expired keys count until they are removed; hidden keys don't count.</summary>
    public long Count => Table.VisibleCount;

    /// <summary>How many keys have a deadline.</summary>
    public long CountWithDeadline => Table.CountWithDeadline;

    /// <summary>The numbered databases that have keys.</summary>
    public IReadOnlyList<DatabaseTally> Databases => Table.Databases.Sizes;

    /// <summary>Whether some key holds no string.</summary>
    public bool HasCollections => Table.Collections > 0;

    /// <summary>The transactions that are prepared here, or committed here and perhaps not yet finished everywhere.</summary>
    public IReadOnlyCollection<TransactionId> OpenTransactions => Sessions.OpenTransactions.Keys;

    /// <summary>The bytes of all keys and values.</summary>
    public long LogicalBytes => Table.LogicalBytes;

    /// <summary>The memory of the keys with their values and indexes, without removed ones that are not freed yet.</summary>
    public long UsedBytes => Store.UsedBytes + Indexes.UsedBytes;

    /// <summary>Whether items that were removed from a large collection may still count in <see cref="UsedBytes"/>.</summary>
    public bool HoldsRemovedItems => Store.HoldsRemovedItems;

    /// <summary>All native memory that is held, including what waits for <see cref="Reclaim(long)"/> or a snapshot.</summary>
    public long MemoryBytes =>
        Store.Tables.MemoryBytes + Cuts.MemoryBytes + Indexes.MemoryBytes + Store.History.MemoryBytes + Sessions.State.Heap.Bytes;

    /// <summary>The parts of <see cref="MemoryBytes"/> that hold the history, and the results that are stored for retries.</summary>
    public (long History, long Results) OverheadBytes => (Store.History.MemoryBytes, Sessions.State.Heap.Bytes);

    /// <summary>The bytes of the sessions and idempotency keys with their results. They are the same on all replicas.</summary>
    public long StoredResultBytes => Sessions.Bytes;

    /// <summary>An estimate of the size of a snapshot, which is rarely too low.</summary>
    public long SnapshotBytes => SnapshotWalk.EstimateBytes(Table, Sessions.State, Store.History);

    /// <summary>How much was added to the history, and how much fits.</summary>
    public HistoryUse HistoryUse => Store.History.Use;

    /// <summary>The size of the history: about what it adds to a snapshot.</summary>
    public long HistoryBytes => Store.History.Bytes;

    /// <summary>All changes after this revision are kept.</summary>
    public Revision HistoryFloor => Store.History.Floor;

    /// <summary>The group time of the oldest change in the history; the maximum if there is none.</summary>
    public ulong OldestChangeMs => Store.History.OldestMs;

    /// <summary>The steps of all commands and queries so far, without long calls (<see cref="KeyspaceOptions.SliceSteps"/>).</summary>
    public long Steps
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Scope.Meter.Steps + Batches.Steps + Indexes.Steps + (Store.StoredBytes / WorkMeter.BytesPerStep);
    }

    /// <summary>A lower bound of the nanoseconds that commands have taken. It limits scripts, and is not replicated.</summary>
    public long Cost => (Scope.Meter.Steps * 8) + ((Store.TouchedBytes + Store.StoredBytes) / 8);

    /// <summary>A sum of hashes over the keys, sessions, group time and feature level. Equal states have equal sums.</summary>
    public ulong Checksum => _checksum.Value;

    /// <summary>Set while a scratch keyspace gets its copies, which may be of keys from before their prefix was reserved.</summary>
    public bool TakesReservedKeys { get => _operations.TakesReservedKeys; set => _operations.TakesReservedKeys = value; }

    internal RecordStore Store { get; }

    internal RecordTable Table => Store.Table;

    internal SessionTable Sessions { get; }

    internal CallScope Scope { get; }

    internal BatchRunner Batches { get; }

    internal KeyspaceCompactor Compactor { get; }

    private Borrower Borrower => _borrower ?? throw Invariant.Unreachable("only a scratch keyspace borrows values");

    /// <summary>Applies a stored command. One that can't be decoded stops the node, since skipping it would make replicas differ.</summary>
    /// <exception cref="UnreadableCommandException">A newer program wrote it.</exception>
    public void Apply(ReadOnlySpan<byte> command, ref ApplyResult result, IBufferWriter<byte>? batchResults = null)
    {
        if (!CommandCodec.TryDecode(command, out Command decoded, out CommandError error))
        {
            throw Unreadable(error);
        }

        Apply(decoded, ref result, batchResults);
    }

    /// <summary>
    /// Applies a command, whose spans must not point into this keyspace's memory. A retry returns the stored result. The results of a
    /// batch's operations are written to <paramref name="batchResults"/>, for <see cref="BatchResults"/> to read.
    /// </summary>
    public void Apply(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults = null)
    {
        RecordStore store = Store;
        store.FreeShown();
        result = default;
        store.Clock.MoveTo(command.StampMs);
        if ((command.Flags & (CommandFlags.HasStart | CommandFlags.HasWriter)) != CommandFlags.None)
        {
            store.Clock.ActingMs = CommandStart.ActingMsOf(command, store);
        }

        Scope.Frame.ResultLimit = command.ResultLimit;
        long firstChange = store.History.End;
        if (command.Kind != CommandKind.Decide)
        {
            Execute(command, ref result, batchResults);
        }
        else if (!_transactions.IsRepeatedCommit(command, ref result))
        {
            Execute(command, ref result, batchResults);
            _transactions.AbortUnlessCommitted(command, result);
        }

        store.Clock.ActingMs = store.Clock.TimeMs;
        Effects.KeepReceipts();
        store.Catalog.Commit();
        store.Site.Commit();
        store.Marks.RemoveEnded();
        Lookahead.Clear();
        if (!Observers.IsEmpty)
        {
            Observers.Notify(store.History, firstChange);
        }

        store.History.Trim(store.Clock.TimeMs);
    }

    /// <summary>Looks up a key. Hidden keys are absent here, and in all listings and counts.</summary>
    public bool TryGet(Slot slot, ReadOnlySpan<byte> key, out ValueView value) => Store.TryGet(slot, key, out value);

    /// <summary>Visits pairs in the order of unsigned key bytes.</summary>
    public ListResult List<TVisitor>(in ListQuery query, ref TVisitor visitor)
        where TVisitor : IPairVisitor, allows ref struct => _reader.List(query, ref visitor);

    /// <summary>The same, with the expired keys that a standby still stores.</summary>
    public ListResult ListStored<TVisitor>(in ListQuery query, ref TVisitor visitor)
        where TVisitor : IPairVisitor, allows ref struct
    {
        Store.Clock.ActingMs = KeyspaceClock.ReplayMs;
        try
        {
            return _reader.List(query, ref visitor);
        }
        finally
        {
            Store.Clock.ActingMs = TimeMs;
        }
    }

    /// <summary>
    /// Visits about so many pairs in the order of slot and hash, before an end. Returns where to resume, or <see cref="ScanCursor.Zero"/>
    /// at the end. A key that is present from the first to the last call of an iteration is visited at least once.
    /// With a <paramref name="database"/>, it visits only that one's keys, and each call takes time for all of them but for no others.
    /// </summary>
    public ScanCursor Scan<TVisitor>(ScanCursor from, ScanCursor end, int count, ref TVisitor visitor, int? database = null)
        where TVisitor : IPairVisitor, allows ref struct => _reader.Scan(from, end, count, ref visitor, database);

    /// <summary>The position of a key in the order of <see cref="Scan"/>, whether or not the key exists.</summary>
    public ScanCursor PositionOf(Slot slot, ReadOnlySpan<byte> key) => new(Table.PlaceOf(slot, key).Order >> KeyPlace.CursorShift);

    /// <summary>Counts matching keys in key order, up to a limit. One call examines a bounded number of keys.</summary>
    public KeyTally CountRange(ReadOnlySpan<byte> start, bool afterStart, in CountedKeys counted, long limit)
    {
        KeyTally tally = _reader.Count(start, afterStart, counted, limit, out long work);
        Scope.Frame.Work = 0;
        Scope.CountWork(work);
        return tally;
    }

    /// <summary>The <see cref="Count"/> of a numbered database, in constant time.</summary>
    public long CountIn(int database) => Table.Databases.KeysIn(database);

    /// <summary>Up to 32 slots with 64 KiB or more, the largest first, and the bytes that their keys would take in a hand-over.</summary>
    public IReadOnlyList<(Slot Slot, long Bytes)> FindLargestSlots() => Table.SlotSizes!.FindLargest();

    /// <summary>Visits the changes after a revision in order, and returns where to resume. It visits none if some are missing.</summary>
    public ChangesResult ReadChanges<TVisitor>(in ChangeQuery query, ref TVisitor visitor)
        where TVisitor : IChangeVisitor, allows ref struct => Store.History.Read(query, ref visitor);

    /// <summary>Whether a key can be read now: no transaction that has locked it may already have committed another value.</summary>
    public bool IsReadable(ReadOnlySpan<byte> key) => _locks.IsReadable(key);

    /// <summary>Whether a key may exist or expire after a time. Replicas may differ in it.</summary>
    public bool MayExistAfter(Slot slot, ReadOnlySpan<byte> key, ulong timeMs) =>
        KeyView.Shows(Store.Table.Find(slot, key), timeMs) || Expired.Recent.LatestOf(key) > timeMs;

    /// <summary>The stored state of a transaction. Valid until the next command.</summary>
    public bool TryFind(TransactionId id, out TransactionNote note) => Sessions.TryFind(id, out note);

    /// <summary>Whether the write with this number in a session was applied, and its result is still kept.</summary>
    public bool HasResult(ulong session, ulong sequence) => Sessions.HasResult(session, sequence, TimeMs);

    /// <summary>Whether no command with this origin will be executed until the given time, because one already was.</summary>
    public bool IsRetry(scoped in CommandOrigin origin, ulong untilMs) => _retries.IsRetry(origin, untilMs);

    /// <summary>A lookahead for a command that is not in the log yet. Its results are passed to <see cref="Lookahead"/>.</summary>
    public CommandLookahead NewLookahead() => new(this);

    /// <inheritdoc cref="Borrower.Borrow"/>
    public void Borrow(Slot slot, ReadOnlySpan<byte> key, scoped in ValueView lent, ulong deadlineMs) =>
        Borrower.Borrow(slot, key, lent, deadlineMs);

    /// <inheritdoc cref="Borrower.AddUnfilled"/>
    public void AddUnfilled(Slot slot, ReadOnlySpan<byte> key, int length, ulong deadlineMs) =>
        Borrower.AddUnfilled(slot, key, length, deadlineMs);

    /// <inheritdoc cref="Borrower.BytesToFill"/>
    public Span<byte> BytesToFill(Slot slot, ReadOnlySpan<byte> key, int offset, int length) =>
        Borrower.BytesToFill(slot, key, offset, length);

    /// <inheritdoc cref="Borrower.GiveBack"/>
    public void GiveBack(bool isReused = false) => Borrower.GiveBack(isReused);

    /// <summary>Limits the history, up to its ceiling. <see cref="Reclaim(ref long)"/> frees the excess.</summary>
    public void KeepHistory(long maxBytes) => Store.History.Keep(maxBytes);

    /// <summary>Replaces the history's size in the options, and sets a ceiling with the memory that other partitions don't need.</summary>
    public void SetHistoryLimits(long shareBytes, long ceilingBytes) => Store.History.SetLimits(shareBytes, ceilingBytes);

    /// <summary>Leaves the keys of an empty keyspace unsorted until their order is needed. That speeds up the start of a node.</summary>
    public void PostponeOrder(LoadWorkers? workers = null) => Table.PostponeOrder(workers);

    /// <summary>Sorts the keys in one long step, if that was postponed.</summary>
    public void BuildOrder() => Table.BuildOrder();

    /// <inheritdoc cref="StateChecksum.Recompute"/>
    public ulong RecomputeChecksum() => _checksum.Recompute();

    /// <inheritdoc cref="StateChecksum.Scrub"/>
    public bool Scrub(long maxBytes, bool isMemoryShort = false) => _checksum.Scrub(maxBytes, isMemoryShort);

    /// <summary>Begins a snapshot of the current state. The previous one must be done or disposed.</summary>
    public SnapshotWalk BeginSnapshot() => _lastSnapshot = new SnapshotWalk(Store, Sessions);

    /// <summary>Frees up to about this many bytes that a flush or a snapshot left behind. Returns whether there is more.</summary>
    public bool Reclaim(long maxBytes) => Reclaim(ref maxBytes);

    /// <summary>The same, with a budget that several keyspaces share.</summary>
    public bool Reclaim(ref long budget)
    {
        Sessions.State.FreeAbandoned(ref budget);
        return (Indexes.Reclaim(ref budget) | Store.Reclaim(ref budget)) || Sessions.State.HasGarbage;
    }

    /// <summary>
    /// Moves keys closer together if much memory lies unused between them, until the budget is used up. Returns whether there is more to
    /// do. Like a command, it invalidates views and the last result.
    /// </summary>
    public bool Compact(ref long budget) => Compactor.Step(ref budget);

    /// <summary>Drops the reusable buffers that are larger than this. The last result stays valid.</summary>
    public void ReleaseScratch(int keptBytes)
    {
        if (Scope.BufferBytes + _transactions.Buffer.Capacity + _retries.Buffer.Capacity > keptBytes)
        {
            Scope.DropBuffers();
            (_transactions.Buffer, _retries.Buffer) = (new(), new());
        }

        Batches.Results.ReleaseScratch(keptBytes);
    }

    /// <summary>Drops everything, and ends a snapshot in progress. <see cref="Reclaim(long)"/> then frees the memory in steps.</summary>
    public void Close()
    {
        Table.Loan?.Recall();
        Lookahead.Clear();
        Array.ForEach([.. Scope.CopyHolders], static holder => holder.Dispose());
        _lastSnapshot?.Dispose();
        Compactor.Close();
        Indexes.Close();
        Store.Close();
        Locks.Clear();
        Store.Tables.Discard(Sessions.State.Heap);
        Sessions.Reset(new RecordTable(_arena, Store.Options.Hasher, ofSessions: true));
    }

    /// <summary>Frees everything, in time proportional to the pages held, not the keys.</summary>
    public void Dispose()
    {
        Close();
        while (Reclaim(long.MaxValue))
        {
        }
    }

    private static UnreadableCommandException Unreadable(CommandError error)
    {
        Invariant.Require(
            error is not (CommandError.Truncated or CommandError.TrailingBytes), $"a stored command is whole; this one is {error}");
        return new UnreadableCommandException($"a command that this version does not support ({error})");
    }

    private static SessionTable NewSessions(KeyspaceArena arena, KeyspaceOptions options) =>
        new(new RecordTable(arena, options.Hasher, ofSessions: true), Revision.None);

    private void Execute(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        if (command.Origin.IsNone)
        {
            _commands.Execute(command, ref result, batchResults);
        }
        else
        {
            _retries.ExecuteOnce(command, ref result, batchResults);
        }
    }
}
