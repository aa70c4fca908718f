using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Memory from the operating system in blocks that it is asked to back with one huge page each: a keyspace is read at random places, and
/// a miss of the address cache costs a walk through the page tables, in a virtual machine twice. Constants are those of Linux.
/// </summary>
/// <remarks>
/// A process may have only <c>vm.max_map_count</c> mappings, 65,530 by default. So blocks are cut from large regions that stay mapped: a
/// returned block gives up its pages but keeps its addresses, since each hole would cost a mapping. The portable back end takes each
/// block from the C allocator. Thread-safe.
/// </remarks>
internal static unsafe partial class HugeMemory
{
    /// <summary>The size of a block, in bytes; its address is a multiple of it.</summary>
    public const int BlockSize = 2 << 20;

    private const int ReadWrite = 1 | 2;
    private const int PrivateAnonymous = 0x02 | 0x20;
    private const int AdviseDontNeed = 4;
    private const int AdviseHugePage = 14;
    private const int AdviseNoHugePage = 15;

    /// <summary>64 MiB: enough for 4 TiB even if the kernel merges no two regions.</summary>
    private const int BlocksPerRegion = 32;

    private static readonly ConcurrentQueue<nint> Free = new();

    /// <summary>Takes a block, all zero.</summary>
    /// <exception cref="OutOfMemoryException">The system has none.</exception>
    public static byte* Take() => (byte*)(Backend.IsPortable ? Allocate() : Free.TryDequeue(out nint block) ? block : MapRegion());

    /// <summary>Gives a block's memory back to the system.</summary>
    public static void Return(byte* block)
    {
        if (Backend.IsPortable)
        {
            NativeMemory.AlignedFree(block);
            return;
        }

        Invariant.Require(Advise((nint)block, BlockSize, AdviseDontNeed) == 0, "memory that was mapped can be released");
        Free.Enqueue((nint)block);
    }

    /// <summary>Requests huge pages for the whole blocks within other memory. Where the system offers none, small pages do.</summary>
    public static void PreferHugePages(byte* start, nuint length) => AdviseBlocks(start, length, AdviseHugePage);

    /// <summary>The opposite, for memory of which little is used: the first write to a huge page clears all of it.</summary>
    public static void PreferSmallPages(byte* start, nuint length) => AdviseBlocks(start, length, AdviseNoHugePage);

    private static nint Allocate()
    {
        void* block = NativeMemory.AlignedAlloc(BlockSize, BlockSize);
        NativeMemory.Clear(block, BlockSize);
        return (nint)block;
    }

    private static void AdviseBlocks(byte* start, nuint length, int advice)
    {
        if (Backend.IsPortable)
        {
            return;
        }

        nint first = ((nint)start + BlockSize - 1) & ~(nint)(BlockSize - 1);
        nint end = (nint)(start + length) & ~(nint)(BlockSize - 1);
        _ = Advise(first, Math.Max(0, end - first), advice);
    }

    /// <summary>Returns the first block of a new region, and adds the others to the free ones.</summary>
    private static nint MapRegion()
    {
        // The extra block is room for alignment. It is never touched, and stays mapped so that adjacent regions merge.
        const int size = (BlocksPerRegion + 1) * BlockSize;
        nint mapped = Map(0, size, ReadWrite, PrivateAnonymous, -1, 0);
        if (mapped == -1)
        {
            throw new OutOfMemoryException("the system has no memory left for keys and values: " + Marshal.GetLastPInvokeErrorMessage());
        }

        // Where the system offers no huge pages, small ones do.
        _ = Advise(mapped, size, AdviseHugePage);
        nint first = (mapped + BlockSize - 1) & ~(nint)(BlockSize - 1);
        for (int i = 1; i < BlocksPerRegion; i++)
        {
            Free.Enqueue(first + (i * BlockSize));
        }

        return first;
    }

    [LibraryImport("libc", EntryPoint = "mmap", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Map(nint address, nint length, int protection, int flags, int file, nint offset);

    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nint address, nint length, int advice);
}
