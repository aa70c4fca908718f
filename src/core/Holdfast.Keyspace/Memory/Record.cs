using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>A key with its value in native memory: the address of a head, followed by the key's bytes and the value's.</summary>
internal readonly unsafe struct Record(byte* address) : IEquatable<Record>
{
    public const int HeadSize = 32;

    // What a record is stands above its revision, which has 53 bits.
    private const ulong LargeBit = 1UL << 63;
    private const ulong TreeBit = 1UL << 62;
    private const int TypeShift = 57;
    private const ulong TypeMask = TypeTable.MaxTypes - 1;
    private const ulong Marks = ulong.MaxValue << TypeShift;

    // From the lowest bit of the sizes: the value's length, the use, the key's length, the slot. The value of a large record needs the bits of the use,
    // which is in the head of its block.
    private const int UseShift = 11;
    private const int KeyShift = 34;
    private const int SlotShift = 50;
    private const uint UseMask = (1U << (KeyShift - UseShift)) - 1;

    public static Record None => default;

    public bool IsNone => address == null;

    public byte* Address => address;

    public Revision Revision
    {
        get => new(Fields.RevisionAndMarks & ~Marks);
        set => Fields.RevisionAndMarks = value.Value | (Fields.RevisionAndMarks & Marks);
    }

    /// <summary>Whether the record is a block of its own, not a piece of a page.</summary>
    public bool IsLarge => (Fields.RevisionAndMarks & LargeBit) != 0;

    /// <summary>What the key holds.</summary>
    public KeyType Type => (KeyType)((Fields.RevisionAndMarks >> TypeShift) & TypeMask);

    /// <summary>See <see cref="TypeDescriptor.IsHidden"/>.</summary>
    public bool IsHidden => Type.IsHidden();

    /// <summary>Whether it has a <see cref="CollectionHead"/> in the place of a value.</summary>
    public bool IsTree => (Fields.RevisionAndMarks & TreeBit) != 0;

    /// <summary>Whether it holds a type, in its value.</summary>
    public bool IsPlain(KeyType type) => ((Fields.RevisionAndMarks >> TypeShift) & (TypeMask | (TreeBit >> TypeShift))) == (ulong)type;

    /// <summary>What the record of a large collection has.</summary>
    public ref CollectionHead Collection => ref Unsafe.AsRef<CollectionHead>(ValueAddress);

    /// <summary>The root of a large collection's second tree; none if it has only one.</summary>
    public Block SecondTree => new(Type == KeyType.Space ? null : Collection.Members);

    /// <summary>Whether it is a hash with field deadlines. Only those have <see cref="FieldTimes"/>.</summary>
    public bool HasFieldDeadlines => IsTree && ValueLength > CollectionHead.Size;

    public ref FieldTimes FieldTimes => ref Unsafe.AsRef<FieldTimes>(ValueAddress + CollectionHead.Size);

    public byte* ValueAddress => address + HeadSize + KeyLength;

    public ulong DeadlineMs
    {
        get => BinaryPrimitives.ReverseEndianness(Fields.DeadlineBigEndian);
        set => Fields.DeadlineBigEndian = BinaryPrimitives.ReverseEndianness(value);
    }

    /// <summary>What the record adds to its state's checksum, kept so that a write need not read the value that it replaces.</summary>
    public ulong Sum
    {
        get => Fields.Sum;
        set => Fields.Sum = value;
    }

    public bool HasDeadline => Fields.DeadlineBigEndian != 0;

    /// <summary>Whether the key or all of its fields have expired. Zero, for never, wraps around to after all times.</summary>
    public bool IsPast(ulong timeMs) => DeadlineMs - 1 < timeMs || (HasFieldDeadlines && FieldTimes.LastMs - 1 < timeMs);

    /// <summary>Whether it stores fields that have expired.</summary>
    public bool HasDueFields(ulong timeMs) => HasFieldDeadlines && FieldTimes.FirstMs <= timeMs;

    /// <summary>The deadline as big-endian bytes and the key, which compare as deadlines do, then as keys.</summary>
    public ReadOnlySpan<byte> DeadlineAndKey =>
        new(address + HeadSize - sizeof(ulong), sizeof(ulong) + KeyLength);

    public Slot Slot => new((ushort)(Fields.Sizes >> SlotShift));

    public ReadOnlySpan<byte> Key => new(address + HeadSize, KeyLength);

    public ReadOnlySpan<byte> Value => new(address + HeadSize + KeyLength, ValueLength);

    public int ValueLength => (int)Fields.Sizes & ValueLengthMask;

    /// <summary>The bytes of the key and the value, or of what the record has in its place.</summary>
    public int PayloadBytes => KeyLength + ValueLength;

    /// <summary>The bytes of the key and all that it holds.</summary>
    public long LogicalBytes => IsTree ? KeyLength + Collection.Bytes : PayloadBytes;

    /// <summary>The bytes that the record takes at its present length.</summary>
    public int Size => HeadSize + PayloadBytes;

    /// <summary>The record as readers see it at a group time.</summary>
    public ValueView ViewAt(ulong timeMs) => Type == KeyType.String
        ? new(Revision, DeadlineMs, Value)
        : new(Revision, DeadlineMs, default) { Type = Type, Collection = this, TimeMs = timeMs };

    /// <summary>When or how often the key was used on this node, in 23 bits: see <see cref="UseClock"/>.</summary>
    public uint Use
    {
        get => IsLarge ? LargeBlocks.UseOf(address) : (uint)(Fields.Sizes >> UseShift) & UseMask;
        set
        {
            if (IsLarge)
            {
                LargeBlocks.SetUse(address, value);
            }
            else
            {
                Fields.Sizes = (Fields.Sizes & ~((ulong)UseMask << UseShift)) | ((ulong)value << UseShift);
            }
        }
    }

    private int KeyLength => (int)(Fields.Sizes >> KeyShift) & ((1 << (SlotShift - KeyShift)) - 1);

    // All bits where the record is large, without a branch.
    private int ValueLengthMask => ((1 << UseShift) - 1) | (int)((long)Fields.RevisionAndMarks >> 63);

    private ref Head Fields => ref Unsafe.AsRef<Head>(address);

    /// <summary>The length of the value of a large collection.</summary>
    public static int SizeOfTree(FieldTimes times) => CollectionHead.Size + (times == default ? 0 : FieldTimes.Size);

    /// <summary>Writes the head and key of a new record; the value is for the caller to fill.</summary>
    public static Record Write(byte* address, bool large, Slot slot, ReadOnlySpan<byte> key, int valueLength)
    {
        var record = new Record(address);
        record.Fields = new Head
        {
            RevisionAndMarks = large ? LargeBit : 0,
            Sizes = (uint)valueLength | ((ulong)key.Length << KeyShift) | ((ulong)slot.Value << SlotShift),
        };
        key.CopyTo(new Span<byte>(address + HeadSize, key.Length));
        return record;
    }

    /// <summary>Says what the key holds from now on.</summary>
    public void Become(KeyType type, bool isTree) =>
        Fields.RevisionAndMarks = (Fields.RevisionAndMarks & (LargeBit | ~Marks)) | ((ulong)type << TypeShift) | (isTree ? TreeBit : 0);

    /// <summary>The value's bytes to write, at a length that the caller knows to fit.</summary>
    public Span<byte> Resize(int valueLength)
    {
        Fields.Sizes = (Fields.Sizes & ~(ulong)(uint)ValueLengthMask) | (uint)valueLength;
        return new(address + HeadSize + KeyLength, valueLength);
    }

    public bool Equals(Record other) => address == other.Address;

    public override bool Equals(object? obj) => obj is Record other && Equals(other);

    public override int GetHashCode() => ((nint)address).GetHashCode();

    [StructLayout(LayoutKind.Sequential, Size = HeadSize)]
    private struct Head
    {
        public ulong RevisionAndMarks;
        public ulong Sizes;
        public ulong Sum;

        // Last, so that it is followed by the key.
        public ulong DeadlineBigEndian;
    }
}
