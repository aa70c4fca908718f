using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>A leaf of the <see cref="OrderedTree{TOrder}"/>: records in key order with the heads of their keys, and the next leaf.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct TreeLeaf
{
    /// <summary>Chosen so that a leaf fills a size class.</summary>
    public const int Capacity = 83;

    /// <summary>A leaf with fewer keys looks for a neighbour to merge with.</summary>
    public const int MergeBelow = Capacity / 4;

    /// <summary>Leaves merge when they have so many keys together, at most, so that they aren't split again at once.</summary>
    public const int MergedAtMost = Capacity * 3 / 4;

    // An address has 48 bits, stored little-endian. It is read as 8 bytes, so the last one is followed by padding.
    private const int AddressBytes = 6;
    private const ulong AddressMask = (1UL << (8 * AddressBytes)) - 1;

    public TreeNode Node;
    public TreeLeaf* Next;
    private fixed uint _heads[Capacity];
    private fixed byte _records[((Capacity - 1) * AddressBytes) + sizeof(ulong)];

    public static TreeLeaf* Create(SlabHeap heap)
    {
        var leaf = (TreeLeaf*)heap.Allocate(sizeof(TreeLeaf));
        leaf->Node = default;
        leaf->Next = null;
        return leaf;
    }

    public static void Free(SlabHeap heap, TreeLeaf* leaf) => heap.Free((byte*)leaf, large: false);

    public Record this[int index]
    {
        readonly get => new((byte*)(Unsafe.ReadUnaligned<ulong>(in _records[index * AddressBytes]) & AddressMask));
        set
        {
            Unsafe.WriteUnaligned(ref _records[index * AddressBytes], (uint)value.Address);
            Unsafe.WriteUnaligned(ref _records[(index * AddressBytes) + sizeof(uint)], (ushort)((ulong)value.Address >> 32));
        }
    }

    /// <summary>The index of the first key that is not below <paramref name="key"/>, and whether it is that key.</summary>
    public int LowerBound<TOrder>(ReadOnlySpan<byte> key, out bool found)
        where TOrder : struct, IRecordOrder
    {
        uint head = KeyHead.Of(key, Node.Skip);
        int low = 0;
        int high = Node.Count;
        found = false;
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            int order = _heads[middle].CompareTo(head);
            if (order == 0)
            {
                order = TOrder.KeyOf(this[middle]).SequenceCompareTo(key);
            }

            if (order < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
                found |= order == 0;
            }
        }

        return low;
    }

    public void Insert<TOrder>(int index, Record record)
        where TOrder : struct, IRecordOrder
    {
        Invariant.Require(Node.Count < Capacity, "a record is inserted where there is room");
        Slide(index, index + 1);
        _heads[index] = KeyHead.Of(TOrder.KeyOf(record), Node.Skip);
        this[index] = record;
    }

    /// <summary>Adds a record whose key is above all others here.</summary>
    public void Append(Record record, ReadOnlySpan<byte> key)
    {
        Invariant.Require(Node.Count < Capacity, "a record is appended where there is room");
        _heads[Node.Count] = KeyHead.Of(key, Node.Skip);
        this[Node.Count++] = record;
    }

    public void RemoveAt(int index) => Slide(index + 1, index);

    /// <summary>Moves the records from <paramref name="index"/> on to the end of another leaf.</summary>
    public void MoveTo<TOrder>(int index, TreeLeaf* other)
        where TOrder : struct, IRecordOrder
    {
        int count = Node.Count - index;
        CopyTo<TOrder>(index, count, other, other->Node.Count);
        other->Node.Count += (ushort)count;
        Node.Count = (ushort)index;
    }

    /// <summary>Moves the first records to the end of the previous leaf.</summary>
    public void MoveFirstTo<TOrder>(int count, TreeLeaf* previous)
        where TOrder : struct, IRecordOrder
    {
        CopyTo<TOrder>(0, count, previous, previous->Node.Count);
        previous->Node.Count += (ushort)count;
        Slide(count, 0);
    }

    /// <summary>Moves the last records to the start of the next leaf.</summary>
    public void MoveLastTo<TOrder>(int count, TreeLeaf* next)
        where TOrder : struct, IRecordOrder
    {
        next->Slide(0, count);
        Node.Count -= (ushort)count;
        CopyTo<TOrder>(Node.Count, count, next, 0);
    }

    /// <summary>Changes how much of the keys is skipped.</summary>
    public void Reskip<TOrder>(int skip)
        where TOrder : struct, IRecordOrder
    {
        if (skip != Node.Skip)
        {
            Node.Skip = (ushort)skip;
            SetHeads<TOrder>(0, Node.Count);
        }
    }

    private void CopyTo<TOrder>(int index, int count, TreeLeaf* other, int to)
        where TOrder : struct, IRecordOrder
    {
        Heads(index, count).CopyTo(other->Heads(to, count));
        Addresses(index, count).CopyTo(other->Addresses(to, count));
        if (other->Node.Skip != Node.Skip)
        {
            other->SetHeads<TOrder>(to, count);
        }
    }

    // Moves all records from an index on to another index.
    private void Slide(int from, int to)
    {
        int count = Node.Count - from;
        Heads(from, count).CopyTo(Heads(to, count));
        Addresses(from, count).CopyTo(Addresses(to, count));
        Node.Count = (ushort)(to + count);
    }

    private void SetHeads<TOrder>(int start, int count)
        where TOrder : struct, IRecordOrder
    {
        for (int i = start; i < start + count; i++)
        {
            _heads[i] = KeyHead.Of(TOrder.KeyOf(this[i]), Node.Skip);
        }
    }

    // Leaves lie in native memory, so their parts stay where they are.
    private Span<uint> Heads(int start, int count) => MemoryMarshal.CreateSpan(ref _heads[start], count);

    private Span<byte> Addresses(int start, int count) =>
        MemoryMarshal.CreateSpan(ref _records[start * AddressBytes], count * AddressBytes);
}
