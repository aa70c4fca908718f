using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>The items of an index, or a snapshot of them that shares their blocks.</summary>
internal sealed class IndexTree : IItemTree, IDisposable
{
    private readonly BlockHeap _blocks;
    private readonly BlockTree _items = new();
    private Block _leaf;
    private long _leafStart;

    public IndexTree(BlockHeap blocks, IndexVectors vectors)
    {
        (_blocks, Vectors) = (blocks, vectors);
        _items.Open(blocks, Block.None, 0);
    }

    public long Count => _items.Count;

    public IndexVectors Vectors { get; }

    public ReadOnlySpan<byte> this[long position]
    {
        get
        {
            if (_leaf.IsNone || (ulong)(position - _leafStart) >= (ulong)_leaf.Count)
            {
                _leaf = BlockTree.LeafOf(_items.Root, position, out int at);
                _leafStart = position - at;
            }

            return _leaf[(int)(position - _leafStart)];
        }
    }

    /// <summary>The bytes of the items, without the tree's own.</summary>
    public long Bytes { get; private set; }

    public long PositionOf(scoped ReadOnlySpan<byte> start) => _items.Find(start, isBeginning: false, out _);

    public ReadOnlySpan<byte> Find(scoped ReadOnlySpan<byte> name) => BlockTree.ItemNamed(_items.Root, name);

    public void Put(ReadOnlySpan<byte> item, int nameBytes) =>
        (Bytes, _leaf) = (Bytes + item.Length - _items.Put(item, nameBytes), Block.None);

    public void Remove(ReadOnlySpan<byte> name) => (Bytes, _leaf) = (Bytes - _items.Remove(name), Block.None);

    /// <inheritdoc cref="BlockTree.Evacuate"/>
    public bool Evacuate(SlabHeap heap, ref long next, ref long budget)
    {
        _leaf = Block.None;
        return _items.Evacuate(heap, ref next, ref budget);
    }

    public IndexTree Snapshot()
    {
        var snapshot = new IndexTree(_blocks, Vectors.Snapshot());
        BlockHeap.Share(_items.Root);
        snapshot._items.Open(_blocks, _items.Root, Count);
        return snapshot;
    }

    public void Dispose()
    {
        _items.Clear();
        Vectors.Dispose();
        _leaf = Block.None;
    }
}
