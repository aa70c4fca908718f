using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The stored form of a snapshot: little-endian, versioned, frozen by golden tests. A header, then items that each begin with
/// their kind (u8): if changes are kept and if there ever were sessions the heads of these, then any number of records, in no order that
/// matters, and changes, in the order of their revisions, and the footer.
/// <code>
/// header  "HFKS", version u16, header size u16, hash seed u64, revision u64, keys u64, logical bytes u64, checksum u64, time u64,
///         feature level u32, 0 u32
/// record  1 u8, slot u16, key length u16, value length u32, revision u64, deadline u64, key, value
/// history head     4 u8, floor revision u64, changes u64, bytes u64
/// change  5 u8, kind u8, slot u16, key length u16, value length u32, revision u64, deadline u64, time u64, base revision u64, key, value
/// change of a transaction  8 u8, then as a change, with its transaction's two u64 before the key
/// delta   11 u8, length u32, a ValueDelta; it belongs to the change before it, a put of a long string
/// sessions head    6 u8, changes u64, session records u64, logical bytes u64, checksum u64
/// session record   7 u8, then as a record; its revision is one of the changes
/// small collection  9 u8, then as a record, with its type u8 before the key; the value is a leaf of items
/// large collection  10 u8, then as a small one, whose value length is zero, with its items u64 and their bytes u64 before the key; instead of the value each item, its length (varint) before it
/// hash with field deadlines  12 u8, then as a large collection, with the number of items of its FieldDeadlines u64 before the key; those
///         items follow the fields, and count in the bytes. From level 15 on.
/// footer  255 u8, records u64, CRC-32C of all before u32
/// </code>
/// Version 1 is written at feature level 0, and version 2 above: the level is then not zero. Changes name transactions from level 5 on, and there are collections from level 7 on.
/// The checksums are of the records alone, each of its own kind; the header and the footer count the records of keys. Group time was
/// not there once, and zero; programs that know no sessions, or no history, refuse their items. Without a history
/// head nothing is kept before the revision. A change with a base is one whose value begins with that of the change of that revision; then
/// neither the key nor that part of the value is there again. The slot is there only of a change that may be a base. Kinds 2 and 3
/// were sessions whose results were records each, which is no longer read. The other kinds are kept for other state.
/// From level 13 on there are deltas. Changes that are based on each other then hold the bytes of the last one's value, and the value of
/// each is what remains after reverting the deltas of those that follow it.
/// From level 15 on, the highest 16 bits of a change's time are its <see cref="ChangeCause"/>, and there are changes of kind 7.
/// From level 19 on there are changes of kind 8, the markers of hand-overs. Only they may skip revisions.
/// </summary>
internal static class SnapshotFormat
{
    public const ushort Version = 2;
    public const int HeaderSize = 64;
    public const int RecordHeadSize = 25;
    public const int SessionsHeadSize = 33;
    public const int HistoryHeadSize = 25;
    public const int ChangeHeadSize = 42;
    public const int TransactionChangeHeadSize = ChangeHeadSize + TransactionId.Size;
    public const int DeltaHeadSize = 5;
    public const int FooterSize = 13;
    public const int FooterCrcAt = 9;
    public const int FixedBytes = HeaderSize + HistoryHeadSize + SessionsHeadSize + FooterSize;
    public const byte RecordKind = 1;
    public const byte HistoryHeadKind = 4;
    public const byte ChangeItemKind = 5;
    public const byte SessionsHeadKind = 6;
    public const byte SessionRecordKind = 7;
    public const byte TransactionChangeKind = 8;
    public const byte CollectionKind = 9;
    public const byte LargeCollectionKind = 10;
    public const byte DeltaKind = 11;
    public const byte ExpiringHashKind = 12;
    public const byte FooterKind = 255;

    /// <summary>What the head of a collection has that of another record has not.</summary>
    public const int AddedByCollection = sizeof(byte);
    public const int AddedByLargeCollection = AddedByCollection + (2 * sizeof(ulong));
    public const int AddedByExpiringHash = AddedByLargeCollection + sizeof(ulong);

