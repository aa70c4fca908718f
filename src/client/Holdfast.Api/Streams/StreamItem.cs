using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>The kinds of items that a stream consists of, in the order in which it keeps them. The numbers are on the wire and in snapshots: never change or reuse one.</summary>
public enum StreamPart : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>An entry. Name: <see cref="StreamItem.Id"/>. Value: <see cref="StreamItem.Fields"/>.</summary>
    Entry = 1,

    /// <summary>
    /// What outlasts the entries, and keeps a stream without any in existence. Value: the last <see cref="StreamItem.Id"/> given out, <see cref="StreamItem.MaxDeletedId"/>, and the
    /// <see cref="StreamItem.Count"/> of entries ever added.
    /// </summary>
    Counters = 2,

    /// <summary>A consumer group. Name: <see cref="StreamItem.Group"/>. Value: the last <see cref="StreamItem.Id"/> delivered, and the <see cref="StreamItem.Count"/> of entries read, -1 if unknown.</summary>
    Group = 3,

    /// <summary>A consumer. Name: <see cref="StreamItem.Group"/>, <see cref="StreamItem.Consumer"/>. Value: the <see cref="StreamItem.TimeMs"/> it was last seen at.</summary>
    /// <remarks>If <see cref="StreamItem.ActiveMs"/> differs from that time, it follows as a signed varint.</remarks>
    Consumer = 4,

    /// <summary>
    /// An entry that was delivered and not acknowledged. Name: <see cref="StreamItem.Group"/>, <see cref="StreamItem.Id"/>. Value: <see cref="StreamItem.Consumer"/>, the
    /// <see cref="StreamItem.TimeMs"/> of the last delivery, and the <see cref="StreamItem.Count"/> of deliveries.
    /// </summary>
    Pending = 5,

    /// <summary>
    /// The index of pending entries by consumer. Name: <see cref="StreamItem.Group"/>, <see cref="StreamItem.Consumer"/>, <see cref="StreamItem.Id"/>. It follows from the others, so no
    /// <see cref="EditLog"/> has it.
    /// </summary>
    Owned = 6,

    /// <summary>
    /// The state of idempotent XADD. Value: <see cref="StreamItem.Idempotency"/>. It is absent until a producer or XCFGSET needs it.
    /// </summary>
    Idempotency = 7,

    /// <summary>
    /// A message that a producer has added. Name: <see cref="StreamItem.Producer"/>, <see cref="StreamItem.Message"/>. Value: the
    /// <see cref="StreamItem.Id"/> of its entry.
    /// </summary>
    Produced = 8,

    /// <summary>
    /// The index of produced messages by age. Name: <see cref="StreamItem.Producer"/>, <see cref="StreamItem.Id"/>,
    /// <see cref="StreamItem.Message"/>. Like <see cref="Owned"/>, it is in no <see cref="EditLog"/>.
    /// </summary>
    ProducedByAge = 9,
}

