using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The part of an encoded catalog that a change replaces. The log holds only the new bytes of that part.</summary>
public readonly record struct CatalogSplice(uint Start, uint RemovedBytes)
{
    public const int Size = 2 * sizeof(uint);

    /// <summary>The shortest splice that turns one catalog into another.</summary>
    public static CatalogSplice Between(ReadOnlySpan<byte> old, ReadOnlySpan<byte> next, out ReadOnlySpan<byte> inserted)
    {
        int start = old.CommonPrefixLength(next), end = 0;
        while (start + end < Math.Min(old.Length, next.Length) && old[^(end + 1)] == next[^(end + 1)])
        {
            end++;
        }

        inserted = next[start..^end];
        return new((uint)start, (uint)(old.Length - start - end));
    }

    public static CatalogSplice Read(ReadOnlySpan<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        return new(reader.UInt32(), reader.UInt32());
    }

    public void Write(ref ByteWriter writer)
    {
        writer.UInt32(Start);
        writer.UInt32(RemovedBytes);
    }

    /// <summary>Null if it doesn't fit the catalog, or the result is malformed.</summary>
    public IndexCatalog? Apply(IndexCatalog old, ReadOnlySpan<byte> inserted)
    {
        if ((long)Start + RemovedBytes > old.Encoded.Length)
        {
            return null;
        }

        // Every partition builds the same bytes, and only the first one's are kept.
        ReadOnlySpan<byte> rest = old.Encoded.AsSpan((int)(Start + RemovedBytes));
        int length = (int)Start + inserted.Length + rest.Length;
        using IMemoryOwner<byte> next = MemoryPool<byte>.Shared.Rent(length);
        var writer = new ByteWriter(next.Memory.Span);
        writer.Bytes(old.Encoded.AsSpan(0, (int)Start));
        writer.Bytes(inserted);
        writer.Bytes(rest);
        return IndexCatalog.Read(next.Memory.Span[..length], old);
    }
}
