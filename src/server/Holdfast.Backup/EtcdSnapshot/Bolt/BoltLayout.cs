using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// The file format of bbolt, etcd's storage engine: B+ trees, called buckets, in pages of one size. Numbers are little-endian.
/// <code>
/// page            ID u64, type u16, elements u16, number of further pages u32, the elements, and then their keys and values
/// branch element  offset of the key from the element u32, key length u32, child page u64
/// leaf element    flags u32, offset of the key from the element u32, key length u32, value length u32
/// bucket          root page u64, sequence u64; if the root page is zero, a leaf follows inline
/// </code>
/// Pages 0 and 1 each hold a <see cref="BoltMeta"/>. The values of the root tree are the buckets.
/// </summary>
internal static class BoltLayout
{
    public const int HeaderBytes = 16;
    public const int ElementBytes = 16;
    public const int BucketBytes = 16;

    public const ushort BranchPage = 0x01;
    public const ushort LeafPage = 0x02;
    public const ushort MetaPage = 0x04;
    public const ushort FreelistPage = 0x10;

    public const uint BucketFlag = 0x01;

    public static void WriteHeader(ref ByteWriter page, ulong id, ushort type, int elements = 0, int furtherPages = 0)
    {
        page.UInt64(id);
        page.UInt16(type);
        page.UInt16(checked((ushort)elements));
        page.UInt32((uint)furtherPages);
    }
}
