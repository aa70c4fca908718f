using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Memory;

public class SlabHeapTests
{
    [Fact]
    public void Each_size_is_given_a_class_that_holds_it_with_little_to_spare()
    {
        for (int size = SizeClasses.Smallest; size <= SizeClasses.Largest; size++)
        {
            int held = SizeClasses.SizeOf(SizeClasses.ClassOf(size));
            Assert.InRange(held, size, (size * 8 / 7) + SizeClasses.Granularity);
            Assert.Equal(0, held % SizeClasses.Granularity);
        }

        Assert.InRange(SizeClasses.Count, 40, 70);
    }

    [Fact]
    public void Memory_freed_by_one_keyspace_serves_another_of_other_sizes()
    {
        using var arena = new KeyspaceArena();
        using var first = new KeyspaceState(arena, Collect.NoHistory);
        using var second = new KeyspaceState(arena, Collect.NoHistory);
        Fill(first, valueLength: 50);
        long allocated = arena.AllocatedBytes;
        ApplyResult result = default;
        first.Apply(Command.Clear([], [], uint.MaxValue), ref result);
        first.Reclaim(maxBytes: 0);
        Assert.Equal(0, first.MemoryBytes);
        Fill(second, valueLength: 20);
        Assert.InRange(arena.AllocatedBytes, 1, allocated);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(50, false)]
    [InlineData(5000, false)]
    [InlineData(50, true)]
    [InlineData(5000, true)]
    public void What_is_used_is_as_before_once_keys_are_gone_whoever_still_holds_them(int valueLength, bool isWalked)
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.Options);
        long before = keyspace.UsedBytes;
        Fill(keyspace, valueLength);
        Assert.InRange(keyspace.UsedBytes - before, keyspace.LogicalBytes, keyspace.LogicalBytes + (keyspace.Count * 150));

        using SnapshotWalk? walk = isWalked ? keyspace.BeginSnapshot() : null;
        ApplyResult result = default;
        keyspace.Apply(Command.Clear([], [], uint.MaxValue), ref result);
        Assert.InRange(keyspace.UsedBytes - before, 0, result.Deleted * 48);

        Fill(keyspace, valueLength);
        keyspace.Apply(Command.Flush(), ref result);
        Assert.Equal(before, keyspace.UsedBytes);
    }

    [Fact]
    public void A_thousand_idle_keyspaces_cost_a_few_pages_each()
    {
        using var arena = new KeyspaceArena();
        var keyspaces = new List<KeyspaceState>();
        for (int i = 0; i < 1023; i++)
        {
            keyspaces.Add(new KeyspaceState(arena, Collect.Options));
        }

        Assert.Equal(0, arena.AllocatedBytes);
        foreach (KeyspaceState keyspace in keyspaces)
        {
            keyspace.Put(new Slot(0), "key"u8, "value"u8);
            Assert.InRange(keyspace.MemoryBytes, 1, (4 * Page.Size) + 100);
            keyspace.Dispose();
        }
    }

    [Fact]
    public void An_arena_whose_keyspaces_are_disposed_holds_one_spare_chunk_at_most_and_then_nothing()
    {
        var arena = new KeyspaceArena();
        var keyspaces = Enumerable.Range(0, 5).Select(_ => new KeyspaceState(arena, Collect.Options)).ToList();
        foreach (KeyspaceState keyspace in keyspaces)
        {
            Fill(keyspace, valueLength: 500);
        }

        Assert.InRange(arena.AllocatedBytes, 5L << 20, long.MaxValue);
        Assert.Throws<InvariantViolationException>(arena.Dispose);
        keyspaces.ForEach(keyspace => keyspace.Dispose());
        Assert.InRange(arena.AllocatedBytes, 0, Chunk.Size);
        arena.Dispose();
        Assert.Equal(0, arena.AllocatedBytes);
    }

    private static void Fill(KeyspaceState keyspace, int valueLength)
    {
        for (int i = 0; i < 5000; i++)
        {
            keyspace.Put(new Slot((ushort)i), BitConverter.GetBytes(i), new byte[i % 500 == 0 ? 50_000 : valueLength]);
        }
    }
}
