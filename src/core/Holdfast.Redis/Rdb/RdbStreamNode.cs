using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>An entry of a stream, with its fields as <see cref="StreamFields"/> reads them.</summary>
internal readonly record struct RdbEntry(StreamId Id, byte[] Fields);

/// <summary>
/// A node of a stream in Redis: an ID, and a listpack of entries.
/// <code>
/// head:  entries, deleted entries, number of shared field names, those names, 0
/// entry: flags, ID as two differences from the node's, (values | number of fields, fields and values), number of elements before this one
/// </code>
/// </summary>
internal static class RdbStreamNode
{
    /// <summary>The length of an ID in its raw form: both halves big-endian.</summary>
    public const int IdBytes = 2 * sizeof(ulong);

    private const int IsDeleted = 1;
    private const int HasSharedNames = 2;

    // The flags and the two halves of the ID.
    private const int HeadElements = 3;

    /// <summary>Reads an ID in its raw form; 0-0 when the bytes are none.</summary>
    public static StreamId IdOf(ReadOnlySpan<byte> raw) =>
        raw.Length == IdBytes ? new StreamId(BinaryPrimitives.ReadUInt64BigEndian(raw), BinaryPrimitives.ReadUInt64BigEndian(raw[sizeof(ulong)..])) : default;

    /// <summary>Writes an ID in its raw form.</summary>
    public static void WriteId(StreamId id, IBufferWriter<byte> output)
    {
        BinaryPrimitives.WriteUInt128BigEndian(output.GetSpan(IdBytes), new UInt128(id.Ms, id.Sequence));
        output.Advance(IdBytes);
    }

    /// <summary>Gives the entries that are not deleted to <paramref name="take"/>; false when the node is damaged, or that refuses one.</summary>
    public static bool TryRead(StreamId origin, ReadOnlySpan<byte> packed, Func<RdbEntry, bool> take)
    {
        var pack = new ListPackReader(packed);
        List<byte[]> names = [];
        if (!TryReadNumber(ref pack, out long live) || !TryReadNumber(ref pack, out long deleted) || !TryReadNumber(ref pack, out long shared)
            || !TryReadTexts(ref pack, shared, names) || !TryReadNumber(ref pack, out long end) || end != 0)
        {
            return false;
        }

        List<byte[]> texts = [];
        while (live > 0 || deleted > 0)
        {
            texts.Clear();
            if (!TryReadNumber(ref pack, out long flags) || !TryReadNumber(ref pack, out long ms) || !TryReadNumber(ref pack, out long sequence))
            {
                return false;
            }

            bool shares = (flags & HasSharedNames) != 0;
            long fields = shared;
            if (!(shares || TryReadNumber(ref pack, out fields)) || fields is <= 0 or > int.MaxValue || !TryReadTexts(ref pack, shares ? fields : 2 * fields, texts)
                || !TryReadNumber(ref pack, out long elements) || elements != HeadElements + texts.Count + (shares ? 0 : 1))
            {
                return false;
            }

            bool isLive = (flags & IsDeleted) == 0;
            (live, deleted) = isLive ? (live - 1, deleted) : (live, deleted - 1);
            var id = new StreamId(unchecked(origin.Ms + (ulong)ms), unchecked(origin.Sequence + (ulong)sequence));
            if (isLive && !take(new RdbEntry(id, StreamFields.Of(shares ? [.. names.Zip(texts).SelectMany(static pair => (byte[][])[pair.First, pair.Second])] : texts))))
            {
                return false;
            }
        }

        return live == 0 && deleted == 0 && !pack.TryRead(out _) && !pack.Failed;
    }

    /// <summary>Writes a node. Its shared field names are those of its first entry.</summary>
    public static void Write(List<RdbEntry> entries, ListPackWriter pack, IBufferWriter<byte> output)
    {
        RdbEntry first = entries[0];
        pack.Add(entries.Count);
        pack.Add(0);
        pack.Add(StreamFields.Count(first.Fields) / 2);
        AddTexts(pack, first.Fields, withNames: true, withValues: false);
        pack.Add(0);
        foreach (RdbEntry entry in entries)
        {
            bool shares = HaveSameNames(first.Fields, entry.Fields);
            int fields = StreamFields.Count(entry.Fields) / 2;
            pack.Add(shares ? HasSharedNames : 0);
            pack.Add(unchecked((long)(entry.Id.Ms - first.Id.Ms)));
            pack.Add(unchecked((long)(entry.Id.Sequence - first.Id.Sequence)));
            if (!shares)
            {
                pack.Add(fields);
            }

            AddTexts(pack, entry.Fields, withNames: !shares, withValues: true);
            pack.Add(HeadElements + (shares ? fields : 1 + (2 * fields)));
        }

        RdbValueWriter.WriteLength(IdBytes, output);
        WriteId(first.Id, output);
        pack.Flush(output);
    }

    private static bool TryReadNumber(ref ListPackReader pack, out long number)
    {
        number = 0;
        return pack.TryRead(out RdbElement element) && Utf8Parser.TryParse(element.Value, out number, out int read) && read == element.Value.Length;
    }

    private static bool TryReadTexts(ref ListPackReader pack, long count, List<byte[]> texts)
    {
        while (texts.Count < count && pack.TryRead(out RdbElement element))
        {
            texts.Add(element.Value.ToArray());
        }

        return texts.Count == count;
    }

    private static void AddTexts(ListPackWriter pack, ReadOnlySpan<byte> fields, bool withNames, bool withValues)
    {
        bool isName = true;
        for (var reader = new StreamFields(fields); reader.TryRead(out ReadOnlySpan<byte> text); isName = !isName)
        {
            if (isName ? withNames : withValues)
            {
                pack.Add(text);
            }
        }
    }

    private static bool HaveSameNames(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var others = new StreamFields(right);
        for (var fields = new StreamFields(left); fields.TryRead(out ReadOnlySpan<byte> name) && fields.TryRead(out _);)
        {
            if (!others.TryRead(out ReadOnlySpan<byte> other) || !others.TryRead(out _) || !name.SequenceEqual(other))
            {
                return false;
            }
        }

        return !others.TryRead(out _);
    }
}
