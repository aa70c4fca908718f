using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Growing.</content>
internal sealed unsafe partial class BlockTree
{
    /// <summary>Adds an item before that of an index, or at the end.</summary>
    /// <param name="index">The item's index from then on.</param>
    /// <param name="item">Its bytes, which must not lie in this tree.</param>
    /// <param name="isOfRun">Whether the next item will most likely follow it, as at the end.</param>
    public void Insert(long index, scoped ReadOnlySpan<byte> item, bool isOfRun = false)
    {
        Invariant.Require(index >= 0 && index <= Count, "an item is inserted among the others");
        if (Root.IsNone)
        {
            Root = LeafWith(item);
            Count = 1;
            return;
        }

        var path = new Path(stackalloc Path.Step[MaxDepth]);
        bool atEnd = true;
        while (true)
        {
            path.Descend(this, index, atEnd);
            Block leaf = path.Leaf;
            int size = Block.SizeOfLeaf(leaf.ItemBytes + item.Length, leaf.Count + 1);
            if (size <= Block.Largest)
            {
                path.Leaf = leaf = size > leaf.Capacity ? _blocks.Resize(leaf, BlockHeap.WithSpare(size)) : leaf;
                leaf.Insert(path.At, item);
                Reach(path, added: 1);
                break;
            }

            bool isAtSide = path.At == 0 || path.At == leaf.Count;
            if (isAtSide && (isOfRun || index == 0 || index == Count || leaf.Count == 1 || item.Length > Block.Largest / 2))
            {
                // Leaves that a run has filled stay full, and a large item gets a leaf of its own, unless the next leaf has room.
                if (atEnd && path.At > 0 && index < Count)
                {
                    atEnd = false;
                    continue;
                }

                AddLeaf(path, index, item);
                break;
            }

            Split(path, isOfRun || item.Length > Block.Largest / 2 ? path.At : leaf.Middle());
        }

        Count++;
    }

    /// <summary>
    /// Adds an item in the order of the bytes, or replaces the one with the same name, which is its first bytes. It mostly takes a single
    /// descent. Returns the length of the replaced item.
    /// </summary>
    public int Put(scoped ReadOnlySpan<byte> item, int nameBytes)
    {
        var path = new Path(stackalloc Path.Step[MaxDepth]);
        bool found = !Root.IsNone && path.Seek(this, item[..nameBytes]);
        (Block leaf, int added, int replacedBytes) = (path.Leaf, found ? 0 : 1, found ? path.Leaf[path.At].Length : 0);
        if (!leaf.IsNone && !leaf.IsLarge
            && Block.SizeOfLeaf(leaf.ItemBytes + item.Length - replacedBytes, leaf.Count + added) is <= Block.Largest and var size)
        {
            path.Leaf = leaf = size > leaf.Capacity ? _blocks.Resize(leaf, BlockHeap.WithSpare(size)) : leaf;
            if (found)
            {
                leaf.RemoveItems(path.At, 1);
            }

            leaf.Insert(path.At, item);
            Reach(path, added);
            Count += added;
        }
        else if (found)
        {
            Replace(path.FindIndex(), item);
        }
        else
        {
            Insert(path.FindIndex(), item);
        }

        return replacedBytes;
    }

    /// <summary>Adds a leaf that has items behind all others, and takes over the reference to it.</summary>
    public void AppendLeaf(Block leaf)
    {
        if (Root.IsNone)
        {
            Root = leaf;
        }
        else
        {
            var path = new Path(stackalloc Path.Step[MaxDepth]);
            path.Descend(this, Count, atEnd: true);
            for (int depth = 0; depth < path.Depth - 1; depth++)
            {
                path[depth].Block.BranchAt(path[depth].Index).Count += leaf.Count;
            }

            AddChild(path, path.Depth, after: true, leaf);
        }

        Count += leaf.Count;
    }

