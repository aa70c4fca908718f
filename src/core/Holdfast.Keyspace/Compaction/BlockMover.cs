namespace Holdfast.Keyspace;

/// <summary>Moves the blocks of a tree out of retired pages. A shared block stays, and so do all blocks beneath it.</summary>
internal static unsafe class BlockMover
{
    /// <summary>Continues until the budget is used up. Returns whether it has reached the end of the tree.</summary>
    /// <param name="heap">The heap of the blocks.</param>
    /// <param name="root">The reference to the root, which may be null.</param>
    /// <param name="next">The index of the item at which to continue.</param>
    /// <param name="budget">The work that may be done, in bytes.</param>
    public static bool Continue(SlabHeap heap, ref byte* root, ref long next, ref long budget)
    {
        bool isDone = root == null || Visit(heap, ref root, start: 0, ref next, ref budget);
        next = isDone ? long.MaxValue : next;
        return isDone;
    }

    private static bool Visit(SlabHeap heap, ref byte* address, long start, ref long next, ref long budget)
    {
        budget -= 2 * HeapCompactor.LookCost;
        var block = new Block(address);
        if (block.References != 1)
        {
            return true;
        }

        if (!block.IsLarge)
        {
            address = heap.Evacuate(address, ref budget);
            block = new Block(address);
        }

        for (int i = 0; !block.IsLeaf && i < block.Count; i++)
        {
            ref Branch branch = ref block.BranchAt(i);
            long end = start + branch.Count;
            if (end > next)
            {
                if (!Visit(heap, ref branch.Address, start, ref next, ref budget))
                {
                    return false;
                }

                next = end;
                if (budget <= 0)
                {
                    return false;
                }
            }

            start = end;
        }

        return true;
    }
}
