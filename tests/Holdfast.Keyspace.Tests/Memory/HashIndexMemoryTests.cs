using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Memory;

public sealed class HashIndexMemoryTests
{
    [Fact]
    public void Growing_buckets_do_not_keep_the_pages_of_their_earlier_sizes()
    {
        // Each slot has 16 buckets, with 38 keys on average.
        const int Slots = 1_024;
        const int Count = Slots * 16 * 38;
        using var arena = new KeyspaceArena();
        SlabHeap indexHeap = new(arena), recordHeap = new(arena);
        var records = new RecordHeap(recordHeap);
        var hasher = new SipHash13(1, 2);
        var index = new HashTrie(indexHeap, hasher);
        var all = new Record[Count];
        Span<byte> key = stackalloc byte[sizeof(int)];
        for (int i = 0; i < Count; i++)
        {
            BinaryPrimitives.WriteInt32BigEndian(key, i);
            all[i] = records.Create(new Slot((ushort)(i % Slots)), key, 0, room: 0);
            index.Insert(KeyPlace.Of(hasher, all[i]), all[i]);
        }

        int found = all.Count(record => index.Find(KeyPlace.Of(hasher, record), record.Slot, record.Key).Equals(record));
        double unused = 1 - ((double)indexHeap.UsedBytes / indexHeap.Bytes);
        long budget = long.MaxValue;
        Assert.True(indexHeap.Release(ref budget) && recordHeap.Release(ref budget));
        Assert.Equal(Count, found);
        Assert.InRange(unused, 0, 0.12);
    }
}
