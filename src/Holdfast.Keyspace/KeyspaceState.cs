using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The key-value state of one partition, outside the garbage-collected heap. Deterministic: the same commands in the same order
/// give the same state, results and order of iteration on every replica. One thread.
/// </summary>
public sealed partial class KeyspaceState : IDisposable
{
    private readonly KeyspaceArena _arena;
    private readonly KeyspaceOptions _options;
    private readonly SipHash13 _hasher;
    private readonly HashRun _run = new();

    // States that a flush or an ended walk left behind, with all their memory.
    private readonly Queue<SlabHeap> _leftBehind = new();

    // States that a flush left to a snapshot walk or to cuts.
    private readonly List<RecordTable> _left = [];
    private readonly ChangeHistory _history;
    private RecordTable _state;
    private SnapshotWalk? _walk;
    private bool _scrubsSessions;

    // A record out of the indexes that the last result shows.
    private Record _shown;

    /// <summary>An empty keyspace.</summary>
    public KeyspaceState(KeyspaceArena arena, KeyspaceOptions options)
        : this(arena, options, new ChangeHistory(arena, options))
    {
    }

    internal KeyspaceState(
        KeyspaceArena arena, KeyspaceOptions options, RecordTable state, ChangeHistory history, SessionTable sessions, ulong timeMs)
    {
        options.Validate();
        Editor = new RecordEditor(this, history, _undo);
        _arena = arena;
        _options = options;
        _hasher = options.Hasher;
        Effects = new EffectsRunner(this, _hasher);
        Marks = new AbsenceMarks(this);
        Elements = new ElementHasher(_hasher);
        _expiry = new ExpirySweep(this, history);
        Lookahead = new CommandLookahead(this);
        Batches = new BatchRunner(this, history);
        _state = state;
        _sessions = sessions;
        _history = history;
        Revision = history.Last;
        TimeMs = _actingMs = timeMs;
        LockIntents();
    }

    private KeyspaceState(KeyspaceArena arena, KeyspaceOptions options, ChangeHistory history)
        : this(
            arena, options, new RecordTable(arena, options.Hasher, history.Chains), history, NewTable(arena, options.Hasher), timeMs: 0)
    {
    }

    /// <summary>The number of keys without spaces, those included whose deadline has passed and that were not removed yet.</summary>
    public long Count => _state.Count - _state.Spaces;

    /// <summary>Applies the effects of scripts, and finds their receipts.</summary>
    public EffectsRunner Effects { get; }

    /// <summary>The marks of watched keys that are absent.</summary>
    public AbsenceMarks Marks { get; }

    /// <summary>How many keys have a deadline.</summary>
    public long CountWithDeadline => _state.CountWithDeadline;

    /// <summary>The numbered databases that have keys.</summary>
    public IReadOnlyList<DatabaseTally> Databases => _state.Databases.Sizes;

    /// <summary>Counts what has expired since this object was created.</summary>
    public ExpiryCounter Expired { get; } = new();

    /// <summary>Whether some key holds no string.</summary>
    public bool HasCollections => _state.Collections > 0;

    /// <summary>
    /// The number of changes so far, each of one key; a flush is one. A write over a key whose deadline had passed is two: that it
    /// expired, then the write.
    /// </summary>
    public Revision Revision { get; private set; }

    /// <summary>
    /// What commands may mean, and a snapshot hold: 0 at first, then what the last <see cref="CommandKind.Level"/> raised it to
    /// (<see cref="FeatureLevels"/>).
    /// </summary>
    public uint FeatureLevel
    {
        get;
        internal set => (field, Causes.IsOn) = (value, Causes.IsOn || value >= FeatureLevels.KeyEvents);
    }

    internal CauseRecorder Causes => _history.Causes;

    /// <summary>The bytes of all keys and values.</summary>
    public long LogicalBytes => _state.LogicalBytes;

    /// <summary>The bytes that a snapshot of the state as it is now has, about; hardly ever less than it turns out to have.</summary>
    public long SnapshotBytes =>
        SnapshotFormat.FixedBytes
        + LogicalBytes + (_state.Count * SnapshotFormat.RecordHeadSize) + (_state.Collections * SnapshotFormat.AddedByCollections)
        + _sessions.State.LogicalBytes + (_sessions.State.Count * SnapshotFormat.RecordHeadSize)
        + _history.Bytes + (_history.Count * (SnapshotFormat.ChangeHeadSize - Change.HeadSize));

    /// <summary>
    /// The bytes of memory that the keys take, with their values and indexes. What was removed is not in it, though a snapshot, the history or
    /// <see cref="Reclaim"/> may still have it.
    /// </summary>
    public long UsedBytes =>
        _state.UsedBytes - (_walk is { Keys.IsDetached: false } walk ? walk.Keys.PendingBytes : 0) - (_shown.IsNone ? 0 : _shown.Size);

    /// <summary>The parts of <see cref="MemoryBytes"/> that hold the history, and the results that are stored for retries.</summary>
    public (long History, long Results) OverheadBytes => (_history.MemoryBytes, _sessions.State.Heap.Bytes);

