using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>
/// The hits of one partition. It starts with the total and the number of hits (i32 each). A hit is its length (i32), its key, rank and
/// sort key (each after a varint length), its score (f64), and its fields. A field is a name, and 0 for JSON's null or 1 and a value.
/// With <c>WITHPAYLOADS</c>, the first field is the payload.
/// </summary>
public sealed class HitPage(byte[] encoded)
{
    internal const int HeaderBytes = 2 * sizeof(int);

    /// <summary>How many keys match.</summary>
    public int Total => BinaryPrimitives.ReadInt32LittleEndian(encoded);

    public int Count => BinaryPrimitives.ReadInt32LittleEndian(encoded.AsSpan(sizeof(int)));

    /// <summary>For <see cref="IndexResult.BestHits"/>, the best one is first.</summary>
    public Hit[] ReadHits()
    {
        var hits = new Hit[Count];
        for (int i = hits.Length - 1, at = HeaderBytes; i >= 0; i--)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(encoded.AsSpan(at));
            hits[i] = new Hit(new ArraySegment<byte>(encoded, at + sizeof(int), length));
            at += sizeof(int) + length;
        }

        return hits;
    }
}

/// <summary>A key that matches a query.</summary>
public readonly struct Hit(ArraySegment<byte> encoded)
{
    private const int Parts = 3;

    public ArraySegment<byte> Key => PartAt(0);

    public double Score => BinaryPrimitives.ReadDoubleLittleEndian(After(Parts));

    /// <summary>The value of <c>SORTBY</c> as <c>WITHSORTKEYS</c> shows it; null if the key has none.</summary>
    public byte[]? SortText => Ranks.ToText(SortKey);

    /// <summary>Selects the best hits (<see cref="Ranks"/>).</summary>
    internal ReadOnlySpan<byte> Rank => PartAt(1);

    internal ReadOnlySpan<byte> SortKey => PartAt(2);

    /// <summary>Replaces the contents of a list with the hit's fields. A null value has no array.</summary>
    public void ReadFields(List<(ArraySegment<byte> Name, ArraySegment<byte> Value)> fields)
    {
        fields.Clear();
        for (ArraySegment<byte> rest = After(Parts)[sizeof(double)..]; rest.Count > 0;)
        {
            ArraySegment<byte> name = Take(ref rest);
            bool isNull = rest[0] == 0;
            rest = rest[1..];
            fields.Add((name, isNull ? default : Take(ref rest)));
        }
    }

    private static ArraySegment<byte> Take(ref ArraySegment<byte> rest)
    {
        var reader = new ByteReader(rest);
        int length = (int)reader.Varint();
        ArraySegment<byte> tail = rest[^reader.Remaining..];
        rest = tail[length..];
        return tail[..length];
    }

    private ArraySegment<byte> PartAt(int index)
    {
        ArraySegment<byte> rest = After(index);
        return Take(ref rest);
    }

    private ArraySegment<byte> After(int parts)
    {
        ArraySegment<byte> rest = encoded;
        for (int i = 0; i < parts; i++)
        {
            _ = Take(ref rest);
        }

        return rest;
    }
}
