using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>One index over the keys of one replica. It is derived from them, and decides no write's result (docs/adr/0084).</summary>
internal sealed class PartitionIndex : IDisposable
{
    // So many changed keys can wait. Batches are faster to index, and a key that changes again costs nothing more.
    private const int MaxBacklog = 32;
    // An index with a smaller backlog isn't the reason why the engine's backlogs are too large.
    private const int MinOverflowBytes = 16 << 10;

    // A graph takes far longer to build than the rest of an index, and each request meanwhile waits for several of its slices.
    private const int GraphSliceDivisor = 2;

    private const double MaxUnfinishedProgress = 0.99;

    private readonly RecordStore _store;
    private readonly IndexResources _resources;
    private readonly IndexHost _host;
    private readonly IndexWriter _writer;
    private readonly PrefixWalk _walk;
    private readonly DirtyKeys _dirty;
    private readonly long _maxWorkBytes;
    private readonly Func<FoundKey, long> _read;

    public PartitionIndex(IndexDefinition definition, RecordStore store, BlockHeap blocks, NodeHeap nodes, IndexResources resources)
    {
        var vectors = new IndexVectors(definition, nodes, store.Options.MinGraphVectors);
        (Definition, Tree, _store, _resources) = (definition, new IndexTree(blocks, vectors), store, resources);
        (_host, _walk) = (new IndexHost(store, definition), new PrefixWalk(definition.Prefixes));
        (_dirty, _maxWorkBytes) = (new DirtyKeys(resources), CallContext.WorkMemoryFor(store.Options.ReadResultLimit));
        _writer = new IndexWriter(definition, Tree, _host, _maxWorkBytes);
        (_read, StartRevision) = (Read, store.Clock.Revision);
    }

    public IndexDefinition Definition { get; }

    public IndexTree Tree { get; }

    /// <summary>It has seen all changes after this revision.</summary>
    public Revision StartRevision { get; }

    public IndexTotals Totals => _writer.Totals;

    /// <inheritdoc cref="IndexWriter.FirstDeadlineMs"/>
    public ulong? FirstDeadlineMs => _writer.FirstDeadlineMs;

    public long Steps => _host.Steps;

    public long Bytes => Tree.Bytes + Tree.Vectors.Bytes;

    public bool IsBuilding => !_walk.IsDone;

    public bool HasWork => IsBuilding || _dirty.Count > 0 || _host.IsSuspended || HasOverflowed || Tree.Vectors.HasWork;

    /// <summary>Whether an update waits for its next slice. It may point into the tree.</summary>
    public bool IsUpdating => _host.IsSuspended;

    /// <summary>Whether it has lost track of the changed keys, because too many waited. It must then be built again.</summary>
    public bool HasOverflowed { get; private set; }

    /// <summary>How often keys were marked.</summary>
    public long Marks { get; private set; }

    /// <summary>How many queries wait to take a <see cref="Snapshot"/>. It starts no further key meanwhile.</summary>
    public int AwaitedSnapshots { get; set; }

    public bool IsBehind => _dirty.Count > MaxBacklog || HasOverflowed;

    public IndexStatus Status => _writer.Status with
    {
        Bytes = Bytes,
        VectorBytes = Tree.Vectors.Bytes,
        GraphVectors = Tree.Vectors.GraphVectors,
        WaitingVectors = Tree.Vectors.WaitingVectors,
        Progress = IsBuilding ? Math.Min(MaxUnfinishedProgress, _walk.Visited / (1.0 + _store.Table.Count)) : 1,
    };

    // Its next update waits for that of another index.
    private bool WaitsForTurn => _resources.SlicedUpdate is { IsSuspended: true } running && running != _host;

    /// <summary>Notes that a record is about to change or has changed; false if it doesn't belong to the index.</summary>
    public bool Mark(Record record)
    {
        bool belongs = _host.Covers(record);
        if (belongs && !HasOverflowed)
        {
            _dirty.Add(record);
            HasOverflowed = _resources.BacklogBytes > _maxWorkBytes && _dirty.Bytes > MinOverflowBytes;
            Marks++;
        }

        return belongs;
    }