    /// <summary>Puts an item in the place of another.</summary>
    public void Replace(long index, scoped ReadOnlySpan<byte> item)
    {
        if (ChangesSharedBlocks && LeafOf(Root, index, out int at) is var shared && shared[at].Length == item.Length)
        {
            shared.RemoveItems(at, 1);
            shared.Insert(at, item);
            return;
        }

        var path = new Path(stackalloc Path.Step[MaxDepth]);
        path.Descend(this, index, atEnd: false);
        Block leaf = path.Leaf;
        int size = Block.SizeOfLeaf(leaf.ItemBytes - leaf[path.At].Length + item.Length, leaf.Count);
        if (size > Block.Largest || size > leaf.Capacity)
        {
            RemoveRange(index, 1);
            Insert(index, item);
            return;
        }

        leaf.RemoveItems(path.At, 1);
        leaf.Insert(path.At, item);
        Reach(path, added: 0);
    }

    private Block LeafWith(ReadOnlySpan<byte> item)
    {
        Block leaf = _blocks.New(Block.SizeOfLeaf(item.Length, 1));
        leaf.Insert(0, item);
        return leaf;
    }

    // After a change of a leaf, which may have moved.
    private void Reach(scoped in Path path, int added)
    {
        if (path.Depth == 0)
        {
            Root = path.Leaf;
        }
        else
        {
            path.Refresh(added);
        }
    }

    private void AddLeaf(scoped Path path, long index, ReadOnlySpan<byte> item)
    {
        for (int depth = 0; depth < path.Depth - 1; depth++)
        {
            path[depth].Block.BranchAt(path[depth].Index).Count++;
        }

        AddChild(path, path.Depth, after: path.At > 0, LeafWith(item));

        // It may begin what the blocks above begin with.
        path.Descend(this, index, atEnd: false);
        path.Refresh(added: 0);
    }

    private void Split(scoped Path path, int at)
    {
        Block left = path.Leaf;
        Block right = _blocks.New(Block.SizeOfLeaf(left.ItemBytes, left.Count - at));
        right.Append(left, at, left.Count - at);
        left.RemoveItems(at, left.Count - at);
        path.Leaf = _blocks.Resize(left, BlockHeap.WithSpare(left.Size));
        right = _blocks.Resize(right, BlockHeap.WithSpare(right.Size));
        if (path.Depth == 0)
        {
            Root = path.Leaf;
        }
        else
        {
            path[path.Depth - 1].Block.BranchAt(path[path.Depth - 1].Index) = Branch.To(path.Leaf);
        }

        AddChild(path, path.Depth, after: true, right);
    }

    // Adds a block beside the one that the path has at a depth.
    private void AddChild(scoped Path path, int depth, bool after, Block child)
    {
        if (depth == 0)
        {
            Block root = _blocks.New(Block.SizeOfBranches(2), Root.Level + 1);
            root.Insert(0, Branch.To(Root));
            root.Insert(after ? 1 : 0, Branch.To(child));
            Root = root;
            return;
        }

        Path.Step step = path[depth - 1];
        Block parent = step.Block;
        int at = step.Index + (after ? 1 : 0);
        if (parent.Count < Block.MostBranches)
        {
            if (parent.Capacity < Block.SizeOfBranches(parent.Count + 1))
            {
                parent = _blocks.Resize(parent, Math.Min(Block.SizeOfBranches(2 * parent.Count), Block.Largest));
            }

            parent.Insert(at, Branch.To(child));
            SetBlock(path, depth - 1, parent);
            return;
        }

        int cut = at == parent.Count ? parent.Count - 1 : at == 0 ? 1 : parent.Count / 2;
        Block sibling = _blocks.New(Block.Largest, parent.Level);
        parent.MoveBranches(cut, sibling);
        if (at <= cut)
        {
            parent.Insert(at, Branch.To(child));
        }
        else
        {
            sibling.Insert(at - cut, Branch.To(child));
        }

        SetBlock(path, depth - 1, parent);
        AddChild(path, depth - 1, after: true, sibling);
    }

    // A block of the path has moved, or has other branches.
    private void SetBlock(scoped Path path, int depth, Block block)
    {
        path[depth].Block = block;
        if (depth == 0)
        {
            Root = block;
        }
        else
        {
            path[depth - 1].Block.BranchAt(path[depth - 1].Index) = Branch.To(block);
        }
    }
}
