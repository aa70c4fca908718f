using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Plan;

public sealed class PartitionCountTests
{
    [Theory]
    [InlineData(1, 3, 1)]
    [InlineData(3, 3, 1)]
    [InlineData(5, 5, 1)]
    [InlineData(2, 1, 16)]
    [InlineData(4, 3, 16)]
    [InlineData(5, 3, 16)]
    [InlineData(6, 3, 32)]
    [InlineData(10, 3, 32)]
    [InlineData(400, 3, 1024)]
    public void A_cluster_is_split_only_if_it_has_more_nodes_than_replicas(int nodes, int replicas, int partitions) =>
        Assert.Equal(partitions, PartitionCount.For(nodes, replicas, PartitionBy.Key));

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void First_level_slots_never_have_to_move(int nodes) => Assert.Equal(16, PartitionCount.For(nodes, 3, PartitionBy.FirstLevel));
}
