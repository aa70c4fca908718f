using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>Each rule that the controllers of other systems learned from a failure in production.</summary>
public class ControllerRuleTests
{
    [Fact]
    public void A_node_that_the_others_cannot_replace_is_refused_its_leave_with_what_is_missing()
    {
        ModelCluster cluster = Cluster(nodes: 3);
        Assert.Equal("needs 1 more node to keep 3 replicas per partition", Departure.Refusal(cluster.Record, [Node(0)]));
        cluster.Join(null);
        Assert.Null(Departure.Refusal(cluster.Record, [Node(0)]));
        Assert.Equal("needs 1 more node to keep 3 replicas per partition", Departure.Refusal(cluster.Record, [Node(0), Node(1)]));
        Leave(cluster, 0);
        Assert.Equal("needs 1 more node to keep 3 replicas per partition", Departure.Refusal(cluster.Record, [Node(1)]));
    }

    [Fact]
    public void Nodes_that_leave_together_get_none_of_each_others_replicas()
    {
        ModelCluster cluster = Cluster(nodes: 6);
        Leave(cluster, 0, 1);
        cluster.RunUntil(() => cluster.Record.Wish.Version > 1);
        Assert.All(cluster.Record.Wish.Partitions, nodes => Assert.DoesNotContain(nodes, node => node.Value < 2));
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.All(cluster.Groups, group => Assert.DoesNotContain(group.Voters, voter => voter.Node.Value < 2));
    }

    [Fact]
    public void A_leave_that_is_called_off_takes_no_further_replicas()
    {
        ModelCluster cluster = Cluster(nodes: 6, partitions: 128);
        cluster.Limits = cluster.Limits with { CopiesIn = 1 };
        Leave(cluster, 0);
        cluster.RunUntil(() => cluster.Record.Moves.Count > 0);
        int underWay = cluster.Record.Moves.Count;
        cluster.ChangeNode(Node(0), node => node with { Node = node.Node with { Leaving = false } });
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.Equal(64 - underWay, cluster.Groups.Count(group => group.Voters.Contains(new ReplicaId(Node(0), 0))));
    }

