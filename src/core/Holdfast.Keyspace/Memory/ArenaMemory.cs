using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The memory behind a <see cref="KeyspaceArena"/>: chunks that are cut into pages, and large pieces. For one thread at a time.</summary>
internal sealed unsafe class ArenaMemory
{
    // The top 16 bits of an address are free for the indexes' own use.
    private const ulong AddressLimit = 1UL << 48;

    private const long AnnouncedBytes = 1 << 20;

    private Chunk* _withFreePages;
    private Chunk* _spare;

    // The borrowed pages that are free. Their chunks count them as live.
    private Page* _borrowed;
    private long _largeBytes;
    private long _mostLargeBytes;
    private long _strandedBytes;
    private long _unannouncedBytes;
    private long _chunksTaken;
    private long _livePages;

    // The least free memory in chunks since the last drain. What that couldn't free is no reason for another.
    private long _leastFreeBytes;

    /// <summary>The bytes taken from the operating system.</summary>
    public long AllocatedBytes { get; private set; }

    /// <inheritdoc cref="KeyspaceArena.BorrowedBytes"/>
    public long BorrowedBytes { get; private set; }

    /// <inheritdoc cref="KeyspaceArena.IsRestoring"/>
    public bool IsRestoring { get; init; }

    /// <inheritdoc cref="KeyspaceArena.BeforeGrowth"/>
    public Action<long>? BeforeGrowth { get; set; }

    /// <inheritdoc cref="KeyspaceArena.Drains"/>
    public long Drains { get; private set; }

    /// <summary>Gives the chunk back that is kept though it is free.</summary>
    public void FreeSpare()
    {
        if (_spare != null)
        {
            FreeChunk(_spare);
            _spare = null;
        }
    }

    /// <summary>Lends free pages to a branch, until <see cref="TakeOver"/>. A branch lends only what it has borrowed.</summary>
    public void Lend(ArenaMemory branch, long maxBytes)
    {
        while (branch.BorrowedBytes + Page.Size <= maxBytes && (IsRestoring ? _borrowed != null : _withFreePages != null))
        {
            Page* page = TakePage();
            page->IsBorrowed = true;
            branch.ReturnPage(page);
        }
    }

    /// <summary>Takes over all that another has given out, which is not used again.</summary>
    public void TakeOver(ArenaMemory other)
    {
        other.FreeSpare();
        for (Chunk* chunk; (chunk = other._withFreePages) != null;)
        {
            other.Unlink(chunk);
            Link(chunk);
        }

        AllocatedBytes += other.AllocatedBytes;
        _chunksTaken = Math.Max(_chunksTaken, other._chunksTaken);
        _livePages += other._livePages;
        _largeBytes += other._largeBytes;
        _mostLargeBytes += other._mostLargeBytes;
        while (other._borrowed != null)
        {
            ReturnPage(other.TakePage());
        }
    }

    /// <inheritdoc cref="KeyspaceArena.Trim"/>
    public bool Trim(long leastBytes)
    {
        if (Math.Max(_mostLargeBytes - _largeBytes, _strandedBytes) < Math.Max(leastBytes, _largeBytes / 8))
        {
            return false;
        }

        _mostLargeBytes = _largeBytes;
        _strandedBytes = 0;
        SystemHeap.Trim();
        return true;
    }

    /// <inheritdoc cref="KeyspaceArena.DrainSparseChunks"/>
    public void DrainSparseChunks(long leastBytes)
    {
        long liveBytes = _livePages * Page.Size;
        long freeBytes = AllocatedBytes - _largeBytes - liveBytes - (_spare == null ? 0 : Chunk.Size);
        _leastFreeBytes = Math.Min(_leastFreeBytes, freeBytes);
        if (freeBytes - _leastFreeBytes <= Math.Max(leastBytes, liveBytes / 8))
        {
            return;
        }

        List<nint> chunks = [];
        for (Chunk* chunk = _withFreePages; chunk != null; chunk = chunk->Next)
        {
            chunks.Add((nint)chunk);
        }

        // The fullest chunks end up first in the list, and have room for the pages of all that are drained.
        long drained = freeBytes / Chunk.Size;
        _withFreePages = null;
        foreach (nint address in chunks.OrderBy(static address => ((Chunk*)address)->LivePages))
        {
            var chunk = (Chunk*)address;
            chunk->IsDraining = drained-- > 0;
            Link(chunk);
        }

        _leastFreeBytes = freeBytes;
        Drains++;
    }

