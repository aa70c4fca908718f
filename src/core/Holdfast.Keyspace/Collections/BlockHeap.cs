using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The blocks of all large collections of a state. Each counts who refers to it: who changes one that others have, too, copies it before. What nobody has any more is
/// given back in bounded steps.
/// </summary>
internal sealed unsafe class BlockHeap(SlabHeap heap)
{
    // What it costs to free a block, in bytes of a budget.
    private const int CostOfFreeing = 256;

    // Blocks with branches that nobody has any more; each has the next one in the place of its head's first fields.
    private byte* _ended;

    /// <summary>Whether something waits for <see cref="Reclaim"/>.</summary>
    public bool HasEnded => _ended != null;

    /// <summary>An empty block with room for so many bytes, its head included.</summary>
    public Block New(int size, int level = 0) => Block.Format(heap.Allocate(size), SlabHeap.CapacityFor(size), SlabHeap.IsLarge(size), level);

    /// <summary>One more refers to a block.</summary>
    public static void Share(Block block)
    {
        if (!block.IsNone)
        {
            block.References++;
        }
    }

    /// <summary>So many bytes with some to spare, so that the next items don't move a leaf each time.</summary>
    public static int WithSpare(int size) => Math.Max(size, Math.Min(size + (size / 8), Block.Largest));

    /// <summary>The block itself where it is the caller's alone, else a copy of it that takes the place of the caller's reference.</summary>
    public Block Own(Block block)
    {
        if (block.References == 1)
        {
            return block;
        }

        Block copy = CopyOf(block, block.IsLeaf ? WithSpare(block.Size) : block.Capacity);
        for (int i = 0; !copy.IsLeaf && i < copy.Count; i++)
        {
            Share(copy.BranchAt(i).Child);
        }

        Release(block);
        return copy;
    }

    /// <summary>The caller's own block with room for so many bytes; it may move, and the old one is gone.</summary>
    public Block Resize(Block block, int size)
    {
        if (SlabHeap.CapacityFor(size) == block.Capacity)
        {
            return block;
        }

        Block moved = CopyOf(block, size);
        Free(block);
        return moved;
    }

    /// <summary>One less refers to a block. The last one ends it, and all beneath it that nobody else has.</summary>
    public void Release(Block block)
    {
        if (block.IsNone || block.IsEmbedded || --block.References > 0)
        {
            return;
        }

        if (block.IsLeaf)
        {
            Free(block);
        }
        else
        {
            *(byte**)block.Address = _ended;
            _ended = block.Address;
        }
    }

    /// <summary>Gives the caller's own block back, and nothing beneath it.</summary>
    public void Free(Block block)
    {
        Invariant.Require(!block.IsEmbedded, "a part of a record is not freed by itself");
        heap.Free(block.Address, block.IsLarge);
    }

    /// <summary>Frees what ended, until the budget is used up.</summary>
    public void Reclaim(ref long budget)
    {
        while (_ended != null && budget > 0)
        {
            var block = new Block(_ended);
            _ended = *(byte**)_ended;
            for (int i = 0; i < block.Count; i++)
            {
                Release(block.BranchAt(i).Child);
            }

            budget -= CostOfFreeing * (1 + block.Count);
            Free(block);
        }
    }

    /// <summary>Drops the blocks that wait to be freed, because their whole heap is about to be.</summary>
    public void Forget() => _ended = null;

    private Block CopyOf(Block block, int size)
    {
        Block copy = New(size, block.Level);
        if (block.IsLeaf)
        {
            copy.Append(block, 0, block.Count);
        }
        else
        {
            for (int i = 0; i < block.Count; i++)
            {
                copy.Insert(i, block.BranchAt(i));
            }
        }

        return copy;
    }
}
