using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// One request in the native protocol, read in place. The format (version 1, little-endian):
/// <code>
///  0 u32 length of what follows    4 u8 version   5 u8 operation   6 u16 flags   8 u64 id
/// 16 u32 timeout in ms (0: 5 s)   20 u32 partition   24 u64 revision   32 i64 argument
/// 40 u16 key length   42 u16 extension length   44 u32 value length   48 extension, key, value
/// </code>
/// The extension is a sequence of fields (<see cref="RequestExtension"/>), so that a plain request pays nothing for them.
/// </summary>
public ref struct Request
{
    /// <summary>The bytes before the extension.</summary>
    public const int HeaderBytes = 48;

    private const byte FormatVersion = 1;
    private const int BindingShift = 30;

    /// <summary>What is asked.</summary>
    public Operation Operation;

    /// <summary>How it is to be done.</summary>
    public RequestFlags Flags;

    /// <summary>The sender's number for the request, which the reply repeats.</summary>
    public ulong Id;

    /// <summary>The milliseconds after which the sender wants an answer in any case; zero is <see cref="Limits.DefaultTimeoutMs"/>.</summary>
    public uint TimeoutMs;

    /// <summary>The partition, for operations without a key.</summary>
    public PartitionId Partition;

    /// <summary>For an operation with a key: whether it is tied to <see cref="Partition"/>. The two highest bits of that field.</summary>
    public Binding Binding;

    /// <summary>
    /// For an operation on all keys of a partition: the partition's <see cref="SlotLayout.VersionOf"/> in the sender's layout. If the
    /// partition has another, the request fails with <see cref="FaultCode.Moved"/>. Null if the sender doesn't know that slots can move,
    /// which only a partition of version zero accepts.
    /// </summary>
    public uint? SlotVersion;

    /// <summary>The revision of a condition, the bound of a <see cref="Operation.Clear"/> (zero: now), or how much a listing shows of each value (zero: all).</summary>
    public Revision Revision;

    /// <summary>The increment, the limit of a listing or clear (zero: none), or the cursor of a scan, whose count is in <see cref="Revision"/>.</summary>
    public long Argument;

    /// <summary>The key; for a listing and a clear the start of the range (empty: from the first).</summary>
    public ReadOnlySpan<byte> Key;

    /// <summary>The value; for a listing and a clear the exclusive end of the range (empty: to the last).</summary>
    public ReadOnlySpan<byte> Value;

    /// <summary>
    /// Of a batch: <see cref="Operation.Publish"/> requests that its leader publishes if the batch commits. They are not logged. A
    /// successful reply ends with one more item for each, whose number is its receivers, or zero if the reply is a stored result.
    /// </summary>
    public ReadOnlySpan<byte> Messages;

    /// <summary>When the key is to expire.</summary>
    public Expiry Expiry;

    /// <summary>What makes a write that is sent again the same write: a session's number, or none.</summary>
    public SessionNumber Session;

    /// <summary>
    /// Whether the session is a forwarding node's own, whose writes are taken in the order of their numbers: one that came without those
    /// before it is refused with <see cref="FaultCode.NoLeader"/>.
    /// </summary>
    public bool IsInOrder;

    /// <summary>
    /// The sequence number that the leader must accept before this forwarded write, or zero for none. If it is null, a write that
    /// <see cref="IsInOrder"/> follows the preceding number.
    /// </summary>
    public ulong? Follows;

    /// <summary>
    /// A token of 1 to <see cref="Limits.MaxTokenBytes"/> bytes that makes a write that is sent again the same write, in place of a session;
    /// empty for none.
    /// </summary>
    public ReadOnlySpan<byte> Token;

    /// <summary>
    /// Lets any replica answer a read, once it knows that what it has was the newest at most so many ms before; zero: the read is as linearizable as at the
    /// leader, but may see later writes of its session. Null: the leader answers. With <see cref="RequestFlags.Stale"/>, a replica that can't find out soon answers all the same.
    /// </summary>
    public uint? MaxStalenessMs;

    /// <summary>Of a listing, scan or count: the moment to show, which a <see cref="Operation.Cut"/> has kept; none: now.</summary>
    public TransactionId Cut;

    /// <summary>Of a listing or scan: what it tells of keys that hold no string; null for who may not know them.</summary>
    public CollectionsAsked? Collections;

    /// <summary>With a token: a hash of what is asked, so that its use for something else is noticed.</summary>
    public ulong Fingerprint;

    /// <summary>
    /// Of a write: the longest result that the node or proxy of its client can buffer; zero for no limit. A write with a longer result
    /// fails and changes nothing.
    /// </summary>
    public int ReplyLimit;

    /// <summary>
    /// A time in ms since the Unix epoch; zero for now. A write is logged with it as the timestamp, and a read with one is served while a
    /// draft has stopped the time. In a listing or scan, TTLs count from it, and a hash's TTL ends with its last field. Only nodes may set it.
    /// </summary>
    public ulong TimeMs;

    /// <summary>
    /// The number with which a standby writes to its own partitions; zero for a client's request. Only nodes may set it (docs/adr/0087).
    /// </summary>
    public uint Writer;

    /// <summary>The bytes that <see cref="Write"/> produces.</summary>
    public readonly int EncodedBytes => HeaderBytes + RequestExtension.SizeOf(this) + Key.Length + Value.Length + Messages.Length;

    /// <summary>Encodes this request.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        Invariant.Require(Key.Length <= ushort.MaxValue, "a request's key fits its length field");
        int extension = RequestExtension.SizeOf(this);
        int size = HeaderBytes + extension + Key.Length + Value.Length + Messages.Length;
        Span<byte> span = output.GetSpan(size);
        Span<byte> header = span[..HeaderBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(header, (uint)(size - sizeof(uint)));
        header[4] = FormatVersion;
        header[5] = (byte)Operation;
        BinaryPrimitives.WriteUInt16LittleEndian(header[6..], (ushort)Flags);
        BinaryPrimitives.WriteUInt64LittleEndian(header[8..], Id);
        BinaryPrimitives.WriteUInt32LittleEndian(header[16..], TimeoutMs);
        BinaryPrimitives.WriteUInt32LittleEndian(header[20..], Partition.Value | ((uint)Binding << BindingShift));
        BinaryPrimitives.WriteUInt64LittleEndian(header[24..], Revision.Value);
        BinaryPrimitives.WriteInt64LittleEndian(header[32..], Argument);
        BinaryPrimitives.WriteUInt16LittleEndian(header[40..], (ushort)Key.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(header[42..], (ushort)extension);
        BinaryPrimitives.WriteUInt32LittleEndian(header[44..], (uint)(Value.Length + Messages.Length));
        RequestExtension.Write(this, span.Slice(HeaderBytes, extension));
        Key.CopyTo(span[(HeaderBytes + extension)..]);
        Value.CopyTo(span[(HeaderBytes + extension + Key.Length)..]);
        if (!Messages.IsEmpty)
        {
            Messages.CopyTo(span[(size - Messages.Length)..]);
        }

        output.Advance(size);
    }

    /// <summary>
    /// Writes an encoded request that has neither a session nor a token again, under another number and in the session of a forwarding
    /// node (<see cref="IsInOrder"/>).
    /// </summary>
    /// <param name="encoded">The request.</param>
    /// <param name="id">The number that the reply is to carry.</param>
    /// <param name="timeoutMs">What is left of its time.</param>
    /// <param name="session">Its number in the session; none to write it without.</param>
    /// <param name="output">Where it is written.</param>
    /// <remarks>Given only the request's header, it writes what goes before the remaining bytes.</remarks>
    public static void Forward(
        ReadOnlySpan<byte> encoded, ulong id, uint timeoutMs, in SessionNumber session, IBufferWriter<byte> output) =>
        Forward(encoded, id, timeoutMs, session, follows: null, output);

    /// <summary>The same with a value for <see cref="Follows"/>, which is left out if the extension has no room for it.</summary>
    public static void Forward(
        ReadOnlySpan<byte> encoded, ulong id, uint timeoutMs, in SessionNumber session, ulong? follows, IBufferWriter<byte> output)
    {
        int sessionBytes = session.IsNone ? 0 : RequestExtension.SessionFieldBytes;
        bool addsFollows = follows is not null
            && BinaryPrimitives.ReadUInt16LittleEndian(encoded[42..]) <= RequestExtension.MaxBytes - RequestExtension.FollowsFieldBytes;
        int room = sessionBytes + (addsFollows ? RequestExtension.FollowsFieldBytes : 0);
        Span<byte> span = CopyWithRoom(encoded, id, timeoutMs, room, output);
        if (!session.IsNone)
        {
            RequestExtension.WriteForwarder(session, span[HeaderBytes..]);
        }

        if (addsFollows)
        {
            RequestExtension.WriteFollows(follows.GetValueOrDefault(), span[(HeaderBytes + sessionBytes)..]);
        }

        output.Advance(span.Length);
    }

    /// <summary>The key of an encoded request.</summary>
    public static ReadOnlySpan<byte> KeyOf(ReadOnlySpan<byte> encoded) =>
        encoded.Slice(HeaderBytes + ExtensionOf(encoded).Length, BinaryPrimitives.ReadUInt16LittleEndian(encoded[40..]));

    /// <summary>The flags of an encoded request.</summary>
    public static RequestFlags FlagsOf(ReadOnlySpan<byte> encoded) => (RequestFlags)BinaryPrimitives.ReadUInt16LittleEndian(encoded[6..]);

    /// <summary>Changes the argument of an encoded request.</summary>
    public static void SetArgument(Span<byte> encoded, long argument) => BinaryPrimitives.WriteInt64LittleEndian(encoded[32..], argument);

    /// <summary>The binding of an encoded request.</summary>
    public static Binding BindingOf(ReadOnlySpan<byte> encoded) =>
        (Binding)(BinaryPrimitives.ReadUInt32LittleEndian(encoded[20..]) >> BindingShift);

    /// <summary>Ties an encoded request on keys to a partition.</summary>
    public static void Bind(Span<byte> encoded, PartitionId partition, Binding binding) =>
        BinaryPrimitives.WriteUInt32LittleEndian(encoded[20..], partition.Value | ((uint)binding << BindingShift));

    /// <summary>Changes the timeout of an encoded request.</summary>
    public static void SetTimeout(Span<byte> encoded, uint timeoutMs) => BinaryPrimitives.WriteUInt32LittleEndian(encoded[16..], timeoutMs);

    /// <summary>
    /// Reads the first request of <paramref name="input"/>. <see cref="OperationStatus.NeedMoreData"/> while it is incomplete;
    /// <see cref="OperationStatus.InvalidData"/> when it can't be a request, after which the stream has lost its frame.
    /// </summary>
    public static OperationStatus TryRead(ReadOnlySpan<byte> input, out Request request, out int consumed)
    {
        // Clearing the struct would take as long as decoding it, and Decode sets every field.
        Unsafe.SkipInit(out request);
        OperationStatus status = TryFindFrame(input, out consumed);
        if (status == OperationStatus.Done && Decode(input[..consumed], ref request))
        {
            return OperationStatus.Done;
        }

        request = default;
        return status == OperationStatus.Done ? OperationStatus.InvalidData : status;
    }

    /// <summary>The extension of an encoded request.</summary>
    internal static ReadOnlySpan<byte> ExtensionOf(ReadOnlySpan<byte> encoded) =>
        encoded.Slice(HeaderBytes, BinaryPrimitives.ReadUInt16LittleEndian(encoded[42..]));

    /// <summary>Copies an encoded request with another id and timeout, and with room for a first field. The caller advances.</summary>
    internal static Span<byte> CopyWithRoom(ReadOnlySpan<byte> encoded, ulong id, uint timeoutMs, int room, IBufferWriter<byte> output)
    {
        Span<byte> span = output.GetSpan(encoded.Length + room)[..(encoded.Length + room)];
        encoded[..HeaderBytes].CopyTo(span);
        encoded[HeaderBytes..].CopyTo(span[(HeaderBytes + room)..]);
        BinaryPrimitives.WriteUInt32LittleEndian(span, BinaryPrimitives.ReadUInt32LittleEndian(encoded) + (uint)room);
        BinaryPrimitives.WriteUInt64LittleEndian(span[8..], id);
        BinaryPrimitives.WriteUInt32LittleEndian(span[16..], timeoutMs);
        BinaryPrimitives.WriteUInt16LittleEndian(span[42..], (ushort)(BinaryPrimitives.ReadUInt16LittleEndian(encoded[42..]) + room));
        return span;
    }

    private static OperationStatus TryFindFrame(ReadOnlySpan<byte> input, out int consumed)
    {
        consumed = 0;
        if (input.Length < sizeof(uint))
        {
            return OperationStatus.NeedMoreData;
        }

        uint length = BinaryPrimitives.ReadUInt32LittleEndian(input);
        if (length is < HeaderBytes - sizeof(uint) or > NativeProtocol.MaxMessageBytes)
        {
            return OperationStatus.InvalidData;
        }

        if (input.Length - sizeof(uint) < length)
        {
            return OperationStatus.NeedMoreData;
        }

        consumed = sizeof(uint) + (int)length;
        return OperationStatus.Done;
    }

    private static bool Decode(ReadOnlySpan<byte> frame, ref Request request)
    {
        // A slice of constant length needs no bounds check for each field.
        ReadOnlySpan<byte> header = frame[..HeaderBytes];
        int keyLength = BinaryPrimitives.ReadUInt16LittleEndian(header[40..]);
        int extensionLength = BinaryPrimitives.ReadUInt16LittleEndian(header[42..]);
        uint valueLength = BinaryPrimitives.ReadUInt32LittleEndian(header[44..]);
        if (header[4] != FormatVersion || HeaderBytes + (long)extensionLength + keyLength + valueLength != frame.Length)
        {
            return false;
        }

        request.Operation = (Operation)header[5];
        request.Flags = (RequestFlags)BinaryPrimitives.ReadUInt16LittleEndian(header[6..]);
        request.Id = BinaryPrimitives.ReadUInt64LittleEndian(header[8..]);
        request.TimeoutMs = BinaryPrimitives.ReadUInt32LittleEndian(header[16..]);
        uint partition = BinaryPrimitives.ReadUInt32LittleEndian(header[20..]);
        uint binding = request.Operation.HasKey() ? partition >> BindingShift : 0;
        request.Partition = new PartitionId(partition - (binding << BindingShift));
        (request.Binding, request.SlotVersion) = ((Binding)binding, null);
        request.Revision = new Revision(BinaryPrimitives.ReadUInt64LittleEndian(header[24..]));
        request.Argument = BinaryPrimitives.ReadInt64LittleEndian(header[32..]);
        request.Key = frame.Slice(HeaderBytes + extensionLength, keyLength);
        request.Value = frame[(HeaderBytes + extensionLength + keyLength)..];
        request.Messages = default;
        request.Token = default;
        (request.TimeMs, request.Writer) = (0, 0);
        (request.Expiry, request.Session, request.IsInOrder, request.Fingerprint) = (default, default, false, 0);
        (request.MaxStalenessMs, request.Cut, request.Collections, request.ReplyLimit, request.Follows) = (null, default, null, 0, null);
        return extensionLength == 0
            || (RequestExtension.TryRead(frame.Slice(HeaderBytes, extensionLength), ref request)
                && (request.IsInOrder || extensionLength <= RequestExtension.MaxBytes));
    }
}
