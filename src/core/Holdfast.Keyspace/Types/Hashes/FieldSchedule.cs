using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The hashes of a table that have field deadlines, ordered by their earliest one. An item is that deadline (u64, big-endian), the slot
/// (u16, big-endian) and the key, so all replicas have the same order.
/// </summary>
internal sealed class FieldSchedule
{
    private const int KeyAt = sizeof(ulong) + sizeof(ushort);

    private readonly RecordTable _table;
    private readonly BlockTree _hashes = new();
    private byte[] _item = [];

    public FieldSchedule(RecordTable table)
    {
        _table = table;
        _hashes.Open(table.Records.Blocks, Block.None, 0);
    }

    public bool IsEmpty => _hashes.Count == 0;

    /// <summary>The earliest deadline; zero if there is none.</summary>
    public ulong FirstMs => IsEmpty ? 0 : BinaryPrimitives.ReadUInt64BigEndian(_hashes[0]);

    /// <summary>The hash with the earliest deadline. There must be one.</summary>
    public Record First
    {
        get
        {
            ReadOnlySpan<byte> item = _hashes[0];
            var slot = new Slot(BinaryPrimitives.ReadUInt16BigEndian(item[sizeof(ulong)..]));
            return _table.Find(_table.PlaceOf(slot, item[KeyAt..]), slot, item[KeyAt..]);
        }
    }

    public void Add(Record record)
    {
        if (record.HasFieldDeadlines)
        {
            ReadOnlySpan<byte> item = ItemOf(record);
            _hashes.Insert(_hashes.Find(item, isBeginning: false, out _), item);
            _table.Databases.CountExpiringHash(record, 1);
        }
    }

    public void Remove(Record record)
    {
        if (record.HasFieldDeadlines)
        {
            long index = _hashes.Find(ItemOf(record), isBeginning: false, out bool found);
            Invariant.Require(found, "a hash with field deadlines is in the schedule");
            _hashes.RemoveRange(index, 1);
            _table.Databases.CountExpiringHash(record, -1);
        }
    }

    /// <summary>Sets the times of a large collection that only the table refers to. Returns its record, which may have moved.</summary>
    public Record Update(KeyPlace place, Record record, FieldTimes times)
    {
        if (record.ValueLength != Record.SizeOfTree(times))
        {
            Record resized = _table.Records.Clone(record, Record.SizeOfTree(times));
            resized.Resize(Record.SizeOfTree(times));
            if (resized.HasFieldDeadlines)
            {
                resized.FieldTimes = times;
            }

            _table.Replace(place, record, resized);
            _table.Records.Free(record);
            return resized;
        }

        if (record.HasFieldDeadlines && record.FieldTimes.FirstMs != times.FirstMs)
        {
            Remove(record);
            record.FieldTimes = times;
            Add(record);
        }
        else if (record.HasFieldDeadlines)
        {
            record.FieldTimes = times;
        }

        return record;
    }

    /// <inheritdoc cref="BlockTree.Evacuate"/>
    public bool Evacuate(ref long next, ref long budget) => _hashes.Evacuate(_table.Heap, ref next, ref budget);

    private ReadOnlySpan<byte> ItemOf(Record record)
    {
        int size = KeyAt + record.Key.Length;
        _item = _item.Length < size ? new byte[size] : _item;
        BinaryPrimitives.WriteUInt64BigEndian(_item, record.FieldTimes.FirstMs);
        BinaryPrimitives.WriteUInt16BigEndian(_item.AsSpan(sizeof(ulong)), record.Slot.Value);
        record.Key.CopyTo(_item.AsSpan(KeyAt));
        return _item.AsSpan(0, size);
    }
}
