using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Loads the keys of a snapshot on several threads (docs/adr/0046). Each job copies and hashes a run of records into a heap of its own.
/// Meanwhile another job indexes the records of the step before, in the snapshot's order. So the table doesn't depend on the threads, and
/// the records may be in any order.
/// </summary>
internal sealed unsafe class ParallelKeyLoader
{
    private const int FetchedAhead = 8;

    private readonly RecordTable _keys;
    private readonly LoadWorkers _workers;
    private readonly SnapshotBeginning _header;
    private readonly Lane[] _lanes;
    private readonly List<(KeyPlace Place, Record Record)> _unindexed = [];

    /// <summary>The table's memory is incomplete until <see cref="Join"/>.</summary>
    public ParallelKeyLoader(RecordTable keys, SipHash13 hasher, in SnapshotBeginning header, LoadWorkers workers)
    {
        (_keys, _header, _workers) = (keys, header, workers);
        KeyspaceArena arena = keys.Heap.Arena;
        long borrowedBytes = arena.BorrowedBytes / (workers.Jobs + 1);
        _lanes = [.. Enumerable.Range(0, workers.Jobs).Select(_ => new Lane(arena.BranchOff(borrowedBytes), hasher))];
        Array.ForEach(_lanes, lane => lane.Heap.Arena.BeforeGrowth = arena.BeforeGrowth);
    }

    /// <summary>Adds a record, whose sum is set, to a table.</summary>
    public static void Index(RecordTable keys, KeyPlace place, Record record)
    {
        SnapshotFormatException.RequireState(keys.Find(place, record.Slot, record.Key).IsNone, "it contains a duplicate key");
        keys.Add(place, record, hasSum: true);
    }

    /// <summary>Takes whole records of keys from the start of a chunk, and returns their size. It is zero if there is none.</summary>
    public int Feed(ReadOnlySpan<byte> chunk, ref uint crc)
    {
        (int runs, int size) = Split(chunk);
        if (runs == 0)
        {
            return 0;
        }

        fixed (byte* pinned = chunk)
        {
            crc = Load(pinned, size, runs, crc);
        }

        foreach (Lane lane in _lanes.AsSpan(0, runs))
        {
            _unindexed.AddRange(lane.Loaded);
        }

        return size;
    }

    /// <summary>Takes a record that the caller has built, because it was split between chunks.</summary>
    public void Add(KeyPlace place, Record record) => _unindexed.Add((place, record));

    /// <summary>Indexes all records so far.</summary>
    public void IndexLoaded()
    {
        ReadOnlySpan<(KeyPlace Place, Record Record)> records = CollectionsMarshal.AsSpan(_unindexed);
        for (int i = 0; i < records.Length; i++)
        {
            CacheLine.Fetch(records[Math.Min(i + FetchedAhead, records.Length - 1)].Record.Address);
            Index(_keys, records[i].Place, records[i].Record);
        }

        _unindexed.Clear();
    }

    /// <summary>Gives the memory of all jobs to the table. Called once, also after a failure.</summary>
    public void Join()
    {
        foreach (Lane lane in _lanes)
        {
            long budget = long.MaxValue;
            lane.Records.Blocks.Reclaim(ref budget);
            _keys.Heap.Arena.Join(lane.Heap.Arena);
            _keys.Heap.TakeOver(lane.Heap);
        }
    }

    /// <summary>Gives each lane a run of records, as far as there are whole ones.</summary>
    private (int Runs, int Size) Split(ReadOnlySpan<byte> chunk)
    {
        (int runs, int end) = (0, 0);
        foreach (Lane lane in _lanes)
        {
            int start = end;
            while (end - start < _workers.JobBytes && RecordLoader.SizeOf(chunk[end..], _header.Rules) is > 0 and int size)
            {
                end += size;
            }

            if (end == start)
            {
                break;
            }

            lane.Run = start..end;
            runs++;
        }

        return (runs, end);
    }

    /// <summary>The jobs are in the snapshot's order, so the first damage is the one that is reported.</summary>
    private uint Load(byte* bytes, int size, int runs, uint crc)
    {
        long loadedBytes = _keys.LogicalBytes;
        _workers.Run(runs + 2, job =>
        {
            var chunk = new ReadOnlySpan<byte>(bytes, size);
            if (job == 0)
            {
                IndexLoaded();
            }
            else if (job <= runs)
            {
                _lanes[job - 1].Load(chunk, _header, loadedBytes);
            }
            else
            {
                crc = Crc32C.Compute(chunk, crc);
            }
        });
        return crc;
    }

    /// <summary>What one job of each step works with. It shares nothing with the others.</summary>
    private sealed class Lane
    {
        private readonly SipHash13 _hasher;
        private readonly RecordLoader _loader;

        public Lane(KeyspaceArena branch, SipHash13 hasher)
        {
            Heap = new SlabHeap(branch);
            Records = new RecordHeap(Heap);
            (_hasher, _loader) = (hasher, new RecordLoader(hasher, Records));
        }

        public SlabHeap Heap { get; }

        public RecordHeap Records { get; }

        /// <summary>Its part of the current chunk.</summary>
        public Range Run { get; set; }

        public List<(KeyPlace Place, Record Record)> Loaded { get; } = [];

        public void Load(ReadOnlySpan<byte> chunk, in SnapshotBeginning header, long loadedBytes)
        {
            Loaded.Clear();
            for (ReadOnlySpan<byte> rest = chunk[Run]; !rest.IsEmpty;)
            {
                SnapshotRecordHead head = RecordLoader.ReadHead(rest, header.Keys, loadedBytes);
                rest = rest[RecordLoader.HeadSizeOf(rest[0], header.Rules)..];
                _loader.Begin(head, rest[..head.KeyLength]);
                rest = rest[head.KeyLength..];
                Record record = _loader.Feed(ref rest);
                SnapshotFormatException.Require(!record.IsNone, "it contains a malformed collection");
                var place = KeyPlace.Of(_hasher, record);
                record.Sum = StateSum.Of(place.Hash, record);
                Loaded.Add((place, record));
            }
        }
    }
}
