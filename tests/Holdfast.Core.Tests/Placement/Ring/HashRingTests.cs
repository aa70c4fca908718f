using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Ring;

public class HashRingTests
{
    private const int Partitions = 1024;

    [Fact]
    public void A_node_that_joins_becomes_the_first_of_its_share_and_changes_nothing_else()
    {
        var before = new HashRing(Nodes(20), Partitions);
        var after = new HashRing(Nodes(21), Partitions);
        int[] changed = [.. Enumerable.Range(0, Partitions).Where(partition => First(before, partition) != First(after, partition))];
        Assert.All(changed, partition => Assert.Equal(20, First(after, partition)));
        Assert.InRange(changed.Length, Partitions / 21 / 2, Partitions / 21 * 2);
    }

    [Fact]
    public void A_node_of_twice_the_weight_is_the_first_of_about_twice_as_many()
    {
        PlacementNode[] nodes = Nodes(4);
        var ring = new HashRing([nodes[0] with { Weight = 4 }, .. nodes[1..]], Partitions);
        int first = Enumerable.Range(0, Partitions).Count(partition => First(ring, partition) == 0);
        Assert.InRange(first, Partitions * 2 / 5, Partitions * 3 / 4);
    }

    [Fact]
    public void Nodes_follow_a_partition_in_the_order_of_their_distances()
    {
        var ring = new HashRing(Nodes(50), Partitions);
        for (int partition = 0; partition < Partitions; partition++)
        {
            var passed = new List<int>();
            while (ring.FirstAfter(partition, node => !passed.Contains(node)) is >= 0 and int next)
            {
                passed.Add(next);
            }

            Assert.Equal(passed, Enumerable.Range(0, 50).OrderBy(node => ring.Distance(partition, node)));
        }
    }

    private static int First(HashRing ring, int partition) => ring.FirstAfter(partition, _ => true);

    private static PlacementNode[] Nodes(int count) => [.. Enumerable.Range(0, count).Select(i => new PlacementNode(new NodeId((uint)i)))];
}
