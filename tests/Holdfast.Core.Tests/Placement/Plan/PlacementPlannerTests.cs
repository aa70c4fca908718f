using Holdfast.Primitives;
using Replicas = System.Collections.Generic.IReadOnlyList<System.Collections.Generic.IReadOnlyList<Holdfast.Primitives.NodeId>>;

namespace Holdfast.Placement.Tests.Plan;

public class PlacementPlannerTests
{
    private static readonly int Seeds = LongRun.Count(150, 1000);

    [Fact]
    public void A_newly_formed_cluster_is_left_as_it_is()
    {
        for (int nodes = 1; nodes <= 24; nodes++)
        {
            foreach (int partitions in (int[])[1, 5, 16, 64, 1000])
            {
                PlacementNode[] members = Nodes(nodes);
                Replicas initial = InitialPlacement.Of([.. members.Select(node => node.Id)], partitions, 3);
                Assert.Equal(initial, PlacementPlanner.Of(members, 3, initial));
            }
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Every_plan_of_a_chain_of_changes_keeps_the_rules_and_is_final()
    {
        for (ulong seed = 1; seed <= (ulong)Seeds; seed++)
        {
            var random = new SeededRandom(seed);
            int most = random.Chance(0.01) ? 1000 : random.Chance(0.3) ? 60 : 12;
            int replicas = 1 + (2 * random.Next(3));
            var nodes = new List<PlacementNode>(Nodes(random.Next(replicas, most + 1)));
            int partitions = random.Next(1, random.Chance(0.05) ? 1025 : 65);
            Replicas plan = Empty(partitions);
            for (int step = 0; step < 6; step++)
            {
                Replicas next = PlacementPlanner.Of(nodes, replicas, plan);
                try
                {
                    PlannerChecks.AssertSound(nodes, next, replicas);
                    PlannerChecks.AssertSame(next, PlacementPlanner.Of(nodes, replicas, next));
                    PlannerChecks.AssertSame(next, PlacementPlanner.Of([.. nodes.AsEnumerable().Reverse()], replicas, plan));
                }
                catch (Exception failure)
                {
                    throw new InvalidOperationException($"seed {seed}, step {step}: {nodes.Count} nodes, {partitions} partitions", failure);
                }

                plan = next;
                Change(nodes, random, replicas);
            }
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void One_of_N_nodes_comes_or_goes_with_its_share_of_the_replicas()
    {
        // The last one has a node that is hard to fill when four are left.
        foreach (ulong seed in Enumerable.Range(1, Seeds).Append(8406).Select(seed => (ulong)seed))
        {
            var random = new SeededRandom(seed);
            uint newest = 0;
            bool zoned = random.Chance(0.5);
            int partitions = random.Next(1, random.Chance(0.05) ? 1025 : 129);
            var nodes = new List<PlacementNode>();
            int count = random.Next(4, random.Chance(0.1) ? 300 : 30);
            for (int i = 0; i < count; i++)
            {
                Join();
            }

            Replicas plan = PlacementPlanner.Of(nodes, 3, Empty(partitions));
            for (int step = 0; step < 10; step++)
            {
                int larger = nodes.Count;
                if (nodes.Count > 4 && random.Chance(0.5))
                {
                    PlacementNode[] largestZone = [.. nodes.GroupBy(node => node.Zone).MaxBy(zone => zone.Count())!];
                    nodes.Remove(largestZone[random.Next(largestZone.Length)]);
                }
                else
                {
                    Join();
                    larger++;
                }

                Replicas next = PlacementPlanner.Of(nodes, 3, plan);
                int moved = PlannerChecks.Moved(plan, next);
                double limit = Math.Ceiling(1.2 * 3 * partitions / larger);
                Assert.True(moved <= limit, $"seed {seed}, step {step}: {moved} replicas moved, not {limit}");
                plan = next;
            }

            // Zones stay as even as they can be: else they would ask for more.
            void Join()
            {
                string? zone = zoned ? $"{Enumerable.Range(0, 3).MinBy(zone => nodes.Count(node => node.Zone == $"{zone}"))}" : null;
                nodes.Add(new PlacementNode(new NodeId(newest++), zone));
            }
        }
    }

    [Fact]
    public void All_others_take_over_from_a_node_that_leaves()
    {
        PlacementNode[] nodes = Nodes(10);
        Replicas before = PlacementPlanner.Of(nodes, 3, Empty(100));
        Replicas after = PlacementPlanner.Of([nodes[0] with { Leaving = true }, .. nodes[1..]], 3, before);
        NodeId[] takers = [.. after.Zip(before, (now, then) => now.Except(then)).SelectMany(taken => taken).Distinct()];
        Assert.Equal(9, takers.Length);
    }

    [Fact]
    public void Where_too_few_nodes_stay_the_leaving_ones_keep_their_replicas_and_lead_nothing()
    {
        PlacementNode[] nodes = [.. Nodes(3).Select(node => node with { Leaving = node.Id.Value == 0 })];
        Replicas before = InitialPlacement.Of([.. nodes.Select(node => node.Id)], 8, 3);
        Assert.All(PlacementPlanner.Of(nodes, 3, before), replicas =>
        {
            Assert.Equal<uint>([0, 1, 2], replicas.Select(node => node.Value).Order());
            Assert.Equal(new NodeId(0), replicas[^1]);
        });
        Assert.Equal(before, PlacementPlanner.Of([.. nodes.Select(node => node with { Leaving = true })], 3, before));
    }

    [Fact]
    public void Where_too_few_nodes_stay_a_leaving_node_keeps_its_replica_rather_than_a_dead_one()
    {
        PlacementNode[] nodes = Nodes(4);
        nodes[0] = nodes[0] with { Dead = true };
        nodes[1] = nodes[1] with { Leaving = true };
        IReadOnlyList<NodeId> replicas = PlacementPlanner.Of(nodes, 3, [[new NodeId(0), new NodeId(1), new NodeId(2)]])[0];
        Assert.Equal<uint>([1, 2, 3], replicas.Select(node => node.Value).Order());
    }

    [Theory]
    [InlineData(1, 3, 0, 1)]
    [InlineData(2, 3, 1, 2)]
    [InlineData(3, 3, 1, 3)]
    [InlineData(5, 5, 3, 5)]
    [InlineData(2, 3, 2, 2)]
    [InlineData(1, 3, 2, 1)]
    [InlineData(3, 5, 4, 3)]
    [InlineData(4, 5, 5, 5)]
    [InlineData(2, 3, 3, 3)]
    [InlineData(2, 1, 3, 1)]
    [InlineData(9, 4, 3, 3)]
    public void The_copies_of_a_partition_grow_with_the_nodes_and_tolerate_fewer_failures_only_on_request(
        int staying, int wanted, int had, int copies) => Assert.Equal(copies, ReplicaCount.Planned(staying, wanted, had));

    [Fact]
    public void A_small_zone_takes_one_replica_of_each_partition_and_a_heavy_node_no_partition_twice()
    {
        PlacementNode[] nodes = [.. Nodes(7).Select(node => node with { Zone = node.Id.Value == 0 ? "small" : $"{node.Id.Value % 2}" })];
        Assert.All(PlacementPlanner.Of(nodes, 3, Empty(32)), replicas => Assert.Contains(new NodeId(0), replicas));

        nodes = [.. Nodes(7).Select(node => node with { Weight = node.Id.Value == 0 ? PlacementNode.MaxWeight : 1 })];
        Assert.All(PlacementPlanner.Of(nodes, 3, Empty(32)), replicas => Assert.Single(replicas, new NodeId(0)));
    }

    [Fact]
    public void The_same_nodes_give_the_same_plan() => Assert.Equal(
        ["1,4,3", "4,1,2", "3,1,2", "1,3,4", "2,4,0", "0,2,3", "0,4,1", "2,0,3"],
        PlacementPlanner.Of(Nodes(5), 3, Empty(8)).Select(replicas => string.Join(',', replicas)));

    private static void Change(List<PlacementNode> nodes, SeededRandom random, int replicas)
    {
        int changed = random.Next(nodes.Count);
        switch (random.Next(6))
        {
            case 0:
                nodes.Add(new PlacementNode(new NodeId(nodes.Max(node => node.Id).Value + 1)));
                break;
            case 1 when nodes.Count(node => !node.Leaving) > replicas:
                nodes.RemoveAt(changed);
                break;
            case 2 when nodes.Count(node => !node.Leaving) > replicas:
                nodes[changed] = nodes[changed] with { Leaving = true };
                break;
            case 3:
                nodes[changed] = nodes[changed] with { Weight = random.Next(1, random.Chance(0.1) ? 1001 : 4) };
                break;
            case 4:
                nodes[changed] = nodes[changed] with { Zone = $"{random.Next(4)}" };
                break;
            default:
                int zones = random.Next(1, 6);
                for (int i = 0; i < nodes.Count; i++)
                {
                    nodes[i] = nodes[i] with { Zone = random.Chance(0.9) ? $"{i % zones}" : null };
                }

                break;
        }
    }

    private static Replicas Empty(int partitions) => [.. Enumerable.Repeat<IReadOnlyList<NodeId>>([], partitions)];

    private static PlacementNode[] Nodes(int count) => [.. Enumerable.Range(0, count).Select(i => new PlacementNode(new NodeId((uint)i)))];
}
