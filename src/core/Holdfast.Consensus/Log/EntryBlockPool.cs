using System.Numerics;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>
/// Blocks for the bytes of entries, shared by the groups of one engine. Without it the collector would have to find a busy group's
/// entries dead, after it moved them twice: they live too long to die young, and not for ever. For one thread.
/// </summary>
/// <param name="maxIdleBytes">How much is kept for later at most, in bytes; more is left to the collector.</param>
/// <param name="blockBytes">The size of a standard block: a power of two.</param>
public sealed class EntryBlockPool(long maxIdleBytes, int blockBytes = EntryBlockPool.DefaultBlockBytes)
{
    /// <summary>The usual size of a standard block, in bytes.</summary>
    public const int DefaultBlockBytes = 64 * 1024;

    /// <summary>Larger blocks have so many sizes between two powers of two, so that entries of about the same length share them.</summary>
    private const int SizesADoubling = 8;

    private readonly Stack<EntryBlocks.Block> _idle = new();

    // The oldest first. They make room for any other block, since their size may never be wanted again.
    private readonly List<EntryBlocks.Block> _idleLarge = [];

    /// <summary>What waits to be used again, in bytes.</summary>
    public long IdleBytes { get; private set; }

    /// <summary>The size of the blocks that hold entries now, in bytes.</summary>
    public long RentedBytes { get; private set; }

    /// <summary>The size of a standard block, in bytes. Smaller ones are neither pooled nor counted.</summary>
    internal int BlockBytes => blockBytes;

    /// <summary>Leaves all idle blocks to the collector.</summary>
    public void Clear()
    {
        _idle.Clear();
        _idleLarge.Clear();
        IdleBytes = 0;
    }

    /// <summary>A block of at least so many bytes, which are no fewer than <see cref="BlockBytes"/>.</summary>
    internal EntryBlocks.Block Rent(int bytes)
    {
        int step = (1 << BitOperations.Log2((uint)bytes)) / SizesADoubling;
        int size = (bytes + step - 1) / step * step;
        RentedBytes += size;
        if (TakeIdle(size) is not { } block)
        {
            return new EntryBlocks.Block(
                size == BlockBytes ? GC.AllocateUninitializedArray<byte>(size, pinned: true) : LargeArrays.Allocate(size));
        }

        IdleBytes -= size;
        return block;
    }

    internal void Return(EntryBlocks.Block block)
    {
        int size = block.Bytes.Length;
        if (size < BlockBytes)
        {
            return;
        }

        RentedBytes -= size;
        while (IdleBytes + size > maxIdleBytes && _idleLarge.Count > 0)
        {
            IdleBytes -= _idleLarge[0].Bytes.Length;
            _idleLarge.RemoveAt(0);
        }

        if (IdleBytes + size > maxIdleBytes)
        {
            return;
        }

        block.Used = 0;
        block.Last = LogIndex.Zero;
        IdleBytes += size;
        if (size == BlockBytes)
        {
            _idle.Push(block);
        }
        else
        {
            _idleLarge.Add(block);
        }
    }

    private EntryBlocks.Block? TakeIdle(int size)
    {
        if (size == BlockBytes)
        {
            return _idle.TryPop(out EntryBlocks.Block? block) ? block : null;
        }

        for (int i = _idleLarge.Count - 1; i >= 0; i--)
        {
            EntryBlocks.Block block = _idleLarge[i];
            if (block.Bytes.Length == size)
            {
                _idleLarge.RemoveAt(i);
                return block;
            }
        }

        return null;
    }
}
