using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// The fields of a request that most requests do not have: each a type (u8), a length (u16) and so many bytes, at most one of a type.
/// <code>
/// 1 expiry: kind u8, milliseconds i64
/// 2 session: id u64, sequence u64, lowest open u64
/// 3 token: fingerprint u64, 1 to 255 bytes
/// 4 session of a forwarding node, whose writes are taken in order: as 2
/// 5 cut: high u64, low u64
/// 6 messages, which are the last bytes of the value: length u32
/// 7 the writer of a standby: u32
/// 128 how stale a read may be: milliseconds u32
/// 129 what a page tells of collections: whether all elements u8, the element to go on at i64, its key's revision u64
///     (without elements, 1 in place of the revision means that the client knows JSON documents)
/// 130 the follower that forwards a read (<see cref="ReadWitness"/>): replica u64, term u64
/// 131 the limit for the reply to a write: bytes u32
/// 132 the forwarded write that this one follows: sequence u64
/// 133 the time of a write or listing: ms since the Unix epoch u64
/// 134 the version of the partition's slots: u32
/// </code>
/// A field of an unknown type is skipped when the type is 128 or above. Below, it could change what the request means: the request is
/// then one for an operation that this version does not know.
/// </summary>
internal static class RequestExtension
{
    public const int FieldHeaderBytes = 3;

    /// <summary>A version that skips it confirms the read with a round of heartbeats.</summary>
    public const byte WitnessType = 130;

    private const byte FirstSkippableType = 128;
    private const byte ExpiryType = 1;
    private const int ExpiryBytes = 9;
    private const byte SessionType = 2;
    private const int SessionBytes = 24;
    private const byte TokenType = 3;
    private const byte ForwarderType = 4;
    private const byte CutType = 5;
    private const byte MessagesType = 6;
    private const byte WriterType = 7;

    /// <summary>A version that skips it has the leader answer, which is never staler.</summary>
    private const byte StalenessType = 128;

    /// <summary>Versions that skip it have no collections.</summary>
    private const byte CollectionsType = 129;
    private const int CollectionsBytes = 17;

    /// <summary>Versions that skip it send no reply above one frame, which every node accepts.</summary>
    private const byte ReplyLimitType = 131;

    /// <summary>Versions that skip it go by the session's numbers alone.</summary>
    private const byte FollowsType = 132;

    /// <summary>Versions that skip it log the write at once. Its checks still hold.</summary>
    private const byte TimeType = 133;

    /// <summary>Versions that skip it never move slots.</summary>
    private const byte SlotVersionType = 134;

    /// <summary>Commands don't check results that are always short, so a limit must leave room for those.</summary>
    private const int MinReplyLimit = 64 << 10;

    /// <summary>The bytes that a session takes.</summary>
    public const int SessionFieldBytes = FieldHeaderBytes + SessionBytes;

    /// <summary>The bytes that <see cref="Request.Follows"/> takes.</summary>
    public const int FollowsFieldBytes = FieldHeaderBytes + sizeof(ulong);

    /// <summary>The most bytes of fields, so that a node that forwards the request can add its session.</summary>
    public const int MaxBytes = ushort.MaxValue - SessionFieldBytes;

    public static int SizeOf(in Request request) =>
        (request.Expiry.Kind == ExpiryKind.Never ? 0 : FieldHeaderBytes + ExpiryBytes)
        + (request.Session.IsNone ? 0 : FieldHeaderBytes + SessionBytes)
        + (request.Token.IsEmpty ? 0 : FieldHeaderBytes + sizeof(ulong) + request.Token.Length)
        + (request.Cut.IsNone ? 0 : FieldHeaderBytes + TransactionId.Size)
        + (request.Messages.IsEmpty ? 0 : FieldHeaderBytes + sizeof(uint))
        + (request.MaxStalenessMs is null ? 0 : FieldHeaderBytes + sizeof(uint))
        + (request.Collections is null ? 0 : FieldHeaderBytes + CollectionsBytes)
        + (request.ReplyLimit == 0 ? 0 : FieldHeaderBytes + sizeof(uint))
        + (request.TimeMs == 0 ? 0 : FieldHeaderBytes + sizeof(ulong))
        + (request.SlotVersion is null ? 0 : FieldHeaderBytes + sizeof(uint))
        + (request.Writer == 0 ? 0 : FieldHeaderBytes + sizeof(uint))
        + (request.Follows is null ? 0 : FollowsFieldBytes);

