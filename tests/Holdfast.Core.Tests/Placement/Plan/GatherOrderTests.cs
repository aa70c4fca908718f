using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Plan;

public sealed class GatherOrderTests
{
    [Fact]
    public void Each_node_holds_the_most_partitions_that_those_before_it_lack()
    {
        IReadOnlyList<NodeId>[] placement = [Ids(1, 2), Ids(1, 2), Ids(1, 0), Ids(3, 4)];

        Assert.Equal(Ids(1, 4, 0, 2, 3), GatherOrder.Of(Ids(0, 4, 1, 2, 3), placement));
    }

    [Fact]
    public void Gathering_is_worthwhile_only_if_a_node_holds_half_of_the_partitions()
    {
        Assert.True(GatherOrder.IsWorthwhile([Ids(0), Ids(0), Ids(1), Ids(2)]));
        Assert.False(GatherOrder.IsWorthwhile([Ids(0), Ids(1), Ids(2)]));
    }

    private static NodeId[] Ids(params uint[] ids) => [.. ids.Select(id => new NodeId(id))];
}
