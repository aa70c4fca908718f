using System.Collections;
using System.Text;
using Holdfast.Primitives;
using static Holdfast.EtcdSnapshot.BoltLayout;

namespace Holdfast.EtcdSnapshot;

/// <summary>An entry of a bucket, with the page that it is in.</summary>
internal readonly record struct BoltEntry(ulong Page, bool IsBucket, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value);

/// <summary>
/// Reads a bbolt file without trusting it. No page is read twice, so time and memory are bounded by the file's size, and a reader can
/// go through each bucket only once. All methods throw <see cref="SnapshotFileException"/> for a damaged file.
/// </summary>
internal sealed class BoltReader
{
    /// <summary>Each level at least doubles the pages of a valid tree.</summary>
    private const int MaxDepth = 40;

    private readonly Stream _file;
    private readonly BoltMeta _meta;
    private readonly BitArray _visited;

    public BoltReader(Stream file)
    {
        _file = file;

        // bbolt falls back to the other header, and so silently to an older state.
        BoltMeta first = ReadMeta(page: 0, offset: 0);
        BoltMeta second = ReadMeta(page: 1, first.PageBytes);
        _meta = second.Transaction > first.Transaction ? second : first;
        if (_meta.Pages > (ulong)Math.Min(file.Length / _meta.PageBytes, int.MaxValue))
        {
            UInt128 needed = (UInt128)_meta.Pages * (uint)_meta.PageBytes;
            throw new SnapshotFileException($"it is truncated: it has {file.Length} of {needed} bytes");
        }

        _visited = new BitArray((int)_meta.Pages);
    }

    public static SnapshotFileException Damaged(ulong page, string problem) => new($"it is damaged: page {page} {problem}");

    /// <summary>The buckets by name.</summary>
    public Dictionary<string, BoltEntry> ReadBuckets() => Walk(ReadNode(_meta.Root)).ToDictionary(
        static entry => Encoding.Latin1.GetString(entry.Key.Span),
        static entry => entry.IsBucket ? entry : throw Damaged(entry.Page, "has an entry that should be a bucket"),
        StringComparer.Ordinal);

    /// <summary>The entries of a bucket, in ascending order.</summary>
    public IEnumerable<BoltEntry> Read(BoltEntry bucket)
    {
        ulong root = new ByteReader(bucket.Value.Span).UInt64();
        if (root == 0 ? bucket.Value.Length < BucketBytes + HeaderBytes : bucket.Value.Length != BucketBytes)
        {
            throw Damaged(bucket.Page, "has a malformed bucket");
        }

        return Walk(root == 0 ? Parse(bucket.Page, bucket.Value[BucketBytes..], isInline: true) : ReadNode(root));
    }

    private static Node Parse(ulong id, ReadOnlyMemory<byte> page, bool isInline)
    {
        var fields = new ByteReader(page.Span[sizeof(ulong)..]);
        (ushort type, ushort count, _) = (fields.UInt16(), fields.UInt16(), fields.UInt32());
        if (type != LeafPage && (type != BranchPage || isInline))
        {
            throw Damaged(id, $"has the wrong type {type}");
        }

        // bbolt leaves no gaps, so a changed count, offset or length shows.
        var node = new Node(id, type == LeafPage, []);
        long end = HeaderBytes + (count * ElementBytes);
        for (int at = HeaderBytes; node.Elements.Count < count; at += ElementBytes)
        {
            (uint flags, uint offset, uint keyBytes) = (node.IsLeaf ? fields.UInt32() : 0, fields.UInt32(), fields.UInt32());
            (uint valueBytes, ulong child) = node.IsLeaf ? (fields.UInt32(), 0UL) : (0U, fields.UInt64());
            if (fields.Failed || flags > BucketFlag || keyBytes == 0
                || at + (long)offset != end || end + keyBytes + valueBytes > page.Length)
            {
                throw Damaged(id, "has an entry with a wrong position or size");
            }

            ReadOnlyMemory<byte> key = page.Slice((int)end, (int)keyBytes);
            node.Elements.Add((new BoltEntry(id, flags == BucketFlag, key, page.Slice((int)(end + keyBytes), (int)valueBytes)), child));
            end += (long)keyBytes + valueBytes;
        }

        return (isInline && end != page.Length) || (!node.IsLeaf && count == 0) ? throw Damaged(id, "lacks entries") : node;
    }

    private IEnumerable<BoltEntry> Walk(Node root)
    {
        ReadOnlyMemory<byte> last = default;
        ReadOnlyMemory<byte> lowest = default;
        Stack<(Node Node, int Next)> path = new([(root, 0)]);
        while (path.TryPop(out (Node Node, int Next) top))
        {
            if (top.Next == top.Node.Elements.Count)
            {
                continue;
            }

            path.Push((top.Node, top.Next + 1));
            (BoltEntry entry, ulong child) = top.Node.Elements[top.Next];
            if (entry.Key.Span.SequenceCompareTo(last.Span) <= 0 || entry.Key.Span.SequenceCompareTo(lowest.Span) < 0)
            {
                throw Damaged(top.Node.Id, "has a key out of order");
            }

            if (top.Node.IsLeaf)
            {
                last = entry.Key;
                yield return entry;
                continue;
            }

            lowest = entry.Key;
            Node below = path.Count < MaxDepth ? ReadNode(child) : throw Damaged(child, "is too deep in its tree");
            path.Push((below.Elements.Count > 0 ? below : throw Damaged(child, "lacks entries"), 0));
        }
    }

    private Node ReadNode(ulong id)
    {
        Visit(id);
        byte[] page = new byte[_meta.PageBytes];
        _file.Position = (long)id * _meta.PageBytes;
        _file.ReadExactly(page);
        var header = new ByteReader(page);
        (ulong ownId, _, uint furtherPages) = (header.UInt64(), header.UInt32(), header.UInt32());
        long bytes = (furtherPages + 1L) * _meta.PageBytes;
        if (ownId != id || bytes > Array.MaxLength)
        {
            throw Damaged(id, "has a wrong header");
        }

        for (ulong further = 1; further <= furtherPages; further++)
        {
            Visit(id + further);
        }

        Array.Resize(ref page, (int)bytes);
        _file.ReadExactly(page.AsSpan(_meta.PageBytes));
        return Parse(id, page, isInline: false);
    }

    private void Visit(ulong id)
    {
        if (id < 2 || id >= _meta.Pages)
        {
            throw Damaged(id, "is referenced, but is outside the data");
        }

        _visited[(int)id] = _visited[(int)id] ? throw Damaged(id, "is referenced twice") : true;
    }

    private BoltMeta ReadMeta(ulong page, long offset)
    {
        Span<byte> bytes = stackalloc byte[BoltMeta.Size];
        _file.Position = offset;
        int read = _file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        return page == 0 && !BoltMeta.IsStartOfFile(bytes[..read]) ? throw new SnapshotFileException("it is not a snapshot of etcd")
            : read < bytes.Length ? throw new SnapshotFileException($"it is truncated: it has only {_file.Length} bytes")
            : BoltMeta.Read(bytes) ?? throw Damaged(page, "has an invalid file header");
    }

    private sealed record Node(ulong Id, bool IsLeaf, List<(BoltEntry Entry, ulong Child)> Elements);
}
