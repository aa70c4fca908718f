using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Builds the records of a snapshot in a heap, one after another. A value may come in chunks that are split anywhere.</summary>
internal sealed class RecordLoader(SipHash13 hasher, RecordHeap records)
{
    private readonly CollectionLoader _collections = new(new ElementHasher(hasher), records.Blocks);
    private SnapshotRecordHead _head;
    private Record _record;
    private int _valueRead;

    /// <summary>The size of the head of a key's record, with its kind; zero for any other kind of item.</summary>
    public static int HeadSizeOf(byte kind, ReplayRules rules) => kind switch
    {
        SnapshotFormat.RecordKind => SnapshotFormat.RecordHeadSize,
        SnapshotFormat.CollectionKind when rules.HasCollections => SnapshotFormat.RecordHeadSize + SnapshotFormat.AddedByCollection,
        SnapshotFormat.LargeCollectionKind when rules.HasCollections =>
            SnapshotFormat.RecordHeadSize + SnapshotFormat.AddedByLargeCollection,
        SnapshotFormat.ExpiringHashKind when rules.HasFieldExpiry => SnapshotFormat.RecordHeadSize + SnapshotFormat.AddedByExpiringHash,
        _ => 0,
    };

    /// <summary>The size of the key's record at the start of some bytes; zero if they don't start with a whole one.</summary>
    public static int SizeOf(ReadOnlySpan<byte> bytes, ReplayRules rules)
    {
        int headSize = bytes.IsEmpty ? 0 : HeadSizeOf(bytes[0], rules);
        if (headSize == 0 || headSize > bytes.Length)
        {
            return 0;
        }

        SnapshotRecordHead head = SnapshotFormat.ReadRecordHead(bytes);
        long size = headSize + head.KeyLength;
        size = head.Items > 0 ? CollectionLoader.FindEnd(bytes, size, head.Items + head.DeadlineItems) : size + head.ValueLength;
        return size <= bytes.Length ? (int)size : 0;
    }

    /// <summary>Reads and checks a record's head.</summary>
    /// <param name="bytes">Starts with the head.</param>
    /// <param name="announced">What the snapshot says of all records of that kind.</param>
    /// <param name="loadedBytes">The logical bytes of earlier ones.</param>
    public static SnapshotRecordHead ReadHead(ReadOnlySpan<byte> bytes, in SnapshotSums announced, long loadedBytes)
    {
        SnapshotRecordHead head = SnapshotFormat.ReadRecordHead(bytes);
        SnapshotFormatException.Require(head.Slot < Slot.Count, "it contains a key with an invalid slot");
        SnapshotFormatException.Require(
            head.KeyLength is >= 1 and <= KeyspaceOptions.MaxKeyBytesLimit, "it contains a key with an invalid length");
        SnapshotFormatException.Require(
            head.ValueLength <= KeyspaceOptions.MaxValueBytesLimit
                && Math.Max(head.ValueLength, head.ItemBytes) + head.KeyLength <= announced.LogicalBytes - loadedBytes,
            "it contains a value that exceeds the declared total size");
        SnapshotFormatException.Require(
            head.Revision > Revision.None && head.Revision <= announced.Revision, "it contains a key with an invalid revision");
        return head;
    }

    /// <summary>Starts a record. <see cref="Feed"/> follows at least once, even if the value is empty.</summary>
    public void Begin(in SnapshotRecordHead head, ReadOnlySpan<byte> key)
    {
        int treeSize = CollectionHead.Size + (head.DeadlineItems > 0 ? FieldTimes.Size : 0);
        _record = records.Create(new Slot(head.Slot), key, head.Items > 0 ? treeSize : (int)head.ValueLength);
        _record.Revision = head.Revision;
        _record.DeadlineMs = head.DeadlineMs;
        (_head, _valueRead) = (head, 0);
        if (head.Items > 0)
        {
            _collections.Begin(head);
        }
    }

    /// <summary>Takes bytes of the value and moves past them. Returns the record once it is complete, and none until then.</summary>
    public Record Feed(ref ReadOnlySpan<byte> chunk) =>
        (_head.Items > 0 ? FeedItems(ref chunk) : FeedValue(ref chunk)) ? _record : Record.None;

    private bool FeedItems(ref ReadOnlySpan<byte> chunk)
    {
        if (!_collections.Feed(ref chunk))
        {
            return false;
        }

        _record.Become(_head.Type, isTree: true);
        _record.Collection = _collections.Head;
        if (_record.HasFieldDeadlines)
        {
            _record.FieldTimes = _collections.FieldTimes;
        }

        return true;
    }

    private bool FeedValue(ref ReadOnlySpan<byte> chunk)
    {
        int length = _record.ValueLength;
        int taken = Math.Min(chunk.Length, length - _valueRead);
        chunk[..taken].CopyTo(_record.Resize(length)[_valueRead..]);
        chunk = chunk[taken..];
        _valueRead += taken;
        if (_valueRead == length && _head.Type != KeyType.String)
        {
            SnapshotFormatException.Require(
                StoredTypes.Find(_head.Type) is { MayBeSmall: true } && Block.IsEmbeddedLeaf(_record.Value),
                "it contains a malformed collection");
            _record.Become(_head.Type, isTree: false);
        }

        return _valueRead == length;
    }
}
