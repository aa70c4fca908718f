using System.Buffers;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.History;

public sealed class HistoryLimitTests : IDisposable
{
    private static readonly Slot Slot = new(5);
    private readonly KeyspaceArena _arena = new();

    public void Dispose() => _arena.Dispose();

    [Fact]
    public void Changes_are_let_go_one_by_one_when_they_become_too_many_bytes()
    {
        // A change of a key of 8 bytes and a value of 24 takes 64.
        using KeyspaceState keyspace = New(maxBytes: 640);
        for (int i = 1; i <= 100; i++)
        {
            keyspace.Put(Slot, "12345678"u8, new byte[24]);
            Assert.Equal(Math.Max(0, i - 10), (int)keyspace.HistoryFloor.Value);
        }
    }

    [Fact]
    public void Changes_are_let_go_when_group_time_has_moved_on_by_more_than_they_are_kept_for()
    {
        using KeyspaceState keyspace = New(ms: 100);
        for (ulong time = 1000; time < 1050; time += 10)
        {
            Put(keyspace, "key"u8, time);
        }

        Touch(keyspace, 1100);
        Assert.Equal(0UL, keyspace.HistoryFloor.Value);
        Touch(keyspace, 1101);
        Assert.Equal(1UL, keyspace.HistoryFloor.Value);
        Touch(keyspace, 1135);
        Assert.Equal(4UL, keyspace.HistoryFloor.Value);
        Touch(keyspace, 9999);
        Assert.Equal((keyspace.Revision, 0L), (keyspace.HistoryFloor, keyspace.HistoryBytes));
        Put(keyspace, "key"u8, 9999);
        Assert.Single(keyspace.ChangesAfter(keyspace.HistoryFloor.Value));
    }

    [Fact]
    public void A_command_lets_go_of_some_tens_of_changes_and_so_in_the_end_of_all_that_are_too_many()
    {
        using KeyspaceState keyspace = New(ms: 100);
        for (int i = 0; i < 10_000; i++)
        {
            Put(keyspace, "key"u8, 1);
        }

        ulong floor = keyspace.HistoryFloor.Value;
        int commands = 0;
        for (; keyspace.HistoryBytes > 0; commands++)
        {
            Touch(keyspace, 1000);
            Assert.InRange(keyspace.HistoryFloor.Value - floor, 1UL, 50UL);
            floor = keyspace.HistoryFloor.Value;
        }

        Assert.InRange(commands, 200, 1000);
    }

    [Fact]
    public void A_command_of_many_changes_does_not_make_the_history_grow_for_good()
    {
        using KeyspaceState keyspace = New(maxBytes: 100_000);
        for (int round = 0; round < 20; round++)
        {
            for (int i = 0; i < 2000; i++)
            {
                keyspace.Put(Slot, BitConverter.GetBytes(i), []);
            }

            ApplyResult result = default;
            keyspace.Apply(Command.Clear([], [], 2000), ref result);
            Assert.Equal(2000, result.Deleted);
            Assert.InRange(keyspace.HistoryBytes, 1, 100_000);
        }
    }

    [Theory]
    [InlineData(50)]
    [InlineData(5000)]
    public void Less_can_be_kept_for_a_while_and_what_is_beyond_comes_back_in_bounded_steps(int valueLength)
    {
        using KeyspaceState keyspace = New(maxBytes: 10_000_000);
        for (int i = 0; i < 1000; i++)
        {
            keyspace.Put(Slot, [1], new byte[valueLength]);
        }

        long whole = keyspace.HistoryBytes;
        keyspace.KeepHistory(20_000);
        Assert.True(keyspace.Reclaim(10_000));
        Assert.InRange(keyspace.HistoryBytes, whole * 8 / 10, whole - 1);
        Assert.False(keyspace.Reclaim(long.MaxValue));
        Assert.InRange(keyspace.HistoryBytes, 1, 20_000);
        Assert.InRange(keyspace.MemoryBytes, 1, 150_000);
        Assert.Single(keyspace.ChangesAfter(keyspace.Revision.Value - 1));

        keyspace.KeepHistory(long.MaxValue);
        for (int i = 0; i < 1000; i++)
        {
            keyspace.Put(Slot, [1], new byte[valueLength]);
        }

        Assert.False(keyspace.Reclaim(long.MaxValue));
        Assert.Equal(1000, keyspace.ChangesAfter(keyspace.Revision.Value - 1000).Count);
    }

