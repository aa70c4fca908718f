using System.Diagnostics.CodeAnalysis;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Items in an order, found by their index or, where the order is that of their bytes, by their beginning: a B+ tree that counts what is beneath each branch. Whoever has its
/// root has all of it, since what others have is copied before it changes.
/// </summary>
/// <remarks>The layout depends on how the tree came about, the order of the items doesn't.</remarks>
internal sealed unsafe partial class BlockTree
{
    // Blocks but the root have a quarter of what fits at least, as far as large items allow: 16 levels hold more than there is memory.
    private const int MaxDepth = 16;

    private BlockHeap _blocks = null!;

    /// <summary>The block that all others are beneath; none when it is empty.</summary>
    public Block Root { get; private set; }

    /// <summary>How many items there are.</summary>
    public long Count { get; private set; }

    /// <summary>A mistake for the simulator to find.</summary>
    public bool ChangesSharedBlocks { get; set; }

    /// <summary>Goes on with the items beneath a block.</summary>
    public void Open(BlockHeap blocks, Block root, long count) => (_blocks, Root, Count) = (blocks, root, count);

    /// <summary>Copies the root, if others have it, too.</summary>
    public void Own() => Root = Root.IsNone ? Root : _blocks.Own(Root);

    /// <summary>An item; good until the next change.</summary>
    public ReadOnlySpan<byte> this[long index] => LeafOf(Root, index, out int at)[at];

    /// <summary>The leaf that has the item of an index, and its index there.</summary>
    public static Block LeafOf(Block root, long index, out int at)
    {
        Block block = root;
        while (!block.IsLeaf)
        {
            block = ChildOf(block, ref index, atEnd: false).Child;
        }

        at = (int)index;
        return block;
    }

    /// <summary>Goes through the items from an index on, up or down.</summary>
    public ItemCursor From(long index, int step = 1) => new(Root, Count, index, step);

    /// <summary>The index of the first item that isn't before what is sought, where the items are in the order of their bytes.</summary>
    /// <param name="sought">The bytes.</param>
    /// <param name="isBeginning">Whether an item is what is sought if it begins so; else it must be the same.</param>
    /// <param name="found">Whether there is such an item.</param>
    public long Find(ReadOnlySpan<byte> sought, bool isBeginning, out bool found) => Find(Root, sought, isBeginning, out found);

    /// <summary>The same, among the items beneath a block.</summary>
    public static long Find(Block root, ReadOnlySpan<byte> sought, bool isBeginning, out bool found)
    {
        found = false;
        if (root.IsNone)
        {
            return 0;
        }

        var key = new SoughtItem(sought, isBeginning);
        long index = 0;
        Block block = root;
        while (!block.IsLeaf)
        {
            int child = key.ChildIn(block);
            for (int i = 0; i < child; i++)
            {
                index += block.BranchAt(i).Count;
            }

            block = block.BranchAt(child).Child;
        }

        return index + key.IndexIn(block, out found);
    }

    // The branch in which an index is, which is then counted from there. One between two children belongs to the second, or to the first's end.
    private static ref Branch ChildOf(Block block, ref long index, bool atEnd) => ref block.BranchAt(ChildIndexOf(block, ref index, atEnd));

    private static int ChildIndexOf(Block block, ref long index, bool atEnd)
    {
        int child = 0;
        int last = block.Count - 1;
        while (child < last && index >= block.BranchAt(child).Count + (atEnd ? 1 : 0))
        {
            index -= block.BranchAt(child++).Count;
        }

        return child;
    }

    /// <summary>The blocks from the root to a leaf, each the tree's own, with the branch that was taken.</summary>
    private ref struct Path(Span<Path.Step> steps)
    {
        private readonly Span<Step> _steps = steps;

        /// <summary>How many blocks are above the leaf.</summary>
        public int Depth { get; private set; }

        public Block Leaf { get; set; }

        /// <summary>The index of an item in the leaf.</summary>
        public int At { get; private set; }

        [UnscopedRef]
        public ref Step this[int depth] => ref _steps[depth];

        /// <summary>Goes down to the leaf of an index. One that is between two leaves belongs to the second, or to the first's end.</summary>
        public void Descend(BlockTree tree, long index, bool atEnd)
        {
            Block block = tree.Root = tree._blocks.Own(tree.Root);
            Depth = 0;
            while (!block.IsLeaf)
            {
                int child = ChildIndexOf(block, ref index, atEnd);
                _steps[Depth++] = new Step { Block = block, Index = child };
                ref Branch branch = ref block.BranchAt(child);
                block = tree._blocks.Own(branch.Child);
                branch.Address = block.Address;
            }

            Leaf = block;
            At = (int)index;
        }

        /// <summary>Corrects what the blocks above the leaf say of it.</summary>
        public readonly void Refresh(int added)
        {
            Block child = Leaf;
            for (int depth = Depth - 1; depth >= 0; depth--)
            {
                ref Step step = ref _steps[depth];
                ref Branch branch = ref step.Block.BranchAt(step.Index);
                branch.Address = child.Address;
                branch.Count += added;
                branch.Prefix = child.Count == 0 ? default : child.Prefix;
                child = step.Block;
            }
        }

        internal struct Step
        {
            public Block Block;
            public int Index;
        }
    }
}

/// <summary>Goes through the items of a tree that doesn't change meanwhile.</summary>
internal struct ItemCursor(Block root, long count, long index, int step)
{
    private Block _leaf;
    private int _at;

    /// <summary>The index of the present item.</summary>
    public long Index { get; private set; } = index - step;

    /// <summary>The present item.</summary>
    public readonly ReadOnlySpan<byte> Current => _leaf[_at];

    /// <summary>Goes to the next one; false when there is none.</summary>
    public bool MoveNext()
    {
        Index += step;
        if (Index < 0 || Index >= count)
        {
            return false;
        }

        _at += step;
        if (_leaf.IsNone || _at < 0 || _at >= _leaf.Count)
        {
            _leaf = BlockTree.LeafOf(root, Index, out _at);
        }

        return true;
    }
}
