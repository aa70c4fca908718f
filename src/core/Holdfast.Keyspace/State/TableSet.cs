namespace Holdfast.Keyspace;

/// <summary>The current table of a keyspace, the flushed tables that still have readers, and the heaps that wait to be freed.</summary>
internal sealed class TableSet(KeyspaceArena arena, SipHash13 hasher, ValueChains chains, RecordTable current)
{
    private readonly List<RecordTable> _flushed = [];
    private readonly Queue<SlabHeap> _discarded = new();

    public RecordTable Current { get; private set; } = current;

    public long MemoryBytes
    {
        get
        {
            long bytes = Current.Heap.Bytes;
            foreach (RecordTable table in _flushed)
            {
                bytes += table.Heap.Bytes;
            }

            foreach (SlabHeap heap in _discarded)
            {
                bytes += heap.Bytes;
            }

            return bytes;
        }
    }

    /// <summary>Keeps the current table in memory until <see cref="Release"/>, even if it is flushed.</summary>
    public RecordTable Acquire()
    {
        Current.Readers++;
        return Current;
    }

    public void Release(RecordTable table)
    {
        if (--table.Readers == 0 && _flushed.Remove(table))
        {
            chains.KeepAllOfLeft(table.Heap);
            Discard(table.Heap);
        }
    }

    /// <summary>Replaces the current table with an empty one, in constant time.</summary>
    public void Flush()
    {
        RecordTable flushed = Current;
        Current = new RecordTable(arena, hasher, chains);
        if (flushed.Readers == 0)
        {
            chains.KeepAll(flushed.Heap);
            Discard(flushed.Heap);
        }
        else
        {
            chains.Leave(flushed.Heap);
            _flushed.Add(flushed);
        }
    }

    /// <summary>As <see cref="Flush"/>, for a keyspace that is disposed: no values are saved for the history.</summary>
    public void Close()
    {
        Discard(Current.Heap);
        Current = new RecordTable(arena, hasher);
    }

    /// <summary>Leaves a heap for <see cref="Reclaim"/> to free.</summary>
    public void Discard(SlabHeap heap) => _discarded.Enqueue(heap);

    /// <summary>Frees discarded heaps until the budget is used up. Returns whether some are left.</summary>
    public bool Reclaim(ref long budget)
    {
        while (budget > 0 && _discarded.TryPeek(out SlabHeap? heap))
        {
            if (heap.Release(ref budget))
            {
                _discarded.Dequeue();
            }
        }

        return _discarded.Count > 0;
    }
}
