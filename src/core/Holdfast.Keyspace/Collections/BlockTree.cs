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

    // No branch counts the items of the root.
    private const long Unknown = long.MaxValue;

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

    /// <summary>Moves blocks out of retired pages, from an item on until the budget is used up. Returns whether it is done.</summary>
    public bool Evacuate(SlabHeap heap, ref long next, ref long budget)
    {
        byte* root = Root.Address;
        bool isDone = BlockMover.Continue(heap, ref root, ref next, ref budget);
        Root = new Block(root);
        return isDone;
    }

    /// <summary>An item; good until the next change.</summary>
    public ReadOnlySpan<byte> this[long index] => LeafOf(Root, index, out int at)[at];

    /// <summary>The leaf that has the item of an index, and its index there.</summary>
    public static Block LeafOf(Block root, long index, out int at)
    {
        Block block = root;
        for (long total = Unknown; !block.IsLeaf;)
        {
            ref Branch branch = ref block.BranchAt(ChildIndexOf(block, total, ref index, atEnd: false));
            block = branch.Child;
            total = branch.Count;
        }

        at = (int)index;
        return block;
    }

    /// <summary>The last item beneath a block.</summary>
    public static ReadOnlySpan<byte> LastOf(Block root)
    {
        Block block = root;
        while (!block.IsLeaf)
        {
            block = block.BranchAt(block.Count - 1).Child;
        }

        return block[block.Count - 1];
    }

    /// <summary>Any item that starts with a name; empty if there is none. It is faster than finding the item's index.</summary>
    public static ReadOnlySpan<byte> ItemNamed(Block root, scoped ReadOnlySpan<byte> name)
    {
        if (root.IsNone)
        {
            return default;
        }

        var key = new SoughtItem(name, isBeginning: true);
        Block block = root;
        while (!block.IsLeaf)
        {
            block = block.BranchAt(key.ChildIn(block)).Child;
        }

        int at = key.IndexIn(block, out bool found);
        return found ? block[at] : default;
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
        for (long total = Unknown; !block.IsLeaf;)
        {
            int child = key.ChildIn(block);
            index += total != Unknown && child > block.Count / 2 ? total - CountOf(block, child, block.Count) : CountOf(block, 0, child);
            total = block.BranchAt(child).Count;
            block = block.BranchAt(child).Child;
        }

        return index + key.IndexIn(block, out found);
    }

    private static long CountOf(Block block, int from, int end)
    {
        long count = 0;
        for (int i = from; i < end; i++)
        {
            count += block.BranchAt(i).Count;
        }

        return count;
    }

    // The branch that has an index, which is then counted from there. One between two children belongs to the second, or to the first's
    // end. The search starts at the nearer side of the block, which has a total of items.
    private static int ChildIndexOf(Block block, long total, ref long index, bool atEnd)
    {
        long sought = atEnd ? index - 1 : index;
        (int child, int last, long start) = (0, block.Count - 1, 0);
        if (index > total / 2)
        {
            for ((child, start) = (last, total - block.BranchAt(last).Count); child > 0 && sought < start;)
            {
                start -= block.BranchAt(--child).Count;
            }
        }
        else
        {
            while (child < last && sought >= start + block.BranchAt(child).Count)
            {
                start += block.BranchAt(child++).Count;
            }
        }

        index -= start;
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
            for (long total = Unknown; !block.IsLeaf;)
            {
                int child = ChildIndexOf(block, total, ref index, atEnd);
                _steps[Depth++] = new Step { Block = block, Index = child };
                ref Branch branch = ref block.BranchAt(child);
                block = tree._blocks.Own(branch.Child);
                branch.Address = block.Address;
                total = branch.Count;
            }

            Leaf = block;
            At = (int)index;
        }

        /// <summary>Goes down to where the item with a name is or belongs, in a tree that is in the order of its bytes.</summary>
        public bool Seek(BlockTree tree, scoped ReadOnlySpan<byte> name)
        {
            var key = new SoughtItem(name, isBeginning: true);
            Block block = tree.Root = tree._blocks.Own(tree.Root);
            for (Depth = 0; !block.IsLeaf; Depth++)
            {
                int child = key.ChildIn(block);
                _steps[Depth] = new Step { Block = block, Index = child };

                // The few blocks above the leaves are mostly cached.
                if (block.Level == 1)
                {
                    block.BranchAt(child).Child.Prefetch();
                }

                block = tree.OwnChild(block, child);
            }

            (Leaf, At) = (block, key.IndexIn(block, out bool found));
            return found;
        }

        /// <summary>The index in the tree of the item that it leads to.</summary>
        public readonly long FindIndex()
        {
            long index = At;
            foreach (Step step in _steps[..Depth])
            {
                index += CountOf(step.Block, 0, step.Index);
            }

            return index;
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
