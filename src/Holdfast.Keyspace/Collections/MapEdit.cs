using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A hash, or a set, whose members are fields without values. An item is the field's hash (u32, big-endian), its length (varint), the field and the value. A small one has its
/// fields in the order in which they came, a large one in the order of those bytes.
/// </summary>
internal sealed class MapEdit : CollectionEdit
{
    private byte[] _item = [];

    /// <summary>Finds a field's value; good until the next change.</summary>
    public bool TryGet(ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> beginning = Write(field, default);
        long index = Find(beginning, out bool found);
        value = found ? Items[index][beginning.Length..] : default;
        return found;
    }

    /// <summary>Whether there is such a field or member.</summary>
    public bool Contains(ReadOnlySpan<byte> field)
    {
        Find(Write(field, default), out bool found);
        return found;
    }

    /// <summary>Gives a field a value, or adds a member. Whether it is new.</summary>
    public bool Put(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value = default)
    {
        ReadOnlySpan<byte> item = Write(field, value);
        long index = Find(item[..^value.Length], out bool found);
        if (found && Type == KeyType.Set)
        {
            return false;
        }

        Touch();
        Tell(new EditItem { Step = EditStep.Put, Name = field, Value = value });
        if (found)
        {
            Weigh(Items[index], isAdded: false);
            Items.Replace(index, item);
        }
        else
        {
            Items.Insert(index, item);
        }

        Weigh(item, isAdded: true);
        Grow();
        return !found;
    }

    /// <summary>As <see cref="Put"/> on a replacement, but much faster as long as fields come in the order of a large collection.</summary>
    public void PutInRun(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, TreeAppender appender)
    {
        ReadOnlySpan<byte> item = Write(field, value);
        if (IsLarge && appender.IsAfterLast(item[..^value.Length]))
        {
            Append(item, appender);
        }
        else
        {
            appender.Flush();
            Put(field, value);
        }
    }

    /// <summary>Adds an item to a replacement, after all others in the order of a large collection.</summary>
    public void Append(ReadOnlySpan<byte> item, TreeAppender appender)
    {
        if (!IsLarge || !IsUntold)
        {
            Split(item, out ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value);
            if (!IsLarge)
            {
                Put(field, value);
                return;
            }

            Tell(new EditItem { Step = EditStep.Put, Name = field, Value = value });
        }

        Weigh(item, isAdded: true);
        appender.Add(item);
    }

    /// <summary>Gives an empty replacement all items of a set that is too long for a record. The two share their blocks.</summary>
    public void Share(MapEdit other)
    {
        for (ItemCursor cursor = other.Items.From(0); !IsUntold && cursor.MoveNext();)
        {
            Tell(new EditItem { Step = EditStep.Put, Name = FieldOf(cursor.Current) });
        }

        BlockHeap.Share(other.Items.Root);
        Items.Open(Blocks, other.Items.Root, other.Count);
        (IsLarge, Bytes, Sum) = (true, other.Bytes, other.Sum);
    }

    /// <summary>Removes the fields or members of rising indexes.</summary>
    public void RemoveAt(ReadOnlySpan<long> indexes)
    {
        for (int i = indexes.Length - 1; i >= 0; i--)
        {
            Touch();
            Meter.Add(WorkMeter.TreeSteps / 4);
            ReadOnlySpan<byte> item = Items[indexes[i]];
            Tell(new EditItem { Step = EditStep.Take, Name = FieldOf(item) });
            Weigh(item, isAdded: false);
        }

        RemoveItems(indexes);
    }

    /// <summary>Removes a field or member; whether it was there.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        long index = Find(Write(field, default), out bool found);
        if (found)
        {
            RemoveAt([index]);
        }

        return found;
    }

    /// <summary>The field and value of an index; good until the next change.</summary>
    public ReadOnlySpan<byte> FieldAt(long index, out ReadOnlySpan<byte> value)
    {
        Meter.Add(WorkMeter.TreeSteps / 2);
        Split(Items[index], out ReadOnlySpan<byte> field, out value);
        return field;
    }

    /// <summary>Where a scan goes on that has seen all fields with lower hashes; a small collection is seen at once.</summary>
    public long IndexOfHash(uint hash)
    {
        Span<byte> beginning = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(beginning, hash);
        return IsLarge ? Items.Find(beginning, isBeginning: true, out _) : 0;
    }

    /// <summary>The hash in an item, by which scans go on.</summary>
    public static uint HashOf(ReadOnlySpan<byte> item) => BinaryPrimitives.ReadUInt32BigEndian(item);

    /// <summary>The field in an item.</summary>
    public static ReadOnlySpan<byte> FieldOf(ReadOnlySpan<byte> item)
    {
        // Most lengths take one byte.
        if (item[sizeof(uint)] is < 0x80 and var length)
        {
            return item.Slice(sizeof(uint) + 1, length);
        }

        Split(item, out ReadOnlySpan<byte> field, out _);
        return field;
    }

    /// <summary>Takes an item apart.</summary>
    public static void Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(item[sizeof(uint)..]);
        field = reader.Bytes(reader.Varint());
        value = item[^reader.Remaining..];
    }

    /// <inheritdoc/>
    public override bool IsItem(ReadOnlySpan<byte> item)
    {
        var reader = new ByteReader(item);
        reader.UInt32();
        reader.Bytes(reader.Varint());
        return !reader.Failed;
    }

    /// <inheritdoc/>
    public override void Load(ReadOnlySpan<byte> item)
    {
        base.Load(item);
        Sum += Hasher.SumOf(item);
    }

    /// <inheritdoc/>
    protected override void Spread()
    {
        Block few = Items.Root;
        long count = Count;
        Items.Open(Blocks, Block.None, 0);
        (Sum, Bytes) = (0, 0);
        try
        {
            for (var cursor = new ItemCursor(few, count, 0, 1); cursor.MoveNext();)
            {
                ReadOnlySpan<byte> item = cursor.Current;
                Split(item, out _, out ReadOnlySpan<byte> value);
                Items.Insert(Items.Find(item[..^value.Length], isBeginning: true, out _), item);
                Weigh(item, isAdded: true);
            }
        }
        finally
        {
            Blocks.Release(few);
        }
    }

    // Where a field is, or is to be.
    private long Find(ReadOnlySpan<byte> beginning, out bool found)
    {
        Meter.Add(WorkMeter.TreeSteps);
        if (IsLarge)
        {
            return Items.Find(beginning, isBeginning: true, out found);
        }

        Block leaf = Items.Root;
        int count = (int)Count;
        for (int i = 0; i < count; i++)
        {
            if (leaf[i].StartsWith(beginning))
            {
                found = true;
                return i;
            }
        }

        found = false;
        return count;
    }

    private ReadOnlySpan<byte> Write(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        int size = sizeof(uint) + StoredBytesOf(field) + value.Length;
        if (_item.Length < size)
        {
            _item = GC.AllocateUninitializedArray<byte>(size);
        }

        BinaryPrimitives.WriteUInt32BigEndian(_item, Hasher.OrderOf(field));
        var writer = new ByteWriter(_item.AsSpan(sizeof(uint)));
        writer.Varint((uint)field.Length);
        writer.Bytes(field);
        writer.Bytes(value);
        return _item.AsSpan(0, size);
    }
}
