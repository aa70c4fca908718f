using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Shrinking.</content>
internal sealed unsafe partial class BlockTree
{
    // A leaf with less in it looks for a neighbour to merge with. Together they fill three quarters at most, so that they aren't split again at once.
    private const int MergeBelow = Block.Largest / 4;
    private const int MergedAtMost = Block.Largest * 3 / 4;

    /// <summary>Removes items from an index on.</summary>
    public void RemoveRange(long index, long count)
    {
        Invariant.Require(index >= 0 && count >= 0 && index + count <= Count, "items that are removed are there");
        var path = new Path(stackalloc Path.Step[MaxDepth]);
        while (count > 0)
        {
            path.Descend(this, index, atEnd: false);
            int removed = (int)Math.Min(count, path.Leaf.Count - path.At);
            path.Leaf.RemoveItems(path.At, removed);
            Count -= removed;
            count -= removed;
            Shrink(path, index, removed);
        }
    }

    /// <summary>Removes the item that starts with a name, if there is one, and returns its length. See <see cref="Put"/>.</summary>
    public int Remove(scoped ReadOnlySpan<byte> name)
    {
        var path = new Path(stackalloc Path.Step[MaxDepth]);
        if (Root.IsNone || !path.Seek(this, name))
        {
            return 0;
        }

        int bytes = path.Leaf[path.At].Length;
        path.Leaf.RemoveItems(path.At, 1);
        Count--;

        // Only a merge needs the index.
        Shrink(path, path.Leaf.Size < MergeBelow ? path.FindIndex() : 0, removed: 1);
        return bytes;
    }

    /// <summary>Gives up all items.</summary>
    public void Clear()
    {
        _blocks.Release(Root);
        (Root, Count) = (Block.None, 0);
    }

    private void Shrink(scoped Path path, long index, int removed)
    {
        Block leaf = path.Leaf;
        if (path.Depth == 0)
        {
            if (leaf.Count == 0)
            {
                _blocks.Free(leaf);
                Root = Block.None;
            }
            else
            {
                Root = Fit(leaf);
            }

            return;
        }

        path.Leaf = leaf = leaf.Count == 0 ? leaf : Fit(leaf);
        path.Refresh(-removed);
        if (leaf.Size < MergeBelow)
        {
            Merge(path, path.Depth);
            if (Count > 0)
            {
                // What the blocks above begin with may have gone.
                path.Descend(this, Math.Min(index, Count - 1), atEnd: false);
                path.Refresh(added: 0);
                Lower();
            }
        }
    }

    // With less room, once it needs no more than half of what it has.
    private Block Fit(Block block) => block.Size <= block.Capacity / 2 ? _blocks.Resize(block, BlockHeap.WithSpare(block.Size)) : block;

    // Merges the block that the path has at a depth with a neighbour, if they fit well into one.
    private void Merge(scoped Path path, int depth)
    {
        Path.Step step = path[depth - 1];
        Block parent = step.Block;
        if (parent.Count == 1)
        {
            RemoveOnly(path, depth, parent.BranchAt(0).Child);
            return;
        }

        int at = step.Index + 1 < parent.Count ? step.Index : step.Index - 1;
        Block left = OwnChild(parent, at);
        Block right = OwnChild(parent, at + 1);
        int size = left.Size + right.Size;
        if (size > MergedAtMost && left.Count > 0 && right.Count > 0)
        {
            return;
        }

        if (left.Count == 0)
        {
            _blocks.Free(left);
            parent.RemoveBranch(at);
        }
        else
        {
            Block merged = right.Count == 0 ? left : Join(left, right);
            _blocks.Free(right);
            parent.RemoveBranch(at + 1);
            parent.BranchAt(at) = Branch.To(merged);
        }

        if (depth > 1)
        {
            SetBlock(path, depth - 1, parent);
            if (parent.Size < MergeBelow)
            {
                Merge(path, depth - 1);
            }
        }
    }

    // Takes the root away as long as it has a single child.
    private void Lower()
    {
        while (!Root.IsLeaf && Root.Count == 1)
        {
            Block root = Root;
            Root = root.BranchAt(0).Child;
            _blocks.Free(root);
        }
    }

    // Its parent has no other child, as after large items went: both go if it is empty.
    private void RemoveOnly(scoped Path path, int depth, Block child)
    {
        if (child.Count > 0)
        {
            return;
        }

        _blocks.Free(child);
        Block parent = path[depth - 1].Block;
        parent.RemoveBranch(0);
        if (depth > 1)
        {
            SetBlock(path, depth - 1, parent);
            Merge(path, depth - 1);
        }
        else
        {
            _blocks.Free(parent);
            Root = Block.None;
        }
    }

    private Block OwnChild(Block parent, int at)
    {
        ref Branch branch = ref parent.BranchAt(at);
        Block child = _blocks.Own(branch.Child);
        branch.Address = child.Address;
        return child;
    }

    private Block Join(Block left, Block right)
    {
        Block joined = _blocks.Resize(left, Math.Max(left.Size + right.Size, left.Capacity));
        if (joined.IsLeaf)
        {
            joined.Append(right, 0, right.Count);
        }
        else
        {
            right.MoveBranches(0, joined);
        }

        return joined;
    }
}