/// <summary>
/// One item of a stream, read in place. Its name is the <see cref="StreamPart"/> (u8) and what that lists; no name begins another. Groups and consumers follow their length (u16, big-endian),
/// IDs are in their stored form, counts are signed varints, times varints. Snapshots have name and value in one piece, an <see cref="EditLog"/> apart.
/// </summary>
public readonly ref struct StreamItem
{
    /// <summary>The longest name of a group or consumer. Each pending entry repeats both.</summary>
    public const int MaxNameBytes = 1024;

    /// <summary>The <see cref="Count"/> of a group that doesn't know how many entries it has read.</summary>
    public const long UnknownCount = -1;

    /// <summary>The <see cref="ActiveMs"/> of a consumer that has never received an entry.</summary>
    public const long NeverActive = -1;

    /// <summary>
    /// XNACK releases a pending entry by giving it the empty consumer name and a time below this one. That time is its place among the
    /// released entries.
    /// </summary>
    public const ulong ReleasedBeforeMs = 1UL << 38;

    private readonly long? _activeMs;

    /// <summary>What it is, and which of the rest it has.</summary>
    public StreamPart Part { get; init; }

    /// <summary>The ID that <see cref="Part"/> speaks of.</summary>
    public StreamId Id { get; init; }

    /// <summary>The name of a consumer group.</summary>
    public ReadOnlySpan<byte> Group { get; init; }

    /// <summary>The name of a consumer in that group.</summary>
    public ReadOnlySpan<byte> Consumer { get; init; }

    /// <summary>An entry's fields and values by turns, as <see cref="StreamFields"/> reads them.</summary>
    public ReadOnlySpan<byte> Fields { get; init; }

    /// <summary>The highest ID that XDEL has deleted.</summary>
    public StreamId MaxDeletedId { get; init; }

    /// <summary>The number that <see cref="Part"/> speaks of.</summary>
    public long Count { get; init; }

    /// <summary>In ms since the Unix epoch.</summary>
    public ulong TimeMs { get; init; }

    /// <summary>When a consumer last received an entry, in ms since the Unix epoch, or <see cref="NeverActive"/>.</summary>
    public long ActiveMs { get => _activeMs ?? (long)TimeMs; init => _activeMs = value; }

    /// <summary>The producer ID of XADD IDMP. It is stored in the place of <see cref="Group"/>.</summary>
    public ReadOnlySpan<byte> Producer { get => Group; init => Group = value; }

    /// <summary>The idempotent ID of XADD IDMP. It is stored in the place of <see cref="Consumer"/>.</summary>
    public ReadOnlySpan<byte> Message { get => Consumer; init => Consumer = value; }

    /// <summary>The value of <see cref="StreamPart.Idempotency"/>. It is stored as two IDs.</summary>
    public StreamIdempotency Idempotency
    {
        get => new(Id.Ms, Id.Sequence, MaxDeletedId.Ms, MaxDeletedId.Sequence);
        init => (Id, MaxDeletedId) = (new(value.DurationSeconds, value.MaxMessages), new(value.Added, value.Duplicates));
    }

    /// <summary>Whether a pending entry was released by XNACK, and has no owner.</summary>
    public bool IsReleased => Consumer.IsEmpty && TimeMs < ReleasedBeforeMs;

    /// <summary>Whether it belongs to an index that follows from other items.</summary>
    public bool IsDerived => Part is StreamPart.Owned or StreamPart.ProducedByAge;

    /// <summary>Whether only nodes at level 15 can read it.</summary>
    public bool NeedsNewerRedis => Part > StreamPart.Owned || ActiveMs != (long)TimeMs;

    /// <summary>A buffer of this length holds name and value.</summary>
    public int MaxBytes => 1 + (2 * (sizeof(ushort) + StreamId.MaxStoredBytes + ByteWriter.MaxVarintSize)) + Group.Length + Consumer.Length + Fields.Length;

    /// <summary>Reads name and value in one piece, which is known to be an item.</summary>
    public static StreamItem Read(ReadOnlySpan<byte> stored)
    {
        bool isItem = TryRead(stored, out StreamItem item, out _);
        Invariant.Require(isItem, "a stream consists of items");
        return item;
    }

    /// <summary>Reads name and value in one piece; false when the bytes are none. An entry's fields are not checked.</summary>
    public static bool TryRead(ReadOnlySpan<byte> stored, out StreamItem item, out int nameLength)
    {
        var reader = new ByteReader(stored);
        bool hasName = TryReadName(ref reader, out item);
        nameLength = stored.Length - reader.Remaining;
        return hasName && TryReadValue(stored[nameLength..], ref item);
    }

    /// <summary>Reads the item that a step of a stream's <see cref="EditLog"/> is about; of one that removes, the name alone. False when it is about none.</summary>
    public static bool TryRead(scoped in EditItem step, out StreamItem item)
    {
        var reader = new ByteReader(step.Name);
        return TryReadName(ref reader, out item) && reader.IsAtEnd && step.Step switch
        {
            EditStep.Add or EditStep.Put => !item.IsDerived && TryReadValue(step.Value, ref item) && item.HasWholeFields,
            EditStep.Take => item.Part != StreamPart.Counters && !item.IsDerived,
            EditStep.Trim => item.Part == StreamPart.Entry,
            _ => false,
        };
    }

    /// <summary>Whether it is no entry, or one with pairs of fields and values.</summary>
    public bool HasWholeFields => Part != StreamPart.Entry || (StreamFields.Count(Fields) is > 0 and var count && count % 2 == 0);

    /// <summary>Adds a step about this item to a stream's <see cref="EditLog"/>.</summary>
    public void AddTo(IBufferWriter<byte> log, EditStep step = EditStep.Add)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(MaxBytes);
        ReadOnlySpan<byte> stored = Write(buffer, out int nameLength);
        EditLog.Add(new EditItem { Step = step, Name = stored[..nameLength], Value = stored[nameLength..] }, log);
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>Writes name and value into a buffer of <see cref="MaxBytes"/>, and gives the part that they take.</summary>
    public ReadOnlySpan<byte> Write(Span<byte> buffer, out int nameLength)
    {
        nameLength = WriteName(buffer, withLast: true);
        var writer = new ByteWriter(buffer[nameLength..]);
        switch (Part)
        {
            case StreamPart.Entry:
                writer.Bytes(Fields);
                break;
            case StreamPart.Counters:
                Id.Write(ref writer);
                MaxDeletedId.Write(ref writer);
                writer.SignedVarint(Count);
                break;
            case StreamPart.Group:
                Id.Write(ref writer);
                writer.SignedVarint(Count);
                break;
            case StreamPart.Consumer:
                writer.Varint(TimeMs);
                if (ActiveMs != (long)TimeMs)
                {
                    writer.SignedVarint(ActiveMs);
                }

                break;
            case StreamPart.Idempotency:
                Id.Write(ref writer);
                MaxDeletedId.Write(ref writer);
                break;
            case StreamPart.Produced:
                Id.Write(ref writer);
                break;
            case StreamPart.Pending:
                WriteText(ref writer, Consumer);
                writer.Varint(TimeMs);
                writer.SignedVarint(Count);
                break;
            default:
                break;
        }

        return buffer[..(nameLength + writer.Written)];
    }

    /// <summary>Writes the name, and gives its length.</summary>
    /// <param name="buffer">Where to.</param>
    /// <param name="withLast">False leaves the name's last part out. The rest is what its siblings begin with, such as all consumers of its group.</param>
    public int WriteName(Span<byte> buffer, bool withLast)
    {
        var writer = new ByteWriter(buffer);
        writer.Byte((byte)Part);
        if (HasGroupInName(Part) && (Part != StreamPart.Group || withLast))
        {
            WriteText(ref writer, Group);
        }

        if (Part == StreamPart.Owned || (Part is StreamPart.Consumer or StreamPart.Produced && withLast))
        {
            WriteText(ref writer, Consumer);
        }

        if (withLast && HasIdInName(Part))
        {
            Id.Write(ref writer);
        }

        if (withLast && Part == StreamPart.ProducedByAge)
        {
            WriteText(ref writer, Message);
        }

        return writer.Written;
    }

    private static bool HasGroupInName(StreamPart part) => part is >= StreamPart.Group and not StreamPart.Idempotency;

    private static bool HasIdInName(StreamPart part) =>
        part is StreamPart.Entry or StreamPart.Pending or StreamPart.Owned or StreamPart.ProducedByAge;

    private static bool TryReadName(scoped ref ByteReader reader, out StreamItem item)
    {
        var part = (StreamPart)reader.Byte();
        ReadOnlySpan<byte> group = HasGroupInName(part) ? ReadText(ref reader) : default;
        ReadOnlySpan<byte> consumer =
            part is StreamPart.Consumer or StreamPart.Owned or StreamPart.Produced ? ReadText(ref reader) : default;
        StreamId id = default;
        bool isId = !HasIdInName(part) || StreamId.TryRead(ref reader, out id);
        consumer = part == StreamPart.ProducedByAge ? ReadText(ref reader) : consumer;
        item = new StreamItem { Part = part, Group = group, Consumer = consumer, Id = id };
        return isId && !reader.Failed && part is >= StreamPart.Entry and <= StreamPart.ProducedByAge
            && Math.Max(group.Length, consumer.Length) <= MaxNameBytes;
    }

    private static bool TryReadValue(ReadOnlySpan<byte> value, scoped ref StreamItem item)
    {
        var reader = new ByteReader(value);
        bool isWell = true;
        switch (item.Part)
        {
            case StreamPart.Entry:
                item = item with { Fields = value };
                return true;
            case StreamPart.Counters:
                isWell = StreamId.TryRead(ref reader, out StreamId last) & StreamId.TryRead(ref reader, out StreamId deleted);
                item = item with { Id = last, MaxDeletedId = deleted, Count = reader.SignedVarint() };
                break;
            case StreamPart.Group:
                isWell = StreamId.TryRead(ref reader, out StreamId delivered);
                item = item with { Id = delivered, Count = reader.SignedVarint() };
                break;
            case StreamPart.Consumer:
                item = item with { TimeMs = reader.Varint() };
                item = reader.IsAtEnd ? item : item with { ActiveMs = reader.SignedVarint() };
                break;
            case StreamPart.Idempotency:
                isWell = StreamId.TryRead(ref reader, out StreamId settings) & StreamId.TryRead(ref reader, out StreamId counts);
                item = item with { Id = settings, MaxDeletedId = counts };
                isWell &= item.Idempotency.IsValid;
                break;
            case StreamPart.Produced:
                isWell = StreamId.TryRead(ref reader, out StreamId entry);
                item = item with { Id = entry };
                break;
            case StreamPart.Pending:
                item = item with { Consumer = ReadText(ref reader), TimeMs = reader.Varint(), Count = reader.SignedVarint() };
                break;
            default:
                break;
        }

        return isWell && !reader.Failed && reader.IsAtEnd && item.Consumer.Length <= MaxNameBytes;
    }

    private static ReadOnlySpan<byte> ReadText(scoped ref ByteReader reader) => reader.Bytes(BinaryPrimitives.ReverseEndianness(reader.UInt16()));

    private static void WriteText(ref ByteWriter writer, ReadOnlySpan<byte> text)
    {
        writer.UInt16(BinaryPrimitives.ReverseEndianness((ushort)text.Length));
        writer.Bytes(text);
    }
}
