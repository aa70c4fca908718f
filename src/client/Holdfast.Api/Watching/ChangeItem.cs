using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>What happened to a key. The numbers are on the wire and in snapshots: never change or reuse one.</summary>
public enum ChangeKind : byte
{
    /// <summary>It has a new value, or another deadline; the change holds the whole value.</summary>
    Put = 1,

    /// <summary>It was deleted.</summary>
    Delete = 2,

    /// <summary>Its deadline came.</summary>
    Expire = 3,

    /// <summary>All keys of the partition were deleted as one change, which has no key.</summary>
    Flush = 4,

    /// <summary>
    /// Something was done to its collection, or it has another deadline; the change holds an <see cref="EditLog"/>. Told to those alone who ask for it
    /// (<see cref="ChangeItem.AskForEdits"/>).
    /// </summary>
    Edit = 5,

    /// <summary>It was evicted. Histories and snapshots alone have this kind: readers get a <see cref="Delete"/> (<see cref="ChangeItem.IsEvicted"/>).</summary>
    Evict = 6,

    /// <summary>
    /// No change, but a list of <see cref="ChangeCause"/> as its value. It shares its revision with the change that follows, or has its
    /// own if the commands left the key as it was. Sent only on request (<see cref="ChangeItem.AndCauses"/>).
    /// The value can also be a <see cref="ChangeItem.FinalEdit"/>.
    /// </summary>
    Events = 7,

    /// <summary>No change of a key, but the marker of a hand-over. Its value is a <see cref="SlotMarker"/>, and it has no key.</summary>
    Slots = 8,
}

