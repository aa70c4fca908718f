using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Changes a space (<see cref="SpaceView"/>) and maintains its derived items. Each public change adds a bounded number of bytes to the
/// <see cref="EditLog"/> besides its arguments, however many items it affects (<see cref="SpaceLog"/>).
/// </summary>
internal sealed class SpaceEdit : CollectionEdit
{
    /// <summary>The cost of visiting a version in a <see cref="Sweep"/>.</summary>
    public const int VisitBytes = 4096;

    // A larger buffer is not kept for the next call.
    private const int KeptBytes = 1 << 16;

    private readonly byte[] _key = new byte[SpaceLimits.MaxKeyBytes];
    private byte[] _version = [];
    private long _historyBytes;
    private long _floor;

    /// <inheritdoc/>
    public override CollectionHead Head => base.Head with { HistoryBytes = _historyBytes };

    /// <summary>The space as it is now.</summary>
    public SpaceView View => new(Items.Root, Count, _floor);

    /// <summary>Makes an empty replacement a copy of another space. The two share their blocks.</summary>
    public void Share(SpaceEdit other)
    {
        BlockHeap.Share(other.Items.Root);
        Items.Open(Blocks, other.Items.Root, other.Count);
        (IsLarge, Bytes, Sum, _historyBytes, _floor) = (true, other.Bytes, other.Sum, other._historyBytes, other._floor);
    }

    /// <summary>Sets the counters, and creates the space if it is absent.</summary>
    public void SetHead(SpaceHead head)
    {
        Touch();
        BecomeLarge();
        ReadOnlySpan<byte> item = head.Write(stackalloc byte[SpaceHead.Size]);
        StoreAt(0, replaces: Count > 0, item);
        LogItem(item);
    }

    /// <summary>Adds a <see cref="SpaceNote"/>, or replaces the one that starts with the same bytes.</summary>
    public void SetNote(scoped ReadOnlySpan<byte> note, int nameSize = SpaceNotes.NameSize)
    {
        Create();
        Store(note, nameSize);
    }

    public void RemoveNotes(ItemRange notes)
    {
        for (long left = notes.Count; left > 0; left--)
        {
            Touch();
            RemoveAt(notes.Start);
        }
    }

    /// <summary>Makes the revisions below one unreadable. <see cref="Sweep"/> frees them.</summary>
    public void Compact(long revision)
    {
        // A sweep into the revision that was compacted so far has left that revision's deletions behind.
        SpaceHead head = View.Head;
        var kept = new VersionId(Math.Max(head.Compacted, 0));
        SetHead(head with { Compacted = revision, Swept = kept.IsBefore(head.Swept) ? kept : head.Swept });
    }

    /// <summary>Adds a lease, or replaces the one with its ID.</summary>
    public void SetLease(StoredLease lease)
    {
        Create();
        Span<byte> buffer = stackalloc byte[StoredLease.Size];
        if (View.TryGetLease(lease.Id, out StoredLease former))
        {
            Remove(former.WriteDue(buffer));
        }

        StoreAndLog(lease.Write(buffer));
        Store(lease.WriteDue(buffer));
    }

    /// <summary>Removes a lease, and deletes its keys in the next revision. Returns their number.</summary>
    public long Revoke(StoredLease lease, long timeMs)
    {
        Touch();
        Span<byte> buffer = stackalloc byte[StoredLease.Size];
        Tell(SpaceLog.Revocation(lease.Id, timeMs, buffer));
        var id = new VersionId(View.Revision + 1);
        ItemRange keys = View.KeysOf(lease.Id);
        for (long left = keys.Count; left > 0; left--, id = id.Next)
        {
            Add(new SpaceVersion { Id = id, TimeMs = timeMs, Key = View.LeasedKeyAt(keys.Start, _key) }, follows: false);
        }

        Remove(lease.WriteDue(buffer));
        Remove(lease.Write(buffer));
        return keys.Count;
    }

    /// <summary>Writes the next version of a key. Its ID must be after all others; its counters are derived from the key's.</summary>
    /// <param name="version">The ID, time, key, value and lease.</param>
    /// <param name="keepsValue">Whether the value is the key's current one, which is then not logged again.</param>
    public void Put(scoped in SpaceVersion version, bool keepsValue)
    {
        Create();
        LogItem(Add(version, follows: true), keepsValue ? version.Value.Length : null);
    }