    public Page* TakePage()
    {
        if (_borrowed != null)
        {
            Page* borrowed = _borrowed;
            _borrowed = borrowed->NextOfHeap;
            BorrowedBytes -= Page.Size;
            return borrowed;
        }

        Chunk* chunk = _withFreePages;
        if (chunk == null)
        {
            chunk = _spare != null ? _spare : NewChunk();
            _spare = null;
            Link(chunk);
        }

        Page* page = chunk->FreePages;
        if (page != null)
        {
            chunk->FreePages = page->NextOfHeap;
        }
        else
        {
            page = (Page*)(chunk->Memory + ((long)chunk->FreshPages * Page.Size));
            page->Chunk = chunk;
            chunk->FreshPages++;
        }

        chunk->IsDraining = false;
        chunk->LivePages++;
        _livePages++;
        if (chunk->LivePages == Chunk.Pages)
        {
            Unlink(chunk);
        }

        return page;
    }

    public void ReturnPage(Page* page)
    {
        if (IsRestoring && page->IsBorrowed)
        {
            page->NextOfHeap = _borrowed;
            _borrowed = page;
            BorrowedBytes += Page.Size;
            return;
        }

        Chunk* chunk = page->Chunk;
        page->NextOfHeap = chunk->FreePages;
        chunk->FreePages = page;
        chunk->LivePages--;
        _livePages--;
        if (chunk->LivePages == Chunk.Pages - 1)
        {
            Link(chunk);
        }

        if (chunk->LivePages == 0)
        {
            Unlink(chunk);
            KeepOrFree(chunk);
        }
    }

    public byte* TakeLarge(nuint size)
    {
        Announce((long)size);
        byte* memory = (byte*)NativeMemory.Alloc(size);
        if (size >= LargeCopies.MinBytes)
        {
            HugeMemory.PreferHugePages(memory, size);
        }

        CountLarge((long)size);
        return Checked(memory);
    }

    public byte* ResizeLarge(byte* memory, nuint from, nuint to)
    {
        Announce(Math.Max(0, (long)to - (long)from));
        memory = (byte*)NativeMemory.Realloc(memory, to);
        CountLarge((long)to - (long)from);
        return Checked(memory);
    }

    public void ReturnLarge(byte* memory, nuint size, bool wasRestored)
    {
        _strandedBytes += wasRestored && !IsRestoring ? (long)size : 0;
        CountLarge(-(long)size);
        NativeMemory.Free(memory);
    }

    private void Announce(long bytes)
    {
        _unannouncedBytes += bytes;
        if (_unannouncedBytes >= AnnouncedBytes)
        {
            _unannouncedBytes = 0;
            BeforeGrowth?.Invoke(bytes);
        }
    }

    private void CountLarge(long bytes)
    {
        AllocatedBytes += bytes;
        _largeBytes += bytes;
        _mostLargeBytes = Math.Max(_mostLargeBytes, _largeBytes);
    }

    private static byte* Checked(byte* memory)
    {
        Invariant.Require((ulong)memory < AddressLimit, "addresses have 48 bits");
        return memory;
    }

    private Chunk* NewChunk()
    {
        Announce(Chunk.Size);
        var chunk = (Chunk*)NativeMemory.AllocZeroed((nuint)sizeof(Chunk));
        chunk->Memory = Checked(HugeMemory.Take());
        chunk->Number = _chunksTaken++;
        AllocatedBytes += Chunk.Size;
        return chunk;
    }

    // One free chunk is kept, so that a page coming and going does not become a system call each time.
    private void KeepOrFree(Chunk* chunk)
    {
        if (_spare == null)
        {
            _spare = chunk;
        }
        else
        {
            FreeChunk(chunk);
        }
    }

    private void FreeChunk(Chunk* chunk)
    {
        AllocatedBytes -= Chunk.Size;
        HugeMemory.Return(chunk->Memory);
        NativeMemory.Free(chunk);
    }

    private void Link(Chunk* chunk)
    {
        chunk->Previous = null;
        chunk->Next = _withFreePages;
        if (_withFreePages != null)
        {
            _withFreePages->Previous = chunk;
        }

        _withFreePages = chunk;
    }

    private void Unlink(Chunk* chunk)
    {
        if (chunk->Previous != null)
        {
            chunk->Previous->Next = chunk->Next;
        }
        else
        {
            _withFreePages = chunk->Next;
        }

        if (chunk->Next != null)
        {
            chunk->Next->Previous = chunk->Previous;
        }
    }
}
