using Holdfast.Api;
using Holdfast.Keyspace.Tests.Indexes;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;
using Outcome = Holdfast.Keyspace.Tests.Support.Outcome;

namespace Holdfast.Keyspace.Tests.Memory;

/// <summary>When a keyspace is compacted, and how much memory that returns.</summary>
public sealed class CompactionTests : IDisposable
{
    private const int Keys = 100_000;
    private const long StepBytes = 16 << 20;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public CompactionTests() => _keyspace = NewKeyspace();

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void The_memory_follows_the_slots_that_are_given_away()
    {
        Fill(_keyspace);
        long full = _keyspace.MemoryBytes;
        SlotLayout layout = new SlotLayout(1).WithPartitions(2);
        for (int first = 0; first < Slot.Count / 16 * 15; first += Slot.Count / 32)
        {
            layout = layout.WithMove(SlotRange.Of(first, Slot.Count / 32), new PartitionId(1));
            Assert.Equal(Slot.Count / 32, Apply(Command.GiveSlots(layout.ToBytes(), 8 << 20, 8 << 20)).Number);
            Apply(Command.DropParcel(layout.Move!.Value.Id));
            layout = layout.AfterMove(Slot.Count / 32);
            _keyspace.CompactFor(0);
            Assert.InRange(_keyspace.MemoryBytes, 0, (full * _keyspace.Count / Keys) + (full / 5));
        }

        Settle();
        Assert.InRange(_keyspace.UsedBytes, full / 20, full / 14);
        Assert.InRange(_arena.AllocatedBytes, 0, (full / 16) + (4 * Chunk.Size));
        Assert.Equal(_keyspace.Checksum, _keyspace.RecomputeChecksum());
        Assert.Equal(_keyspace.Count, _keyspace.ListAll().Count);
    }

    [Fact]
    public void The_blocks_of_large_collections_move_in_bounded_steps_once_no_cut_shares_them()
    {
        for (int i = 0; i < 16 * 1000; i++)
        {
            Apply(Call(Function.RPush, 1, i % 16, new byte[1500]));
        }

        var cut = new TransactionId(1, 1);
        for (int list = 4; list < 16; list++)
        {
            _keyspace.Delete(default, Text(list));
        }

        _keyspace.Cuts.Begin(cut);
        for (int list = 0; list < 4; list++)
        {
            Apply(Call(Function.RPush, 1, list, "last"));
        }

        Settle();
        Assert.Equal(1, _keyspace.Compactor.Passes);
        Assert.InRange(_keyspace.MemoryBytes, 2 * _keyspace.UsedBytes, long.MaxValue);

        _keyspace.Cuts.End(cut);
        _keyspace.Reclaim(long.MaxValue);
        int busySteps = Enumerable.Range(0, 1000).Count(_ => _keyspace.CompactFor(64 << 10));
        Assert.InRange(busySteps, 50, 500);
        Assert.InRange(_keyspace.MemoryBytes, 0, _keyspace.UsedBytes * 9 / 8);
        Assert.Equal(_keyspace.Checksum, _keyspace.RecomputeChecksum());
    }

    [Fact]
    public void A_keyspace_leaves_the_chunks_that_another_one_has_left_half_empty()
    {
        using KeyspaceState other = NewKeyspace();
        Fill(_keyspace, other);
        long both = _arena.AllocatedBytes;
        other.Dispose();
        Assert.InRange(_arena.AllocatedBytes, both * 9 / 10, both);
        Settle();
        Assert.InRange(_arena.AllocatedBytes, 0, (both / 2) + (2 * Chunk.Size));
        Assert.Equal(_keyspace.Checksum, _keyspace.RecomputeChecksum());
    }

    [Fact]
    public void A_search_index_shrinks_after_most_keys_are_deleted()
    {
        using var partitions = new IndexedPartitions("ON HASH SCHEMA tag TAG");
        KeyspaceState keyspace = partitions.States[0];
        for (int i = 0; i < 24_000; i++)
        {
            partitions.Apply(0, IndexedPartitions.Call(Function.HSet, $"{i}", "tag", $"{i}:{new string('t', 100)}"));
        }

        Assert.Equal(24_000, partitions.Search(["*"]).Total);
        for (int i = 0; i < 24_000; i += i % 16 == 14 ? 2 : 1)
        {
            partitions.Apply(0, Command.Delete(default, Text(i)));
        }

        string hits = IndexedPartitions.Show(partitions.Search(["*"]));
        long before = keyspace.Indexes.MemoryBytes;
        Assert.False(keyspace.CompactFor(long.MaxValue));
        Assert.InRange(keyspace.Indexes.MemoryBytes, 0, before / 2);
        Assert.Equal(hits, IndexedPartitions.Show(partitions.Search(["*"])));
    }

    [Fact]
    public void Ordinary_churn_starts_no_pass()
    {
        var random = new SeededRandom(1);
        for (int i = 0; i < 3 * Keys; i++)
        {
            int key = random.Next(Keys / 2);
            _ = random.Chance(0.2)
                ? _keyspace.Delete(SlotOf(key), Text(key))
                : _keyspace.Put(SlotOf(key), Text(key), new byte[random.Next(600)]);
            _arena.DrainSparseChunks(Chunk.Size * 4);
            Assert.False(_keyspace.CompactFor(0));
        }

        Assert.Equal(0, _keyspace.Compactor.Passes);
    }

    private static Slot SlotOf(int key) => new((ushort)(key * 7919L % Slot.Count));

    private static void Fill(params KeyspaceState[] keyspaces)
    {
        for (int key = 0; key < Keys; key++)
        {
            foreach (KeyspaceState keyspace in keyspaces)
            {
                keyspace.Put(SlotOf(key), Text(key), new byte[200 + (key % 3 * 50)], key % 4 == 0 ? Lifetime.After(1_000_000) : default);
            }
        }
    }

    private KeyspaceState NewKeyspace()
    {
        var keyspace = new KeyspaceState(_arena, Collect.NoHistory);
        Outcome.Apply(keyspace, Command.Level(FeatureLevels.Newest));
        return keyspace;
    }

    private Outcome Apply(in Command command) => Outcome.Apply(_keyspace, command).Outcome;

    private void Settle()
    {
        for (int step = 0; step < 50; step++)
        {
            _keyspace.Reclaim(StepBytes);
            _arena.DrainSparseChunks(Chunk.Size);
            _keyspace.CompactFor(StepBytes);
        }

        Assert.False(_keyspace.CompactFor(0));
    }
}