    /// <summary>Adds a version as it is, in any order. It is skipped if its ID is in use or its key has a later version.</summary>
    public void Import(scoped in SpaceVersion version, bool keepsValue = false)
    {
        _ = View.IndexOf(version.Id, out bool isUsed);
        if (!isUsed && !(View.TryGet(version.Key, out SpaceEntry current) && version.Id.IsBefore(current.Id)))
        {
            Create();
            LogItem(Add(version, follows: false), keepsValue ? version.Value.Length : null);
        }
    }

    /// <summary>Deletes keys. The deletions get consecutive IDs, the first of which must be after all others.</summary>
    public void Delete(SpaceKeys keys, VersionId id, long timeMs)
    {
        ItemRange range = View.RangeOf(SpacePart.Key, keys);
        if (range.Count == 0)
        {
            return;
        }

        Touch();
        Tell(SpaceLog.Deletion(keys, id, timeMs));
        for (long left = range.Count, index = range.Start; left > 0; left--, id = id.Next)
        {
            var entry = new SpaceEntry(Items[index]);

            // A key's Leased item comes before all keys.
            index -= entry.Lease != 0 ? 1 : 0;
            Add(new SpaceVersion { Id = id, TimeMs = timeMs, Key = SpaceItems.Unescape(entry.EscapedKey, _key) }, follows: false);
        }
    }

    /// <summary>Visits versions up to an ID. Each frees the version that it replaced, and a compacted deletion also frees itself.</summary>
    /// <param name="end">The first ID not to visit.</param>
    /// <param name="maxBytes">About how many bytes to free at most. Each visit counts as 4 KiB more.</param>
    /// <param name="throughMs">The sweep stops at a version that was written later.</param>
    public void Sweep(VersionId end, long maxBytes, long throughMs)
    {
        Create();
        SpaceHead head = View.Head;
        long index = View.IndexOf(head.Swept, out _);
        bool keepsChanges = CompactedChanges.AreKept(View);
        while (index < Count && View.VersionAt(index) is var version && version.Id.IsBefore(end))
        {
            if (maxBytes <= 0 || version.TimeMs > throughMs)
            {
                end = version.Id;
                break;
            }

            bool freesItself = version.IsDeletion && version.Id.Revision < head.Compacted;
            if (keepsChanges && (freesItself || (version.Id.Revision >= head.Compacted && version.Puts != 1)))
            {
                // No version below the compacted revision will be left to show that the key changed there.
                long before = Count;
                CompactedChanges.Add(this, version.Key, version.Id.Revision);
                index += Count - before;
            }

            long freed = FreeReplacedBy(keepsChanges ? View.VersionAt(index) : version);
            maxBytes -= VisitBytes + freed;
            index -= freed > 0 ? 2 : 0;
            if (freesItself)
            {
                RemoveAt(index);
            }
            else
            {
                index++;
            }
        }

        Tell(SpaceLog.Sweep(end, stackalloc byte[SpaceVersion.NameSize]));
        SetHead(head with { Swept = end });
    }

    /// <inheritdoc/>
    public override bool IsItem(ReadOnlySpan<byte> item) =>
        SpaceItems.HasLayout(item) && (item[0] == (byte)SpacePart.Head && !SpaceNotes.IsNote(item)) == (Count == 0);

    /// <inheritdoc/>
    public override void Load(ReadOnlySpan<byte> item)
    {
        // Past items come before all versions, and without them no version has been replaced.
        bool isHistory = item[0] == (byte)SpacePart.Past || (item[0] == (byte)SpacePart.Version && _historyBytes > 0 && IsReplaced(item));
        _historyBytes += isHistory ? StoredBytesOf(item) : 0;
        base.Load(item);
        Sum += Hasher.SumOf(item);
    }

    /// <inheritdoc/>
    public override void End(bool isStored)
    {
        base.End(isStored);
        _version = _version.Length > KeptBytes ? [] : _version;
    }

    /// <summary>A space becomes a tree before it gets its first item.</summary>
    protected override void Spread() => (Sum, Bytes) = (0, 0);

    /// <inheritdoc/>
    protected override void OpenMembers(in CollectionHead head)
    {
        _historyBytes = head.HistoryBytes;

        // A draft or another replacement brings its own revisions.
        _floor = Replaces ? 0 : Scope?.Store.SpaceFloor ?? 0;
    }

    private bool IsReplaced(ReadOnlySpan<byte> item) => SpaceVersion.Read(item) is { IsDeletion: false } version
        && !(View.TryGet(version.Key, out SpaceEntry current) && current.Id == version.Id);

    private void Create()
    {
        Touch();
        if (Count == 0)
        {
            SetHead(View.Head);
        }
    }

