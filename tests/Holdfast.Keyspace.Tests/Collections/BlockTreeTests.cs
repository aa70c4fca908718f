using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

public sealed class BlockTreeTests : IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly SlabHeap _heap;
    private readonly BlockHeap _blocks;

    public BlockTreeTests()
    {
        _heap = new SlabHeap(_arena);
        _blocks = new BlockHeap(_heap);
    }

    public void Dispose()
    {
        long budget = long.MaxValue;
        _blocks.Reclaim(ref budget);
        Assert.Equal(0, _heap.UsedBytes);
        _heap.Release(ref budget);
        _arena.Dispose();
    }

    [Theory]
    [InlineData(1, 20, 3000)]
    [InlineData(2, 300, 800)]
    [InlineData(3, 5000, 300)]
    [InlineData(4, 3, 20_000)]
    public void A_tree_has_the_items_of_a_list_whatever_was_done(ulong seed, int longest, int steps)
    {
        var random = new SeededRandom(seed);
        var expected = new List<byte[]>();
        BlockTree tree = NewTree();
        var kept = new List<(BlockTree Tree, byte[][] Items)>();
        for (int step = 0; step < steps; step++)
        {
            int dice = random.Next(100);
            bool grows = step < steps / 2;
            if (expected.Count == 0 || dice < (grows ? 70 : 25))
            {
                byte[] item = NewItem(random, longest);
                int index = random.Next(4) switch { 0 => 0, 1 => expected.Count, _ => random.Next(expected.Count + 1) };
                expected.Insert(index, item);
                tree.Insert(index, item);
            }
            else if (dice < 80)
            {
                int index = random.Next(expected.Count);
                int count = random.Chance(0.05) ? random.Next(expected.Count - index + 1) : 1;
                expected.RemoveRange(index, count);
                tree.RemoveRange(index, count);
            }
            else if (dice < 99 || kept.Count > 3)
            {
                int index = random.Next(expected.Count);
                expected[index] = NewItem(random, longest);
                tree.Replace(index, expected[index]);
            }
            else
            {
                // Somebody keeps it as it is.
                BlockHeap.Share(tree.Root);
                BlockTree copy = NewTree();
                copy.Open(_blocks, tree.Root, tree.Count);
                kept.Add((copy, [.. expected]));
            }

            Assert.Equal(expected.Count, tree.Count);
            if (step % 97 == 0)
            {
                Same(expected, tree);
            }
        }

        Same(expected, tree);
        foreach ((BlockTree copy, byte[][] items) in kept)
        {
            Same(items, copy);
            copy.Clear();
        }

        tree.Clear();
    }

    [Theory]
    [InlineData(1, 12, false)]
    [InlineData(2, 40, false)]
    [InlineData(3, 12, true)]
    [InlineData(4, 40, true)]
    public void Items_in_the_order_of_their_bytes_are_found(ulong seed, int longest, bool isBeginning)
    {
        var random = new SeededRandom(seed);
        var expected = new SortedDictionary<byte[], byte[]>(ByteOrder.Instance);
        BlockTree tree = NewTree();
        for (int step = 0; step < 6000; step++)
        {
            byte[] key = NewKey(random, longest, isBeginning);
            long at = tree.Find(key, isBeginning, out bool found);
            Assert.Equal(expected.ContainsKey(key), found);
            if (found && random.Chance(0.5))
            {
                Assert.True(tree[at].SequenceEqual([.. key, .. expected[key]]));
                tree.RemoveRange(at, 1);
                expected.Remove(key);
            }
            else if (!found)
            {
                byte[] value = isBeginning ? NewItem(random, 20) : [];
                expected.Add(key, value);
                tree.Insert(at, [.. key, .. value]);
            }
        }

        Same([.. expected.Select(pair => (byte[])[.. pair.Key, .. pair.Value])], tree);
        tree.Clear();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Items_that_differ_only_in_length_or_in_one_byte_are_ordered_by_their_bytes(bool isBeginning)
    {
        // Prefixes are padded with zeros, so these items test every tie.
        var items = new SortedSet<byte[]>(ByteOrder.Instance);
        for (int length = 0; length <= ItemPrefix.Size + 2; length++)
        {
            items.Add(new byte[length]);
            for (int at = 0; at < length; at++)
            {
                items.Add([.. new byte[at], 0x01, .. new byte[length - at - 1]]);
                items.Add([.. new byte[at], 0xFF, .. new byte[length - at - 1]]);
            }
        }

        byte[][] stored = [.. items.Where(static (_, at) => at % 3 != 0)];
        BlockTree tree = NewTree();
        Array.ForEach(stored, item => tree.Insert(tree.Count, item));

        Assert.False(tree.Root.IsLeaf);
        foreach (byte[] sought in items)
        {
            bool Matches(byte[] item) => isBeginning ? item.AsSpan().StartsWith(sought) : item.AsSpan().SequenceEqual(sought);

            long at = tree.Find(sought, isBeginning, out bool found);
            Assert.Equal(stored.Any(Matches), found);
            Assert.True(found ? Matches(stored[at]) : at == stored.Count(item => item.AsSpan().SequenceCompareTo(sought) < 0));
        }

        tree.Clear();
    }

    [Fact]
    public void What_is_added_at_an_end_fills_its_leaves()
    {
        BlockTree first = NewTree();
        BlockTree last = NewTree();
        byte[] item = new byte[18];
        for (int i = 0; i < 100_000; i++)
        {
            first.Insert(0, item);
            last.Insert(i, item);
        }

        Assert.InRange(_heap.UsedBytes, 2 * 100_000 * 20, 2 * 100_000 * 21);
        first.Clear();
        last.Clear();
    }

    private BlockTree NewTree()
    {
        var tree = new BlockTree();
        tree.Open(_blocks, Block.None, 0);
        return tree;
    }

    // Many begin alike; of those with values none begins another.
    private static byte[] NewKey(SeededRandom random, int longest, bool isBeginning)
    {
        byte[] key = new byte[1 + random.Next(longest)];
        for (int i = 1; i < key.Length; i++)
        {
            key[i] = (byte)(i < key.Length - 2 ? 7 : random.Next(256));
        }

        key[0] = isBeginning ? (byte)key.Length : (byte)0;
        return key;
    }

    private static byte[] NewItem(SeededRandom random, int longest)
    {
        byte[] item = new byte[random.Next(longest)];
        for (int i = 0; i < item.Length; i++)
        {
            item[i] = (byte)random.NextUInt64();
        }

        return item;
    }

    private static void Same(IReadOnlyList<byte[]> expected, BlockTree tree)
    {
        ItemCursor up = tree.From(0);
        for (int i = 0; i < expected.Count; i++)
        {
            Assert.True(up.MoveNext() && up.Current.SequenceEqual(expected[i]), $"item {i} of {expected.Count}");
        }

        Assert.False(up.MoveNext());
        ItemCursor down = tree.From(tree.Count - 1, step: -1);
        for (int i = expected.Count - 1; i >= 0; i--)
        {
            Assert.True(down.MoveNext() && down.Current.SequenceEqual(expected[i]));
        }

        Assert.False(down.MoveNext());
    }
}