/// <summary>
/// One change of a partition, as a reply to <see cref="Operation.Changes"/> carries it (little-endian):
/// <code>
///  0 u8 kind   1 u8 marks (1: it names a transaction, 2: evicted, 4: lacks its value, 8: has a cause)
///  2 u16 key length   4 u32 value length   8 u64 revision   16 u64 deadline in ms since the Unix epoch (0: none)
/// 24 u64 time to live in ms (0: none)   32 key, value, two u64 of the transaction if it names one, u16 cause if it has one
/// </code>
/// </summary>
public ref struct ChangeItem
{
    /// <summary>The bytes before the key.</summary>
    public const int HeaderBytes = 32;

    private const int TransactionMark = 1;
    private const int EvictedMark = 2;
    private const int LacksValueMark = 4;
    private const int CauseMark = 8;

    /// <summary>
    /// What a request for changes has as its value, so that they name their transactions. Who does not ask gets them as earlier versions read them; and those leave
    /// them out, though asked.
    /// </summary>
    public static ReadOnlySpan<byte> AskForTransactions => [1];

    /// <summary>As <see cref="AskForTransactions"/>, and what was done to collections, too.</summary>
    public static ReadOnlySpan<byte> AskForEdits => [1, 1];

    /// <summary>As <see cref="AskForEdits"/>, but of each as much as people look at (<see cref="EditLog.Shorten"/>).</summary>
    public static ReadOnlySpan<byte> AskForEditsInBrief => [1, 2];

    /// <summary>What happened.</summary>
    public ChangeKind Kind;

    /// <summary>Whether a delete is an eviction. Told to those alone who ask for it (<see cref="AndEvictions"/>): earlier versions refuse the mark.</summary>
    public bool IsEvicted;

    /// <summary>Whether the value of a put was left out, as the request's <see cref="StringFilter"/> said.</summary>
    public bool LacksValue;

    /// <summary>The partition's revision: each change has one of its own, and those of a page rise.</summary>
    public Revision Revision;

    /// <summary>When the key is to expire; zero when never.</summary>
    public ulong DeadlineMs;

    /// <summary>The time left until then at the reply; zero if the key doesn't expire. But see <see cref="AndTimes"/>.</summary>
    public ulong TimeToLiveMs;

    /// <summary>The key; empty for a flush.</summary>
    public ReadOnlySpan<byte> Key;

    /// <summary>The whole value after a put; else empty.</summary>
    public ReadOnlySpan<byte> Value;

    /// <summary>What it was changed with, in this partition and in others; none when it stood alone.</summary>
    public TransactionId Transaction;

    /// <summary>The cause of the change; zero if that was not recorded or not requested.</summary>
    public ChangeCause Cause;

    /// <summary>The prefix of a <see cref="FinalEdit"/> in the value: a cause of zero, which no list of causes has.</summary>
    public static ReadOnlySpan<byte> FinalEditPrefix => [0, 0];

    /// <summary>The <see cref="EditLog"/> that emptied a hash, if this is the entry that has it before the hash's deletion.</summary>
    public readonly ReadOnlySpan<byte> FinalEdit =>
        Kind == ChangeKind.Events && Value.StartsWith(FinalEditPrefix) ? Value[FinalEditPrefix.Length..] : default;

    /// <summary>Extends the value of a request, as its last option, to request causes. Older nodes ignore that.</summary>
    public static byte[] AndCauses(ReadOnlySpan<byte> request) => [
        .. StringFilter.Of(request).AddTo(request[..Math.Min(request.Length, StringFilter.End)]),
        AsksForFieldExpiry(request) ? (byte)1 : (byte)0, 1];

    /// <summary>Whether the value of a request was made by <see cref="AndCauses"/>.</summary>
    public static bool RequestsCauses(ReadOnlySpan<byte> request) =>
        request.Length > StringFilter.End + 1 && request[StringFilter.End + 1] == 1;

    /// <summary>
    /// Extends the value of a request, as its last option, so that <see cref="TimeToLiveMs"/> holds the cluster's time of each change
    /// instead, in ms since the Unix epoch. It requires <see cref="FeatureLevels.ChangeTimes"/>.
    /// </summary>
    public static byte[] AndTimes(ReadOnlySpan<byte> request) => [.. AndCauses(request)[..^1], 0, 1];

    /// <summary>Whether the value of a request was made by <see cref="AndTimes"/>.</summary>
    public static bool RequestsTimes(ReadOnlySpan<byte> request) =>
        request.Length > StringFilter.End + 2 && request[StringFilter.End + 2] == 1;

    /// <summary>One of the values above, and which deletes are evictions, too.</summary>
    public static byte[] AndEvictions(ReadOnlySpan<byte> asked) => [asked[0], asked.Length > 1 ? asked[1] : (byte)0, 1];

    /// <summary>Whether the value of a request was made by <see cref="AndEvictions"/>.</summary>
    public static bool AsksForEvictions(ReadOnlySpan<byte> asked) => asked is [_, _, 1, ..];

    /// <summary>
    /// A request's value, which may have a <see cref="StringFilter"/>, that also asks for the steps about field deadlines. Other readers
    /// get <see cref="EditLog.WithoutFieldExpiry"/>.
    /// </summary>
    public static byte[] AndFieldExpiry(ReadOnlySpan<byte> request) => [.. StringFilter.Of(request).AddTo(request), 1];

    /// <summary>Whether the value of a request was made by <see cref="AndFieldExpiry"/>.</summary>
    public static bool AsksForFieldExpiry(ReadOnlySpan<byte> request) =>
        request.Length > StringFilter.End && request[StringFilter.End] == 1;

    /// <summary>Encodes this item.</summary>
    public readonly void Write(IBufferWriter<byte> output)
    {
        int end = HeaderBytes + Key.Length + Value.Length;
        int size = end + (Transaction.IsNone ? 0 : TransactionId.Size) + (Cause == default ? 0 : ChangeCause.Size);
        Span<byte> span = output.GetSpan(size);
        span[0] = (byte)Kind;
        span[1] = (byte)((Transaction.IsNone ? 0 : TransactionMark) | (IsEvicted ? EvictedMark : 0) | (LacksValue ? LacksValueMark : 0));
        BinaryPrimitives.WriteUInt16LittleEndian(span[2..], (ushort)Key.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(span[4..], (uint)Value.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(span[8..], Revision.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(span[16..], DeadlineMs);
        BinaryPrimitives.WriteUInt64LittleEndian(span[24..], TimeToLiveMs);
        Key.CopyTo(span[HeaderBytes..]);
        Value.CopyTo(span[(HeaderBytes + Key.Length)..]);
        if (!Transaction.IsNone)
        {
            Transaction.Write(span[end..]);
        }

        if (Cause != default)
        {
            span[1] |= CauseMark;
            Cause.Write(span[(size - ChangeCause.Size)..]);
        }

        output.Advance(size);
    }

    /// <summary>Reads the first item of a page and moves past it; false at the page's end, or where the page is malformed.</summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> page, out ChangeItem item)
    {
        item = default;
        if (page.Length < HeaderBytes)
        {
            return false;
        }

        int keyLength = BinaryPrimitives.ReadUInt16LittleEndian(page[2..]);
        uint valueLength = BinaryPrimitives.ReadUInt32LittleEndian(page[4..]);
        long end = HeaderBytes + keyLength + (long)valueLength;
        bool hasCause = (page[1] & CauseMark) != 0;
        long size = end + ((page[1] & TransactionMark) * TransactionId.Size) + (hasCause ? ChangeCause.Size : 0);
        bool hasUnknownMarks = page[1] > (TransactionMark | EvictedMark | LacksValueMark | CauseMark);
        bool hasUnknownKind = (ChangeKind)page[0] is < ChangeKind.Put or ChangeKind.Evict or > ChangeKind.Slots;
        if (hasUnknownKind || hasUnknownMarks || size > page.Length
            || (hasCause && ChangeCause.Read(page[(int)(size - ChangeCause.Size)..]) == default))
        {
            return false;
        }

        item.Kind = (ChangeKind)page[0];
        item.IsEvicted = (page[1] & EvictedMark) != 0;
        item.LacksValue = (page[1] & LacksValueMark) != 0;
        item.Revision = new Revision(BinaryPrimitives.ReadUInt64LittleEndian(page[8..]));
        item.DeadlineMs = BinaryPrimitives.ReadUInt64LittleEndian(page[16..]);
        item.TimeToLiveMs = BinaryPrimitives.ReadUInt64LittleEndian(page[24..]);
        item.Key = page.Slice(HeaderBytes, keyLength);
        item.Value = page.Slice(HeaderBytes + keyLength, (int)valueLength);
        item.Cause = hasCause ? ChangeCause.Read(page[(int)(size - ChangeCause.Size)..]) : default;
        if ((page[1] & TransactionMark) != 0)
        {
            item.Transaction = TransactionId.Read(page[(int)end..]);
        }

        page = page[(int)size..];
        return true;
    }
}
