using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Sorts records by seven bytes of their keys at a time, which stand beside the addresses as numbers. To compare the records themselves would
/// wait for memory some twenty times for each.
/// </summary>
internal static unsafe class RecordSort<TOrder>
    where TOrder : struct, IRecordOrder
{
    private const int WordBytes = sizeof(ulong) - 1;
    private const int FetchedAhead = 16;

    /// <summary>Sorts the addresses of records whose keys share their first <paramref name="depth"/> bytes; <paramref name="words"/> is as much room.</summary>
    public static void Sort(Span<ulong> records, Span<ulong> words, int depth = 0)
    {
        depth = CommonPrefix(KeyAt(records, 0), records[1..], depth);
        FillWords(records, words, depth);
        SortByWords(records, words, depth);
    }

    /// <summary>Writes the word that each record's key has at a depth.</summary>
    public static void FillWords(ReadOnlySpan<ulong> records, Span<ulong> words, int depth)
    {
        for (int i = 0; i < records.Length; i++)
        {
            words[i] = WordOf(KeyAt(records, i)[depth..]);
        }
    }

    /// <summary>As <see cref="Sort"/>, after <see cref="FillWords"/>.</summary>
    public static void SortByWords(Span<ulong> records, Span<ulong> words, int depth)
    {
        words.Sort(records);
        for (int start = 0, end; start < records.Length; start = end)
        {
            for (end = start + 1; end < records.Length && words[end] == words[start];)
            {
                end++;
            }

            if (end - start > 1)
            {
                Sort(records[start..end], words[start..end], DepthAfter(words[start], depth));
            }
        }
    }

    /// <summary>How many bytes several keys share that have the same word at a depth.</summary>
    public static int DepthAfter(ulong word, int depth)
    {
        Invariant.Require((byte)word > WordBytes, "no key is in the ordered index twice");
        return depth + WordBytes;
    }

    /// <summary>The key of a record, for those who go through them in turn: a later one is fetched meanwhile.</summary>
    public static ReadOnlySpan<byte> KeyAt(ReadOnlySpan<ulong> records, int index)
    {
        if (index + FetchedAhead < records.Length)
        {
            CacheLine.Fetch((byte*)records[index + FetchedAhead]);
            CacheLine.Fetch((byte*)records[index + FetchedAhead] + CacheLine.Size - 1);
        }

        return TOrder.KeyOf(new Record((byte*)records[index]));
    }

    /// <summary>How many bytes all records share with a key, given that they share <paramref name="known"/>.</summary>
    public static int CommonPrefix(ReadOnlySpan<byte> key, ReadOnlySpan<ulong> records, int known)
    {
        ReadOnlySpan<byte> common = key[known..];
        for (int i = 0; i < records.Length && !common.IsEmpty; i++)
        {
            common = common[..common.CommonPrefixLength(KeyAt(records, i)[known..])];
        }

        return known + common.Length;
    }

    // Seven bytes, filled up with zeros, then how many there are: eight where more follow.
    private static ulong WordOf(ReadOnlySpan<byte> rest)
    {
        if (rest.Length > WordBytes)
        {
            return (BinaryPrimitives.ReadUInt64BigEndian(rest) & ~0xFFUL) | (WordBytes + 1);
        }

        ulong word = (ulong)rest.Length;
        for (int i = 0; i < rest.Length; i++)
        {
            word |= (ulong)rest[i] << (8 * (WordBytes - i));
        }

        return word;
    }
}
