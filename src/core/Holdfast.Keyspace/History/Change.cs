using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// A change in native memory: the address of a head, followed by the key's bytes and the value's, or, when it is long, by a reference to
/// the <see cref="ValueChain"/> that has them. At the end is the transaction that it belongs to, if it names one.
/// </summary>
internal readonly unsafe struct Change(byte* address)
{
    public const int HeadSize = 32;

    // Enough until the year 10889.
    private const int TimeBits = 48;
    private const ulong MaxTimeMs = (1UL << TimeBits) - 1;

    private const byte LongMark = 1;
    private const byte GoesOnMark = 2;
    private const byte TransactionMark = 4;
    private const byte DeltaMark = 8;

    /// <summary>The size of one whose key and value are elsewhere.</summary>
    public const int LongSize = HeadSize + 24;

    public byte* Address => address;

    public ref Head Fields => ref Unsafe.AsRef<Head>(address);

    public ref Link Chained => ref Unsafe.AsRef<Link>(address + HeadSize);

    /// <summary>Where the key and the value lie, one after the other; not of a long change.</summary>
    public byte* Payload => address + HeadSize;

    public Revision Revision => new(Fields.Revision);

    public bool IsLong => (Fields.Marks & LongMark) != 0;

    /// <summary>Whether the change after it has the same revision.</summary>
    public bool GoesOn => (Fields.Marks & GoesOnMark) != 0;

    /// <summary>The transaction that it belongs to; none if it names none.</summary>
    public TransactionId Transaction => HasTransaction ? *(TransactionId*)(address + OwnSize) : default;

    /// <summary>The bytes it takes in its block.</summary>
    public int Size => OwnSize + (HasTransaction ? TransactionId.Size : 0);

    public ReadOnlySpan<byte> Key => IsLong ? Chained.Chain->Record.Key : new(Payload, Fields.KeyLength);

    /// <summary>The value, but with what later changes wrote over it if it <see cref="IsOverwritten"/>.</summary>
    public ReadOnlySpan<byte> StoredValue => IsLong
        ? Chained.Chain->Record.Value[..Fields.ValueLength]
        : new(Payload + Fields.KeyLength, Fields.ValueLength);

    /// <summary>The bytes that this change overwrote; empty if there are none.</summary>
    public Span<byte> Delta => HasDelta ? Chained.Chain->Deltas.At(Chained.DeltaAt) : default;

    /// <summary>The bytes that it takes in its chain's <see cref="DeltaLog"/>.</summary>
    public int DeltaBytes => HasDelta ? DeltaLog.EntryHeadSize + Delta.Length : 0;

    /// <summary>Whether later changes have overwritten bytes of its chain's record.</summary>
    public bool IsOverwritten => IsLong && Chained.DeltaAt + DeltaBytes < Chained.Chain->Deltas.Length;

    private bool HasDelta => (Fields.Marks & DeltaMark) != 0;

    private bool HasTransaction => (Fields.Marks & TransactionMark) != 0;

    private int OwnSize => IsLong ? LongSize : SizeFor(Fields.KeyLength + Fields.ValueLength);

    public void Clear() => Fields.Marks = 0;

    public void BeLong() => Fields.Marks |= LongMark;

    public void MarkDelta() => Fields.Marks |= DeltaMark;

    public void GoOn() => Fields.Marks |= GoesOnMark;

    /// <summary>Names its transaction, for which there is room after its own size.</summary>
    public void Join(TransactionId transaction, int ownSize)
    {
        Fields.Marks |= TransactionMark;
        *(TransactionId*)(address + ownSize) = transaction;
    }

    /// <summary>Names none any more.</summary>
    public void Leave() => Fields.Marks &= unchecked((byte)~TransactionMark);

    /// <summary>The bytes that a change takes with that many bytes of key and value in it.</summary>
    public static int SizeFor(int payload) => (HeadSize + payload + 7) & ~7;

    /// <summary>Packs a time and a cause into <see cref="Head.Stamp"/>.</summary>
    public static ulong StampOf(ulong timeMs, ChangeCause cause) => Math.Min(timeMs, MaxTimeMs) | ((ulong)cause.Bits << TimeBits);

    [StructLayout(LayoutKind.Sequential, Size = HeadSize)]
    internal struct Head
    {
        public ulong Revision;
        public ulong DeadlineMs;

        /// <summary><see cref="TimeMs"/> in the lower 48 bits, and <see cref="Cause"/> above them.</summary>
        public ulong Stamp;
        public int ValueLength;
        public ushort KeyLength;
        public ChangeKind Kind;
        public byte Marks;

        /// <summary>Group time when it was applied.</summary>
        public readonly ulong TimeMs => Stamp & MaxTimeMs;

        public readonly ChangeCause Cause => new((ushort)(Stamp >> TimeBits));
    }

    /// <summary>What a long change has in the place of key and value.</summary>
    [StructLayout(LayoutKind.Sequential, Size = LongSize - HeadSize)]
    internal struct Link
    {
        public ValueChain* Chain;

        /// <summary>The chain's change before this one, whose value this one's begins with, if it was still kept then; else 0.</summary>
        public ulong BaseRevision;

        /// <summary>That one's value length; else 0.</summary>
        public int BaseLength;

        /// <summary>Where the chain's deltas ended before this change: the position of its own, if it has one.</summary>
        public int DeltaAt;
    }
}
