using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>What follows the <see cref="CollectionHead"/> in the record of a hash that has field deadlines.</summary>
/// <param name="FirstMs">The earliest deadline; zero if no field has one.</param>
/// <param name="LastMs">When the whole hash has expired; zero if some field has no deadline.</param>
[StructLayout(LayoutKind.Sequential, Size = Size, Pack = 1)]
internal readonly record struct FieldTimes(ulong FirstMs, ulong LastMs)
{
    public const int Size = 16;
}

/// <summary>
/// Reads the second tree of a hash, which has two items for each field with a deadline (docs/adr/0061). The first half is ordered by time:
/// the deadline (u64, big-endian, below 2^63) and the field. The second half is ordered by field: 0xFF, the field's item up to its value
/// (its <i>name</i>, see <see cref="MapEdit"/>), and the deadline.
/// </summary>
internal readonly struct FieldDeadlines(Block root)
{
    public const int DeadlineSize = sizeof(ulong);

    private const byte ByFieldMark = 0xFF;
    private const int MaxStackBytes = 256;

    /// <summary>The number of items, which is twice that of the fields.</summary>
    public long ItemCount => root.IsNone ? 0 : Branch.To(root).Count;

    public static unsafe FieldDeadlines Of(Record record) => new(record.HasFieldDeadlines ? new Block(record.Collection.Members) : default);

    /// <summary>The deadline in an item of the first half.</summary>
    public static ulong DeadlineIn(ReadOnlySpan<byte> item) => BinaryPrimitives.ReadUInt64BigEndian(item);

    public static ReadOnlySpan<byte> WriteByTime(ulong deadlineMs, ReadOnlySpan<byte> field, Span<byte> output)
    {
        BinaryPrimitives.WriteUInt64BigEndian(output, deadlineMs);
        field.CopyTo(output[DeadlineSize..]);
        return output[..(DeadlineSize + field.Length)];
    }

    public static ReadOnlySpan<byte> WriteByField(ulong deadlineMs, ReadOnlySpan<byte> name, Span<byte> output)
    {
        output[0] = ByFieldMark;
        name.CopyTo(output[1..]);
        BinaryPrimitives.WriteUInt64BigEndian(output[(1 + name.Length)..], deadlineMs);
        return output[..(1 + name.Length + DeadlineSize)];
    }

    /// <summary>Iterates over the items.</summary>
    public ItemCursor From(long index) => new(root, ItemCount, index, 1);

    /// <summary>How many fields have a deadline that is not after a time. Theirs are the first items.</summary>
    public long CountDue(ulong timeMs)
    {
        Span<byte> after = stackalloc byte[DeadlineSize];
        return BlockTree.Find(root, WriteByTime(Math.Min(timeMs, long.MaxValue) + 1, default, after), isBeginning: false, out _);
    }

    /// <summary>A field's deadline; zero if it has none.</summary>
    public ulong DeadlineOf(ReadOnlySpan<byte> name)
    {
        int size = 1 + name.Length + DeadlineSize;
        Span<byte> buffer = size <= MaxStackBytes ? stackalloc byte[MaxStackBytes] : new byte[size];
        long index = BlockTree.Find(root, WriteByField(0, name, buffer)[..^DeadlineSize], isBeginning: true, out bool found);
        return found ? DeadlineIn(ItemAt(index)[^DeadlineSize..]) : 0;
    }

    /// <summary>The times of a hash with so many fields.</summary>
    public FieldTimes TimesOf(long fields) =>
        root.IsNone ? default : new(DeadlineIn(ItemAt(0)), ItemCount == 2 * fields ? DeadlineIn(ItemAt(fields - 1)) : 0);

    private ReadOnlySpan<byte> ItemAt(long index) => BlockTree.LeafOf(root, index, out int at)[at];
}
