using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Holdfast.Keyspace;

/// <summary>
/// A part of a collection in native memory: the address of a head. A leaf has items, each some bytes, one after another, and at its end, growing down, where each but
/// the first begins. Other blocks have <see cref="Branch"/>es.
/// </summary>
internal readonly unsafe struct Block(byte* address)
{
    public const int HeadSize = 16;

    /// <summary>The largest block, unless a single item needs more.</summary>
    public const int Largest = SizeClasses.Largest;

    /// <summary>The most branches that a block has.</summary>
    public const int MostBranches = (Largest - HeadSize) / Branch.Size;

    // The references of a leaf that is the value of a record, and so is never changed where it is.
    private const uint Embedded = uint.MaxValue;

    public static Block None => default;

    public bool IsNone => address == null;

    public byte* Address => address;

    public bool IsLeaf => Fields.Level == 0;

    public int Level => Fields.Level;

    /// <summary>How many items or branches it has.</summary>
    public int Count => Fields.Count;

    /// <summary>The bytes that it has room for, its head included.</summary>
    public int Capacity => Fields.Capacity;

    /// <summary>Whether it is a piece of memory of its own, and none of a page.</summary>
    public bool IsLarge => Fields.IsLarge != 0;

    /// <summary>The bytes that it needs, its head included.</summary>
    public int Size => IsLeaf ? SizeOfLeaf(Fields.Used, Count) : SizeOfBranches(Count);

    /// <summary>The bytes of its items.</summary>
    public int ItemBytes => Fields.Used;

    /// <summary>How many collections or blocks refer to it.</summary>
    public ref uint References => ref Fields.References;

    /// <summary>Whether it is part of a record.</summary>
    public bool IsEmbedded => Fields.References == Embedded;

    /// <summary>The first bytes of its first item.</summary>
    public ItemPrefix Prefix => IsLeaf ? ItemPrefix.Of(this[0]) : BranchAt(0).Prefix;

    private ref Head Fields => ref Unsafe.AsRef<Head>(address);

    // Where an item begins is found behind the end, at its index below that.
    private ushort* Places => (ushort*)(address + Fields.Capacity);

    /// <summary>An item of a leaf; good until the block's next change.</summary>
    public ReadOnlySpan<byte> this[int index]
    {
        get
        {
            int start = PlaceOf(index);
            return new ReadOnlySpan<byte>(address + HeadSize + start, PlaceOf(index + 1) - start);
        }
    }

    public static int SizeOfLeaf(int itemBytes, int count) => HeadSize + itemBytes + (Math.Max(count - 1, 0) * sizeof(ushort));

    public static int SizeOfBranches(int count) => HeadSize + (count * Branch.Size);

    /// <summary>Makes an empty block of a piece of memory.</summary>
    public static Block Format(byte* piece, int capacity, bool isLarge, int level)
    {
        var block = new Block(piece);
        block.Fields = new Head { References = 1, Capacity = capacity, IsLarge = isLarge ? (byte)1 : (byte)0, Level = (byte)level };
        return block;
    }

    /// <summary>Writes this leaf without spare room, to be a record's value, into a span of <see cref="Size"/> bytes.</summary>
    public void Embed(Span<byte> output)
    {
        fixed (byte* start = output)
        {
            Block copy = Format(start, output.Length, isLarge: false, level: 0);
            copy.Append(this, 0, Count);
            copy.References = Embedded;
        }
    }

    /// <summary>Whether bytes are a leaf as <see cref="Embed"/> writes it, with an item at least.</summary>
    public static bool IsEmbeddedLeaf(ReadOnlySpan<byte> value)
    {
        if (value.Length < HeadSize)
        {
            return false;
        }

        Head head = MemoryMarshal.Read<Head>(value);
        bool isWhole = head is { References: Embedded, Count: > 0, Level: 0, IsLarge: 0, Used: >= 0 }
            && head.Capacity == value.Length && SizeOfLeaf(head.Used, head.Count) == value.Length;
        int last = 0;
        for (int i = 1; isWhole && i < head.Count; i++)
        {
            int place = BinaryPrimitives.ReadUInt16LittleEndian(value[^(i * sizeof(ushort))..]);
            isWhole = place >= last && place <= head.Used;
            last = place;
        }

        return isWhole;
    }

    /// <summary>Starts to load a block, so that the cache misses of a search and a change overlap.</summary>
    public void Prefetch()
    {
        for (int offset = 0; offset < Largest; offset += CacheLine.Size)
        {
            CacheLine.Fetch(address + offset);
        }
    }

    /// <summary>Adds an item to a leaf that has room.</summary>
    public void Insert(int at, ReadOnlySpan<byte> item)
    {
        int start = PlaceOf(at);
        byte* place = address + HeadSize + start;
        int after = Fields.Used - start;
        Buffer.MemoryCopy(place, place + item.Length, after, after);
        item.CopyTo(new Span<byte>(place, item.Length));
        Fields.Used += item.Length;
        Fields.Count++;
        ushort* places = Places;
        if (Count > 1)
        {
            CopyPlaces(places + 2 - Count, places + 1 - Count, Count - 1 - Math.Max(at, 1), item.Length);
            places[-Math.Max(at, 1)] = (ushort)(at == 0 ? item.Length : start);
        }
    }

    /// <summary>Removes items from a leaf.</summary>
    public void RemoveItems(int at, int count)
    {
        int start = PlaceOf(at);
        int end = PlaceOf(at + count);
        int after = Fields.Used - end;
        Buffer.MemoryCopy(address + HeadSize + end, address + HeadSize + start, after, after);
        Fields.Used -= end - start;
        Fields.Count -= (ushort)count;
        ushort* places = Places;
        for (int i = Math.Max(at, 1); i < Count; i++)
        {
            places[-i] = (ushort)(places[-i - count] - (end - start));
        }
    }

    /// <summary>Adds items of another leaf at the end of this one, which has room.</summary>
    public void Append(Block other, int from, int count)
    {
        int start = other.PlaceOf(from);
        int length = other.PlaceOf(from + count) - start;
        Buffer.MemoryCopy(other.Address + HeadSize + start, address + HeadSize + Fields.Used, length, length);
        ushort* places = Places;
        CopyPlaces(other.Places + 1 - from - count, places + 1 - Count - count, count - 1, Fields.Used - start);
        if (Count > 0 && count > 0)
        {
            places[-Count] = (ushort)Fields.Used;
        }

        Fields.Used += length;
        Fields.Count += (ushort)count;
    }

    /// <summary>Where a leaf has half of its bytes: the index of an item, and never the first.</summary>
    public int Middle()
    {
        int low = 1;
        int high = Count - 1;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            if (PlaceOf(middle) < Fields.Used / 2)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    public ref Branch BranchAt(int index) => ref ((Branch*)(address + HeadSize))[index];

    /// <summary>Adds a branch where there is room.</summary>
    public void Insert(int at, in Branch branch)
    {
        Branches(at, Count - at).CopyTo(Branches(at + 1, Count - at));
        BranchAt(at) = branch;
        Fields.Count++;
    }

    public void RemoveBranch(int at)
    {
        Branches(at + 1, Count - at - 1).CopyTo(Branches(at, Count - at - 1));
        Fields.Count--;
    }

    /// <summary>Moves the branches from an index on to the end of another block.</summary>
    public void MoveBranches(int from, Block other)
    {
        int count = Count - from;
        Branches(from, count).CopyTo(other.Branches(other.Count, count));
        other.Fields.Count += (ushort)count;
        Fields.Count = (ushort)from;
    }

    // The ranges may overlap if the target is the lower one.
    private static void CopyPlaces(ushort* source, ushort* target, int count, int added)
    {
        int i = 0;
        for (; i + Vector128<ushort>.Count <= count; i += Vector128<ushort>.Count)
        {
            (Vector128.Load(source + i) + Vector128.Create((ushort)added)).Store(target + i);
        }

        for (; i < count; i++)
        {
            target[i] = (ushort)(source[i] + added);
        }
    }

    private int PlaceOf(int index) => index == 0 ? 0 : index == Count ? Fields.Used : Places[-index];

    private Span<Branch> Branches(int from, int count) => new((Branch*)(address + HeadSize) + from, count);

    [StructLayout(LayoutKind.Sequential, Size = HeadSize)]
    private struct Head
    {
        public uint References;
        public int Used;
        public int Capacity;
        public ushort Count;
        public byte Level;
        public byte IsLarge;
    }
}

/// <summary>A block beneath another, with how many items it has in all, and how the first of them begins.</summary>
[StructLayout(LayoutKind.Sequential, Size = Size)]
internal unsafe struct Branch
{
    public const int Size = 32;

    public byte* Address;
    public long Count;
    public ItemPrefix Prefix;

    public readonly Block Child => new(Address);

    /// <summary>The branch to a block.</summary>
    public static Branch To(Block child)
    {
        long count = child.IsLeaf ? child.Count : 0;
        for (int i = 0; !child.IsLeaf && i < child.Count; i++)
        {
            count += child.BranchAt(i).Count;
        }

        return new Branch { Address = child.Address, Count = count, Prefix = child.Count == 0 ? default : child.Prefix };
    }
}
