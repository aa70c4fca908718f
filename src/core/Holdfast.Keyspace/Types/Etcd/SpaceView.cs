using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Reads a space: one tree of items in byte order (<see cref="SpacePart"/>, docs/adr/0070). Valid until the next change.</summary>
internal readonly struct SpaceView(Block root, long count, long floor = 0)
{
    // Above the first byte of any revision or escaped key that may follow a prefix.
    private static ReadOnlySpan<byte> Beyond => [0xFF];

    public bool Exists => count > 0;

    public bool HasLeases => AllOf(SpacePart.Lease).Count > 0;

    /// <summary>Whether a client has activated one of the <see cref="SpaceAlarms"/>.</summary>
    public bool HasAlarm => Seek([(byte)SpacePart.Head, (byte)SpaceNote.Alarm]) is var index && index < count
        && this[index] is [(byte)SpacePart.Head, (byte)SpaceNote.Alarm, ..];

    public SpaceHead Head => Exists ? SpaceHead.Read(this[0]) : SpaceHead.Initial(floor);

    /// <summary>The ID of the latest version; zero if there is none.</summary>
    public VersionId LastId => Exists && BlockTree.LastOf(root) is [(byte)SpacePart.Version, .. var id] ? VersionId.Read(id) : default;

    public long Revision => Math.Max(Head.MinRevision, LastId.Revision);

    public SpaceHeader Header => Head is var head
        ? new(Math.Max(head.MinRevision, LastId.Revision), Math.Max(head.Compacted, 0), head.Restores)
        : default;

    public ReadOnlySpan<byte> this[long index] => BlockTree.LeafOf(root, index, out int at)[at];

    /// <summary>The space that a record holds. A space is always a tree.</summary>
    public static unsafe SpaceView Of(Record record) => new(new Block(record.Collection.Items), record.Collection.Count);

    /// <summary>The size, given the bytes that the collection's head counts.</summary>
    public SpaceSize SizeWith(long bytes) =>
        new(Exists, AllOf(SpacePart.Key).Count, AllOf(SpacePart.Version).Count, AllOf(SpacePart.Lease).Count, bytes);

    /// <summary>Goes through the items from an index on, up or down.</summary>
    public ItemCursor From(long index, int step = 1) => new(root, count, index, step);

    public ItemRange AllOf(SpacePart part) => new(Seek([(byte)part]), Seek([(byte)(part + 1)]));

    public ItemRange AllOf(SpaceNote kind) =>
        new(Seek([(byte)SpacePart.Head, (byte)kind]), Seek([(byte)SpacePart.Head, (byte)(kind + 1)]));

    /// <summary>The only note of a kind; empty if there is none.</summary>
    public ReadOnlySpan<byte> NoteOf(SpaceNote kind) => BlockTree.ItemNamed(root, [(byte)SpacePart.Head, (byte)kind]);

    /// <summary>The <see cref="SpacePart.Key"/> or <see cref="SpacePart.Past"/> items of some keys.</summary>
    public ItemRange RangeOf(SpacePart part, SpaceKeys keys)
    {
        Span<byte> buffer = stackalloc byte[SpaceItems.MaxSizeFor(Math.Max(keys.Key.Length, keys.End.Length))];
        SpaceItemWriter first = new SpaceItemWriter(buffer, part).AddEscaped(keys.Key.Span);
        long start = Seek(first.Written);
        long end = keys.IsSingle ? Seek(first.Add(Beyond).Written)
            : keys.IsOpenEnded ? Seek([(byte)(part + 1)])
            : Seek(new SpaceItemWriter(buffer, part).AddEscaped(keys.End.Span).Written);
        return new ItemRange(start, Math.Max(start, end));
    }

    /// <summary>The index of a key's first <see cref="SpacePart.Past"/> item, or of the item after its last.</summary>
    public long EdgeOfPasts(ReadOnlySpan<byte> escapedKey, bool isEnd) =>
        Seek(new SpaceItemWriter(stackalloc byte[escapedKey.Length + 2], SpacePart.Past).Add(escapedKey).Add(isEnd ? Beyond : []).Written);

    /// <summary>The versions from one on.</summary>
    public ItemRange VersionsFrom(VersionId id) => new(IndexOf(id, out _), count);

    public long IndexOf(VersionId id, out bool found) => BlockTree.Find(
        root, new SpaceItemWriter(stackalloc byte[SpaceVersion.NameSize], SpacePart.Version).Add(id).Written, isBeginning: true, out found);

    public SpaceVersion VersionAt(long index) => SpaceVersion.Read(this[index]);

    public SpaceVersion VersionOf(SpaceEntry entry) => SpaceVersion.Read(ItemOf(entry));

    /// <summary>The <see cref="SpacePart.Version"/> item of an entry.</summary>
    public ReadOnlySpan<byte> ItemOf(SpaceEntry entry)
    {
        Span<byte> buffer = stackalloc byte[SpaceVersion.NameSize];
        ReadOnlySpan<byte> item = BlockTree.ItemNamed(root, new SpaceItemWriter(buffer, SpacePart.Version).Add(entry.Id).Written);
        Invariant.Require(!item.IsEmpty, "the version of a key is stored");
        return item;
    }

    /// <summary>Finds the current version of a key.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out SpaceEntry entry)
    {
        Span<byte> buffer = stackalloc byte[SpaceItems.MaxSizeFor(key.Length)];
        ReadOnlySpan<byte> item = BlockTree.ItemNamed(root, new SpaceItemWriter(buffer, SpacePart.Key).AddEscaped(key).Written);
        entry = new SpaceEntry(item);
        return !item.IsEmpty;
    }

    /// <summary>Finds the version that a key had at a revision, if it has been replaced or deleted since.</summary>
    public bool TryGetPast(ReadOnlySpan<byte> escapedKey, long revision, out SpaceEntry entry)
    {
        Span<byte> buffer = stackalloc byte[1 + escapedKey.Length + sizeof(long)];
        long index = Seek(new SpaceItemWriter(buffer, SpacePart.Past).Add(escapedKey).Add(revision + 1).Written);
        ReadOnlySpan<byte> item = index < count ? this[index] : default;
        entry = new SpaceEntry(item);
        return item.StartsWith(buffer[..^sizeof(long)]) && entry.ModRevision <= revision;
    }

    /// <summary>Finds what a put or deletion replaced, as of the revision before. A put that creates its key has nothing.</summary>
    public bool TryGetPrevious(scoped in SpaceVersion version, out SpaceEntry entry)
    {
        Span<byte> buffer = stackalloc byte[SpaceItems.MaxSizeFor(version.Key.Length)];
        ReadOnlySpan<byte> escapedKey = new SpaceItemWriter(buffer, SpacePart.Past).AddEscaped(version.Key).Written[1..];
        entry = default;
        return version.Puts != 1 && TryGetPast(escapedKey, version.Id.Revision - 1, out entry);
    }

    public bool TryGetLease(long id, out StoredLease lease)
    {
        Span<byte> buffer = stackalloc byte[StoredLease.Size];
        ReadOnlySpan<byte> item = BlockTree.ItemNamed(root, new SpaceItemWriter(buffer, SpacePart.Lease).Add(id).Written);
        lease = item.IsEmpty ? default : StoredLease.Read(item);
        return !item.IsEmpty;
    }

    /// <summary>Finds the lease that has a rank in the order of deadlines.</summary>
    public bool TryGetDue(long rank, out StoredLease lease)
    {
        long index = Seek([(byte)SpacePart.Due]) + rank;
        lease = default;
        return index < count && this[index] is [(byte)SpacePart.Due, .. var due]
            && TryGetLease(SpaceItems.Number(due, sizeof(long)), out lease);
    }

    /// <summary>The <see cref="SpacePart.Leased"/> items of a lease, in key order.</summary>
    public ItemRange KeysOf(long lease)
    {
        Span<byte> buffer = stackalloc byte[1 + sizeof(long)];
        long start = Seek(new SpaceItemWriter(buffer, SpacePart.Leased).Add(lease).Written);

        // IDs sort as unsigned numbers, so -1 is the last.
        SpaceItemWriter next = lease == -1
            ? new(buffer, SpacePart.Key)
            : new SpaceItemWriter(buffer, SpacePart.Leased).Add(unchecked(lease + 1));
        return new ItemRange(start, Seek(next.Written));
    }

    /// <summary>The key in a <see cref="SpacePart.Leased"/> item.</summary>
    public ReadOnlySpan<byte> LeasedKeyAt(long index, Span<byte> buffer) => SpaceItems.Unescape(this[index][(1 + sizeof(long))..], buffer);

    /// <summary>The latest revision that was written by a time and is not compacted; zero if there is none.</summary>
    public long RevisionAt(long timeMs)
    {
        (long first, long high) = VersionsFrom(new VersionId(Head.Compacted + 1));
        long low = first;
        while (low < high)
        {
            long middle = (low + high) / 2;
            (low, high) = VersionAt(middle).TimeMs <= timeMs ? (middle + 1, high) : (low, middle);
        }

        return low > first ? VersionAt(low - 1).Id.Revision : 0;
    }

    /// <summary>The index of the first item that is not below some bytes.</summary>
    public long Seek(scoped ReadOnlySpan<byte> name) => BlockTree.Find(root, name, isBeginning: false, out _);
}
