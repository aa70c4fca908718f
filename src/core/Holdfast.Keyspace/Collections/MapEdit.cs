using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A hash, or a set, whose members are fields without values. An item is the field's hash (u32, big-endian), its length (varint), the field and the value. A small one has its
/// fields in the order in which they came, and so has a compact hash. Others have them in the order of those bytes.
/// </summary>
internal class MapEdit : CollectionEdit
{
    private byte[] _item = [];

    /// <summary>Whether the items are in the order of their bytes.</summary>
    public bool IsSorted => IsLarge && !KeepsOrder;

    /// <summary>Whether new items go at the end although it is a tree.</summary>
    protected virtual bool KeepsOrder => false;

    /// <summary>Finds a field's value; good until the next change.</summary>
    public virtual bool TryGet(ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value)
    {
        ReadOnlySpan<byte> beginning = Write(field, default);
        long index = Find(beginning, out bool found);
        value = found ? Items[index][beginning.Length..] : default;
        return found;
    }

    /// <summary>Whether there is such a field or member.</summary>
    public virtual bool Contains(ReadOnlySpan<byte> field)
    {
        Find(Write(field, default), out bool found);
        return found;
    }

    /// <summary>Gives a field a value, or adds a member. Whether it is new.</summary>
    public virtual bool Put(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value = default)
    {
        ReadOnlySpan<byte> item = Write(field, value);
        long index = Find(item[..^value.Length], out bool found);
        if (found && Type == KeyType.Set)
        {
            return false;
        }

        Touch();
        bool keptOrder = IsLarge && KeepsOrder;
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
        SortIfOutgrown(keptOrder);
        Grow();
        return !found;
    }

    /// <summary>As <see cref="Put"/> on a replacement, but much faster as long as fields come in the order of a large collection.</summary>
    public void PutInRun(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, TreeAppender appender)
    {
        ReadOnlySpan<byte> item = Write(field, value);
        if (IsSorted && appender.IsAfterLast(item[..^value.Length]))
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
    public void RemoveAt(ReadOnlySpan<long> indexes, EditStep step = EditStep.Take)
    {
        for (int i = indexes.Length - 1; i >= 0; i--)
        {
            Touch();
            Meter.Add(WorkMeter.TreeSteps / 4);
            ReadOnlySpan<byte> item = Items[indexes[i]];
            Tell(new EditItem { Step = step, Name = FieldOf(item) });
            Weigh(item, isAdded: false);
        }

        RemoveItems(indexes);
    }

    /// <summary>Removes a field or member; whether it was there.</summary>
    public virtual bool Remove(ReadOnlySpan<byte> field)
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
        (Sum, Bytes) = (0, 0);
        for (ItemCursor cursor = Items.From(0); cursor.MoveNext();)
        {
            Weigh(cursor.Current, isAdded: true);
        }

        SortIfOutgrown(keptOrder: true);
    }

    /// <summary>Sorts a tree that was in insertion order before a change, if it may no longer be.</summary>
    protected void SortIfOutgrown(bool keptOrder)
    {
        if (!keptOrder || KeepsOrder)
        {
            return;
        }

        Block few = Items.Root;
        ItemCursor cursor = Items.From(0);
        Items.Open(Blocks, Block.None, 0);
        while (cursor.MoveNext())
        {
            ReadOnlySpan<byte> item = cursor.Current;
            Split(item, out _, out ReadOnlySpan<byte> value);
            Items.Insert(Items.Find(item[..^value.Length], isBeginning: true, out _), item);
        }

        Blocks.Release(few);
    }

    /// <summary>A field's item up to its value; valid until the next lookup or change.</summary>
    protected ReadOnlySpan<byte> NameOf(ReadOnlySpan<byte> field) => Write(field, default);

    /// <summary>Where the item is that has a beginning, or where it belongs.</summary>
    protected long Find(ReadOnlySpan<byte> beginning, out bool found)
    {
        Meter.Add(WorkMeter.TreeSteps);
        if (IsSorted)
        {
            return Items.Find(beginning, isBeginning: true, out found);
        }

        uint hash = HashOf(beginning);
        for (long first = 0; first < Count;)
        {
            Block leaf = BlockTree.LeafOf(Items.Root, first, out _);
            for (int i = 0; i < leaf.Count; i++)
            {
                if (leaf[i] is var item && HashOf(item) == hash && item.StartsWith(beginning))
                {
                    found = true;
                    return first + i;
                }
            }

            first += leaf.Count;
        }

        found = false;
        return Count;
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
