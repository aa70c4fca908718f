using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The first byte of an item of a space. Snapshots and backups contain items, so their layouts never change. Numbers are big-endian.
/// </summary>
internal enum SpacePart : byte
{
    /// <summary>A <see cref="SpaceHead"/>, or a <see cref="SpaceNote"/>.</summary>
    Head = 0,

    /// <summary>A <see cref="StoredLease"/>.</summary>
    Lease = 1,

    /// <summary>A lease's deadline and ID. Derived from the leases.</summary>
    Due = 2,

    /// <summary>A lease's ID and an escaped key. Derived from the versions.</summary>
    Leased = 3,

    /// <summary>An escaped key and the <see cref="SpaceEntry"/> of its current version. Derived from the versions.</summary>
    Key = 4,

    /// <summary>
    /// An escaped key, the ID of a version, and the <see cref="SpaceEntry"/> that it replaced. Derived from the versions.
    /// </summary>
    Past = 5,

    /// <summary>A <see cref="SpaceVersion"/>. These come last, so a write appends.</summary>
    Version = 6,
}

/// <summary>A revision, and the place of a change in it.</summary>
internal readonly record struct VersionId(long Revision, int Index = 0)
{
    public const int Size = sizeof(long) + sizeof(int);

    /// <summary>Far above any real revision, and far below an overflow.</summary>
    public const long MaxRevision = 1L << 62;

    public const int MaxIndex = 1 << 30;

    public bool IsValid => Revision is >= 0 and <= MaxRevision && Index is >= 0 and <= MaxIndex;

    public VersionId Next => new(Revision, Index + 1);

    public static VersionId Read(ReadOnlySpan<byte> source) =>
        new(SpaceItems.Number(source, 0), BinaryPrimitives.ReadInt32BigEndian(source[sizeof(long)..]));

    public bool IsBefore(VersionId other) => Revision < other.Revision || (Revision == other.Revision && Index < other.Index);
}

/// <summary>The counters of a space.</summary>
/// <param name="MinRevision">The space's revision, unless it has a later version. Writes therefore leave the head alone.</param>
/// <param name="Compacted">The lowest readable revision. It starts at -1, because etcd accepts one compaction at zero.</param>
/// <param name="Restores">How often the space was restored or imported.</param>
/// <param name="Swept">The next version for the sweep to visit.</param>
internal readonly record struct SpaceHead(long MinRevision, long Compacted, long Restores, VersionId Swept)
{
    public const int Size = 1 + (3 * sizeof(long)) + VersionId.Size;

    public bool IsValid =>
        MinRevision is > 0 and <= VersionId.MaxRevision && Compacted is >= -1 and <= VersionId.MaxRevision && Swept.IsValid;

    /// <summary>The head of an absent space, given the <see cref="RecordStore.SpaceFloor"/>.</summary>
    public static SpaceHead Initial(long floor) => new(Math.Max(floor, 1), Compacted: floor > 0 ? floor : -1, Restores: 0, Swept: default);

    public static SpaceHead Read(ReadOnlySpan<byte> item) =>
        new(SpaceItems.Number(item, 1), SpaceItems.Number(item, 9), SpaceItems.Number(item, 17), VersionId.Read(item[25..]));

    public ReadOnlySpan<byte> Write(Span<byte> buffer) =>
        new SpaceItemWriter(buffer, SpacePart.Head).Add(MinRevision).Add(Compacted).Add(Restores).Add(Swept).Written;
}

/// <summary>A lease, with its TTL and its deadline by the <see cref="LeaseClock"/>.</summary>
internal readonly record struct StoredLease(long Id, long Seconds, long DeadlineMs)
{
    public const int Size = 1 + (3 * sizeof(long));

    public bool IsValid => Id != 0 && Seconds is > 0 and <= SpaceLimits.MaxLeaseSeconds && DeadlineMs > 0;

    public static StoredLease Read(ReadOnlySpan<byte> item) =>
        new(SpaceItems.Number(item, 1), SpaceItems.Number(item, 9), SpaceItems.Number(item, 17));

    /// <summary>The same lease with its whole TTL ahead.</summary>
    public StoredLease RenewedAt(long nowMs) => this with { DeadlineMs = nowMs + (Seconds * 1000) };

    public ReadOnlySpan<byte> Write(Span<byte> buffer) =>
        new SpaceItemWriter(buffer, SpacePart.Lease).Add(Id).Add(Seconds).Add(DeadlineMs).Written;

    public ReadOnlySpan<byte> WriteDue(Span<byte> buffer) => new SpaceItemWriter(buffer, SpacePart.Due).Add(DeadlineMs).Add(Id).Written;
}

