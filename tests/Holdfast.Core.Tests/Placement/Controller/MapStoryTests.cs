using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>Stories about the map that group leaders follow.</summary>
public class MapEventsTests
{
    [Fact]
    public void The_first_plan_of_a_new_cluster_moves_nothing()
    {
        foreach (int partitions in new[] { 1, 16, 256 })
        {
            for (int nodes = 1; nodes <= 12; nodes++)
            {
                foreach (int replicas in new[] { 1, 3, 5 })
                {
                    var cluster = new ModelCluster(nodes, partitions, replicas, new SeededRandom(7));
                    Assert.IsType<AdoptWish>(Assert.Single(cluster.Last.Steps));
                    cluster.Round();
                    Assert.Empty(cluster.Last.Steps);
                    Assert.Empty(cluster.Last.Moves);
                }
            }
        }
    }

    [Fact]
    public void A_move_that_is_given_up_just_after_the_votes_were_changed_stays()
    {
        ModelCluster cluster = Cluster(nodes: 4);
        ModelGroup group = cluster.Groups[0];
        group.Fails = true;
        NodeId leaving = group.Voters[0].Node;
        cluster.ChangeNode(leaving, old => old with { Node = old.Node with { Leaving = true } });
        cluster.RunUntil(() => group.Observe().Learners is [{ Percent: > 40, StillMillis: > 30_000 }]);
        ReplicaId copy = group.Observe().Learners[0].Replica;

        // The copy ends after all, but the leader hears no more that it has been given up.
        cluster.Deaf.UnionWith(cluster.Record.Nodes.Select(node => node.Node.Id));
        cluster.RunUntil(() => cluster.Last.Steps.OfType<GiveUpMove>().Any());
        group.Fails = false;
        cluster.RunUntil(() => group.Voters.Contains(copy));
        cluster.RunUntil(() => cluster.Last.Steps.OfType<KeepMembers>().Any());
        cluster.Deaf.Clear();
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.Contains(copy, group.Voters);
    }

    [Fact]
    public void What_people_move_by_hand_stays_there()
    {
        ModelCluster cluster = Cluster(nodes: 4);
        NodeId from = cluster.Record.Placement[5][0].Node;
        NodeId free = FreeNode(cluster, 5);
        cluster.Record = cluster.Record.Wanting(new PartitionId(5), from, free);
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.Contains(cluster.Groups[5].Voters, voter => voter.Node == free);
        Assert.DoesNotContain(cluster.Groups[5].Voters, voter => voter.Node == from);
        Assert.Equal(free, cluster.Groups[5].Leader?.Node);
    }

    [Fact]
    public void Nothing_goes_to_a_leaving_node_by_hand_either()
    {
        ModelCluster cluster = Cluster(nodes: 5, partitions: 1);
        NodeId free = FreeNode(cluster, 0);
        cluster.ChangeNode(free, old => old with { Node = old.Node with { Leaving = true } });
        cluster.RunUntil(() => cluster.IsQuiet);
        cluster.Record = cluster.Record.Wanting(new PartitionId(0), cluster.Record.Placement[0][0].Node, free);
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.Contains(cluster.Last.Moves, move => move.State.Text == $"impossible: node {free} is being drained or removed");
    }

    [Fact]
    public void A_cluster_grows_from_three_nodes_to_six_and_gives_up_its_first_three()
    {
        ModelCluster cluster = Cluster(nodes: 3);
        for (int joined = 0; joined < 3; joined++)
        {
            cluster.Join(null);
        }

        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.All(cluster.Record.Nodes, node =>
            Assert.InRange(cluster.Groups.Count(group => group.Voters.Any(voter => voter.Node == node.Node.Id)), 6, 10));
        NodeId[] first = [new(0), new(1), new(2)];
        Assert.Null(Departure.Refusal(cluster.Record, first));
        Array.ForEach(first, node => cluster.ChangeNode(node, old => old with { Node = old.Node with { Leaving = true } }));
        cluster.RunUntil(() => cluster.IsQuiet);
        Assert.All(cluster.Groups, group => Assert.Equal<uint>([3, 4, 5], group.Voters.Select(voter => voter.Node.Value).Order()));
        Assert.Empty(cluster.Last.Moves);
    }

    private static NodeId FreeNode(ModelCluster cluster, int partition) =>
        cluster.Record.Nodes.Select(node => node.Node.Id).Except(cluster.Record.Placement[partition].Select(replica => replica.Node)).First();

    private static ModelCluster Cluster(int nodes, int partitions = 16) => new(nodes, partitions, 3, new SeededRandom(7));
}
