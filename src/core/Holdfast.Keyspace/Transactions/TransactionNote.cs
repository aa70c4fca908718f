using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>What a partition has on record of a transaction. Stored in snapshots: numbers are never changed or reused.</summary>
public enum TransactionNoteKind : byte
{
    /// <summary>It is prepared here: the note has its operations, and their names are locked.</summary>
    Intent = 1,

    /// <summary>It was committed here, at its home, and the participants may not all have carried it out yet.</summary>
    Committed = 2,

    /// <summary>It is over here: what still comes of it does nothing.</summary>
    Over = 3,
}

/// <summary>
/// What a partition has on record of a transaction, read in place (little-endian):
/// <code>
/// 0 u8 kind   1 u64 group time when it was prepared   9 the body of the entry that prepared or decided it; of one that is over, nothing
/// </code>
/// The highest bit of the time marks a transaction that acts at <see cref="KeyspaceClock.ReplayMs"/>.
/// </summary>
public readonly ref struct TransactionNote
{
    internal const ulong ReplayBit = 1UL << 63;

    internal const int HeadSize = 1 + sizeof(ulong);

    /// <summary>What it says.</summary>
    public TransactionNoteKind Kind { get; private init; }

    /// <summary>Group time when it was prepared or decided.</summary>
    public ulong TimeMs => StoredMs & ~ReplayBit;

    /// <summary>The time that its operations see.</summary>
    internal ulong ActingMs => StoredMs == TimeMs ? TimeMs : KeyspaceClock.ReplayMs;

    private ulong StoredMs { get; init; }

    /// <summary>The entry's body; of a transaction that is over, none.</summary>
    public TransactionBody Body { get; private init; }

    internal static void Write(Span<byte> value, TransactionNoteKind kind, ulong timeMs, ReadOnlySpan<byte> body)
    {
        value[0] = (byte)kind;
        BinaryPrimitives.WriteUInt64LittleEndian(value[1..], timeMs);
        body.CopyTo(value[HeadSize..]);
    }

    internal static TransactionNoteKind KindOf(Record record) => (TransactionNoteKind)record.Value[0];

    internal static bool TryRead(Record record, out TransactionNote note)
    {
        note = default;
        ReadOnlySpan<byte> value = record.Value;
        if (value.Length < HeadSize)
        {
            return false;
        }

        var kind = (TransactionNoteKind)value[0];
        TransactionBody body = default;
        bool isWhole = kind == TransactionNoteKind.Over
            ? value.Length == HeadSize
            : kind is TransactionNoteKind.Intent or TransactionNoteKind.Committed && TransactionBody.TryRead(value[HeadSize..], out body);
        note = new TransactionNote { Kind = kind, StoredMs = BinaryPrimitives.ReadUInt64LittleEndian(value[1..]), Body = body };
        return isWhole;
    }
}