/// <summary>A put or a deletion. Only versions hold values, and they are also the events that watches read.</summary>
internal readonly ref struct SpaceVersion
{
    public const int NameSize = 1 + VersionId.Size;

    /// <summary>The bytes before the key.</summary>
    public const int HeadSize = NameSize + (5 * sizeof(long));

    public VersionId Id { get; init; }

    public long CreateRevision { get; init; }

    /// <summary>The number of puts since the key was created; zero for a deletion.</summary>
    public long Puts { get; init; }

    public long Lease { get; init; }

    /// <summary>The group time of the write, for automatic compaction.</summary>
    public long TimeMs { get; init; }

    public ReadOnlySpan<byte> Key { get; init; }

    public ReadOnlySpan<byte> Value { get; init; }

    public bool IsDeletion => Puts == 0;

    public int Size => HeadSize + Key.Length + Value.Length;

    public bool IsValid => Id.IsValid && Puts is >= 0 and <= VersionId.MaxRevision && TimeMs is >= 0 and <= VersionId.MaxRevision
        && Value.Length <= SpaceLimits.MaxValueBytes;

    /// <summary>Reads an item for which <see cref="HasLayout"/> holds.</summary>
    public static SpaceVersion Read(ReadOnlySpan<byte> item) => new()
    {
        Id = VersionId.Read(item[1..]),
        CreateRevision = SpaceItems.Number(item, NameSize),
        Puts = PutsOf(item),
        Lease = SpaceItems.Number(item, NameSize + 16),
        TimeMs = SpaceItems.Number(item, NameSize + 24),
        Key = item.Slice(HeadSize, (int)KeyLengthOf(item)),
        Value = item[(HeadSize + (int)KeyLengthOf(item))..],
    };

    public static long PutsOf(ReadOnlySpan<byte> item) => SpaceItems.Number(item, NameSize + 8);

    public static bool HasLayout(ReadOnlySpan<byte> item) =>
        item.Length > HeadSize && KeyLengthOf(item) is > 0 and <= SpaceLimits.MaxKeyBytes && KeyLengthOf(item) <= item.Length - HeadSize;

    public ReadOnlySpan<byte> Write(Span<byte> buffer) => new SpaceItemWriter(buffer, SpacePart.Version)
        .Add(Id).Add(CreateRevision).Add(Puts).Add(Lease).Add(TimeMs).Add(Key.Length).Add(Key).Add(Value).Written;

    private static long KeyLengthOf(ReadOnlySpan<byte> item) => SpaceItems.Number(item, HeadSize - sizeof(long));
}

/// <summary>
/// A <see cref="SpacePart.Key"/> or <see cref="SpacePart.Past"/> item, which ends with all fields of a version but its value. It points
/// into the tree, and is valid until the next change.
/// </summary>
internal readonly unsafe struct SpaceEntry
{
    /// <summary>The bytes of the fields.</summary>
    public const int Size = VersionId.Size + (3 * sizeof(long));

    private readonly byte* _item;
    private readonly int _length;

    public SpaceEntry(ReadOnlySpan<byte> item)
    {
        _item = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(item));
        _length = item.Length;
    }

    public ReadOnlySpan<byte> EscapedKey =>
        new(_item + 1, _length - 1 - Size - ((SpacePart)_item[0] == SpacePart.Past ? VersionId.Size : 0));

    public ReadOnlySpan<byte> Fields => new(_item + _length - Size, Size);

    public VersionId Id => VersionId.Read(Fields);

    public long ModRevision => SpaceItems.Number(Fields, 0);

    /// <summary>Of a <see cref="SpacePart.Past"/> item: the revision that replaced or deleted the version.</summary>
    public long EndRevision => SpaceItems.Number(new ReadOnlySpan<byte>(_item, _length), _length - Size - VersionId.Size);

    public long CreateRevision => SpaceItems.Number(Fields, VersionId.Size);

    public long Puts => SpaceItems.Number(Fields, VersionId.Size + 8);

    public long Lease => SpaceItems.Number(Fields, VersionId.Size + 16);
}

