using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Snapshots;

/// <summary>Several threads load exactly what one does.</summary>
public sealed class ParallelLoadTests
{
    [Theory]
    [InlineData(1, 20, 10)]
    [InlineData(2, 400, 40)]
    [InlineData(3, 100, 5_000)]
    public void Collections_are_the_same_and_go_on_alike(ulong seed, int elements, int longest)
    {
        using var world = new CollectionWorld(seed, elements, longest);
        for (int round = 0; round < 5; round++)
        {
            for (int i = 0; i < 300; i++)
            {
                world.Step();
            }

            byte[] snapshot = world.Keyspace.SnapshotAll();
            AssertSameForAnyThreads(snapshot, jobBytes: 1 << (8 + (2 * round)));
            world.Reload(snapshot, new LoadWorkers(new RealWorkers(2), threads: 2, jobBytes: 100));
        }
    }

    [Fact]
    public void Hashes_with_field_deadlines_are_the_same()
    {
        using var hashes = new HashKeyspace();
        for (int key = 0; key < 50; key++)
        {
            hashes.Call(Function.HSet, $"k{key} a 1 b 2 c 3");
            hashes.Call(Function.HPExpireAt, $"k{key} {1_000 + (key % 7)} FIELDS 2 a c");
        }

        Assert.Equal(1_000UL, hashes.State.NextDeadlineMs);
        AssertSameForAnyThreads(hashes.State.SnapshotAll(), jobBytes: 200);
    }

    [Fact]
    public void Records_that_writes_during_the_snapshot_put_out_of_order_are_the_same()
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.Options);
        var random = new SeededRandom(1);
        for (int key = 0; key < 10_000; key++)
        {
            Put(key);
        }

        var output = new ArrayBufferWriter<byte>();
        using SnapshotWalk walk = keyspace.BeginSnapshot();
        while (!walk.Step(1_000, output))
        {
            Put(random.Next(10_000));
        }

        AssertSameForAnyThreads(output.WrittenSpan.ToArray(), jobBytes: 16_000);

        void Put(int key) => keyspace.Put(
            new Slot((ushort)(key % 100)),
            [.. "key:"u8, .. BitConverter.GetBytes(key)],
            new byte[random.Next(key % 500 == 0 ? 70_000 : 50)],
            key % 3 == 0 ? Lifetime.At((ulong)random.Next(1, 1_000)) : default);
    }

    [Fact]
    public void Any_damage_is_noticed_and_leaks_no_memory()
    {
        using var hashes = new HashKeyspace();
        for (int key = 0; key < 4; key++)
        {
            hashes.Call(Function.HSet, $"k{key} a 1");
            hashes.Call(Function.HPExpireAt, $"k{key / 2} 1000 FIELDS 1 a");
        }

        hashes.State.KeepHistory(0);
        hashes.State.Reclaim(long.MaxValue);
        byte[] snapshot = hashes.State.SnapshotAll();
        using var arena = new KeyspaceArena();
        var workers = new LoadWorkers(new SeededWorkers(count: 2, seed: 1), threads: 1, jobBytes: 50);
        for (int i = 0; i < snapshot.Length; i++)
        {
            byte[] damaged = [.. snapshot];
            damaged[i] ^= 0x80;
            Assert.Throws<SnapshotFormatException>(() => Collect.Load(arena, damaged, workers: workers).Dispose());
            Assert.Throws<SnapshotFormatException>(() => Collect.Load(arena, snapshot.AsSpan(0, i), workers: workers).Dispose());
        }
    }

    private static void AssertSameForAnyThreads(byte[] snapshot, int jobBytes)
    {
        using var arena = new KeyspaceArena();
        using KeyspaceState alone = Load(arena, snapshot, workers: null);
        foreach (int threads in (int[])[2, 3, 8])
        {
            using KeyspaceState shared = Load(arena, snapshot, new LoadWorkers(new RealWorkers(threads), threads, jobBytes));
            Assert.Equal(alone.SnapshotAll(), shared.SnapshotAll());
            Assert.Equal(alone.ListAll().Select(static pair => pair.Key), shared.ListAll().Select(static pair => pair.Key));
            Assert.Equal(alone.Databases, shared.Databases);
            Assert.Equal((alone.UsedBytes, alone.NextDeadlineMs), (shared.UsedBytes, shared.NextDeadlineMs));
            Assert.Equal(alone.Checksum, shared.RecomputeChecksum());
        }
    }

    /// <summary>Loads as a node does: in a branch, in chunks, and with the keys sorted at the end.</summary>
    private static KeyspaceState Load(KeyspaceArena arena, byte[] snapshot, LoadWorkers? workers)
    {
        KeyspaceArena branch = arena.BranchOff(borrowedBytes: snapshot.Length);
        using var loader = new KeyspaceLoader(branch, Collect.Options, workers);
        loader.PostponeOrder();
        foreach (byte[] chunk in snapshot.Chunk(workers?.ChunkBytes ?? 1_000))
        {
            loader.Feed(chunk);
        }

        KeyspaceState state = loader.Complete();
        state.BuildOrder();
        arena.Join(branch);
        return state;
    }
}