    /// <summary>Writes the fields into a span of exactly <see cref="SizeOf"/> bytes.</summary>
    public static void Write(in Request request, Span<byte> output)
    {
        if (output.IsEmpty)
        {
            return;
        }

        if (request.Expiry.Kind != ExpiryKind.Never)
        {
            Span<byte> field = Field(ref output, ExpiryType, ExpiryBytes);
            field[0] = (byte)request.Expiry.Kind;
            BinaryPrimitives.WriteInt64LittleEndian(field[1..], request.Expiry.Milliseconds);
        }

        if (!request.Session.IsNone)
        {
            WriteSession(ref output, request.IsInOrder ? ForwarderType : SessionType, request.Session);
        }

        if (!request.Token.IsEmpty)
        {
            Span<byte> field = Field(ref output, TokenType, sizeof(ulong) + request.Token.Length);
            BinaryPrimitives.WriteUInt64LittleEndian(field, request.Fingerprint);
            request.Token.CopyTo(field[sizeof(ulong)..]);
        }

        if (!request.Cut.IsNone)
        {
            request.Cut.Write(Field(ref output, CutType, TransactionId.Size));
        }

        if (!request.Messages.IsEmpty)
        {
            BinaryPrimitives.WriteInt32LittleEndian(Field(ref output, MessagesType, sizeof(uint)), request.Messages.Length);
        }

        if (request.MaxStalenessMs is { } staleness)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(Field(ref output, StalenessType, sizeof(uint)), staleness);
        }

        if (request.Collections is { } collections)
        {
            Span<byte> field = Field(ref output, CollectionsType, CollectionsBytes);
            field[0] = (byte)(!collections.WithElements ? 0
                : collections.WithStringParts ? 5 : collections.WithSpaces ? 3 : collections.KnowsDocuments ? 4 : 2);
            BinaryPrimitives.WriteInt64LittleEndian(field[1..], collections.From);
            BinaryPrimitives.WriteUInt64LittleEndian(
                field[9..], collections is { WithElements: false, KnowsDocuments: true } ? 1 : collections.Of.Value);
        }

        if (request.ReplyLimit != 0)
        {
            BinaryPrimitives.WriteInt32LittleEndian(Field(ref output, ReplyLimitType, sizeof(uint)), request.ReplyLimit);
        }

