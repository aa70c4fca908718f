using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// The indexes of a keyspace. They follow the catalog only when they are updated, so replaying a log at a node's start builds none.
/// </summary>
public sealed class IndexSet
{
    private readonly RecordStore _store;
    private readonly SlabHeap _heap;
    private readonly BlockHeap _blocks;
    private readonly NodeHeap _nodes;

    // The indexes that have failed or may have work, and those whose backlog the last entry has grown. No tick or write visits the others.
    private readonly Queue<Member> _busy = new();
    private readonly HashSet<Member> _behind = [];
    private IndexCatalog _catalog = IndexCatalog.Empty;
    private RecordTable? _table;
    private Member[] _members = [];
    private PrefixTable<int> _prefixes = new([]);
    private PrefixChanges? _changes;
    private long _maxBytes = long.MaxValue;

    internal IndexSet(KeyspaceArena arena, RecordStore store)
    {
        (_store, _heap) = (store, new SlabHeap(arena));
        (_blocks, _nodes) = (new BlockHeap(_heap), new NodeHeap(_heap));
    }

    /// <summary>The replicated definitions.</summary>
    public IndexCatalog Catalog => _store.Catalog.Current;

    /// <inheritdoc cref="StoredCatalog.Version"/>
    public long CatalogVersion => _store.Catalog.Version;

    public IndexResources Resources { get => field ??= new(); set; }

    public long UsedBytes => _heap.UsedBytes;

    /// <summary>Whether <see cref="RunSlice"/> has something to do.</summary>
    public bool HasWork
    {
        get
        {
            bool hasWork = IsOutdated;
            foreach (Member member in _busy)
            {
                hasWork |= member.Index?.HasWork ?? member.ShouldRetry(RoomBytes);
            }

            return hasWork;
        }
    }

    /// <summary>Whether a query may have to wait for a build.</summary>
    public bool IsBuilding => IsOutdated || _busy.Any(static member => member.Index is { IsBuilding: true });

    /// <summary>Whether a vector graph has background work.</summary>
    public bool HasGraphWork => _busy.Any(static member => member.Index is { Tree.Vectors.HasWork: true });

    /// <summary>The indexes that have failed. Each stays listed until a new build has finished.</summary>
    public IEnumerable<(byte[] Name, string Reason)> Failures =>
        _busy.Where(static member => member.Failure.Length > 0).Select(static member => (member.Entry.Name, member.Failure));

    /// <summary>The steps of all updates and queries so far.</summary>
    public long Steps { get; internal set; }

    /// <summary>The work of the last <see cref="IndexRead"/>, in the unit of <see cref="CallRunner.Work"/>.</summary>
    public long LastReadWork => (Steps - StepsBeforeRead) * WorkMeter.BytesPerStep * IndexHost.SliceDivisor;

    internal long StepsBeforeRead { get; set; }

    /// <summary>The catalog has not changed after this revision of the keys.</summary>
    internal Revision CatalogRevision { get; private set; }

    internal SlabHeap Heap => _heap;

    internal long MemoryBytes => _heap.Bytes;

    private long RoomBytes => _maxBytes - UsedBytes;

    private bool IsOutdated => _catalog != Catalog || (_members.Length > 0 && _table != _store.Table);

    /// <summary>An index that grows by more than this is discarded, and fails its queries. Null is no limit.</summary>
    public void LimitGrowth(long? roomBytes) => _maxBytes = UsedBytes + roomBytes ?? long.MaxValue;

    /// <summary>Whether an indexed key under one of the indexes' prefixes may have changed since a revision, except by expiring.</summary>
    public bool MayHaveChanged(ReadOnlySpan<byte> prefix, Revision since) =>
        IsOutdated || since > _store.Clock.Revision || _changes?.MayHaveChanged(prefix, since) != false;

    /// <summary>The types that are indexed under a key's name, with one bit for each.</summary>
    public uint TypesIndexedAt(ReadOnlySpan<byte> key)
    {
        uint types = 0;
        for (int match = _prefixes.First(key); match >= 0; match = _prefixes.Next(match))
        {
            IndexDefinition definition = _members[_prefixes[match]].Entry.Definition;
            types |= definition.Covers(key) ? 1U << (int)definition.KeyType : 0;
        }

        return types;
    }

    /// <summary>Called after each entry. One that has added to a backlog pays for a slice, so writers can't outrun an index.</summary>
    public void KeepUp()
    {
        if (_behind.Count > 0)
        {
            ReduceBacklogs();
        }
    }

