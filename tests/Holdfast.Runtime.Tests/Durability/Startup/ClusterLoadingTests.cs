using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Durability.Checksums;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Startup;

/// <summary>A replica that is loading takes part in its group, and serves nothing.</summary>
public sealed class ClusterLoadingTests
{
    [Fact]
    public void Its_node_brings_requests_to_the_others_and_counts_for_the_majority()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1);
        (uint leader, uint loading, uint third) = Roles(scene);
        scene.Restart(loading);
        scene.Cluster.Until(() => scene.Of(loading).Raft.Leader is not null);
        scene.Cluster.Crash(third);

        scene.AssertWhole(loading, 0, RequestFlags.Stale);
        Assert.True(scene.Put(loading, "meanwhile", "written").IsDone);
        Assert.Equal(ReplicaState.CatchingUp, scene.ViewOf(leader).Partitions[0].Replicas.Single(replica => replica.Node == loading).State);

        scene.Cluster[loading].Load();
        scene.Cluster.Until(() => scene.Of(loading).StateIndex == scene.Of(leader).StateIndex);
        Assert.Equal(scene.Of(leader).Machine.State.Checksum, scene.Of(loading).Machine.State.Checksum);
    }

    [Fact]
    public void The_entries_that_it_kept_for_others_take_none_of_its_room_for_new_ones()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1, options => options with { Raft = options.Raft with { MaxLogBytes = 64 * 1024 } });
        (uint leader, uint loading, uint third) = Roles(scene);
        string value = new('x', 10_000);
        Assert.All(Enumerable.Range(0, 6), i => Assert.True(scene.Put(leader, $"before{i}", value).IsDone));
        scene.Cluster.Steps(200);
        scene.Restart(loading);
        scene.Cluster.Until(() => scene.Of(loading).Raft.Leader is not null);
        scene.Cluster.Crash(third);
        Assert.All(Enumerable.Range(0, 4), i => Assert.True(scene.Put(leader, $"meanwhile{i}", value).IsDone));
    }

    [Fact]
    public void Its_node_is_ready_only_when_it_also_has_what_was_written_meanwhile()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1, options => options with { Raft = options.Raft with { MaxLogBytes = 16 * 1024 } });
        (uint leader, uint loading, _) = Roles(scene);
        scene.Restart(loading);
        scene.Cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Bulk;
        scene.Cluster.Steps(2_000);
        Assert.All(Enumerable.Range(0, 10), i => Assert.True(scene.Put(leader, $"meanwhile{i}", new string('x', 10_000)).IsDone));
        LogIndex written = scene.Of(leader).Raft.Commit;
        scene.Cluster.DropLogs();
        scene.Cluster.Steps(200);

        scene.Cluster[loading].Load();
        scene.Cluster.Steps(1_000);
        Assert.NotNull(scene.ViewOf(loading).WaitingFor);
        scene.Cluster.Network.Loses = (_, _, _) => false;
        scene.Cluster.Until(() => scene.ViewOf(loading).WaitingFor is null);
        Assert.True(scene.Of(loading).StateIndex >= written);
    }

    [Fact]
    public void A_leader_that_is_to_stop_neither_hands_over_to_it_nor_waits_for_it()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1);
        (uint leader, uint second, uint third) = Roles(scene);
        scene.Restart(second, third);
        scene.Cluster.Until(() => scene.Of(leader) is { IsLeader: true, Raft.Progress: var all } && all.Count(other => other.RecentlyActive) >= 2);
        scene.Cluster.Steps(1_000);
        Term term = scene.Of(leader).Raft.Term;

        scene.Cluster[leader].Engine.PrepareStop();
        scene.Cluster.Until(() => scene.Cluster[leader].Engine.IsQuiet);
        Assert.Equal(term, scene.Of(second).Raft.Term);
    }

    [Fact]
    public void After_a_restart_of_all_nodes_every_partition_serves_once_each_node_has_loaded_a_third()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 6);
        scene.Restart(0, 1, 2);
        foreach (TestNode node in scene.Cluster.Nodes)
        {
            node.Load(shares: 2);
            Assert.Equal(4, node.Engine.Replicas.Count(replica => !replica.IsSound));
        }

        Assert.All(scene.Partitions, partition => scene.AssertWhole(0, partition));
        Assert.All(scene.Partitions, partition => Assert.True(scene.Put(1, scene.KeyOf(partition, "new"), "value").IsDone));
    }

    [Fact]
    public void None_leads_while_all_are_loading()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1);
        Term term = scene.Of(0).Raft.Term;
        scene.Restart(0, 1, 2);
        scene.Cluster.Steps(6_000);
        Assert.All([0U, 1U, 2U], node => Assert.Equal((term, null), (scene.Of(node).Raft.Term, scene.Of(node).Raft.Leader)));
    }

    [Fact]
    public void One_that_has_the_longer_log_when_its_leader_dies_leads_until_a_loaded_one_has_caught_up()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1);
        (uint leader, uint loading, uint behind) = Roles(scene);
        scene.Restart(loading);
        scene.Cluster.Until(() => scene.Of(loading).Raft.Leader is not null);
        scene.Cluster.Network.CutOff(scene.Cluster[behind].Address);
        Assert.True(scene.Put(leader, "meanwhile", "written").IsDone);
        scene.Cluster.Crash(leader);
        scene.Cluster.Network.Reconnect(scene.Cluster[behind].Address);

        Assert.Equal("written", scene.Get(behind, "meanwhile").Payload);
        Assert.True(scene.Of(loading).IsLoading);
    }

    [Fact]
    public void Leadership_returns_to_a_node_only_when_it_has_loaded_all()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 3);
        int own = scene.Partitions.Single(partition => scene.Of(0, partition).IsLeader);
        scene.Cluster.Crash(0);
        scene.Cluster.Until(() => scene.Cluster.LeaderOf(own) is not (null or 0));
        scene.Cluster.Restart(0).Load(shares: 1);
        Term term = scene.Of(1, own).Raft.Term;
        scene.Cluster.Steps(8_000);
        Assert.Equal((false, term), (scene.Of(0, own).IsLoading, scene.Of(1, own).Raft.Term));

        scene.Cluster[0].Load();
        scene.Cluster.Until(() => scene.Of(0, own).IsLeader);
    }

    [Fact]
    public void A_snapshot_of_the_leader_that_comes_first_is_kept()
    {
        using var scene = new LoadingScene(nodes: 3, partitions: 1);
        (uint leader, uint loading, _) = Roles(scene);
        scene.Cluster.Crash(loading);
        Assert.True(scene.Put(leader, "meanwhile", "written").IsDone);
        scene.Cluster[leader].Engine.ForceSnapshot(scene.Of(leader));
        scene.Cluster.Restart(loading);
        LogIndex before = scene.Of(loading).StateIndex;
        scene.Cluster.Until(() => scene.Of(loading).StateIndex > before);

        // The abandoned load may hold a whole state until it is back.
        scene.Cluster.Steps(1_000);
        Assert.True(scene.ViewOf(loading).IsLoading);
        scene.Cluster[loading].Load();
        scene.Cluster.Until(() => scene.Of(loading).IsSound);
        KeptReply read = scene.Get(loading, "meanwhile", RequestFlags.Stale);
        Assert.Equal(("written", loading), (read.Payload, read.ServedBy));
    }

    [Fact]
    public void A_snapshot_of_its_own_that_turns_out_to_be_of_a_spoiled_state_is_replaced_by_the_leaders()
    {
        using var scene = new ComparingScene(change: options => options with { LoadedFirstBytes = 0 });
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        scene.FlipBit(odd, "before");
        scene.Cluster[odd].Engine.ForceSnapshot(scene.Of(odd));
        scene.Cluster.Until(() => scene.Of(odd).SnapshotIndex > LogIndex.Zero);
        scene.Cluster.Crash(odd);
        scene.Cluster.Restart(odd).Load();
        Assert.NotNull(scene.Of(odd).Comparison.Quarantine);

        scene.Cluster.Until(() => scene.Of(odd).IsSound);
        Assert.Equal("0", scene.GetStale("before", odd));
    }

    [Fact]
    public void No_key_is_evicted_because_memory_grows_by_what_is_loaded()
    {
        const int ValueBytes = 1 << 20;
        using var scene = new LoadingScene(nodes: 3, partitions: 3, options => options with { MaxMemoryBytes = 4 * ValueBytes, EvictionPolicy = EvictionPolicy.AllKeysRandom });
        foreach (int partition in scene.Partitions)
        {
            Assert.True(scene.Put(0, scene.KeyOf(partition, "large"), new string('x', ValueBytes)).IsDone);
            Assert.True(scene.Put(0, scene.KeyOf(partition, "small"), "x").IsDone);
        }

        scene.Cluster.Steps(200);
        scene.Restart(0, 1, 2);
        scene.Cluster[0].Load(shares: 1);
        PartitionReplica led = scene.Cluster[0].Engine.Replicas.OfType<PartitionReplica>().Single(replica => replica.IsSound);
        scene.Cluster.Until(() => led.IsLeader);
        scene.Cluster[1].Load();
        scene.Cluster[2].Load();
        for (int second = 0; second < 3; second++)
        {
            scene.Cluster.Steps(1_000);
            Assert.True(scene.Put(1, scene.KeyOf((int)led.Group.Partition.Value, $"grows{second}"), "x").IsDone);
        }

        scene.Cluster[0].Load();
        scene.Cluster.Steps(3_000);
        Assert.All(scene.Cluster.Nodes, node => Assert.Equal(0, node.Engine.EvictedKeys));
    }

    private static (uint Leader, uint Second, uint Third) Roles(LoadingScene scene)
    {
        uint leader = scene.Cluster.LeaderOf(0)!.Value;
        return (leader, (leader + 1) % 3, (leader + 2) % 3);
    }
}