    /// <summary>The bytes of native memory held, what waits for <see cref="Reclaim"/> or a snapshot included.</summary>
    public long MemoryBytes
    {
        get
        {
            long bytes = _state.Heap.Bytes + _history.MemoryBytes + _sessions.State.Heap.Bytes;
            foreach (RecordTable left in _left)
            {
                bytes += left.Heap.Bytes;
            }

            foreach (SlabHeap heap in _leftBehind)
            {
                bytes += heap.Bytes;
            }

            foreach (KeyspaceCut cut in _cuts.Values)
            {
                bytes += cut.Heap.Bytes;
            }

            return bytes;
        }
    }

    /// <summary>
    /// An order-free sum of keyed hashes over all keys with value, revision and deadline, over sessions, kept results and idempotency
    /// tokens, group time and the feature level: equal for equal states under one seed.
    /// </summary>
    public ulong Checksum => _state.Checksum + _sessions.State.Checksum + StateSum.OfTime(TimeMs) + StateSum.OfLevel(FeatureLevel);

    /// <summary>The checksum, computed anew from memory: time proportional to the state.</summary>
    public ulong RecomputeChecksum() =>
        _state.RecomputeChecksum(Elements) + _sessions.State.RecomputeChecksum(Elements) + StateSum.OfTime(TimeMs) + StateSum.OfLevel(FeatureLevel);

    /// <summary>
    /// Looks at some of the state, about so many bytes: what changed in memory though nothing wrote it shows in <see cref="Checksum"/> from then on.
    /// True when it has been through all of it.
    /// </summary>
    public bool Scrub(long maxBytes, bool isMemoryShort = false)
    {
        _scrubsSessions = _scrubsSessions || _state.Scrub(_run, Elements, isMemoryShort, ref maxBytes);
        bool isDone = _scrubsSessions && _sessions.State.Scrub(_run, Elements, isMemoryShort, ref maxBytes);
        _scrubsSessions &= !isDone;
        return isDone;
    }

    /// <summary>The number of keys in a slot, counted as <see cref="Count"/> does: constant time.</summary>
    public long CountInSlot(Slot slot) => _state.CountInSlot(slot);

    /// <summary>
    /// Has an empty keyspace leave its keys unsorted until <see cref="BuildOrder"/>, or until something needs their order. That is quicker
    /// for many keys, but then takes one long step: so it is for a node that starts.
    /// </summary>
    public void PostponeOrder() => _state.PostponeOrder();

    /// <summary>Sorts the keys, if that was postponed.</summary>
    public void BuildOrder() => _state.BuildOrder();

    /// <summary>Begins a snapshot of the state as it is now. One at a time: the last one must be done or disposed.</summary>
    public SnapshotWalk BeginSnapshot()
    {
        Invariant.Require(_walk is null, "a keyspace has one snapshot walk at a time");
        var keys = new StateWalk(_state, Revision, SnapshotFormat.RecordKind);
        _sessions.Walk = new StateWalk(_sessions.State, _sessions.Changes, SnapshotFormat.SessionRecordKind);
        var header = new SnapshotBeginning(_options.HashSeed, keys.Beginning, TimeMs, FeatureLevel);
        return _walk = new SnapshotWalk(this, keys, _sessions.Walk, _history.BeginWalk(), header);
    }

    /// <summary>Frees up to about this many bytes that a flush or a snapshot left behind. Returns whether there is more.</summary>
    public bool Reclaim(long maxBytes) => Reclaim(ref maxBytes);

    /// <summary>The same, of a budget that several keyspaces share.</summary>
    public bool Reclaim(ref long budget)
    {
        LoseFlushedCuts();
        FreeEndedCuts(ref budget);
        _state.FreeAbandoned(ref budget);
        ForgetEvictedIfFreed();
        _sessions.State.FreeAbandoned(ref budget);
        bool moreHistory = _history.Reclaim(ref budget);
        while (budget > 0 && _leftBehind.TryPeek(out SlabHeap? heap))
        {
            if (heap.Release(ref budget))
            {
                _leftBehind.Dequeue();
            }
        }

        return moreHistory || _endedCuts.Count > 0 || _state.Records.Blocks.HasEnded || _state.Abandoned.Count > 0 || _sessions.State.Abandoned.Count > 0 || _leftBehind.Count > 0;
    }

    /// <summary>Frees everything, in time proportional to the pages held, not the keys. Ends a snapshot that is going on.</summary>
    public void Dispose()
    {
        _state.Loan?.Recall();
        Lookahead.Clear();
        Array.ForEach([.. _longCalls], static call => call.Dispose());
        _walk?.Dispose();
        foreach (TransactionId cut in _cuts.Keys.ToArray())
        {
            EndCut(cut);
        }

        LeaveEndedCuts();
        _leftBehind.Enqueue(_state.Heap);
        _leftBehind.Enqueue(_sessions.State.Heap);
        _state = new RecordTable(_arena, _hasher);
        _history.Dispose();
        _sessions = NewTable(_arena, _hasher);
        _shown = Record.None;
        while (Reclaim(long.MaxValue))
        {
        }
    }

    /// <summary>Called by a walk that is done or disposed.</summary>
    internal void EndWalk(SnapshotWalk walk, RecordTable walked)
    {
        Invariant.Require(_walk == walk, "a walk ends once");
        _walk = null;
        _sessions.Walk = null;
        _history.EndWalk();
        if (walked != _state)
        {
            EndReading(walked);
        }
    }

    private static SessionTable NewTable(KeyspaceArena arena, SipHash13 hasher) =>
        new(new RecordTable(arena, hasher, ofSessions: true), Revision.None);
}