    /// <summary>Gives a slice to the next index that has work.</summary>
    public void RunSlice()
    {
        FollowCatalog();
        for (long start = Steps, left = _busy.Count; left > 0 && Steps == start; left--)
        {
            Member member = _busy.Dequeue();
            member.IsQueued = false;
            if (member.Index is null && member.ShouldRetry(RoomBytes))
            {
                member.RoomAtLastRetry = RoomBytes;
                Start(member);
            }

            if (!Update(member, isThorough: true))
            {
                Enqueue(member);
            }

            if (member.Index is { IsBuilding: false, Tree.Vectors.HasWork: true })
            {
                UpdateGraphs(member);
            }
        }
    }

    /// <summary>Drops all indexes. The next update starts to build them again.</summary>
    public void Discard()
    {
        Array.ForEach(_members, static member => member.Drop());
        (_members, _catalog, _prefixes, _changes) = ([], IndexCatalog.Empty, new([]), null);
        _busy.Clear();
        _behind.Clear();
    }

    /// <summary>Called before and after a collection changes.</summary>
    internal void Mark(Record record)
    {
        for (int match = _prefixes.First(record.Key); match >= 0; match = _prefixes.Next(match))
        {
            Member member = _members[_prefixes[match]];
            if (member.Index is not { } index)
            {
                // It may have been searched before it failed.
                MarkPrefix(match);
            }
            else if (index.Mark(record))
            {
                MarkPrefix(match);
                _store.Cuts.NoteIndexedChange(record);
                Enqueue(member);
                _ = index.IsBehind && _behind.Add(member);
            }
        }
    }

    /// <summary>The index at a position of the catalog. One that has failed is built again if it may fit now.</summary>
    internal Member Open(int position, bool mayRebuild)
    {
        FollowCatalog();
        _changes!.OnSearch(_store.Clock.Revision);
        Member member = _members[position];
        if (mayRebuild && member.Index is null && RoomBytes > member.NeededBytes)
        {
            Start(member);
        }

        return member;
    }

    /// <summary>As <see cref="PartitionIndex.Update"/>. False if the index has failed.</summary>
    internal bool Update(Member member, bool isThorough)
    {
        if (member.Index is { HasOverflowed: true })
        {
            member.Drop();
            Start(member);
        }

        if (member.Index is not { } index)
        {
            return false;
        }

        (long steps, long bytes, bool isDone) = (index.Steps, index.Bytes, false);
        try
        {
            isDone = index.Update(isThorough);
            if (UsedBytes > _maxBytes && index.Bytes > bytes)
            {
                member.Fail("it doesn't fit into the memory limit; free memory or raise --max-memory", 2 * index.Bytes);
            }
            else if (!index.IsBuilding)
            {
                member.ClearFailure();
            }
        }
        catch (Exception failure) when (failure is not InvariantViolationException)
        {
            member.Fail(failure.Message, neededBytes: 0);
        }

        Steps += index.Steps - steps;
        isDone &= member.Index is not null;
        if (!isDone || index.Tree.Vectors.IsUnfinished)
        {
            Enqueue(member);
        }

        return isDone;
    }

    /// <summary>Frees dropped indexes until the budget is used up. Returns whether there is more.</summary>
    internal bool Reclaim(ref long budget)
    {
        _blocks.Reclaim(ref budget);
        return _nodes.Reclaim(ref budget) || _blocks.HasEnded;
    }

    internal IPieceWalk NewPieceWalk() => new PieceWalk(this);

    /// <summary>Drops everything, and leaves the memory for the store to free. No query may be running.</summary>
    internal void Close()
    {
        Discard();
        _blocks.Forget();
        _nodes.Forget();
        _store.Tables.Discard(_heap);
    }

#if !SHIPPING
    internal void LoseMarks() => Array.ForEach(_members, static member => member.Index?.LoseMarks());
#endif

    // Removing what has expired changes no result. A search reports its first deadline instead.
    private void MarkPrefix(int match)
    {
        if (!_store.Expired.IsSweeping)
        {
            _changes!.Mark(match);
        }
    }

    private void UpdateGraphs(Member member)
    {
        try
        {
            Steps += member.Index!.UpdateGraphs();
        }
        catch (Exception failure) when (failure is not InvariantViolationException)
        {
            member.Fail(failure.Message, neededBytes: 0);
        }
    }

