namespace Holdfast.Keyspace;

/// <content>Compaction.</content>
internal sealed unsafe partial class OrderedTree<TOrder>
{
    // Inserts leave few leaves below this. Removals merge only much emptier ones.
    private const int SparseLeaf = TreeLeaf.Capacity * 5 / 8;

    /// <summary>
    /// Refills sparse leaves and moves nodes out of retired pages, from a key on until the budget is used up. Returns the key at which to
    /// continue, or null at the end.
    /// </summary>
    public byte[]? Compact(byte[] from, ref long budget)
    {
        var path = new TreePath(stackalloc TreePath.Step[TreePath.MaxDepth]);
        byte[]? next = from;
        while (_root != null && next is not null && budget > 0)
        {
            budget -= HeapCompactor.SearchCost / 2;
            path.Descend(_root, next);
            if (!TryRefillLeaf(ref path, ref budget))
            {
                next = EvacuatePath(next, ref budget);
            }
        }

        return _root == null ? null : next;
    }

    private bool TryRefillLeaf(ref TreePath path, ref long budget)
    {
        int count = path.Leaf->Node.Count;
        if (count >= SparseLeaf || path.Depth == 0 || path[path.Depth - 1].Index + 1 == path[path.Depth - 1].Inner->Node.Count)
        {
            return false;
        }

        budget -= HeapCompactor.SearchCost;
        TreePath.Step step = path[path.Depth - 1];
        int nextCount = path.Leaf->Next->Node.Count;
        if (count + nextCount <= TreeLeaf.MergedAtMost)
        {
            TryMergeLeaf(ref path);
        }
        else
        {
            ShiftRecords(step, step.Index, toLeft: Math.Min(BuiltLeaf - count, nextCount - 1));
        }

        return true;
    }

    // Moves the nodes that lead to a key. Returns the first key of the next leaf, or null if there is none.
    private byte[]? EvacuatePath(ReadOnlySpan<byte> key, ref long budget)
    {
        TreeNode* node = _root = (TreeNode*)heap.Evacuate((byte*)_root, ref budget);
        TreeNode* before = null;
        Separator* high = null;
        while (node->Level > 0)
        {
            var inner = (TreeInner*)node;
            int index = inner->IndexOf(key);
            before = index > 0 ? inner->ChildAt(index - 1) : before == null ? null : ((TreeInner*)before)->ChildAt(before->Count - 1);
            high = index + 1 < node->Count ? inner->SeparatorAt(index + 1) : high;
            node = inner->EvacuateChild(heap, index, ref budget);
        }

        if (before != null)
        {
            ((TreeLeaf*)before)->Next = (TreeLeaf*)node;
        }

        return high == null ? null : Separator.KeyOf(high).ToArray();
    }
}
