using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The data that the source of a hand-over sends to its target (docs/adr/0085), read in place. Little-endian:
/// <code>
/// format u8 (1), feature level u32, group time u64, revision of the source's marker u64, changes of its session table u64,
/// value limit u32, given slots u16, layout u32+bytes, index catalog u32+bytes, records, footer
/// </code>
/// The records, of keys and of the session table, and the footer with the CRC are those of a <see cref="SnapshotFormat">snapshot</see>.
/// </summary>
public readonly ref struct Parcel
{
    /// <summary>The most bytes of records. With the rest, a parcel stays within the limits of a request and a reply.</summary>
    public const int MaxRecordBytes = Limits.MaxBatchBytes - (16 << 20);

    private const byte Format = 1;
    private const int FixedBytes = 1 + (4 * sizeof(uint)) + (3 * sizeof(ulong)) + sizeof(ushort);

    /// <summary>The layout with the move.</summary>
    public SlotLayout Layout { get; internal init; }

    /// <summary>The move, with just the slots that were given, and the revision of the source's marker.</summary>
    public SlotMarker Marker => new(Move with { Slots = SlotRange.Of(Move.Slots.First.Value, GivenSlots) }, GivenAt);

    internal int GivenSlots { get; init; }

    internal Revision GivenAt { get; init; }

    internal uint FeatureLevel { get; init; }

    internal ulong TimeMs { get; init; }

    /// <summary>No absence mark of the source has a higher number.</summary>
    internal Revision SessionChanges { get; init; }

    internal int MaxValueBytes { get; init; }

    internal ReadOnlySpan<byte> Catalog { get; init; }

    internal ReadOnlySpan<byte> Records { get; private init; }

    private SlotMove Move => Layout.Move!.Value;

    /// <summary>Whether the bytes are a whole parcel, as a source wrote it.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> bytes)
    {
        var checksum = new SnapshotChecksum();
        checksum.Add(bytes);
        return checksum.IsIntact && TryRead(bytes, out _);
    }

    /// <summary>Reads a parcel without checking its records.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out Parcel parcel)
    {
        var reader = new ByteReader(bytes);
        (byte format, uint level, ulong timeMs, ulong givenAt) = (reader.Byte(), reader.UInt32(), reader.UInt64(), reader.UInt64());
        (ulong changes, uint maxValueBytes, ushort given) = (reader.UInt64(), reader.UInt32(), reader.UInt16());
        ReadOnlySpan<byte> encodedLayout = reader.Bytes32();
        ReadOnlySpan<byte> catalog = reader.Bytes32();
        parcel = default;
        if (format != Format || reader.Failed || reader.Remaining < SnapshotFormat.FooterSize
            || !SlotLayout.TryRead(encodedLayout, out SlotLayout? layout) || given == 0 || !(given <= layout.Move?.Slots.Count))
        {
            return false;
        }

        parcel = new Parcel
        {
            Layout = layout,
            GivenSlots = given,
            GivenAt = new Revision(givenAt),
            FeatureLevel = level,
            TimeMs = timeMs,
            SessionChanges = new Revision(changes),
            MaxValueBytes = (int)maxValueBytes,
            Catalog = catalog,
            Records = bytes[^reader.Remaining..^SnapshotFormat.FooterSize],
        };
        return true;
    }

    /// <summary>Encodes it with these records, whose <see cref="SizeOf">sizes</see> add up to <paramref name="recordBytes"/>.</summary>
    internal PooledBuffer Encode(List<Record> keys, List<Record> sessionRecords, long recordBytes)
    {
        byte[] layout = Layout.ToBytes();
        byte[] head = new byte[FixedBytes + layout.Length + Catalog.Length];
        var writer = new ByteWriter(head);
        writer.Byte(Format);
        writer.UInt32(FeatureLevel);
        writer.UInt64(TimeMs);
        writer.UInt64(GivenAt.Value);
        writer.UInt64(SessionChanges.Value);
        writer.UInt32((uint)MaxValueBytes);
        writer.UInt16((ushort)GivenSlots);
        writer.Bytes32(layout);
        writer.Bytes32(Catalog);

        var output = new PooledBuffer(head.Length + (int)recordBytes + SnapshotFormat.FooterSize, keptBytes: 0);
        SnapshotParts parts = default;
        parts.Put(head, output);
        keys.ForEach(record => parts.Write(SnapshotFormat.RecordKind, record, long.MaxValue, output, out _));
        sessionRecords.ForEach(record => parts.Write(SnapshotFormat.SessionRecordKind, record, long.MaxValue, output, out _));
        parts.WriteFooter(keys.Count, output);
        return output;
    }

    /// <summary>At least the bytes that a record takes in a parcel. Part of what the log means: never changes.</summary>
    internal static long SizeOf(Record record) =>
        SnapshotFormat.RecordHeadSize + (record.Type == KeyType.String ? 0 : SnapshotFormat.AddedByCollections) + record.LogicalBytes;
}