    /// <summary>The most that it is.</summary>
    public const int AddedByCollections = AddedByExpiringHash;

    /// <summary>The head of sessions in an earlier form.</summary>
    public const byte FormerSessionsHeadKind = 2;

    private const ushort VersionOfLevel0 = 1;
    private const uint Magic = 0x534B_4648;

    public static void WriteHeader(Span<byte> output, SnapshotBeginning header)
    {
        output[..HeaderSize].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(output, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(output[4..], header.FeatureLevel == 0 ? VersionOfLevel0 : Version);
        BinaryPrimitives.WriteUInt16LittleEndian(output[6..], HeaderSize);
        BinaryPrimitives.WriteUInt64LittleEndian(output[8..], header.HashSeed);
        WriteSums(output[16..], header.Keys);
        BinaryPrimitives.WriteUInt64LittleEndian(output[48..], header.TimeMs);
        BinaryPrimitives.WriteUInt32LittleEndian(output[56..], header.FeatureLevel);
    }

    public static SnapshotBeginning ReadHeader(ReadOnlySpan<byte> input)
    {
        SnapshotFormatException.Require(BinaryPrimitives.ReadUInt32LittleEndian(input) == Magic,
            "it does not start with a snapshot header");
        ushort version = BinaryPrimitives.ReadUInt16LittleEndian(input[4..]);
        SnapshotFormatException.Require(
            version is VersionOfLevel0 or Version,
                $"its format version is {version}, but this Holdfast version supports only up to {Version}");
        SnapshotFormatException.Require(BinaryPrimitives.ReadUInt16LittleEndian(input[6..]) == HeaderSize, "its header has the wrong size");
        uint level = BinaryPrimitives.ReadUInt32LittleEndian(input[56..]);
        SnapshotFormatException.Require(
            (level > 0) == (version > VersionOfLevel0) && !input[60..HeaderSize].ContainsAnyExcept((byte)0),
            "it contains state that this version does not support");
        SnapshotFormatException.Require(
            level <= FeatureLevels.Newest,
                $"it has feature level {level}, but this version supports only up to level {FeatureLevels.Newest}");
        return new SnapshotBeginning(
            BinaryPrimitives.ReadUInt64LittleEndian(input[8..]),
            ReadSums(input[16..]),
            BinaryPrimitives.ReadUInt64LittleEndian(input[48..]),
            level);
    }

    public static void WriteSessionsHead(Span<byte> output, SnapshotSums sessions)
    {
        output[0] = SessionsHeadKind;
        WriteSums(output[1..], sessions);
    }

    public static SnapshotSums ReadSessionsHead(ReadOnlySpan<byte> input) => ReadSums(input[1..]);

    public static void WriteHistoryHead(Span<byte> output, HistorySums history)
    {
        output[0] = HistoryHeadKind;
        BinaryPrimitives.WriteUInt64LittleEndian(output[1..], history.Floor.Value);
        BinaryPrimitives.WriteInt64LittleEndian(output[9..], history.Count);
        BinaryPrimitives.WriteInt64LittleEndian(output[17..], history.Bytes);
    }

    public static HistorySums ReadHistoryHead(ReadOnlySpan<byte> input) => new(
        new Revision(BinaryPrimitives.ReadUInt64LittleEndian(input[1..])),
        BinaryPrimitives.ReadInt64LittleEndian(input[9..]),
        BinaryPrimitives.ReadInt64LittleEndian(input[17..]));

    /// <summary>Returns the bytes written.</summary>
    public static int WriteChangeHead(Span<byte> output, SnapshotChangeHead change)
    {
        output[0] = change.Transaction.IsNone ? ChangeItemKind : TransactionChangeKind;
        output[1] = (byte)change.Kind;
        BinaryPrimitives.WriteUInt16LittleEndian(output[2..], change.Slot);
        BinaryPrimitives.WriteUInt16LittleEndian(output[4..], (ushort)change.KeyLength);
        BinaryPrimitives.WriteUInt32LittleEndian(output[6..], change.ValueLength);
        BinaryPrimitives.WriteUInt64LittleEndian(output[10..], change.Revision.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(output[18..], change.DeadlineMs);
        BinaryPrimitives.WriteUInt64LittleEndian(output[26..], change.Stamp);
        BinaryPrimitives.WriteUInt64LittleEndian(output[34..], change.Base.Value);
        if (change.Transaction.IsNone)
        {
            return ChangeHeadSize;
        }

        change.Transaction.Write(output[ChangeHeadSize..]);
        return TransactionChangeHeadSize;
    }

    public static void WriteDeltaHead(Span<byte> output, int length)
    {
        output[0] = DeltaKind;
        BinaryPrimitives.WriteInt32LittleEndian(output[1..], length);
    }

    public static int ReadDeltaHead(ReadOnlySpan<byte> input) => BinaryPrimitives.ReadInt32LittleEndian(input[1..]);

    public static SnapshotChangeHead ReadChangeHead(ReadOnlySpan<byte> input) => new(
        (ChangeKind)input[1],
        BinaryPrimitives.ReadUInt16LittleEndian(input[2..]),
        BinaryPrimitives.ReadUInt16LittleEndian(input[4..]),
        BinaryPrimitives.ReadUInt32LittleEndian(input[6..]),
        new Revision(BinaryPrimitives.ReadUInt64LittleEndian(input[10..])),
        BinaryPrimitives.ReadUInt64LittleEndian(input[18..]),
        BinaryPrimitives.ReadUInt64LittleEndian(input[26..]),
        new Revision(BinaryPrimitives.ReadUInt64LittleEndian(input[34..])),
        input[0] == ChangeItemKind ? default : TransactionId.Read(input[ChangeHeadSize..]));

    /// <summary>Returns the bytes written.</summary>
    public static int WriteRecordHead(Span<byte> output, byte kind, Record record)
    {
        output[0] = record.Type == KeyType.String ? kind : record.IsTree ? LargeCollectionKind : CollectionKind;
        BinaryPrimitives.WriteUInt16LittleEndian(output[1..], record.Slot.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(output[3..], (ushort)record.Key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(output[5..], record.IsTree ? 0 : record.ValueLength);
        BinaryPrimitives.WriteUInt64LittleEndian(output[9..], record.Revision.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(output[17..], record.DeadlineMs);
        if (record.Type == KeyType.String)
        {
            return RecordHeadSize;
        }

        output[RecordHeadSize] = (byte)record.Type;
        if (!record.IsTree)
        {
            return RecordHeadSize + AddedByCollection;
        }

        BinaryPrimitives.WriteInt64LittleEndian(output[(RecordHeadSize + 1)..], record.Collection.Count);
        BinaryPrimitives.WriteInt64LittleEndian(output[(RecordHeadSize + 9)..], record.Collection.Bytes);
        if (!record.HasFieldDeadlines)
        {
            return RecordHeadSize + AddedByLargeCollection;
        }

        output[0] = ExpiringHashKind;
        BinaryPrimitives.WriteInt64LittleEndian(output[(RecordHeadSize + 17)..], FieldDeadlines.Of(record).ItemCount);
        return RecordHeadSize + AddedByExpiringHash;
    }

    public static SnapshotRecordHead ReadRecordHead(ReadOnlySpan<byte> input) => new(
        BinaryPrimitives.ReadUInt16LittleEndian(input[1..]),
        BinaryPrimitives.ReadUInt16LittleEndian(input[3..]),
        BinaryPrimitives.ReadUInt32LittleEndian(input[5..]),
        new Revision(BinaryPrimitives.ReadUInt64LittleEndian(input[9..])),
        BinaryPrimitives.ReadUInt64LittleEndian(input[17..]))
    {
        Type = input[0] is CollectionKind or LargeCollectionKind or ExpiringHashKind ? (KeyType)input[RecordHeadSize] : KeyType.String,
        Items = IsTree(input[0]) ? BinaryPrimitives.ReadInt64LittleEndian(input[(RecordHeadSize + 1)..]) : 0,
        ItemBytes = IsTree(input[0]) ? BinaryPrimitives.ReadInt64LittleEndian(input[(RecordHeadSize + 9)..]) : 0,
        DeadlineItems = input[0] == ExpiringHashKind ? BinaryPrimitives.ReadInt64LittleEndian(input[(RecordHeadSize + 17)..]) : 0,
    };

    /// <summary>Writes the footer; its checksum goes on from <paramref name="crc"/>, that of all before.</summary>
    public static void WriteFooter(Span<byte> output, long count, uint crc)
    {
        output[0] = FooterKind;
        BinaryPrimitives.WriteInt64LittleEndian(output[1..], count);
        BinaryPrimitives.WriteUInt32LittleEndian(output[FooterCrcAt..], Crc32C.Compute(output[..FooterCrcAt], crc));
    }

    private static bool IsTree(byte kind) => kind is LargeCollectionKind or ExpiringHashKind;

    private static void WriteSums(Span<byte> output, SnapshotSums sums)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(output, sums.Revision.Value);
        BinaryPrimitives.WriteInt64LittleEndian(output[8..], sums.Count);
        BinaryPrimitives.WriteInt64LittleEndian(output[16..], sums.LogicalBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(output[24..], sums.Checksum);
    }

    private static SnapshotSums ReadSums(ReadOnlySpan<byte> input)
    {
        var sums = new SnapshotSums(
            new Revision(BinaryPrimitives.ReadUInt64LittleEndian(input)),
            BinaryPrimitives.ReadInt64LittleEndian(input[8..]),
            BinaryPrimitives.ReadInt64LittleEndian(input[16..]),
            BinaryPrimitives.ReadUInt64LittleEndian(input[24..]));
        SnapshotFormatException.Require(sums is { Count: >= 0, LogicalBytes: >= 0 }, "its header contains a number that is out of range");
        return sums;
    }
}

/// <summary>What a snapshot says of itself at its beginning.</summary>
internal readonly record struct SnapshotBeginning(ulong HashSeed, SnapshotSums Keys, ulong TimeMs, uint FeatureLevel)
{
    public ReplayRules Rules => new(FeatureLevel);
}

/// <summary>What a snapshot says in advance of the records of one state: the highest revision that they may have, and their sums.</summary>
internal readonly record struct SnapshotSums(Revision Revision, long Count, long LogicalBytes, ulong Checksum)
{
    public static SnapshotSums Of(RecordTable state, Revision revision) => new(revision, state.Count, state.LogicalBytes, state.Checksum);
}

/// <summary>What goes before a record's key and value in a snapshot, not yet checked.</summary>
internal readonly record struct SnapshotRecordHead(ushort Slot, int KeyLength, uint ValueLength, Revision Revision, ulong DeadlineMs)
{
    public KeyType Type { get; init; }

    /// <summary>Of a large collection, how many items follow the key, and their bytes.</summary>
    public long Items { get; init; }

    public long ItemBytes { get; init; }

    /// <summary>Of a hash, how many items of its <see cref="FieldDeadlines"/> follow its fields.</summary>
    public long DeadlineItems { get; init; }
}

/// <summary>What goes before a change's key and value in a snapshot, not yet checked.</summary>
internal readonly record struct SnapshotChangeHead(
    ChangeKind Kind, ushort Slot, int KeyLength, uint ValueLength, Revision Revision, ulong DeadlineMs, ulong Stamp, Revision Base,
    TransactionId Transaction)
{
    public ulong TimeMs => new Change.Head { Stamp = Stamp }.TimeMs;
}