    /// <summary>Works for about one slice; true if nothing is left.</summary>
    /// <param name="isThorough">Whether to continue the build and to remove expired keys, after the changed ones.</param>
    public bool Update(bool isThorough)
    {
        bool isDone = RunSlice(isThorough);
#if !SHIPPING
        if (_store.Options.Bugs.HidesUnlinkedVectors)
        {
            Tree.Vectors.HideUnlinked();
        }
#endif

        if (_resources.SlicedUpdate != _host)
        {
            _writer.Trim();
        }

        return isDone;
    }

    /// <summary>Gives its graphs a slice, and returns the steps. No query or write waits for that work.</summary>
    public long UpdateGraphs() => Tree.Vectors.Work(Math.Max(1, _host.SliceSteps / GraphSliceDivisor));

    /// <summary>Its state between two updates, with the keys that are not indexed yet, and those that have changed since a cut.</summary>
    public IndexSnapshot Snapshot(KeyspaceCut? cut)
    {
        Invariant.Require(!IsUpdating && !IsBuilding, "a snapshot of an index has only whole keys");
        IEnumerable<(Slot, byte[])> changed =
            cut?.IndexedChanges!.Where(key => Definition.Covers(key.Key)).Select(static key => (key.Value, key.Key)) ?? [];
        return new(Tree.Snapshot(), Totals, [.. _dirty.All.Concat(changed).DistinctBy(static key => key.Item2, BytesComparer.Instance)]);
    }

#if !SHIPPING
    /// <summary>See <see cref="PlantedBugs.LosesIndexMarksOnUndo"/>.</summary>
    public void LoseMarks() => _dirty.Clear();
#endif

    public void Dispose()
    {
        _host.Dispose();
        _dirty.Clear();
        Tree.Dispose();
    }

    private bool RunSlice(bool isThorough)
    {
        for (long end = Steps + _host.SliceSteps; Steps < end;)
        {
            if (_host.IsSuspended)
            {
                // The slice ends in any case, so that other indexes get their turn.
                _resources.SlicedUpdate = WaitsForTurn ? _resources.SlicedUpdate : _host.Resume() ? null : _host;
                return false;
            }

            if (AwaitedSnapshots > 0)
            {
                return false;
            }

            if (_dirty.Take() is { } changed)
            {
                UpdateKey(Find(changed.Slot, changed.Key));
            }
            else if (isThorough && IsBuilding)
            {
                ContinueBuild(end);
            }
            else if (isThorough && _writer.FindExpired(_store.Clock.TimeMs) is { } expired)
            {
                UpdateKey(Find(new Slot(expired.Slot), expired.Key));
            }
            else
            {
                return true;
            }
        }

        return false;
    }

    private void ContinueBuild(long endSteps) => _walk.Continue(_store.Table, record =>
    {
        _host.Meter(WorkMeter.TreeSteps / 2);
        if (_host.Covers(record))
        {
            UpdateKey(new FoundKey(record.Slot, record.Key, record));
        }

        return Steps < endSteps && !_host.IsSuspended;
    });

    private void UpdateKey(FoundKey key)
    {
        if (_host.TryRun(_read, key, out long storeSteps) && storeSteps <= _store.Options.SliceSteps)
        {
            _writer.Store();
        }
        else
        {
            UpdateInSlices(key.Slot, key.Name.ToArray());
        }
    }

    private void UpdateInSlices(Slot slot, byte[] key) => _host.Begin(() =>
    {
        _ = Read(Find(slot, key));
        _writer.Store();
    });

    private FoundKey Find(Slot slot, byte[] key) => new(slot, key, _store.Table.Find(slot, key));

    private long Read(FoundKey key)
    {
        ulong timeMs = _store.Clock.TimeMs;
        if (!key.Record.IsNone && (key.Record.IsPast(timeMs) || key.Record.HasDueFields(timeMs)))
        {
            // The sweep may come later, and a search on an earlier cut must still find what has expired.
            _store.Cuts.NoteIndexedChange(key.Record);
        }

        return _writer.Read(key.Slot.Value, key.Name, _store.Elements.OrderOf(key.Name), _host.Open(key.Record, timeMs));
    }

    /// <summary>A key with its record, if it has one. The record is valid until the table changes.</summary>
    private readonly ref struct FoundKey(Slot slot, ReadOnlySpan<byte> name, Record record)
    {
        public Slot Slot => slot;

        public ReadOnlySpan<byte> Name { get; } = name;

        public Record Record => record;
    }
}
