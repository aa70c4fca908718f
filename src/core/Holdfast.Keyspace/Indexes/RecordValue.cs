using System.Buffers.Binary;
using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>A record of a hash or a document, as it is at a group time.</summary>
internal sealed unsafe class RecordValue(ElementHasher hasher) : IStoredValue
{
    private const int MaxStackBytes = 256;

    private Record _record;
    private Block _root;
    private ulong _timeMs;

    public long Count { get; private set; }

    public ulong NextDeadlineMs
    {
        get
        {
            var fields = FieldDeadlines.Of(_record);
            ItemCursor next = fields.From(fields.CountDue(_timeMs));
            ulong fieldMs = next.MoveNext() && next.Index < fields.ItemCount / 2 ? FieldDeadlines.DeadlineIn(next.Current) : 0;
            return fieldMs == 0 || (_record.HasDeadline && _record.DeadlineMs < fieldMs) ? _record.DeadlineMs : fieldMs;
        }
    }

    public ReadOnlySpan<byte> this[long index] => BlockTree.LeafOf(_root, index, out int at)[at];

    public RecordValue Open(Record record, ulong timeMs)
    {
        (_record, _timeMs, Count) = (record, timeMs, CollectionItems.CountOf(record));
        _root = new Block(record.IsTree ? record.Collection.Items : record.ValueAddress);
        return this;
    }

    public long IndexOf(scoped ReadOnlySpan<byte> prefix, out bool found)
    {
        long index = BlockTree.Find(_root, prefix, isBeginning: false, out _);
        found = index < Count && this[index].StartsWith(prefix);
        return index;
    }

    public bool TryGetField(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        bool isSorted = _record.IsTree && !CollectionEdit.HasCompactSize(Count, _record.Collection.Bytes, isHash: true);
        return TryRead(isSorted ? Search(name) : Scan(name), out _, out value);
    }

    public bool TryGetFieldAt(long position, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value) =>
        TryRead(this[position], out name, out value);

    private ReadOnlySpan<byte> Search(scoped ReadOnlySpan<byte> name)
    {
        int size = sizeof(uint) + CollectionEdit.StoredBytesOf(name);
        Span<byte> start = size <= MaxStackBytes ? stackalloc byte[size] : new byte[size];
        var writer = new ByteWriter(start);
        writer.UInt32(BinaryPrimitives.ReverseEndianness(hasher.OrderOf(name)));
        writer.Varint((uint)name.Length);
        writer.Bytes(name);
        return BlockTree.ItemNamed(_root, start);
    }

    private ReadOnlySpan<byte> Scan(scoped ReadOnlySpan<byte> name)
    {
        for (ItemCursor items = CollectionItems.Of(_record); items.MoveNext();)
        {
            if (MapEdit.FieldOf(items.Current).SequenceEqual(name))
            {
                return items.Current;
            }
        }

        return default;
    }

    private bool TryRead(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = value = default;
        if (item.IsEmpty)
        {
            return false;
        }

        // Zero, for no deadline, wraps around to after all times.
        MapEdit.Split(item, out name, out value);
        return !_record.HasDueFields(_timeMs) || FieldDeadlines.Of(_record).DeadlineOf(item[..^value.Length]) - 1 >= _timeMs;
    }
}
