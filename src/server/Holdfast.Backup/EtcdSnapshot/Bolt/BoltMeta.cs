using System.Buffers.Binary;
using System.Numerics;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>One of the two header pages of a bbolt file. The one with the higher transaction is current.</summary>
/// <param name="PageBytes">The size of a page.</param>
/// <param name="Root">The root page of the tree of buckets.</param>
/// <param name="Freelist">The page that lists the free pages.</param>
/// <param name="Pages">The number of pages. The file may be longer.</param>
/// <param name="Transaction">The transaction that wrote it.</param>
internal readonly record struct BoltMeta(int PageBytes, ulong Root, ulong Freelist, ulong Pages, ulong Transaction)
{
    public const int Size = BoltLayout.HeaderBytes + SummedBytes + sizeof(ulong);

    private const uint Magic = 0xED0CDAED;
    private const uint Version = 2;
    private const int SummedBytes = 56;

    /// <summary>Whether bytes are the start of a bbolt file. Either of two signs is enough, so that a damaged file is recognized.</summary>
    public static bool IsStartOfFile(ReadOnlySpan<byte> start) =>
        start is [0, 0, 0, 0, 0, 0, 0, 0, (byte)BoltLayout.MetaPage, 0, ..]
        || (start.Length > BoltLayout.HeaderBytes && new ByteReader(start[BoltLayout.HeaderBytes..]).UInt32() == Magic);

    /// <summary>Parses the first <see cref="Size"/> bytes of a page; null if they are damaged.</summary>
    public static BoltMeta? Read(ReadOnlySpan<byte> page)
    {
        var fields = new ByteReader(page[BoltLayout.HeaderBytes..]);
        (uint magic, uint version, uint pageBytes, _) = (fields.UInt32(), fields.UInt32(), fields.UInt32(), fields.UInt32());
        (ulong root, _) = (fields.UInt64(), fields.UInt64());
        var meta = new BoltMeta((int)pageBytes, root, fields.UInt64(), fields.UInt64(), fields.UInt64());
        return magic == Magic && version == Version && fields.UInt64() == ChecksumOf(page)
            && pageBytes is >= 512 and <= 1 << 20 && BitOperations.IsPow2(pageBytes) ? meta : null;
    }

    public void Write(Span<byte> page)
    {
        var fields = new ByteWriter(page);
        BoltLayout.WriteHeader(ref fields, Transaction % 2, BoltLayout.MetaPage);
        fields.UInt32(Magic);
        fields.UInt32(Version);
        fields.UInt32((uint)PageBytes);
        fields.UInt32(0);
        fields.UInt64(Root);
        fields.UInt64(0);
        fields.UInt64(Freelist);
        fields.UInt64(Pages);
        fields.UInt64(Transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(page[fields.Written..], ChecksumOf(page));
    }

    // 64-bit FNV-1a.
    private static ulong ChecksumOf(ReadOnlySpan<byte> page)
    {
        ulong hash = 14695981039346656037;
        foreach (byte next in page.Slice(BoltLayout.HeaderBytes, SummedBytes))
        {
            hash = unchecked((hash ^ next) * 1099511628211);
        }

        return hash;
    }
}
