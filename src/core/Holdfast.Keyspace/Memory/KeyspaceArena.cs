using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Native memory shared by the keyspaces of one engine, handed to them in pages and taken back page by page, so that an idle
/// keyspace costs a few pages at most. For one thread at a time. Dispose after its keyspaces.
/// </summary>
public sealed unsafe class KeyspaceArena : IDisposable
{
    private ArenaMemory _memory = new();

    /// <summary>The bytes taken from the operating system.</summary>
    public long AllocatedBytes => _memory.AllocatedBytes;

    /// <summary>Called with the size of an allocation before it is made, at least once per MiB.</summary>
    public Action<long>? BeforeGrowth
    {
        get => _memory.BeforeGrowth;
        set => _memory.BeforeGrowth = value;
    }

    /// <summary>The clock by which its keyspaces note that keys are used. Don't keep it: <see cref="Join"/> replaces a branch's.</summary>
    public UseClock Uses { get; private set; } = new();

    /// <summary>
    /// Whether keyspaces are being built by another thread than the one that will use them. The system's allocator keeps a heap for each thread, so it
    /// won't reuse the large pieces of that time. <see cref="Trim"/> counts them when they are freed, though others take their place.
    /// </summary>
    internal bool IsRestoring => _memory.IsRestoring;

    /// <summary>The free pages that a branch has borrowed.</summary>
    internal long BorrowedBytes => _memory.BorrowedBytes;

    /// <summary>How often <see cref="DrainSparseChunks"/> has chosen chunks.</summary>
    internal long Drains => _memory.Drains;

    /// <summary>An arena in which a thread builds keyspaces for another one, until <see cref="Join"/>. Their keys count as last used when the node started.</summary>
    public static KeyspaceArena Branch() => new() { _memory = new ArenaMemory { IsRestoring = true } };

    /// <summary>
    /// A branch of an arena that is in use. Its keys count as used now. It borrows up to so many bytes of free pages, which can't return
    /// to the system while other keyspaces use the rest of their chunks.
    /// </summary>
    public KeyspaceArena BranchOff(long borrowedBytes)
    {
        KeyspaceArena branch = Branch();
        (branch.Uses.Seconds, branch.Uses.CountsUses) = (Uses.Seconds, Uses.CountsUses);
        _memory.Lend(branch._memory, borrowedBytes);
        return branch;
    }

    /// <summary>Makes the keyspaces of a branch this arena's, where they are. The branch is not disposed.</summary>
    public void Join(KeyspaceArena branch)
    {
        Invariant.Require(branch.IsRestoring, "a branch joins one arena, once");
        _memory.TakeOver(branch._memory);
        (branch._memory, branch.Uses) = (_memory, Uses);
    }

    /// <summary>Gives all memory back. No keyspace may be using any.</summary>
    /// <exception cref="InvariantViolationException">A keyspace was not disposed.</exception>
    public void Dispose()
    {
        _memory.FreeSpare();
        Invariant.Require(AllocatedBytes == 0, "an arena outlives its keyspaces");
    }

    /// <summary>
    /// Gives the system what large pieces took that were freed, if that is so many bytes, and an eighth of what they take: what comes and goes is
    /// not worth it. Returns whether it did.
    /// </summary>
    public bool Trim(long leastBytes) => _memory.Trim(leastBytes);

    /// <summary>
    /// Marks the emptiest chunks for <see cref="KeyspaceState.Compact"/> to move out of, once the free pages in chunks have grown by so
    /// many bytes, and by an eighth of the used ones. Keyspaces share chunks, so one that shrinks may free no whole chunk.
    /// </summary>
    public void DrainSparseChunks(long leastBytes) => _memory.DrainSparseChunks(leastBytes);

    internal Page* TakePage() => _memory.TakePage();

    internal void ReturnPage(Page* page) => _memory.ReturnPage(page);

    internal byte* TakeLarge(nuint size) => _memory.TakeLarge(size);

    internal byte* ResizeLarge(byte* memory, nuint from, nuint to) => _memory.ResizeLarge(memory, from, to);

    internal void ReturnLarge(byte* memory, nuint size, bool wasRestored = false) => _memory.ReturnLarge(memory, size, wasRestored);
}
