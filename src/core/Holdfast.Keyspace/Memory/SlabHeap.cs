using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// All memory of one keyspace state: pieces of pages for small sizes, blocks of their own for large ones. It can be freed without
/// looking at what is in it.
/// </summary>
internal sealed unsafe class SlabHeap(KeyspaceArena arena)
{
    private readonly LargeBlocks _large = new(arena);

    // By size class, the pages that have room.
    private readonly Page*[] _withRoom = new Page*[SizeClasses.Count];
    private Page* _pages;
    private Page* _nextPage;
    private long _pageCount;
    private long _pieceBytes;

    /// <summary>The bytes held.</summary>
    public long Bytes => (_pageCount * Page.Size) + _large.Bytes;

    /// <summary>The bytes of the pieces given out: without the room that pages have for more.</summary>
    public long UsedBytes => _pieceBytes + _large.Bytes;

    /// <summary>The part of <see cref="UsedBytes"/> that lies in pages.</summary>
    public long PieceBytes => _pieceBytes;

    /// <summary>The room that pages have for more.</summary>
    public long UnusedBytes => (_pageCount * Page.Size) - _pieceBytes;

    /// <summary>Whether a piece of so many bytes is a block of its own.</summary>
    public static bool IsLarge(int size) => size > SizeClasses.Largest;

    /// <summary>A piece of at least so many bytes, at a multiple of 8, its contents undefined.</summary>
    public byte* Allocate(int size)
    {
        if (IsLarge(size))
        {
            return _large.Allocate(size);
        }

        int sizeClass = SizeClasses.ClassOf(size);
        Page* page = _withRoom[sizeClass];
        if (page == null)
        {
            page = NewPage(sizeClass);
        }

        _pieceBytes += SizeClasses.SizeOf(sizeClass);
        byte* piece = Page.Take(page);
        if (page->IsFull)
        {
            UnlinkRoom(page);
        }

        return piece;
    }

    /// <summary>Where its memory comes from.</summary>
    public KeyspaceArena Arena => arena;

    /// <summary>The arena's clock, for new records.</summary>
    public UseClock Uses => arena.Uses;

    /// <summary>The bytes usable in a piece.</summary>
    public static int CapacityOf(byte* piece, bool large) =>
        large ? LargeBlocks.CapacityOf(piece) : SizeClasses.SizeOf(Page.Of(piece)->Class);

    /// <summary>The bytes that <see cref="Allocate"/> makes usable when asked for so many.</summary>
    public static int CapacityFor(int size) => IsLarge(size) ? size : SizeClasses.SizeOf(SizeClasses.ClassOf(size));

    /// <summary>Whether moving a small piece would help to empty a sparse page. The new piece would not need a new page.</summary>
    public bool IsWorthMoving(byte* piece) => Page.Of(piece)->IsSparse && _withRoom[Page.Of(piece)->Class] is var next
        && next != null && next != Page.Of(piece);

    /// <summary>Gives a piece back.</summary>
    public void Free(byte* piece, bool large)
    {
        if (large)
        {
            _large.Free(piece);
            return;
        }

        Page* page = Page.Of(piece);
        bool isListed = !page->IsFull && !page->IsRetired;
        _pieceBytes -= SizeClasses.SizeOf(page->Class);
        page->Return(piece);
        if (page->IsEmpty)
        {
            if (isListed)
            {
                UnlinkRoom(page);
            }

            FreePage(page);
        }
        else if (!isListed && !page->IsRetired)
        {
            LinkRoom(page);
        }
    }

    /// <summary>Starts <see cref="NextPage"/> at the first page.</summary>
    public void RewindPages() => _nextPage = _pages;

    /// <summary>Visits the pages while the heap changes, but not those that were added since the start. Null at the end.</summary>
    public Page* NextPage()
    {
        Page* page = _nextPage;
        _nextPage = page == null ? null : page->NextOfHeap;
        return page;
    }

