using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The keys of the records in a <see cref="SessionTable"/>. A session's results follow it in key order, by their numbers, and a block
/// comes before the results that it has no room for.
/// <code>
/// session  1 u8, id u64 big-endian
/// block    1 u8, id u64 big-endian, first number u64 big-endian
/// result   1 u8, id u64 big-endian, first number of its block u64 big-endian, place in the block u8
/// release  1 u8, id u64 big-endian, nine bytes of 255
/// token    2 u8, token
/// transaction  3 u8, id u64 u64 big-endian
/// absence mark  4 u8, hash of the absent key u64 big-endian
/// piece    5 u8, number of the command u32 big-endian, offset u32 big-endian
/// value limit  6 u8
/// pending flush  7 u8
/// index definitions  8 u8
/// slots    9 u8
/// parcel   10 u8
/// site     11 u8
/// </code>
/// </summary>
internal static class SessionKey
{
    public const int SessionSize = 1 + sizeof(ulong);
    public const int BlockSize = SessionSize + sizeof(ulong);
    public const int ResultSize = BlockSize + 1;
    public const int MaxTokenSize = 1 + CommandOrigin.MaxTokenBytes;

    private const byte SessionMark = 1;
    private const byte TokenMark = 2;
    private const byte TransactionMark = 3;
    private const byte AbsenceMark = 4;
    private const byte PieceMark = 5;
    private const byte ValueLimitMark = 6;
    private const byte FlushMark = 7;
    private const byte IndexesMark = 8;
    private const byte SlotsMark = 9;
    private const byte ParcelMark = 10;
    private const byte SiteMark = 11;

    public const int AbsenceSize = 1 + sizeof(ulong);
    public const int TransactionSize = 1 + TransactionId.Size;
    public const int PieceSize = 1 + sizeof(uint) + sizeof(int);

    /// <summary>What the keys of all pieces start with.</summary>
    public static ReadOnlySpan<byte> PiecePrefix => [PieceMark];

    /// <summary>The key of the limit for values, once that was raised.</summary>
    public static ReadOnlySpan<byte> ValueLimit => [ValueLimitMark];

    /// <summary>The key of the <see cref="FlushPosition"/>, while a flush is pending.</summary>
    public static ReadOnlySpan<byte> Flush => [FlushMark];

    /// <summary>The key of the <see cref="StoredCatalog"/>. An empty catalog may have no record.</summary>
    public static ReadOnlySpan<byte> Indexes => [IndexesMark];

    /// <summary>The key of the <see cref="SlotOwnership"/>, from the first hand-over on.</summary>
    public static ReadOnlySpan<byte> Slots => [SlotsMark];

    /// <summary>The key of a source's parcel, until it is dropped.</summary>
    public static ReadOnlySpan<byte> Parcel => [ParcelMark];

    /// <summary>The key of the <see cref="StoredSite"/>, once the cluster has been a standby.</summary>
    public static ReadOnlySpan<byte> Site => [SiteMark];

    /// <summary>Writes the key of a result of its own, which begins with its block's and that with its session's.</summary>
    public static void WriteResult(Span<byte> key, ulong id, ulong sequence)
    {
        WriteSession(key, id);
        BinaryPrimitives.WriteUInt64BigEndian(key[SessionSize..], ResultBlock.FirstOf(sequence));
        key[BlockSize] = ResultBlock.PlaceOf(sequence);
    }

    /// <summary>Writes the key of a session's last release. It is as long as a result's, and sorts after all of them.</summary>
    public static void WriteRelease(Span<byte> key, ulong id)
    {
        WriteSession(key, id);
        key[SessionSize..ResultSize].Fill(byte.MaxValue);
    }

    public static void WriteSession(Span<byte> key, ulong id)
    {
        key[0] = SessionMark;
        BinaryPrimitives.WriteUInt64BigEndian(key[1..], id);
    }

    /// <summary>Writes a token's key; returns its bytes.</summary>
    public static int WriteToken(Span<byte> key, ReadOnlySpan<byte> token)
    {
        key[0] = TokenMark;
        token.CopyTo(key[1..]);
        return 1 + token.Length;
    }

    /// <summary>Writes a transaction's key.</summary>
    public static void WriteTransaction(Span<byte> key, TransactionId id)
    {
        key[0] = TransactionMark;
        BinaryPrimitives.WriteUInt64BigEndian(key[1..], id.High);
        BinaryPrimitives.WriteUInt64BigEndian(key[(1 + sizeof(ulong))..], id.Low);
    }

    /// <summary>Writes the key of an absent key's mark.</summary>
    public static void WriteAbsence(Span<byte> key, ulong hash)
    {
        key[0] = AbsenceMark;
        BinaryPrimitives.WriteUInt64BigEndian(key[1..], hash);
    }

    /// <summary>Writes the key of a piece of a command.</summary>
    public static void WritePiece(Span<byte> key, uint number, int offset)
    {
        key[0] = PieceMark;
        BinaryPrimitives.WriteUInt32BigEndian(key[1..], number);
        BinaryPrimitives.WriteInt32BigEndian(key[(1 + sizeof(uint))..], offset);
    }

    public static bool IsPiece(ReadOnlySpan<byte> key) => key.Length == PieceSize && key[0] == PieceMark;

    public static bool IsAbsence(ReadOnlySpan<byte> key) => key.Length == AbsenceSize && key[0] == AbsenceMark;

    /// <summary>Whose key it is, of a transaction.</summary>
    public static TransactionId TransactionOf(ReadOnlySpan<byte> key) => new(
        BinaryPrimitives.ReadUInt64BigEndian(key[1..]), BinaryPrimitives.ReadUInt64BigEndian(key[(1 + sizeof(ulong))..]));

    public static bool IsTransaction(ReadOnlySpan<byte> key) => key.Length == TransactionSize && key[0] == TransactionMark;

    public static bool IsSession(ReadOnlySpan<byte> key) => key.Length == SessionSize && key[0] == SessionMark && IdOf(key) != 0;

    public static bool IsBlock(ReadOnlySpan<byte> key) =>
        key.Length == BlockSize && key[0] == SessionMark && ResultBlock.PlaceOf(FirstOf(key)) == 0;

    public static bool IsResult(ReadOnlySpan<byte> key) =>
        key.Length == ResultSize && IsBlock(key[..BlockSize]) && key[BlockSize] < ResultBlock.Numbers;

    public static bool IsRelease(ReadOnlySpan<byte> key) =>
        key.Length == ResultSize && key[0] == SessionMark && !key[SessionSize..].ContainsAnyExcept(byte.MaxValue);

    public static bool IsToken(ReadOnlySpan<byte> key) => key.Length is > 1 and <= MaxTokenSize && key[0] == TokenMark;

    /// <summary>Whether a well-formed key is of a session or what it keeps; then <see cref="IdOf"/> gives its id.</summary>
    public static bool IsOfSession(ReadOnlySpan<byte> key) => key[0] == SessionMark;

    public static ulong IdOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt64BigEndian(key[1..]);

    /// <summary>The highest number that a block or result may be of.</summary>
    public static ulong LastNumberOf(ReadOnlySpan<byte> key) =>
        key.Length == BlockSize ? ResultBlock.LastOf(FirstOf(key)) : FirstOf(key) | key[BlockSize];

    /// <summary>The first number of the block that a block or result belongs to.</summary>
    public static ulong FirstOf(ReadOnlySpan<byte> key) => BinaryPrimitives.ReadUInt64BigEndian(key[SessionSize..]);
}