/// <summary>Builds an item of a space, or the beginning of one, in a buffer that is large enough.</summary>
internal readonly ref struct SpaceItemWriter
{
    private readonly Span<byte> _buffer;
    private readonly int _length;

    public SpaceItemWriter(Span<byte> buffer, SpacePart part)
        : this(buffer, 1) => buffer[0] = (byte)part;

    private SpaceItemWriter(Span<byte> buffer, int length)
    {
        _buffer = buffer;
        _length = length;
    }

    public ReadOnlySpan<byte> Written => _buffer[.._length];

    public SpaceItemWriter Add(long number)
    {
        BinaryPrimitives.WriteInt64BigEndian(_buffer[_length..], number);
        return new(_buffer, _length + sizeof(long));
    }

    public SpaceItemWriter Add(VersionId id)
    {
        BinaryPrimitives.WriteInt64BigEndian(_buffer[_length..], id.Revision);
        BinaryPrimitives.WriteInt32BigEndian(_buffer[(_length + sizeof(long))..], id.Index);
        return new(_buffer, _length + VersionId.Size);
    }

    public SpaceItemWriter Add(scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_buffer[_length..]);
        return new(_buffer, _length + bytes.Length);
    }

    /// <summary>Adds a key with 00 as 00 FF, and 00 00 at the end. Keys keep their order, and none is a prefix of another.</summary>
    public SpaceItemWriter AddEscaped(scoped ReadOnlySpan<byte> key)
    {
        SpaceItemWriter writer = this;
        for (int zero = key.IndexOf((byte)0); zero >= 0; zero = key.IndexOf((byte)0))
        {
            writer = writer.Add(key[..(zero + 1)]).Add([0xFF]);
            key = key[(zero + 1)..];
        }

        return writer.Add(key).Add([0, 0]);
    }
}

/// <summary>What all items of a space have in common.</summary>
internal static class SpaceItems
{
    public static long Number(ReadOnlySpan<byte> item, int at) => BinaryPrimitives.ReadInt64BigEndian(item[at..]);

    /// <summary>The most bytes of a derived item with a key of some length.</summary>
    public static int MaxSizeFor(int keyLength) => 1 + (2 * keyLength) + 2 + VersionId.Size + SpaceEntry.Size;

    /// <summary>Whether an item follows from others, and so stays out of an <see cref="EditLog"/>.</summary>
    public static bool IsDerived(ReadOnlySpan<byte> item) => (SpacePart)item[0] is > SpacePart.Lease and < SpacePart.Version;

    /// <summary>How many bytes of an item are its name in an <see cref="EditLog"/>.</summary>
    public static int NameSizeOf(ReadOnlySpan<byte> item) => (SpacePart)item[0] switch
    {
        SpacePart.Head when SpaceNotes.IsNote(item) => SpaceNotes.NameSize,
        SpacePart.Lease => 1 + sizeof(long),
        SpacePart.Version => SpaceVersion.NameSize,
        _ => 1,
    };

    /// <summary>Whether bytes have the layout of an item.</summary>
    public static bool HasLayout(ReadOnlySpan<byte> item) => !item.IsEmpty && (SpacePart)item[0] switch
    {
        SpacePart.Head => SpaceNotes.IsNote(item) ? SpaceNotes.HasLayout(item) : item.Length == SpaceHead.Size,
        SpacePart.Lease => item.Length == StoredLease.Size,
        SpacePart.Due => item.Length == 1 + (2 * sizeof(long)),
        SpacePart.Leased => item.Length > 1 + sizeof(long) + 2,
        SpacePart.Key => item.Length > 1 + 2 + SpaceEntry.Size,
        SpacePart.Past => item.Length > 1 + 2 + VersionId.Size + SpaceEntry.Size,
        SpacePart.Version => SpaceVersion.HasLayout(item),
        _ => false,
    };

    /// <summary>Reverses <see cref="SpaceItemWriter.AddEscaped"/>.</summary>
    public static ReadOnlySpan<byte> Unescape(scoped ReadOnlySpan<byte> escaped, Span<byte> buffer)
    {
        int length = 0;
        escaped = escaped[..^2];
        for (int zero = escaped.IndexOf((byte)0); zero >= 0; zero = escaped.IndexOf((byte)0))
        {
            escaped[..(zero + 1)].CopyTo(buffer[length..]);
            length += zero + 1;
            escaped = escaped[(zero + 2)..];
        }

        escaped.CopyTo(buffer[length..]);
        return buffer[..(length + escaped.Length)];
    }
}