    /// <summary>Changes <see cref="Page.IsRetired"/>.</summary>
    public void SetRetired(Page* page, bool isRetired)
    {
        Invariant.Require(page->IsRetired != isRetired, "a page is retired and restored in turn");
        page->IsRetired = isRetired;
        if (!page->IsFull && isRetired)
        {
            UnlinkRoom(page);
        }
        else if (!page->IsFull)
        {
            LinkRoom(page);
        }
    }

    /// <summary>Moves a small piece if its page is retired, and returns where it is. It keeps its capacity.</summary>
    public byte* Evacuate(byte* piece, ref long budget)
    {
        if (!Page.Of(piece)->IsRetired)
        {
            return piece;
        }

        int size = CapacityOf(piece, large: false);
        byte* moved = Allocate(size);
        Buffer.MemoryCopy(piece, moved, size, size);
        Free(piece, large: false);
        budget -= size;
        return moved;
    }

    /// <summary>Gives a large piece to another heap of the same arena; it stays where it is.</summary>
    public void GiveLarge(byte* piece, SlabHeap to) => _large.Give(piece, to._large);

    /// <summary>Takes all memory of another heap of the same arena, which is not used again. The pieces stay where they are.</summary>
    public void TakeOver(SlabHeap other)
    {
        for (Page* page; (page = other._pages) != null;)
        {
            other._pages = page->NextOfHeap;
            Link(page);
        }

        _pieceBytes += other._pieceBytes;
        _large.TakeOver(other._large);
    }

    /// <summary>Makes a large piece larger or smaller; it may move.</summary>
    public byte* ResizeLarge(byte* piece, int size) => _large.Resize(piece, size);

    /// <summary>
    /// Frees everything, whatever is in it, until <paramref name="budget"/> bytes are used up. Returns whether nothing is left. The
    /// heap can't be used for anything else once this began.
    /// </summary>
    public bool Release(ref long budget)
    {
        while (_pages != null && budget > 0)
        {
            FreePage(_pages);
            budget -= Page.Size;
        }

        return _large.Release(ref budget) && _pages == null;
    }

    private Page* NewPage(int sizeClass)
    {
        Page* page = arena.TakePage();
        page->Format(sizeClass);
        Link(page);
        return page;
    }

    private void Link(Page* page)
    {
        page->PreviousOfHeap = null;
        page->NextOfHeap = _pages;
        if (_pages != null)
        {
            _pages->PreviousOfHeap = page;
        }

        _pages = page;
        _pageCount++;
        if (!page->IsFull)
        {
            LinkRoom(page);
        }
    }

    private void FreePage(Page* page)
    {
        if (page->PreviousOfHeap != null)
        {
            page->PreviousOfHeap->NextOfHeap = page->NextOfHeap;
        }
        else
        {
            Invariant.Require(_pages == page, "a page is in the list of its own heap");
            _pages = page->NextOfHeap;
        }

        if (page->NextOfHeap != null)
        {
            page->NextOfHeap->PreviousOfHeap = page->PreviousOfHeap;
        }

        _nextPage = _nextPage == page ? page->NextOfHeap : _nextPage;
        _pageCount--;
        arena.ReturnPage(page);
    }

    private void LinkRoom(Page* page)
    {
        Page* first = _withRoom[page->Class];
        page->PreviousWithRoom = null;
        page->NextWithRoom = first;
        if (first != null)
        {
            first->PreviousWithRoom = page;
        }

        _withRoom[page->Class] = page;
    }

    private void UnlinkRoom(Page* page)
    {
        if (page->PreviousWithRoom != null)
        {
            page->PreviousWithRoom->NextWithRoom = page->NextWithRoom;
        }
        else
        {
            _withRoom[page->Class] = page->NextWithRoom;
        }

        if (page->NextWithRoom != null)
        {
            page->NextWithRoom->PreviousWithRoom = page->PreviousWithRoom;
        }
    }
}
