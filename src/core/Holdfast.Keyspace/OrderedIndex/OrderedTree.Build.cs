using System.Runtime.InteropServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Being built all at once, which is several times as fast as inserting records in random order.</content>
internal sealed unsafe partial class OrderedTree<TOrder>
{
    // Nodes keep some room, or the next few inserts would split all of them.
    private const int BuiltLeaf = TreeLeaf.Capacity * 7 / 8;
    private const int BuiltInner = TreeInner.SplitAt * 7 / 8;

    // While the tree only counts its records: where they are.
    private HashTrie? _postponed;
    private LoadWorkers? _sorters;

    /// <summary>
    /// From now on the empty tree only counts, until it is read or <see cref="Build()"/> is called. By then its records must be those in
    /// <paramref name="records"/> that have a place in its order.
    /// </summary>
    public void Postpone(HashTrie records, LoadWorkers? sorters)
    {
        Invariant.Require(Count == 0, "a tree is postponed while it is empty");
        (_postponed, _sorters) = (records, sorters);
    }

    /// <summary>Builds a tree that was postponed. Meanwhile it takes 16 more bytes for each record.</summary>
    public void Build()
    {
        if (_postponed is { } source && Count > 0)
        {
            Build(source, checked((int)Count));
        }

        (_postponed, _sorters) = (null, null);
    }

    private void Build(HashTrie source, int count)
    {
        ulong* memory = (ulong*)NativeMemory.Alloc((nuint)count, 2 * sizeof(ulong));
        try
        {
            var records = new Span<ulong>(memory, count);
            Invariant.Require(source.CopyTo<TOrder>(records) == count, "a postponed tree has counted its records");
            if (_sorters is { } workers && count > workers.JobKeys)
            {
                new ParallelRecordSort<TOrder>(memory, memory + count, count, workers).Sort();
            }
            else
            {
                RecordSort<TOrder>.Sort(records, new Span<ulong>(memory + count, count));
            }

            int level = 0;
            while (CapacityAt(level) < count)
            {
                level++;
            }

            TreeLeaf* last = null;
            _root = BuildNode(records, count, level, default, ref last);
        }
        finally
        {
            NativeMemory.Free(memory);
        }
    }

    private static long CapacityAt(int level) => level == 0 ? BuiltLeaf : BuiltInner * CapacityAt(level - 1);

    // A node of the first so many records. They are dealt out evenly, so each child is more than half as full as it may be.
    private TreeNode* BuildNode(ReadOnlySpan<ulong> records, int count, int level, Fences fences, ref TreeLeaf* last)
    {
        if (level == 0)
        {
            return (TreeNode*)BuildLeaf(records, count, fences, ref last);
        }

        TreeInner* inner = TreeInner.Create(heap, level);
        inner->Reskip(fences.CommonPrefix);
        int children = (int)((count - 1) / CapacityAt(level - 1)) + 1;
        Separator* low = null;
        for (int child = 0, start = 0; child < children; child++)
        {
            int end = (int)((long)count * (child + 1) / children);
            Separator* high = end == count ? null : Separator.Between(heap, RecordSort<TOrder>.KeyAt(records, end - 1), RecordSort<TOrder>.KeyAt(records, end));
            inner->Insert(child, low, BuildNode(records[start..], end - start, level - 1, fences.Narrow(low, high), ref last));
            low = high;
            start = end;
        }

        return (TreeNode*)inner;
    }

    private TreeLeaf* BuildLeaf(ReadOnlySpan<ulong> records, int count, Fences fences, ref TreeLeaf* last)
    {
        TreeLeaf* leaf = TreeLeaf.Create(heap);
        leaf->Reskip<TOrder>(fences.CommonPrefix);
        for (int i = 0; i < count; i++)
        {
            leaf->Append(new Record((byte*)records[i]), RecordSort<TOrder>.KeyAt(records, i));
        }

        if (last != null)
        {
            last->Next = leaf;
        }

        return last = leaf;
    }
}
