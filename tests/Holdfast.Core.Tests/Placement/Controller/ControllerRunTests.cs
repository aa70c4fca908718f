using Holdfast.Placement.Tests.Plan;
using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>Random runs of the controller on a <see cref="ModelCluster"/>, which checks each step.</summary>
public class ControllerRunTests
{
    [Fact]
    [Trait("Tier", "Extended")]
    public void It_converges_after_any_faults_and_breaks_no_rule_on_the_way()
    {
        for (ulong seed = 1; seed <= (ulong)LongRun.Count(150, 1000); seed++)
        {
            try
            {
                Run(new SeededRandom(seed));
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"seed {seed}", failure);
            }
        }
    }

    private static void Run(SeededRandom random)
    {
        int replicas = random.Chance(0.8) ? 3 : 5;
        var cluster = new ModelCluster(random.Next(1, 9), random.Next(1, 17), replicas, random) { IsUnreliable = true };
        for (int round = 0; round < 120; round++)
        {
            if (random.Chance(0.2))
            {
                Disturb(cluster, random);
            }

            cluster.Round();
        }

        cluster.IsUnreliable = false;
        Array.ForEach(cluster.Groups, group => group.Fails = false);
        foreach (NodeId node in cluster.Down.ToArray())
        {
            cluster.Start(node);
        }

        // What people did by hand may be uneven until the next plan.
        cluster.Join(null);
        AssertConverges(cluster);
    }

    private static void AssertConverges(ModelCluster cluster)
    {
        cluster.RunUntil(() => cluster.IsQuiet);
        PlacementNode[] nodes = [.. cluster.Record.Nodes.Select(node => node.Node)];
        if (cluster.Last.Moves.Count == 0)
        {
            PlannerChecks.AssertSound(nodes, cluster.Record.Wish.Partitions, cluster.Record.Wish.Partitions[0].Count);
        }

        for (int partition = 0; partition < cluster.Groups.Length; partition++)
        {
            ModelGroup group = cluster.Groups[partition];
            IReadOnlyList<NodeId> wish = cluster.Record.Wish.Partitions[partition];
            Assert.Equal(0, group.Learners);
            Assert.Equal(wish.Order(), group.Voters.Select(voter => voter.Node).Order());
            Assert.All(group.Voters, voter => Assert.True(cluster.IsLive(voter)));
            Assert.Equal(wish[0], group.Leader?.Node);
        }
    }

    private static void Disturb(ModelCluster cluster, SeededRandom random)
    {
        RecordedNode node = cluster.Record.Nodes[random.Next(cluster.Record.Nodes.Count)];
        NodeId id = node.Node.Id;
        switch (random.Next(12))
        {
            case 0 or 1 when !cluster.Down.Contains(id) && CanLose(cluster, id):
                cluster.Stop(id);
                break;
            case 2 or 3 when cluster.Down.Contains(id):
                cluster.Start(id);
                break;
            case 4 when cluster.Down.Contains(id):
                cluster.StartEmpty(id);
                break;
            case 5:
                cluster.ReplaceController();
                break;
            case 6 when cluster.Record.Nodes.Count < 12:
                cluster.Join(random.Chance(0.5) ? $"{random.Next(3)}" : null);
                break;
            case 7 when node.Node.Leaving || Departure.Refusal(cluster.Record, [id]) is null:
                cluster.ChangeNode(id, old => old with { Node = old.Node with { Leaving = !old.Node.Leaving } });
                break;
            case 8:
                cluster.ChangeNode(id, old => old with { Node = old.Node with { Weight = random.Next(1, 4), Zone = $"{random.Next(3)}" } });
                break;
            case 9:
                ModelGroup group = cluster.Groups[random.Next(cluster.Groups.Length)];
                group.Fails = !group.Fails;
                break;
            case 10:
                cluster.Record = cluster.Record with { Replicas = random.Next(1, 6) };
                break;
            case 11:
                MoveByHand(cluster, id, random);
                break;
        }
    }

    private static void MoveByHand(ModelCluster cluster, NodeId to, SeededRandom random)
    {
        int partition = random.Next(cluster.Groups.Length);
        IReadOnlyList<ReplicaId> held = cluster.Record.Placement[partition];
        NodeId from = held[random.Next(held.Count)].Node;
        cluster.Record = held.Any(replica => replica.Node == to)
            ? cluster.Record.Preferring(new PartitionId((uint)partition), to)
            : cluster.Record.Wanting(new PartitionId((uint)partition), from, to);
    }

    private static bool CanLose(ModelCluster cluster, NodeId node) =>
        cluster.Groups.All(group => group.HasMajority(voter => voter.Node != node && cluster.IsLive(voter)));
}
