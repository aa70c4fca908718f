namespace Holdfast.Buffers;

/// <summary>
/// The huge arrays whose contents never change again (docs/adr/0052). Requests and replies pass through the node as spans, which their
/// receivers normally have to copy. A receiver that finds its span here keeps a reference instead. The garbage collector frees these
/// arrays, so they never return to a pool. Thread-safe.
/// </summary>
public static class SharedArrays
{
    /// <summary>
    /// Shorter contents are not shared: copying them between pooled arrays is quick, and leaves no garbage. A small heap has no room for
    /// a dozen copies, so it shares shorter ones.
    /// </summary>
    public static readonly int MinBytes = (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 96, 1 << 20, AmpleMinBytes);

    private const int AmpleMinBytes = 24 << 20;

    private static readonly Lock Lock = new();
    private static readonly List<Entry> Entries = [];

    /// <summary>Shares contents if they are huge. The caller gives up the array, including the unused bytes before the contents.</summary>
    public static void Add(ArraySegment<byte> contents)
    {
        // A small heap is better off with one more copy than with an array that is half empty.
        if (contents.Count < MinBytes || (contents.Count < AmpleMinBytes && contents.Array!.Length > contents.Count / 3 * 4))
        {
            return;
        }

        lock (Lock)
        {
            Entries.RemoveAll(static entry => !entry.Array.TryGetTarget(out _));
            Entries.Add(new Entry(new WeakReference<byte[]>(contents.Array!)) { Unused = (0, contents.Offset) });
        }
    }

    /// <summary>Memory to fill and then to <see cref="Add"/>. If it is huge, there is room for a header before it.</summary>
    public static ArraySegment<byte> Allocate(int length, int headerBytes) => length < MinBytes
        ? LargeArrays.Allocate(length)
        : new ArraySegment<byte>(BufferPool.Rent(headerBytes + length), headerBytes, length);

    /// <summary>Finds huge bytes within a shared array.</summary>
    public static bool TryFind(ReadOnlySpan<byte> bytes, out ArraySegment<byte> shared) => Find(bytes, out shared) is not null;

    /// <summary>Returns huge bytes as they are if they are shared, and otherwise a shared copy.</summary>
    public static ArraySegment<byte> Keep(ReadOnlySpan<byte> bytes)
    {
        if (!TryFind(bytes, out ArraySegment<byte> shared))
        {
            shared = new ArraySegment<byte>(BufferPool.Rent(bytes.Length), 0, bytes.Length);
            bytes.CopyTo(shared);
            Add(shared);
        }

        return shared;
    }

    /// <summary>Declares that nobody reads the header before some contents any more. Does nothing if they are not shared.</summary>
    public static void ReleaseHeader(ReadOnlySpan<byte> contents, int headerBytes)
    {
        lock (Lock)
        {
            Find(contents, out ArraySegment<byte> shared)?.Unused = (shared.Offset - headerBytes, shared.Offset);
        }
    }

    /// <summary>Gives shared contents together with the unused bytes before them, which only this caller may fill with a header.</summary>
    public static bool TryClaimHeader(ReadOnlySpan<byte> contents, int headerBytes, out ArraySegment<byte> withHeader)
    {
        withHeader = default;
        lock (Lock)
        {
            if (Find(contents, out ArraySegment<byte> shared) is not { } entry
                || entry.Unused.End != shared.Offset || shared.Offset - headerBytes < entry.Unused.Start)
            {
                return false;
            }

            entry.Unused = default;
            withHeader = new ArraySegment<byte>(shared.Array!, shared.Offset - headerBytes, headerBytes + shared.Count);
            return true;
        }
    }

    private static Entry? Find(ReadOnlySpan<byte> bytes, out ArraySegment<byte> shared)
    {
        shared = default;
        if (bytes.Length < MinBytes)
        {
            return null;
        }

        lock (Lock)
        {
            foreach (Entry entry in Entries)
            {
                if (entry.Array.TryGetTarget(out byte[]? array) && array.AsSpan().Overlaps(bytes, out int offset))
                {
                    shared = new ArraySegment<byte>(array, offset, bytes.Length);
                    return entry;
                }
            }
        }

        return null;
    }

    private sealed record Entry(WeakReference<byte[]> Array)
    {
        public (int Start, int End) Unused { get; set; }
    }
}
