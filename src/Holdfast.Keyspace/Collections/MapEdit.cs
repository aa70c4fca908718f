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

    /// <summary>Removes a field or member; whether it was there.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        long index = Find(Write(field, default), out bool found);
        if (found)
        {
            RemoveAt(index);
        }

        return found;
    }

    /// <summary>Removes the field or member of an index.</summary>
    public void RemoveAt(long index)
    {
        Touch();
        ReadOnlySpan<byte> item = Items[index];
        Split(item, out ReadOnlySpan<byte> field, out _);
        Tell(new EditItem { Step = EditStep.Take, Name = field });
        Weigh(item, isAdded: false);
        Items.RemoveRange(index, 1);
    }

    /// <summary>The field and value of an index; good until the next change.</summary>
    public ReadOnlySpan<byte> FieldAt(long index, out ReadOnlySpan<byte> value)
    {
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
        var cursor = new ItemCursor(few, count, 0, 1);
        while (cursor.MoveNext())
        {
            ReadOnlySpan<byte> item = cursor.Current;
            Split(item, out _, out ReadOnlySpan<byte> value);
            Items.Insert(Items.Find(item[..^value.Length], isBeginning: true, out _), item);
            Weigh(item, isAdded: true);
        }

        Blocks.Release(few);
    }

    // Where a field is, or is to be.
    private long Find(ReadOnlySpan<byte> beginning, out bool found)
    {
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