    [Fact]
    public void A_snapshot_holds_back_no_more_than_the_history_of_its_beginning_and_that_only_until_it_is_written()
    {
        using KeyspaceState keyspace = New(maxBytes: 200_000);
        for (int i = 0; i < 5000; i++)
        {
            keyspace.Put(Slot, BitConverter.GetBytes(i), new byte[50]);
        }

        long memory = keyspace.MemoryBytes;
        using SnapshotWalk walk = keyspace.BeginSnapshot();
        Overwrite(keyspace);
        long held = keyspace.MemoryBytes - walk.PendingBytes;
        var output = new ArrayBufferWriter<byte>();
        walk.Step(400_000, output);
        keyspace.Reclaim(long.MaxValue);
        Overwrite(keyspace);
        Assert.False(walk.IsDone);
        Assert.InRange(held - memory, 200_000, long.MaxValue);
        Assert.InRange(keyspace.MemoryBytes - walk.PendingBytes, 0, held - 150_000);

        static void Overwrite(KeyspaceState keyspace)
        {
            for (int i = 0; i < 5000; i++)
            {
                keyspace.Put(Slot, BitConverter.GetBytes(i), new byte[50]);
            }
        }
    }

    [Fact]
    public void Loading_a_snapshot_takes_no_memory_for_the_history_that_is_not_kept()
    {
        using KeyspaceState ample = New();
        ample.Put(Slot, "log"u8, new byte[10_000]);
        for (int i = 0; i < 80; i++)
        {
            ample.Put(Slot, "key"u8, new byte[100_000]);
        }

        // The value that this change continues is in the part that is skipped.
        ApplyResult result = default;
        ample.Apply(Command.Append(Slot, "log"u8, "more"u8), ref result);
        ample.Put(Slot, "key"u8, "last"u8);

        using var arena = new KeyspaceArena();
        using var loader = new KeyspaceLoader(arena, Collect.Options with { MaxHistoryBytes = 300_000 });
        foreach (byte[] piece in ample.SnapshotAll().Chunk(30_000))
        {
            loader.Feed(piece);
            Assert.InRange(arena.AllocatedBytes, 0, 4 << 20);
        }

        using KeyspaceState small = loader.Complete();
        Assert.Equal(ample.Checksum, small.Checksum);
        Assert.Equal(ample.ChangesAfter(ample.Revision.Value - 1), small.ChangesAfter(small.HistoryFloor.Value));
    }

    [Fact]
    public void Without_bytes_to_keep_nothing_is_kept()
    {
        using KeyspaceState keyspace = New(maxBytes: 0);
        keyspace.Put(Slot, "key"u8, "value"u8);
        keyspace.Put(Slot, "key"u8, new byte[100_000]);
        Assert.Equal((keyspace.Revision, 0L), (keyspace.HistoryFloor, keyspace.HistoryBytes));
        keyspace.Delete(Slot, "key"u8);
        keyspace.Reclaim(maxBytes: 0);
        Assert.Equal(0, keyspace.MemoryBytes);
    }

    [Fact]
    public void Appends_to_a_value_that_is_larger_than_the_history_do_not_each_allocate_a_page()
    {
        using KeyspaceState keyspace = New(maxBytes: 1000);
        keyspace.Put(Slot, "key"u8, new byte[100_000]);
        ApplyResult result = default;
        keyspace.Apply(Command.Append(Slot, "key"u8, "x"u8), ref result);
        int mebibytes = 0;
        _arena.BeforeGrowth = _ => mebibytes++;

        for (int i = 0; i < 1000; i++)
        {
            keyspace.Apply(Command.Append(Slot, "key"u8, "x"u8), ref result);
        }

        Assert.Equal(keyspace.Revision, keyspace.HistoryFloor);
        Assert.InRange(mebibytes, 0, 1);
    }

    [Fact]
    public void Many_short_changes_allocate_nothing_managed_and_cost_what_they_hold_and_little_more()
    {
        using KeyspaceState keyspace = New();
        var value = new byte[256];
        keyspace.Put(Slot, "12345678"u8, value);
        long before = keyspace.MemoryBytes;
        var managed = ManagedBytes.Begin();
        const int Count = 100_000;
        for (int i = 0; i < Count; i++)
        {
            keyspace.Put(Slot, "12345678"u8, value);
        }

        Assert.InRange(managed.Allocated, 0, 1000);
        double each = (double)(keyspace.MemoryBytes - before) / Count;
        Assert.InRange(each, 296, 310);
    }

    private static void Put(KeyspaceState keyspace, ReadOnlySpan<byte> key, ulong timeMs)
    {
        Command put = Command.Put(Slot, key, []);
        put.StampMs = timeMs;
        ApplyResult result = default;
        keyspace.Apply(put, ref result);
    }

    private static void Touch(KeyspaceState keyspace, ulong timeMs)
    {
        ApplyResult result = default;
        keyspace.Apply(Command.Advance(timeMs, 1), ref result);
    }

    private KeyspaceState New(long maxBytes = 64 << 20, ulong ms = 600_000) =>
        new(_arena, Collect.Options with { MaxHistoryBytes = maxBytes, HistoryMs = ms });
}