        if (request.TimeMs != 0)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(Field(ref output, TimeType, sizeof(ulong)), request.TimeMs);
        }

        if (request.SlotVersion is { } version)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(Field(ref output, SlotVersionType, sizeof(uint)), version);
        }

        if (request.Writer != 0)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(Field(ref output, WriterType, sizeof(uint)), request.Writer);
        }

        if (request.Follows is { } follows)
        {
            WriteFollows(follows, output);
        }
    }

    /// <summary>Writes <see cref="Request.Follows"/> into a span of <see cref="FollowsFieldBytes"/>.</summary>
    public static void WriteFollows(ulong sequence, Span<byte> output) =>
        BinaryPrimitives.WriteUInt64LittleEndian(Field(ref output, FollowsType, sizeof(ulong)), sequence);

    /// <summary>Writes the session of a forwarding node into a span of <see cref="SessionFieldBytes"/>.</summary>
    public static void WriteForwarder(in SessionNumber session, Span<byte> output) => WriteSession(ref output, ForwarderType, session);

    public static bool TryRead(ReadOnlySpan<byte> input, ref Request request)
    {
        while (!input.IsEmpty)
        {
            if (input.Length < FieldHeaderBytes)
            {
                return false;
            }

            int length = BinaryPrimitives.ReadUInt16LittleEndian(input[1..]);
            if (input.Length - FieldHeaderBytes < length || !TryReadField(input[0], input.Slice(FieldHeaderBytes, length), ref request))
            {
                return false;
            }

            input = input[(FieldHeaderBytes + length)..];
        }

        return true;
    }

    private static void WriteSession(ref Span<byte> output, byte type, in SessionNumber session)
    {
        Span<byte> field = Field(ref output, type, SessionBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(field, session.Session);
        BinaryPrimitives.WriteUInt64LittleEndian(field[8..], session.Sequence);
        BinaryPrimitives.WriteUInt64LittleEndian(field[16..], session.LowestOpen);
    }

    /// <summary>Writes the head of a field, and returns the span for its content.</summary>
    public static Span<byte> Field(ref Span<byte> output, byte type, int length)
    {
        output[0] = type;
        BinaryPrimitives.WriteUInt16LittleEndian(output[1..], (ushort)length);
        Span<byte> field = output.Slice(FieldHeaderBytes, length);
        output = output[(FieldHeaderBytes + length)..];
        return field;
    }

    private static bool TryReadField(byte type, ReadOnlySpan<byte> field, ref Request request)
    {
        switch (type)
        {
            case ExpiryType:
                return TryReadExpiry(field, ref request);
            case ForwarderType:
                request.IsInOrder = true;
                return TryReadSession(field, ref request);
            case SessionType:
                return TryReadSession(field, ref request);
            case TokenType:
                return TryReadToken(field, ref request);
            case CutType:
                request.Cut = field.Length == TransactionId.Size ? TransactionId.Read(field) : default;
                return !request.Cut.IsNone;
            case MessagesType:
                return TryReadMessages(field, ref request);
            case StalenessType:
                return TryReadStaleness(field, ref request);
            case CollectionsType:
                return TryReadCollections(field, ref request);
            case ReplyLimitType:
                return TryReadReplyLimit(field, ref request);
            case FollowsType:
                request.Follows = field.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(field) : null;
                return request.Follows is not null;
            case TimeType:
                request.TimeMs = field.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(field) : 0;
                return request.TimeMs != 0;
            case WriterType:
                request.Writer = field.Length == sizeof(uint) ? BinaryPrimitives.ReadUInt32LittleEndian(field) : 0;
                return request.Writer != 0;
            case SlotVersionType:
                request.SlotVersion = field.Length == sizeof(uint) ? BinaryPrimitives.ReadUInt32LittleEndian(field) : null;
                return request.SlotVersion is not null;
            default:
                request.Operation = type < FirstSkippableType ? default : request.Operation;
                return true;
        }
    }

    private static bool TryReadExpiry(ReadOnlySpan<byte> field, ref Request request)
    {
        if (field.Length != ExpiryBytes || request.Expiry.Kind != ExpiryKind.Never)
        {
            return false;
        }

        request.Expiry = new Expiry((ExpiryKind)field[0], BinaryPrimitives.ReadInt64LittleEndian(field[1..]));
        return request.Expiry is { Kind: ExpiryKind.After or ExpiryKind.At or ExpiryKind.Keep, Milliseconds: >= 0 };
    }

    private static bool TryReadSession(ReadOnlySpan<byte> field, ref Request request)
    {
        if (field.Length != SessionBytes || !request.Session.IsNone || !request.Token.IsEmpty)
        {
            return false;
        }

        request.Session = new SessionNumber(
            BinaryPrimitives.ReadUInt64LittleEndian(field),
            BinaryPrimitives.ReadUInt64LittleEndian(field[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(field[16..]));
        return request.Session.IsValid;
    }

    private static bool TryReadToken(ReadOnlySpan<byte> field, ref Request request)
    {
        int length = field.Length - sizeof(ulong);
        if (length is < 1 or > Limits.MaxTokenBytes || !request.Token.IsEmpty || !request.Session.IsNone)
        {
            return false;
        }

        request.Fingerprint = BinaryPrimitives.ReadUInt64LittleEndian(field);
        request.Token = field[sizeof(ulong)..];
        return true;
    }

    private static bool TryReadMessages(ReadOnlySpan<byte> field, ref Request request)
    {
        int length = field.Length == sizeof(uint) ? BinaryPrimitives.ReadInt32LittleEndian(field) : 0;
        if (length <= 0 || length > request.Value.Length || !request.Messages.IsEmpty)
        {
            return false;
        }

        request.Messages = request.Value[^length..];
        request.Value = request.Value[..^length];
        return true;
    }

    private static bool TryReadStaleness(ReadOnlySpan<byte> field, ref Request request)
    {
        if (field.Length != sizeof(uint) || request.MaxStalenessMs is not null)
        {
            return false;
        }

        request.MaxStalenessMs = BinaryPrimitives.ReadUInt32LittleEndian(field);
        return true;
    }

    private static bool TryReadReplyLimit(ReadOnlySpan<byte> field, ref Request request)
    {
        if (field.Length != sizeof(uint) || request.ReplyLimit != 0)
        {
            return false;
        }

        request.ReplyLimit = BinaryPrimitives.ReadInt32LittleEndian(field);
        return request.ReplyLimit is >= MinReplyLimit and <= Limits.MaxReplyBytes;
    }

    private static bool TryReadCollections(ReadOnlySpan<byte> field, ref Request request)
    {
        if (field.Length != CollectionsBytes || request.Collections is not null)
        {
            return false;
        }

        long from = BinaryPrimitives.ReadInt64LittleEndian(field[1..]);
        request.Collections = new CollectionsAsked(field[0] != 0, from, new Revision(BinaryPrimitives.ReadUInt64LittleEndian(field[9..])))
        {
            WithSpaces = field[0] is 3 or 5,
            WithStringParts = field[0] == 5,
            KnowsDocuments = field[0] >= 3 || (field[0] == 0 && field[9] == 1),
        };
        return from >= 0;
    }
}