    private void ReduceBacklogs()
    {
        FollowCatalog();
        foreach (Member member in _behind)
        {
            _ = member.Index is { IsBehind: true } && Update(member, isThorough: false);
        }

        _behind.Clear();
    }

    private void Enqueue(Member member)
    {
        if (!member.IsQueued)
        {
            member.IsQueued = true;
            _busy.Enqueue(member);
        }
    }

    private void FollowCatalog()
    {
        if (IsOutdated)
        {
            ReplaceMembers();
        }
    }

    private void ReplaceMembers()
    {
        // A change keeps the order of the other entries, so most members are found by comparing a reference.
        var next = new Member[Catalog.Entries.Count];
        bool[] isKept = new bool[_members.Length];
        for (int at = 0, old = -1; at < next.Length; at++)
        {
            int found = FindReusable(Catalog.Entries[at], expected: old + 1);
            (next[at], old) = found < 0 ? (Start(new(Catalog.Entries[at])), old) : (_members[found], found);
            if (found >= 0)
            {
                isKept[found] = true;
            }
        }

        foreach (Member dropped in _members.Where((_, at) => !isKept[at]))
        {
            dropped.Drop();
            dropped.IsQueued = false;
        }

        for (int left = _busy.Count; left > 0; left--)
        {
            if (_busy.Dequeue() is { IsQueued: true } kept)
            {
                _busy.Enqueue(kept);
            }
        }

        (_members, _catalog, _table, CatalogRevision) = (next, Catalog, _store.Table, _store.Clock.Revision);
        _prefixes = Resources.PrefixesOf(Catalog, at => next[at].Prefixes);
        _changes = new PrefixChanges(_prefixes, _store.Clock.Revision);
        _table.Indexes = next.Length > 0 ? this : null;
    }

    // The position of the member that has an entry's index; -1 if none has.
    private int FindReusable(CatalogEntry entry, int expected) =>
        _table != _store.Table ? -1
        : expected < _members.Length && _catalog.Entries[expected] == entry ? expected
        : _catalog.IndexOf(entry.Name) is >= 0 and int at && _members[at].Entry.IsSameIndex(entry) ? at
        : -1;

    private Member Start(Member member)
    {
        Enqueue(member);
        try
        {
            member.Index = new PartitionIndex(member.Entry.Definition, _store, _blocks, _nodes, Resources);
            member.Prefixes = member.Index.Definition.Prefixes;
        }
        catch (SearchException invalid)
        {
            member.Fail(invalid.Message, long.MaxValue);
        }

        return member;
    }

    /// <summary>An entry of the catalog, with its index or the reason why it has none.</summary>
    internal sealed class Member(CatalogEntry entry)
    {
        public CatalogEntry Entry => entry;

        public PartitionIndex? Index { get; set; }

        /// <summary>Empty if the definition is invalid.</summary>
        public byte[][] Prefixes { get; set; } = [];

        public string Failure { get; private set; } = "";

        /// <summary>The free memory without which another attempt is pointless.</summary>
        public long NeededBytes { get; private set; }

        public long RoomAtLastRetry { get; set; }

        public bool IsQueued { get; set; }

        /// <summary>Whether to rebuild it without a query. Each retry needs a quarter more room than the last, so retries end.</summary>
        public bool ShouldRetry(long roomBytes) => roomBytes > NeededBytes && roomBytes - RoomAtLastRetry > RoomAtLastRetry / 4;

        public void Fail(string reason, long neededBytes)
        {
            Drop();
            (Failure, NeededBytes) = (reason, neededBytes);
        }

        public void ClearFailure() => (Failure, RoomAtLastRetry) = ("", 0);

        public void Drop()
        {
            Index?.Dispose();
            Index = null;
        }
    }

    private sealed class PieceWalk(IndexSet indexes) : IPieceWalk
    {
        private int _member;
        private long _nextItem;
        private (int Field, long Node) _nextNode;

        public void Restart() => (_member, _nextItem, _nextNode) = (0, 0, default);

        public bool Continue(ref long budget)
        {
            for (; _member < indexes._members.Length; (_member, _nextItem, _nextNode) = (_member + 1, 0, default))
            {
                if (indexes._members[_member].Index is { IsUpdating: false } index
                    && !(index.Tree.Vectors.Evacuate(ref _nextNode, ref budget)
                        && index.Tree.Evacuate(indexes._heap, ref _nextItem, ref budget)))
                {
                    return false;
                }
            }

            return true;
        }
    }
}
