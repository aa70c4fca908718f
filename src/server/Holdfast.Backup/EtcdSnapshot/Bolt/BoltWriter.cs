using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Primitives;
using static Holdfast.EtcdSnapshot.BoltLayout;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// Writes the pages of a bbolt file in order, from sorted entries, and keeps only one unfinished page for each level of a tree. The
/// file's first pages depend on the result of <see cref="Finish"/>; <see cref="WriteStart"/> writes them.
/// </summary>
internal sealed class BoltWriter(IBufferWriter<byte> output)
{
    public const int PageBytes = 4096;

    private const ulong Freelist = 2;

    /// <summary>With one more, a branch of etcd's longest keys still fits a page.</summary>
    private const int BranchChildren = 118;

    private readonly ArrayBufferWriter<byte> _leafData = new();
    private readonly List<(int KeyBytes, int ValueBytes)> _leaf = [];
    private readonly List<List<(byte[] Key, ulong Page)>> _levels = [];
    private readonly SortedDictionary<string, ulong> _buckets = new(StringComparer.Ordinal);
    private ulong _nextPage = Freelist + 1;
    private uint _flags;

    private int LeafBytes => HeaderBytes + (_leaf.Count * ElementBytes) + _leafData.WrittenCount;

    /// <summary>Writes the two header pages and an empty list of free pages.</summary>
    public static void WriteStart(BoltMeta meta, IBufferWriter<byte> output)
    {
        Span<byte> pages = output.GetSpan(3 * PageBytes)[..(3 * PageBytes)];
        pages.Clear();
        (meta with { Transaction = meta.Transaction - 1 }).Write(pages);
        meta.Write(pages[PageBytes..]);
        var freelist = new ByteWriter(pages[(2 * PageBytes)..]);
        WriteHeader(ref freelist, Freelist, FreelistPage);
        output.Advance(pages.Length);
    }

    /// <summary>Adds an entry to the current bucket. Keys must ascend.</summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        // A leaf grows by further pages until little of it is unused. Otherwise, values of half a page would double the file.
        int allocated = PagesFor(LeafBytes) * PageBytes;
        int unused = allocated - LeafBytes;
        if (ElementBytes + key.Length + value.Length > unused && unused <= allocated / 8)
        {
            WriteLeaf();
        }

        _leaf.Add((key.Length, value.Length));
        _leafData.Write(key);
        _leafData.Write(value);
    }

    /// <summary>Makes a bucket of the entries since the last bucket.</summary>
    public void EndBucket(string name) => _buckets.Add(name, EndTree());

    public BoltMeta Finish()
    {
        _flags = BucketFlag;
        byte[] bucket = new byte[BucketBytes];
        foreach ((string name, ulong page) in _buckets)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bucket, page);
            Add(Encoding.ASCII.GetBytes(name), bucket);
        }

        ulong root = EndTree();
        return new BoltMeta(PageBytes, root, Freelist, _nextPage, Transaction: 1);
    }

    private static int PagesFor(int bytes) => (bytes + PageBytes - 1) / PageBytes;

    private ulong EndTree()
    {
        WriteLeaf();
        for (int level = 0; _levels[level].Count > 1; level++)
        {
            WriteBranch(level, _levels[level].Count);
        }

        ulong root = _levels[^1][0].Page;
        _levels.Clear();
        return root;
    }

    private void WriteLeaf()
    {
        ByteWriter page = BeginPage(LeafPage, _leaf.Count, LeafBytes);
        int offset = _leaf.Count * ElementBytes;
        foreach ((int keyBytes, int valueBytes) in _leaf)
        {
            page.UInt32(_flags);
            page.UInt32((uint)offset);
            page.UInt32((uint)keyBytes);
            page.UInt32((uint)valueBytes);
            offset += keyBytes + valueBytes - ElementBytes;
        }

        page.Bytes(_leafData.WrittenSpan);
        byte[] firstKey = _leaf.Count == 0 ? [] : _leafData.WrittenSpan[.._leaf[0].KeyBytes].ToArray();
        _leaf.Clear();
        _leafData.ResetWrittenCount();
        EndPage(page.Written, level: 0, firstKey);
    }

    private void WriteBranch(int level, int count)
    {
        List<(byte[] Key, ulong Page)> children = _levels[level][..count];
        _levels[level].RemoveRange(0, count);
        int offset = count * ElementBytes;
        ByteWriter page = BeginPage(BranchPage, count, HeaderBytes + offset + children.Sum(static child => child.Key.Length));
        foreach ((byte[] key, ulong child) in children)
        {
            page.UInt32((uint)offset);
            page.UInt32((uint)key.Length);
            page.UInt64(child);
            offset += key.Length - ElementBytes;
        }

        foreach ((byte[] key, _) in children)
        {
            page.Bytes(key);
        }

        EndPage(page.Written, level + 1, children[0].Key);
    }

    private ByteWriter BeginPage(ushort type, int elements, int bytes)
    {
        int pages = PagesFor(bytes);
        Span<byte> span = output.GetSpan(pages * PageBytes)[..(pages * PageBytes)];
        span[bytes..].Clear();
        var page = new ByteWriter(span);
        WriteHeader(ref page, _nextPage, type, elements, pages - 1);
        return page;
    }

    private void EndPage(int bytes, int level, byte[] firstKey)
    {
        if (level == _levels.Count)
        {
            _levels.Add([]);
        }

        _levels[level].Add((firstKey, _nextPage));
        _nextPage += (ulong)PagesFor(bytes);
        output.Advance(PagesFor(bytes) * PageBytes);

        // Two children stay for the last branch: bbolt panics when it deletes under a branch that has only one.
        if (_levels[level].Count == BranchChildren + 2)
        {
            WriteBranch(level, BranchChildren);
        }
    }
}
