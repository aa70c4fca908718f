using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Moves the records of a table, their blocks and the nodes of its indexes. Between steps it keeps only keys and positions, so the table
/// can change freely. Cuts, loans and long calls have their own copies of records, and count as references of the blocks that they read.
/// </summary>
internal sealed unsafe class TableWalk(RecordStore store, RecordTable table) : IPieceWalk
{
    // The large collections that a step has not finished.
    private readonly Queue<(Slot Slot, byte[] Key, TreePosition Position)> _unfinished = new();

    // Each is null once its index is done.
    private ulong? _nextOrder;
    private byte[]? _nextKey;
    private byte[]? _nextDeadline;
    private long _nextScheduled;

    /// <inheritdoc/>
    public void Restart() => (_nextOrder, _nextKey, _nextDeadline, _nextScheduled) = (0, [], [], 0);

    /// <inheritdoc/>
    public bool Continue(ref long budget)
    {
        while (budget > 0)
        {
            if (_unfinished.TryDequeue(out (Slot Slot, byte[] Key, TreePosition Position) tree))
            {
                budget -= HeapCompactor.LookCost;
                MoveBlocks(table.Find(tree.Slot, tree.Key), tree.Position, ref budget);
            }
            else if (_nextKey is not null)
            {
                _nextKey = table.CompactKeyOrder(_nextKey, ref budget);
            }
            else if (_nextDeadline is not null)
            {
                _nextDeadline = table.CompactDeadlineOrder(_nextDeadline, ref budget);
            }
            else if (_nextOrder is { } order)
            {
                MoveRecords(table.Hashes.EvacuatePath(order, out _nextOrder, ref budget), ref budget);
            }
            else
            {
                return table.Fields.Evacuate(ref _nextScheduled, ref budget);
            }
        }

        return false;
    }

    private void MoveRecords(Span<ulong> entries, ref long budget)
    {
        budget -= HeapCompactor.LookCost * (1 + entries.Length);
        foreach (ulong entry in entries)
        {
            CacheLine.Fetch(HashBucket.RecordOf(entry).Address);
            CacheLine.Fetch((byte*)Page.Of(HashBucket.RecordOf(entry).Address));
        }

        for (int i = 0; i < entries.Length; i++)
        {
            Record record = HashBucket.RecordOf(entries[i]);
            if (!record.IsLarge && Page.Of(record.Address)->IsRetired && !IsBeingWritten(record))
            {
                record = table.Evacuate(record, ref budget);
                entries[i] = HashBucket.EntryOf(record, HashBucket.TagOf(entries[i]));
            }

            MoveBlocks(record, default, ref budget);
        }
    }

    private void MoveBlocks(Record record, TreePosition position, ref long budget)
    {
        if (record.IsNone || !record.IsTree || IsBeingWritten(record))
        {
            return;
        }

        ref CollectionHead head = ref record.Collection;
        (long item, long member) = position;
        if (!BlockMover.Continue(table.Heap, ref head.Items, ref item, ref budget)
            || (!record.SecondTree.IsNone && !BlockMover.Continue(table.Heap, ref head.Members, ref member, ref budget)))
        {
            _unfinished.Enqueue((record.Slot, record.Key.ToArray(), new TreePosition(item, member)));
        }
    }

    private bool IsBeingWritten(Record record) => store.Walk?.IsAt(record) == true;

    private readonly record struct TreePosition(long Item, long Member);
}
