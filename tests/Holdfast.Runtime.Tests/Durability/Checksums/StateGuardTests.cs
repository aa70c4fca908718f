using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Tests.Durability.Checksums;

public class StateGuardTests
{
    [Fact]
    public void A_follower_that_differs_serves_nothing_until_it_has_the_state_of_the_others()
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        scene.Spoil(odd, "before", "wrong");
        Assert.Equal("wrong", scene.GetStale("before", odd));

        scene.Put("after", "1");
        scene.Cluster.Until(() => !scene.Of(odd).IsSound);
        Assert.Equal("0", scene.GetStale("before", odd));
        Assert.Equal("0", scene.Get("before", odd));

        scene.Cluster.Until(() => scene.Of(odd).IsSound);
        Assert.Equal("0", scene.GetStale("before", odd));
        scene.AssertEqualStates();
        scene.Cluster.Steps(2_000);
        Assert.All(scene.Nodes, node => Assert.Equal(["replica-rebuilt"], scene.Problems(node)));
    }

    [Fact]
    public void A_leader_that_differs_hands_over_and_is_rebuilt_by_the_next_one()
    {
        using var scene = new ComparingScene();
        PartitionReplica odd = scene.Leader;
        scene.Spoil(odd.Raft.Id.Node.Value, "before", "wrong");
        scene.Put("after", "1");
        scene.Cluster.Until(() => !odd.IsSound);
        Assert.All(scene.Nodes, node => Assert.Equal("0", scene.Get("before", node)));
        Assert.False(odd.IsLeader);

        scene.Cluster.Until(() => odd.IsSound);
        scene.AssertEqualStates();
    }

    [Fact]
    public void One_that_was_rebuilt_is_compared_again_though_nobody_writes_and_then_there_is_silence()
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        scene.Spoil(odd, "before", "wrong");
        scene.Put("after", "1");
        scene.Cluster.Until(() => !scene.Of(odd).IsSound);
        scene.Cluster.Until(() => scene.Of(odd) is { IsSound: true, Comparison.Sums.Own.Index.Value: > 0 });
        scene.Cluster.Steps(10_000);

        LogIndex last = scene.Leader.Raft.LastIndex;
        scene.Cluster.Steps(20_000);
        Assert.Equal(last, scene.Leader.Raft.LastIndex);
        scene.AssertEqualStates();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_that_was_behind_is_compared_once_it_has_caught_up_by_the_log_or_by_a_snapshot(bool needsSnapshot)
    {
        using var scene = new ComparingScene(change: options => options with { SnapshotLogBytes = 8 * 1024 });
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        uint asked = scene.Nodes.First(node => node != odd);
        scene.SpoilAndCutOff(odd, "before", "wrong");
        for (int i = 0; i < 12; i++)
        {
            scene.Put($"meanwhile {i}", new string('x', 2_000), asked);
            scene.Cluster.Steps(1_100);
        }

        if (needsSnapshot)
        {
            scene.Cluster.DropLogs();
        }

        Assert.All(scene.Nodes, node => Assert.True(scene.Of(node).IsSound));
        scene.Cluster.Network.Reconnect(scene.Cluster[odd].Address);
        scene.Cluster.Until(() => scene.Of(odd).StateIndex >= scene.Leader.Raft.Commit);
        scene.Cluster.Until(() => scene.Of(odd) is { IsSound: true, Comparison.Sums.Own.Index.Value: > 0 } && scene.GetStale("before", odd) == "0");
        scene.AssertEqualStates();
    }

    [Fact]
    public void A_leader_that_turns_out_to_differ_while_it_sends_its_state_to_another_does_not_finish_that()
    {
        using var scene = new ComparingScene(nodes: 5, change: options => options with
        {
            Replicas = 5,
            SnapshotLogBytes = 8 * 1024,
            Raft = options.Raft with { MaxLogBytes = 8 * 1024, SnapshotChunkBytes = 1024 },
        });
        PartitionReplica odd = scene.Leader;
        uint behind = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        uint asked = scene.Nodes.First(node => node != behind && !scene.Of(node).IsLeader);
        scene.Cluster.Network.CutOff(scene.Cluster[behind].Address);
        for (int i = 0; i < 20; i++)
        {
            scene.Put($"meanwhile {i}", new string('x', 2_000), asked);
        }

        scene.Cluster.DropLogs();
        scene.Spoil(odd.Raft.Id.Node.Value, "before", "wrong");
        scene.Cluster.Network.Reconnect(scene.Cluster[behind].Address);
        scene.Cluster.Until(() => odd.Raft.Progress.Any(progress => progress.SnapshotOffset > 0));
        scene.Cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Bulk;
        scene.Cluster.Until(() => !odd.IsSound);
        scene.Cluster.Network.Loses = (_, _, _) => false;

        bool wasWrong = false;
        scene.Cluster.Until(() =>
        {
            wasWrong |= scene.GetStale("before", behind) == "wrong";
            return scene.Of(behind).StateIndex >= odd.Raft.Commit && odd.IsSound && odd.Comparison.Rebuilds > 0;
        });
        Assert.False(wasWrong);
        scene.AssertEqualStates();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_bit_that_flips_in_memory_is_found_though_nobody_writes(bool atLeader)
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => scene.Of(node).IsLeader == atLeader);
        scene.Cluster.Until(() => scene.Nodes.All(node => scene.Of(node).Comparison.Sums.Own.Checksum == scene.Leader.Machine.State.Checksum));
        scene.FlipBit(odd, "before");
        Assert.Equal("1", scene.GetStale("before", odd));
        scene.Cluster.Until(() => !scene.Of(odd).IsSound);
        Assert.Equal("0", scene.GetStale("before", odd));
        scene.Cluster.Until(() => scene.Of(odd).IsSound);
        scene.AssertEqualStates();
    }

    [Fact]
    public void An_idle_replica_finds_a_flipped_bit_within_seconds()
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        scene.Cluster.Until(() => scene.Cluster.Nodes.All(node => node.Engine.IsIdle));
        scene.FlipBit(odd, "before");
        long began = scene.Cluster.NowMs;

        scene.Cluster.Until(() => scene.Of(odd).Comparison.IsDamaged);
        Assert.InRange(scene.Cluster.NowMs - began, 0, 1_100);
        scene.Cluster.Until(() => !scene.Of(odd).IsSound);
    }

    [Fact]
    public void One_that_differs_again_and_again_is_not_rebuilt_for_ever()
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        for (int i = 0; i < 3; i++)
        {
            scene.Spoil(odd, "before", "wrong");
            scene.Put("after", $"{i}");
            scene.Cluster.Until(() => !scene.Of(odd).IsSound);
            if (i < 2)
            {
                scene.Cluster.Until(() => scene.Of(odd).IsSound);
                scene.Cluster.Steps(6_000);
            }
        }

        scene.Cluster.Steps(30_000);
        Assert.Equal((false, "0"), (scene.Of(odd).IsSound, scene.GetStale("before", odd)));
        Assert.Equal(scene.Leader.Raft.Applied, scene.Of(odd).Raft.Applied);
        Assert.All(scene.Nodes, node => Assert.Contains("replica-differs-again", scene.Problems(node)));

        scene.Cluster.Crash(odd);
        scene.Cluster.Restart(odd);
        scene.Cluster.Until(() => scene.Cluster[odd].Engine.PartitionCount > 0);
        Assert.False(scene.Of(odd).IsSound);
        scene.Cluster.Until(() => scene.Of(odd).IsSound);
        scene.AssertEqualStates();
    }

    [Fact]
    public void One_that_was_removed_before_it_was_compared_keeps_nobody_busy()
    {
        using var scene = new ComparingScene();
        uint[] kept = scene.KeepTwo();
        scene.Of(scene.Nodes.Except(kept).Single()).Comparison.Sums.Clear();
        scene.Cluster.Steps(10_000);

        LogIndex last = scene.Of(kept[0]).Raft.LastIndex;
        scene.Cluster.Steps(20_000);
        Assert.Equal(last, scene.Of(kept[0]).Raft.LastIndex);
    }

    [Fact]
    public void A_crash_at_any_moment_of_the_rebuilding_brings_no_wrong_state_back()
    {
        List<bool> wasRebuilt = [];
        for (int steps = 0; steps < 1_500; steps += 60)
        {
            using var scene = new ComparingScene();
            uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
            scene.Spoil(odd, "before", "wrong");
            scene.Cluster[odd].Engine.ForceSnapshot(scene.Of(odd));
            scene.Put("after", "1");
            scene.Cluster.Until(() => scene.Of(odd) is { IsSound: false, Comparison.Quarantine.IsOnDisk: true });
            scene.Cluster.Steps(steps);
            scene.Cluster.Crash(odd);
            scene.Cluster.Restart(odd);
            scene.Cluster.Until(() => scene.Cluster[odd].Engine.PartitionCount > 0);

            wasRebuilt.Add(scene.Of(odd).IsSound);
            Assert.Equal("0", scene.GetStale("before", odd));
            scene.Cluster.Until(() => scene.Of(odd).IsSound);
            scene.AssertEqualStates();
        }

        Assert.Contains(false, wasRebuilt);
        Assert.Contains(true, wasRebuilt);
    }

    [Fact]
    public void A_node_is_ready_while_its_replica_waits_for_a_state_and_helps_to_commit()
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        scene.Cluster.Network.Loses = (_, lane, _) => lane == TransportLane.Bulk;
        scene.Spoil(odd, "before", "wrong");
        scene.Cluster[odd].Engine.ForceSnapshot(scene.Of(odd));
        scene.Put("after", "1");
        scene.Cluster.Until(() => scene.Of(odd) is { IsSound: false, Comparison.Quarantine.IsOnDisk: true });
        scene.Cluster.Crash(odd);
        scene.Cluster.Restart(odd);
        scene.Cluster.Until(() => scene.Cluster[odd].Engine.View.Current is { Partitions.Count: > 0, WaitingFor: null });

        uint other = scene.Nodes.Single(node => node != odd && !scene.Of(node).IsLeader);
        scene.Cluster.Crash(other);
        Assert.True(scene.Put("with two of three", "2", odd).IsDone);
        Assert.Equal("2", scene.GetStale("with two of three", odd));
        Assert.False(scene.Of(odd).IsSound);

        scene.Cluster.Network.Loses = (_, _, _) => false;
        scene.Cluster.Until(() => scene.Of(odd).IsSound);
        Assert.Equal("0", scene.GetStale("before", odd));
    }

    [Fact]
    public void A_snapshot_that_was_taken_after_a_bit_had_flipped_keeps_no_node_from_starting()
    {
        using var scene = new ComparingScene();
        uint odd = scene.Nodes.First(node => !scene.Of(node).IsLeader);
        scene.FlipBit(odd, "before");
        scene.Cluster[odd].Engine.ForceSnapshot(scene.Of(odd));
        LogIndex spoiled = scene.Of(odd).Raft.Applied;
        scene.Cluster.Until(() => scene.Of(odd).SnapshotIndex == spoiled);
        scene.Cluster.Crash(odd);
        scene.Cluster.Restart(odd);
        scene.Cluster.Until(() => scene.Cluster[odd].Engine.PartitionCount > 0);
        Assert.False(scene.Of(odd).IsSound);
        Assert.Equal("0", scene.GetStale("before", odd));
        scene.Cluster.Until(() => scene.Of(odd).IsSound);
        scene.AssertEqualStates();
    }
}
