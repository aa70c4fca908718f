using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The distinct tags of a field in one partition: in order, as the index has them, and each after a varint length.</summary>
public static class TagList
{
    private static readonly Comparer<ArraySegment<byte>> Order =
        Comparer<ArraySegment<byte>>.Create(static (x, y) => x.AsSpan().SequenceCompareTo(y.AsSpan()));

    /// <summary>The distinct tags of all lists.</summary>
    public static IEnumerable<ArraySegment<byte>> Merge(IEnumerable<byte[]> lists)
    {
        var heads = new PriorityQueue<ArraySegment<byte>, ArraySegment<byte>>(Order);
        foreach (byte[] list in lists)
        {
            Enqueue(heads, list);
        }

        for (ArraySegment<byte> last = default; heads.TryDequeue(out ArraySegment<byte> rest, out ArraySegment<byte> tag); last = tag)
        {
            Enqueue(heads, rest);
            if (last.Array is null || Order.Compare(last, tag) != 0)
            {
                yield return Tokenizer.RestoreZeros(tag);
            }
        }
    }

    private static void Enqueue(PriorityQueue<ArraySegment<byte>, ArraySegment<byte>> heads, ArraySegment<byte> list)
    {
        if (list.Count > 0)
        {
            var reader = new ByteReader(list);
            int length = ByteBuffer.ReadCounted(ref reader).Length, end = list.Count - reader.Remaining;
            heads.Enqueue(list[end..], list[(end - length)..end]);
        }
    }
}
