using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Startup;

/// <summary>Nodes that start with less memory than their data was written with.</summary>
public sealed class LessMemoryTests
{
    private const long SmallLimit = 100_000;
    private const long LargeBytes = 5 << 20;

    private readonly List<long> _announced = [];

    [Fact]
    public void Large_entries_at_the_end_of_the_log_are_read_again_after_the_scan()
    {
        using var scene = new LoadingScene(nodes: 1, partitions: 2);
        string[] keys = [.. scene.Partitions.SelectMany(partition => "abc".Select(name => scene.KeyOf(partition, $"{name}")))];
        ulong[] puts = [.. keys.Select(key => scene.Submit(0, id => Fakes.Requests.Put(id, key, key.PadRight(70_000))))];
        Assert.All(puts, id => Assert.True(scene.Await(id).IsDone));

        scene.Restart(0);
        scene.Cluster[0].Load();
        Assert.All(keys, key => Assert.Equal(key.PadRight(70_000), scene.Get(0, key).Payload));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_loading_node_checks_its_memory_before_it_allocates_a_large_value(bool isInSnapshot)
    {
        using var scene = new LoadingScene(nodes: 1, partitions: 1);
        Grow(scene, "large", LargeBytes);
        if (isInSnapshot)
        {
            Snapshot(scene, 0);
        }

        scene.Cluster.Crash(0);
        StartSmall(scene, 0, nodes: 1).Load();

        scene.AssertWhole(0, partition: 0);
        Assert.InRange(scene.Of(0).MemoryBytes, LargeBytes, _announced.Sum());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_catches_up_checks_its_memory_before_it_allocates_a_large_value(bool needsSnapshot)
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1);
        scene.Cluster.Crash(2);
        scene.Cluster.Until(() => scene.Cluster.LeaderOf(0) is 0 or 1);
        Grow(scene, "large", LargeBytes);
        for (uint node = 0; needsSnapshot && node < 2; node++)
        {
            Snapshot(scene, node);
            scene.Of(node).Raft.Compact(scene.Of(node).Raft.Applied);
        }

        StartSmall(scene, 2, nodes: 3).Load();
        _announced.Clear();
        scene.Cluster.Until(() => scene.Of(2).MemoryBytes >= LargeBytes);
        Assert.InRange(_announced.Sum(), LargeBytes, long.MaxValue);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_partition_that_has_shrunk_takes_a_snapshot_so_that_no_start_rebuilds_the_deleted_data(bool restarts)
    {
        using var scene = new LoadingScene(nodes: 1, partitions: 1);
        Grow(scene, "large", 33 << 20);
        scene.Cluster.Steps(1_100);
        LogIndex snapshot = scene.Of(0).SnapshotIndex;
        Delete(scene, "large");
        if (restarts)
        {
            Assert.True(scene.Put(0, "commit", "").IsDone);
            scene.Restart(0);
            scene.Cluster[0].Load();
        }

        Assert.Equal(snapshot, scene.Of(0).SnapshotIndex);
        scene.Cluster.Until(() => scene.Of(0).SnapshotIndex > snapshot);
        Assert.InRange(scene.Of(0).PeakMemoryBytes, 0, 1 << 20);
    }

    [Fact]
    public void A_lone_replica_records_that_its_last_deletion_is_committed_so_that_loading_applies_it()
    {
        using var scene = new LoadingScene(nodes: 1, partitions: 1, options => options with { CompareMicros = 100_000 });
        Grow(scene, "large", 2 << 20);
        scene.Cluster.Steps(1_100);
        Delete(scene, "large");
        scene.Cluster.Steps(400);

        scene.Restart(0);
        scene.Cluster[0].Load();
        Assert.InRange(scene.Of(0).MemoryBytes, 1, 1 << 20);
    }

    private static void Delete(LoadingScene scene, string key) => Assert.True(scene.Await(scene.Submit(
        0, id => Fakes.Requests.Encode(new Request { Id = id, Operation = Operation.Delete, Key = Encoding.UTF8.GetBytes(key) }))).IsDone);

    /// <summary>Creates a large value with a small entry, and lets the log know that the entry is committed.</summary>
    private static void Grow(LoadingScene scene, string key, long bytes)
    {
        Assert.True(scene.Await(scene.Submit(0, id => Fakes.Requests.SetBit(id, key, bytes * 8, timeoutMs: 10_000))).IsDone);
        Assert.True(scene.Put(0, "commit", "").IsDone);
        scene.Cluster.Steps(200);
    }

    private static void Snapshot(LoadingScene scene, uint node)
    {
        PartitionReplica replica = scene.Of(node);
        LogIndex applied = replica.Raft.Applied;
        scene.Cluster[node].Engine.ForceSnapshot(replica);
        scene.Cluster.Until(() => replica.SnapshotIndex >= applied);
    }

    private TestNode StartSmall(LoadingScene scene, uint node, int nodes) => scene.Cluster.Start(
        node,
        scene.Cluster.Options(node, nodes, partitions: 1) with
        {
            LoadedFirstBytes = 0,
            MaxMemoryBytes = SmallLimit,
            CheckMemory = CheckMemory,
        });

    private void CheckMemory(long maxKeyBytes, long comingBytes)
    {
        Assert.Equal(SmallLimit, maxKeyBytes);
        _announced.Add(comingBytes);
    }
}
