using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>
/// A copy of everything that an index has for one key, except vectors. A row holds the key's slot, name, <see cref="KeyDigest"/> and score,
/// its text length plus one (zero unless it is fully indexed), and its terms in order. Each term is followed by its occurrences: a field
/// number and a position.
/// </summary>
internal sealed class IndexRow
{
    private readonly ByteBuffer _item = new();
    private readonly List<int> _termStarts = [];
    private int _unread;

    public ReadOnlySpan<byte> Item => _item.Written;

    public long Id => IndexLayout.IdOf(Item[..IndexLayout.NameBytes]);

    public ushort Slot => BinaryPrimitives.ReadUInt16LittleEndian(Item[IndexLayout.NameBytes..]);

    public ReadOnlySpan<byte> Key => KeyOf(Item);

    public float Score { get; private set; }

    /// <summary>The number of words, weighted by their fields; -1 unless the key <see cref="IsValid"/>.</summary>
    public long TextLength { get; private set; }

    /// <summary>Whether the row exists, and all values of its key could be indexed.</summary>
    public bool IsValid => TextLength >= 0;

    public int TermCount
    {
        get
        {
            for (var reader = new ByteReader(Item[^_unread..]); _unread > 0; _unread = reader.Remaining)
            {
                _termStarts.Add(_item.Length - _unread);
                _ = ByteBuffer.ReadCounted(ref reader);
                _ = ByteBuffer.ReadCounted(ref reader);
            }

            return _termStarts.Count;
        }
    }

    public static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> item) =>
        new ByteReader(item[(IndexLayout.NameBytes + sizeof(ushort))..]).Bytes16();

    public static ulong DigestOf(ReadOnlySpan<byte> item) =>
        BinaryPrimitives.ReadUInt64LittleEndian(item[(IndexLayout.NameBytes + (2 * sizeof(ushort)) + KeyOf(item).Length)..]);

    public static void WriteHead(
        long id, ushort slot, ReadOnlySpan<byte> key, ulong digest, float score, long textLength, ByteBuffer output)
    {
        IndexLayout.Name(Section.Row, 0, id, output.Extend(IndexLayout.NameBytes));
        var writer = new ByteWriter(output.Extend((2 * sizeof(ushort)) + key.Length + sizeof(ulong) + sizeof(float)));
        writer.UInt16(slot);
        writer.Bytes16(key);
        writer.UInt64(digest);
        writer.UInt32(BitConverter.SingleToUInt32Bits(score));
        output.AddVarint(textLength + 1);
    }

    /// <param name="item">A row, or nothing for an absent key.</param>
    public void Load(ReadOnlySpan<byte> item)
    {
        const int KeptTerms = 4096;
        _item.Clear();
        _termStarts.Clear();
        if (_termStarts.Capacity > KeptTerms)
        {
            _termStarts.Capacity = KeptTerms;
        }

        if (item.IsEmpty)
        {
            (Score, TextLength, _unread) = (0, -1, 0);
            return;
        }

        _item.Add(item);
        var reader = new ByteReader(item);
        _ = reader.Bytes(IndexLayout.NameBytes + sizeof(ushort));
        _ = reader.Bytes16();
        _ = reader.UInt64();
        (Score, TextLength, _unread) = (BitConverter.UInt32BitsToSingle(reader.UInt32()), (long)reader.Varint() - 1, reader.Remaining);
    }

    public ReadOnlySpan<byte> TermAt(int at)
    {
        var reader = new ByteReader(Item[_termStarts[at]..]);
        return ByteBuffer.ReadCounted(ref reader);
    }

    public ByteReader OccurrencesAt(int at)
    {
        var reader = new ByteReader(Item[_termStarts[at]..]);
        _ = ByteBuffer.ReadCounted(ref reader);
        return new ByteReader(ByteBuffer.ReadCounted(ref reader));
    }

    /// <summary>The position of the first term that is not before these bytes.</summary>
    public int Seek(ReadOnlySpan<byte> start)
    {
        int low = 0;
        for (int high = TermCount; low < high;)
        {
            int middle = (low + high) / 2;
            (low, high) = TermAt(middle).SequenceCompareTo(start) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