    // Stores a version, whose key and value may lie in the tree, and returns a copy of its item.
    private ReadOnlySpan<byte> Add(scoped SpaceVersion version, bool follows)
    {
        Span<byte> keyBuffer = stackalloc byte[SpaceItems.MaxSizeFor(version.Key.Length)];
        Span<byte> buffer = stackalloc byte[keyBuffer.Length];
        SpaceItemWriter name = new SpaceItemWriter(keyBuffer, SpacePart.Key).AddEscaped(version.Key);
        ReadOnlySpan<byte> escapedKey = name.Written[1..];
        long index = Items.Find(name.Written, isBeginning: true, out bool exists);
        SpaceEntry former = exists ? new SpaceEntry(Items[index]) : default;
        (long created, long puts) = !follows ? (version.CreateRevision, version.Puts)
            : exists ? (former.CreateRevision, former.Puts + 1)
            : (version.Id.Revision, 1);
        (long formerLease, long lease) = (exists ? former.Lease : 0, puts == 0 ? 0 : version.Lease);
        _version = _version.Length < version.Size ? GC.AllocateUninitializedArray<byte>(version.Size) : _version;
        ReadOnlySpan<byte> item = (version with { CreateRevision = created, Puts = puts }).Write(_version);
        scoped ReadOnlySpan<byte> past = default;
        if (exists)
        {
            past = new SpaceItemWriter(buffer, SpacePart.Past).Add(escapedKey).Add(version.Id).Add(former.Fields).Written;
            _historyBytes += StoredBytesOf(past) + StoredBytesOf(View.ItemOf(former));
        }

        if (puts > 0)
        {
            StoreAt(index, exists, name.Add(version.Id).Add(created).Add(puts).Add(lease).Written);
        }
        else if (exists)
        {
            RemoveAt(index);
        }

        if (exists)
        {
            Store(past, past.Length - SpaceEntry.Size);
        }

        if (formerLease != lease && formerLease != 0)
        {
            Remove(new SpaceItemWriter(buffer, SpacePart.Leased).Add(formerLease).Add(escapedKey).Written);
        }

        if (formerLease != lease && lease != 0)
        {
            Store(new SpaceItemWriter(buffer, SpacePart.Leased).Add(lease).Add(escapedKey).Written);
        }

        StoreAt(follows || View.LastId.IsBefore(version.Id) ? Count : View.IndexOf(version.Id, out _), replaces: false, item);
        return _version.AsSpan(0, item.Length);
    }

    // Removes two items before the version and returns the size of the replaced one, or does nothing and returns zero.
    private long FreeReplacedBy(scoped in SpaceVersion version)
    {
        Span<byte> buffer = stackalloc byte[SpaceItems.MaxSizeFor(version.Key.Length)];
        ReadOnlySpan<byte> name = new SpaceItemWriter(buffer, SpacePart.Past).AddEscaped(version.Key).Add(version.Id).Written;
        long past = Items.Find(name, isBeginning: true, out bool found);
        Meter.Add(WorkMeter.TreeSteps);
        if (!found)
        {
            return 0;
        }

        long replaced = View.IndexOf(new SpaceEntry(Items[past]).Id, out _);
        int bytes = Items[replaced].Length;
        _historyBytes -= StoredBytesOf(Items[past]) + StoredBytesOf(Items[replaced]);
        RemoveAt(replaced);
        RemoveAt(past);
        return bytes;
    }

    private void LogItem(ReadOnlySpan<byte> item, int? keptBytes = null) => Tell(SpaceLog.Item(item, keptBytes));

    private void StoreAndLog(scoped ReadOnlySpan<byte> item)
    {
        Store(item, SpaceItems.NameSizeOf(item));
        LogItem(item);
    }

    private void Store(scoped ReadOnlySpan<byte> item, int? nameSize = null)
    {
        long index = Items.Find(item[..(nameSize ?? item.Length)], isBeginning: true, out bool found);
        StoreAt(index, found, item);
    }

    private void StoreAt(long index, bool replaces, scoped ReadOnlySpan<byte> item)
    {
        Meter.Add(2 * WorkMeter.TreeSteps);
        if (replaces)
        {
            Weigh(Items[index], isAdded: false);
            Items.Replace(index, item);
        }
        else
        {
            Items.Insert(index, item);
        }

        Weigh(item, isAdded: true);
    }

    private void Remove(scoped ReadOnlySpan<byte> item)
    {
        long index = Items.Find(item, isBeginning: false, out bool found);
        Invariant.Require(found, "a space has its derived items");
        RemoveAt(index);
    }

    private void RemoveAt(long index)
    {
        Meter.Add(2 * WorkMeter.TreeSteps);
        Weigh(Items[index], isAdded: false);
        Items.RemoveRange(index, 1);
    }
}
