using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The items of a stream from one index to another, which is not among them.</summary>
internal readonly record struct ItemRange(long Start, long End)
{
    public long Count => Math.Max(0, End - Start);

    /// <summary>Its first items, at most so many.</summary>
    public ItemRange Take(long count) => new(Start, Start + Math.Min(count, Count));
}

/// <summary>
/// Reads a stream: one tree of <see cref="StreamItem"/>s in the order of their names. The entries come first, so an entry's index is its place in the stream. Good until the
/// stream's next change.
/// </summary>
internal readonly struct StreamView(Block root, long count)
{
    /// <summary>The steps of decoding the next item of a range.</summary>
    public const int ItemSteps = WorkMeter.TreeSteps / 2;

    // Above all bytes that a part of a name begins with.
    private const byte Beyond = 0xFF;

    /// <summary>Whether the key holds a stream, with or without entries.</summary>
    public bool Exists => count > 0;

    /// <summary>How many entries there are.</summary>
    public long Length => BlockTree.Find(root, [(byte)StreamPart.Counters], isBeginning: false, out _);

    /// <summary>The <see cref="StreamPart.Counters"/>; zeros where the key is absent.</summary>
    public StreamItem Counters => TryGet(new StreamItem { Part = StreamPart.Counters }, out StreamItem counters) ? counters : new StreamItem { Part = StreamPart.Counters };

    /// <summary>The ID of the first entry; 0-0 without one.</summary>
    public StreamId FirstId => Exists && this[0] is { Part: StreamPart.Entry } first ? first.Id : StreamId.Zero;

    public StreamProgress Progress => new(Counters, FirstId, Length);

    public ItemRange Groups => SiblingsOf(new StreamItem { Part = StreamPart.Group });

    public StreamIdempotency Idempotency =>
        TryGet(new StreamItem { Part = StreamPart.Idempotency }, out StreamItem item) ? item.Idempotency : StreamIdempotency.Default;

    /// <summary>Whether it has used idempotent XADD, or has a pending entry whose consumer has no name, as after XNACK.</summary>
    public bool HasProducersOrReleased
    {
        get
        {
            bool isFound = AllOf(StreamPart.Idempotency).Count > 0;
            foreach (StreamItem group in In(Groups))
            {
                isFound = isFound || OwnedBy(group.Group, default).Count > 0;
            }

            return isFound;
        }
    }

    public StreamItem this[long index] => StreamItem.Read(BlockTree.LeafOf(root, index, out int at)[at]);

    /// <summary>The stream that a record holds.</summary>
    public static unsafe StreamView Of(Record record) => record.IsTree
        ? new StreamView(new Block(record.Collection.Items), record.Collection.Count)
        : new StreamView(new Block(record.ValueAddress), new Block(record.ValueAddress).Count);

    /// <summary>Goes through some items, from the first or from the last.</summary>
    public StreamCursor In(ItemRange range, bool isReversed = false) =>
        new(new ItemCursor(root, count, isReversed ? range.End - 1 : range.Start, isReversed ? -1 : 1), range.Count);

    /// <summary>The index of the item with the name of another, or where it would be.</summary>
    public long IndexOf(scoped in StreamItem named, out bool found)
    {
        found = false;
        if (Math.Max(named.Group.Length, named.Consumer.Length) > StreamItem.MaxNameBytes)
        {
            return count;
        }

        Span<byte> name = stackalloc byte[named.MaxBytes - named.Fields.Length];
        return BlockTree.Find(root, name[..named.WriteName(name, withLast: true)], isBeginning: true, out found);
    }

    /// <summary>Finds the item with the name of another.</summary>
    public bool TryGet(scoped StreamItem named, out StreamItem item)
    {
        long index = IndexOf(named, out bool found);
        item = found ? this[index] : default;
        return found;
    }

    public bool TryGetEntry(StreamId id, out StreamItem entry) => TryGet(new StreamItem { Part = StreamPart.Entry, Id = id }, out entry);

    public bool TryGetGroup(scoped ReadOnlySpan<byte> name, out StreamItem group) => TryGet(new StreamItem { Part = StreamPart.Group, Group = name }, out group);

    public bool TryGetPending(scoped ReadOnlySpan<byte> group, StreamId id, out StreamItem pending) =>
        TryGet(new StreamItem { Part = StreamPart.Pending, Group = group, Id = id }, out pending);

    /// <summary>The <see cref="StreamPart.Pending"/> item that an item is, or is the index to.</summary>
    public StreamItem PendingAt(StreamItem item) => item.Part == StreamPart.Owned && TryGetPending(item.Group, item.Id, out StreamItem pending) ? pending : item;

    /// <summary>The entries from one ID to another, both included.</summary>
    public ItemRange Entries(StreamId first, StreamId last) => Between(new StreamItem { Part = StreamPart.Entry }, first, last);

    public ItemRange EntriesAfter(StreamId id) => id.Next is { } next ? Entries(next, StreamId.Max) : default;

    /// <summary>The consumers of a group that exists.</summary>
    public ItemRange ConsumersOf(ReadOnlySpan<byte> group) => SiblingsOf(new StreamItem { Part = StreamPart.Consumer, Group = group });

    /// <summary>The <see cref="StreamPart.Pending"/> items of a group, from one ID to another.</summary>
    public ItemRange PendingOf(ReadOnlySpan<byte> group, StreamId first, StreamId last) => Between(new StreamItem { Part = StreamPart.Pending, Group = group }, first, last);

    public ItemRange PendingOf(ReadOnlySpan<byte> group) => PendingOf(group, StreamId.Zero, StreamId.Max);

    /// <summary>The <see cref="StreamPart.Owned"/> items of a consumer, from one ID to another.</summary>
    public ItemRange OwnedBy(ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, StreamId first, StreamId last) =>
        Between(new StreamItem { Part = StreamPart.Owned, Group = group, Consumer = consumer }, first, last);

    public ItemRange OwnedBy(ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer) => OwnedBy(group, consumer, StreamId.Zero, StreamId.Max);

    /// <summary>The consumers that have pending entries, and how many, by name. Idle consumers cost nothing.</summary>
    public List<(byte[] Consumer, long Owned)> OwnersOf(ReadOnlySpan<byte> group, WorkMeter meter)
    {
        List<(byte[] Consumer, long Owned)> owners = [];
        long index = OwnedBy(group, consumer: default).Start;
        while (index < count && this[index] is { Part: StreamPart.Owned } first && first.Group.SequenceEqual(group))
        {
            meter.Add(4 * WorkMeter.TreeSteps);
            ItemRange owned = OwnedBy(group, first.Consumer);

            // Released entries are listed under the empty name, which usually isn't a consumer.
            if (!first.Consumer.IsEmpty || TryGet(new StreamItem { Part = StreamPart.Consumer, Group = group }, out _))
            {
                owners.Add((first.Consumer.ToArray(), owned.Count));
            }

            index = owned.End;
        }

        owners.Sort(static (left, right) => left.Consumer.AsSpan().SequenceCompareTo(right.Consumer));
        return owners;
    }

    /// <summary>All items of a kind.</summary>
    public ItemRange AllOf(StreamPart part) => new(
        BlockTree.Find(root, [(byte)part], isBeginning: false, out _), BlockTree.Find(root, [(byte)(part + 1)], isBeginning: false, out _));

    /// <summary>The messages that are remembered of a producer, the oldest first.</summary>
    public ItemRange ProducedBy(ReadOnlySpan<byte> producer) =>
        SiblingsOf(new StreamItem { Part = StreamPart.ProducedByAge, Producer = producer });

    /// <summary>The IDs of some items, to go through while the stream changes.</summary>
    public List<StreamId> IdsOf(ItemRange range, WorkMeter meter)
    {
        List<StreamId> ids = [];
        foreach (StreamItem item in In(range))
        {
            meter.Add(ItemSteps);
            ids.Add(item.Id);
        }

        return ids;
    }

    /// <summary>The indexes of groups, or of a group's consumers, in the order of their names, as Redis lists them. Here shorter names come first.</summary>
    public IEnumerable<long> ByName(ItemRange range)
    {
        List<(byte[] Name, long Index)> named = [];
        foreach (StreamItem item in In(range))
        {
            named.Add(((item.Part == StreamPart.Group ? item.Group : item.Consumer).ToArray(), range.Start + named.Count));
        }

        named.Sort(static (left, right) => left.Name.AsSpan().SequenceCompareTo(right.Name));
        return named.Select(static item => item.Index);
    }

    private ItemRange Between(scoped in StreamItem named, StreamId first, StreamId last)
    {
        long end = IndexOf(named with { Id = last }, out bool hasLast);
        return new ItemRange(IndexOf(named with { Id = first }, out _), end + (hasLast ? 1 : 0));
    }

    private ItemRange SiblingsOf(scoped in StreamItem named)
    {
        Span<byte> name = stackalloc byte[named.MaxBytes];
        int length = named.WriteName(name, withLast: false);
        name[length] = Beyond;
        return new ItemRange(BlockTree.Find(root, name[..length], isBeginning: false, out _), BlockTree.Find(root, name[..(length + 1)], isBeginning: false, out _));
    }
}

/// <summary>Goes through items of a stream that doesn't change meanwhile.</summary>
internal struct StreamCursor(ItemCursor items, long count)
{
    private ItemCursor _items = items;
    private long _left = count;

    public readonly StreamItem Current => StreamItem.Read(_items.Current);

    public readonly StreamCursor GetEnumerator() => this;

    public bool MoveNext() => _left-- > 0 && _items.MoveNext();
}
