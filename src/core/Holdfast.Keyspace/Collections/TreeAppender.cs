namespace Holdfast.Keyspace;

/// <summary>Adds many items at the end of a tree, a whole leaf at a time. The tree has all of them after <see cref="Dispose"/>.</summary>
internal sealed class TreeAppender(BlockTree tree, BlockHeap blocks) : IDisposable
{
    private Block _leaf;

    /// <summary>Whether bytes come after all items, and the last item doesn't begin with them.</summary>
    public bool IsAfterLast(ReadOnlySpan<byte> name) =>
        name.SequenceCompareTo(!_leaf.IsNone ? _leaf[_leaf.Count - 1] : tree.Count > 0 ? tree[tree.Count - 1] : default) > 0;

    public void Add(ReadOnlySpan<byte> item)
    {
        if (_leaf.IsNone || Block.SizeOfLeaf(_leaf.ItemBytes + item.Length, _leaf.Count + 1) > Block.Largest)
        {
            Flush();
            _leaf = blocks.New(Math.Max(Block.SizeOfLeaf(item.Length, 1), Block.Largest));
        }

        _leaf.Insert(_leaf.Count, item);
    }

    /// <summary>Gives the tree all items so far.</summary>
    public void Flush()
    {
        if (!_leaf.IsNone)
        {
            tree.AppendLeaf(_leaf.Size < Block.Largest * 7 / 8 ? blocks.Resize(_leaf, _leaf.Size) : _leaf);
            _leaf = Block.None;
        }
    }

    public void Dispose() => Flush();
}