    [Fact]
    public void A_live_replica_is_not_even_copied_while_another_is_away()
    {
        ModelCluster cluster = Cluster(nodes: 4, partitions: 1);
        cluster.Stop(Node(1));
        Rounds(cluster, 3);
        Leave(cluster, 0);
        cluster.RunUntil(() => cluster.Last.Moves.Any(move => move.State is { Text: "waiting for node 1", WaitsFor.Value: 1 }));
        Assert.Empty(cluster.Record.Moves);
        cluster.Start(Node(1));
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.DoesNotContain(cluster.Groups[0].Voters, voter => voter.Node == Node(0));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_live_replica_stays_when_another_or_its_successor_falls_silent_and_the_copy_makes_room(uint silent)
    {
        ModelCluster cluster = Cluster(nodes: 4, partitions: 1);
        Leave(cluster, 0);
        cluster.RunUntil(() => cluster.Groups[0].Observe().Learners is [{ Percent: > 50 }]);
        cluster.Stop(Node(silent));
        cluster.Limits = cluster.Limits with { SilentMillis = ModelCluster.RoundMillis, DeadMillis = long.MaxValue };
        cluster.RunUntil(() => cluster.Record.Moves.Count == 0 && cluster.Groups[0].Learners == 0);
        Assert.Equal<uint>([0, 1, 2], cluster.Groups[0].Voters.Select(voter => voter.Node.Value).Order());
    }

    [Fact]
    public void Moves_that_wait_for_an_unreachable_node_do_not_delay_its_removal()
    {
        ModelCluster cluster = Cluster(nodes: 3, partitions: 16);
        cluster.Limits = cluster.Limits with { StillMillis = long.MaxValue, DeadMillis = long.MaxValue };
        cluster.Join(zone: null);
        cluster.RunUntil(() => cluster.Record.Moves.Count > 0);
        cluster.Stop(Node(2));
        cluster.RunUntil(() => cluster.Last.Moves.Take(cluster.Limits.CopiesIn).All(move => move.State.Text == "waiting for node 2"));

        Leave(cluster, 2);

        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.All(cluster.Groups, group => Assert.Equal<uint>([0, 1, 3], group.Voters.Select(voter => voter.Node.Value).Order()));
    }

    [Fact]
    public void Of_a_dead_and_a_leaving_replica_the_dead_one_is_replaced_first()
    {
        ModelCluster cluster = Cluster(nodes: 6, partitions: 1);
        Leave(cluster, 0);
        cluster.Stop(Node(1));
        cluster.RunUntil(() => cluster.Groups[0].Voters.Any(voter => voter.Node.Value > 2));
        Assert.Contains(cluster.Groups[0].Voters, voter => voter.Node == Node(0));
        Assert.DoesNotContain(cluster.Groups[0].Voters, voter => voter.Node == Node(1));
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.DoesNotContain(cluster.Groups[0].Voters, voter => voter.Node == Node(0));
    }

    [Fact]
    public void A_new_replica_learns_first_and_takes_its_vote_from_the_old_one()
    {
        ModelCluster cluster = Cluster(nodes: 4, partitions: 1);
        Leave(cluster, 0);
        ReplicaId[] before = cluster.Groups[0].Voters;
        cluster.RunUntil(() => cluster.Groups[0].Learners == 1);
        Assert.Equal(before, cluster.Groups[0].Voters);
        cluster.RunUntil(() => cluster.Groups[0].Learners == 0);
        Assert.Equal<uint>([1, 2, 3], cluster.Groups[0].Voters.Select(voter => voter.Node.Value).Order());
    }

    [Fact]
    public void Copies_count_against_the_limits_from_their_order_on()
    {
        ModelCluster cluster = Cluster(nodes: 4, partitions: 32);
        cluster.Join(null);
        cluster.RunUntil(() => cluster.Record.Moves.Count > 0);
        Assert.Equal(2, cluster.Record.Moves.Count);
        Assert.All(cluster.Groups, group => Assert.Equal(0, group.Learners));
        cluster.Round();
        Assert.Empty(cluster.Last.Steps.OfType<OrderMove>());
    }

    [Fact]
    public void A_plan_starts_from_where_the_partitions_will_be_after_the_moves_under_way()
    {
        ModelCluster cluster = Cluster(nodes: 4, partitions: 32);
        cluster.Join(null);
        cluster.RunUntil(() => cluster.Record.Moves.Count > 0);
        Move[] underWay = [.. cluster.Record.Moves];
        cluster.Join(null);
        cluster.RunUntil(() => cluster.Record.Wish.Version > 2);
        Assert.All(underWay, move =>
        {
            IReadOnlyList<NodeId> wish = cluster.Record.Wish.Partitions[(int)move.Partition.Value];
            Assert.Contains(move.Copies[0].Node, wish);
            Assert.DoesNotContain(move.Replaces!.Value.Node, wish);
        });
    }

    [Fact]
    public void Nothing_moves_to_and_fro_once_all_is_in_place()
    {
        ModelCluster cluster = Cluster(nodes: 7, partitions: 64);
        cluster.Join(null);
        cluster.RunUntil(() => cluster.IsQuiet);
        for (int round = 0; round < 100; round++)
        {
            cluster.ReplaceController();
            cluster.Round();
            Assert.Empty(cluster.Last.Steps);
        }
    }

    [Fact]
    public void A_partition_whose_copies_fail_rests_and_lets_the_others_go_on()
    {
        ModelCluster cluster = Cluster(nodes: 6);
        Leave(cluster, 0);
        ModelGroup failing = cluster.Groups.First(group => group.Voters.Any(voter => voter.Node == Node(0)));
        failing.Fails = true;
        cluster.RunUntil(() => cluster.Groups.Count(group => group.Voters.Any(voter => voter.Node == Node(0))) == 1);
        cluster.RunUntil(() => cluster.Last.Moves.Any(
            move => move.State.Text.EndsWith("s, after 3 failed attempts", StringComparison.Ordinal)));
        failing.Fails = false;
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.Empty(cluster.Record.Setbacks);
    }

    [Fact]
    public void Lost_replicas_come_first_then_nodes_that_leave_then_zones_then_balance()
    {
        ModelCluster cluster = Cluster(nodes: 9, partitions: 48);
        cluster.ChangeNode(Node(0), old => old with { Node = old.Node with { Zone = "a" } });
        cluster.ChangeNode(Node(3), old => old with { Node = old.Node with { Zone = "a" } });
        for (int joined = 0; joined < 4; joined++)
        {
            cluster.Join(null);
        }

        Leave(cluster, 1);
        cluster.Stop(Node(8));
        cluster.Limits = cluster.Limits with { DeadMillis = ModelCluster.RoundMillis };
        var begun = new List<MoveReason>();
        cluster.RunUntil(() =>
        {
            begun.AddRange(cluster.Last.Steps.OfType<OrderMove>().Select(order => order.Reason));
            return cluster.IsQuiet;
        });
        Assert.Equal(begun.Order(), begun);
        Assert.Equal([MoveReason.Repair, MoveReason.Drain, MoveReason.Spread, MoveReason.Balance], begun.Distinct());
    }

    [Fact]
    public void The_number_of_voters_falls_only_when_fewer_replicas_are_wished_for()
    {
        ModelCluster cluster = Cluster(nodes: 3);
        cluster.Stop(Node(2));
        cluster.RunUntil(() => cluster.Record.Wish.Nodes.Any(node => node.Dead));
        Assert.All(Rounds(cluster, 50), move => Assert.Equal("impossible: needs 1 more node", move.State.Text));
        Assert.All(cluster.Groups, group => Assert.Equal(3, group.Voters.Length));

        cluster.Start(Node(2));
        cluster.Record = cluster.Record with { Replicas = 1 };
        cluster.RunUntil(() => cluster.Record.Wish.Replicas == 1 && cluster.IsQuiet);
        Assert.All(cluster.Groups, group => Assert.Single(group.Voters));
    }

    [Fact]
    public void Until_a_group_is_heard_of_its_partition_is_planned_but_does_not_move()
    {
        ModelCluster cluster = Cluster(nodes: 4, partitions: 1);
        Leave(cluster, 0);
        var unheard = new ObservedCluster(
            [.. cluster.Record.Nodes.Select(node => new ObservedNode(node.Node.Id, 0))],
            [new ObservedGroup(new PartitionId(0), [], IsJoint: false, new ReplicaId(Node(1), 0), [])]);
        PlacementDecision decision = PlacementController.Decide(cluster.Record, unheard, cluster.Limits, 0);
        AdoptWish adopt = Assert.IsType<AdoptWish>(Assert.Single(decision.Steps));
        Assert.Equal<uint>([1, 2, 3], adopt.Wish.Partitions[0].Select(node => node.Value).Order());
        decision = PlacementController.Decide(cluster.Record.After(adopt, 0), unheard, cluster.Limits, 0);
        Assert.Empty(decision.Steps);
        Assert.Equal("waiting for a leader", decision.Moves.Single().State.Text);
    }

    [Fact]
    public void A_partition_that_has_more_voters_than_planned_keeps_them_and_the_plan_follows()
    {
        ModelCluster cluster = Cluster(nodes: 3, partitions: 1);
        cluster.Record = cluster.Record with { Wish = cluster.Record.Wish with { Partitions = [[Node(0)]] } };
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.Equal((3, 3), (cluster.Groups[0].Voters.Length, cluster.Record.Wish.Partitions[0].Count));
    }

    [Fact]
    public void Voters_on_nodes_that_are_not_on_record_stay_while_nothing_can_replace_them()
    {
        NodeId[] nodes = [Node(0), Node(1), Node(2)];
        PlacementRecord record = Records.New(nodes, [[.. nodes, Node(3), Node(4)]], replicas: 5);
        record = record with { Wish = new(1, [.. record.Nodes.Select(node => node.Node)], 5, [nodes]) };
        var group = new ObservedGroup(new PartitionId(0), record.Placement[0], IsJoint: false, record.Placement[0][0], []);
        PlacementDecision decision = PlacementController.Decide(
            record, new([.. nodes.Select(node => new ObservedNode(node, 0))], [group]), new PlacementLimits(), 0);
        Assert.Empty(decision.Steps);
        Assert.True(decision.Moves.Single().State is { Text: "impossible: needs more nodes", Obstacle: "too-few-nodes" });
    }

    [Fact]
    public void Each_new_node_gets_every_partition_until_the_wanted_count_is_reached()
    {
        ModelCluster cluster = Cluster(nodes: 1);
        foreach (int voters in (int[])[2, 3])
        {
            cluster.Join(null);
            cluster.RunUntil(() => cluster.IsQuiet);
            Assert.All(cluster.Groups, group => Assert.Equal(voters, group.Voters.Length));
            Assert.All(cluster.Groups, group => Assert.Contains(new ReplicaId(Node(0), 0), group.Voters));
        }
    }

    [Fact]
    public void Voters_grow_from_one_to_three_in_one_step_if_both_nodes_are_there()
    {
        ModelCluster cluster = Cluster(nodes: 1);
        cluster.Join(null);
        cluster.Join(null);
        cluster.RunUntil(() =>
        {
            Assert.All(cluster.Groups, group => Assert.NotEqual(2, group.Voters.Length));
            return cluster.IsQuiet;
        });
        Assert.All(cluster.Groups, group => Assert.Equal(3, group.Voters.Length));
    }

    [Fact]
    public void A_single_node_can_leave_while_two_others_join()
    {
        ModelCluster cluster = Cluster(nodes: 1);
        cluster.Join(null);
        cluster.Join(null);
        Leave(cluster, 0);
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.All(cluster.Groups, group => Assert.Equal<uint>([1, 2], group.Voters.Select(voter => voter.Node.Value).Order()));
    }

    [Fact]
    public void Single_copies_on_two_nodes_are_doubled_once_the_feature_level_allows_it()
    {
        ModelCluster cluster = new(2, 4, 1, new SeededRandom(7));
        cluster.RunUntil(() => cluster.IsQuiet);
        cluster.Limits = cluster.Limits with { AllowsEvenCounts = false };
        cluster.Record = cluster.Record with { Replicas = 3, Wish = cluster.Record.Wish with { Replicas = 3 } };
        Assert.Equal(4, Rounds(cluster, 20).Count(move => move.State.Text == "waiting for all nodes to be upgraded"));

        cluster.Limits = cluster.Limits with { AllowsEvenCounts = true };
        cluster.RunUntil(() => cluster.Groups.All(group => group.Voters.Length == 2));
    }

    [Fact]
    public void When_more_than_a_third_of_the_nodes_are_silent_nothing_is_copied()
    {
        ModelCluster cluster = Cluster(nodes: 8);
        cluster.Stop(Node(0));
        cluster.Stop(Node(3));
        cluster.Stop(Node(6));
        cluster.RunUntil(() => cluster.Last.Stopped is not null);
        Assert.Equal("3 of 8 nodes are unreachable", cluster.Last.Stopped);
        Rounds(cluster, 100);
        Assert.Equal((1, 0), (cluster.Record.Wish.Version, cluster.Record.Moves.Count));
        cluster.Start(Node(0));
        cluster.RunUntil(() => cluster.Record.Moves.Count > 0);
    }

    [Fact]
    public void When_a_whole_zone_is_silent_nothing_is_copied()
    {
        ModelCluster cluster = Cluster(nodes: 8);
        for (uint node = 0; node < 8; node++)
        {
            cluster.ChangeNode(Node(node), old => old with { Node = old.Node with { Zone = $"{node / 2}" } });
        }

        cluster.RunUntil(() => cluster.IsQuiet && cluster.Record.Wish.Version > 1);
        cluster.Stop(Node(0));
        cluster.Stop(Node(1));
        cluster.RunUntil(() => cluster.Last.Stopped is not null);
        Assert.Equal("all nodes in zone 0 are unreachable", cluster.Last.Stopped);
    }

    [Fact]
    public void Each_wanted_move_says_how_it_stands()
    {
        ModelCluster cluster = Cluster(nodes: 4);
        Leave(cluster, 0);
        cluster.RunUntil(() => cluster.Last.Moves.Any(move => move.State is { Stage: "running", Percent: >= 10 and < 20 }));
        Assert.Contains(cluster.Last.Moves, move => move.State.Text.StartsWith("waiting for other moves ", StringComparison.Ordinal));
        cluster.Stop(Node(1));
        cluster.Stop(Node(2));
        Assert.Contains(Rounds(cluster, 3),
            move => move.State.Obstacle == "no-quorum"
                && move.State.Text == $"impossible: partition {move.Partition} has no quorum (reachable replicas: 1 of 3)");
    }

    [Fact]
    public void A_new_controller_does_not_take_a_dead_node_for_a_live_one()
    {
        ModelCluster cluster = Cluster(nodes: 5);
        cluster.Stop(Node(0));
        cluster.RunUntil(() => cluster.IsQuiet && cluster.Record.Wish.Version > 1);
        cluster.ReplaceController();
        Rounds(cluster, 50);
        Assert.Equal(2, cluster.Record.Wish.Version);
        cluster.Start(Node(0));
        cluster.RunUntil(() => cluster.IsQuiet && cluster.Record.Wish.Version > 2);
        Assert.Contains(cluster.Groups, group => group.Voters.Any(voter => voter.Node == Node(0)));
    }

    [Fact]
    public void A_node_that_returns_with_an_empty_disk_gets_its_replicas_anew()
    {
        ModelCluster cluster = Cluster(nodes: 3);
        cluster.Stop(Node(1));
        cluster.Round();
        cluster.StartEmpty(Node(1));
        cluster.RunUntil(() => cluster.IsQuiet && cluster.Groups.All(group => group.Voters.All(cluster.IsLive)));
        Assert.All(cluster.Groups, group => Assert.Contains(group.Voters, voter => voter.Node == Node(1) && voter.Generation > 0));
    }

    [Fact]
    public void A_hundred_nodes_with_1024_partitions_take_in_ten_more()
    {
        ModelCluster cluster = Cluster(nodes: 100, partitions: 1024);
        for (int joined = 0; joined < 10; joined++)
        {
            cluster.Join(null);
        }

        int ordered = 0;
        cluster.RunUntil(() =>
        {
            ordered += cluster.Last.Steps.OfType<OrderMove>().Count();
            return cluster.IsQuiet;
        });
        Assert.InRange(ordered, 10 * 24, 10 * 28 * 12 / 10);
    }

    private static ModelCluster Cluster(int nodes, int partitions = 16) => new(nodes, partitions, 3, new SeededRandom(7));

    private static NodeId Node(uint id) => new(id);

    private static void Leave(ModelCluster cluster, params uint[] nodes)
    {
        foreach (uint node in nodes)
        {
            cluster.ChangeNode(Node(node), old => old with { Node = old.Node with { Leaving = true } });
        }
    }

    private static IReadOnlyList<MoveStatus> Rounds(ModelCluster cluster, int rounds)
    {
        for (int round = 0; round < rounds; round++)
        {
            cluster.Round();
        }

        return cluster.Last.Moves;
    }
}
