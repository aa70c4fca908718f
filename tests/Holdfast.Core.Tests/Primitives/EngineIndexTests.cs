namespace Holdfast.Primitives.Tests;

public class EngineIndexTests
{
    /// <summary>Each log holds the groups that this rule gave it.</summary>
    [Theory]
    [InlineData(1, 4, "0000")]
    [InlineData(2, 5, "00011")]
    [InlineData(3, 16, "0000001111122222")]
    [InlineData(4, 16, "0000111122223333")]
    [InlineData(4, 2, "02")]
    public void Each_engine_has_a_run_of_partitions_and_the_first_has_group_0(int engines, int partitions, string dealt)
    {
        var seat = new EngineIndex(0, engines);
        Assert.Equal(dealt, string.Concat(Enumerable.Range(0, partitions).Select(partition => seat.EngineOf(new PartitionId((uint)partition).Group, partitions))));
        Assert.Equal(0, seat.EngineOf(GroupId.System, partitions));
    }

    [Theory]
    [InlineData(4, 4)]
    [InlineData(4, 2)]
    [InlineData(6, 3)]
    [InlineData(16, 1)]
    public void A_node_with_as_many_engines_or_a_part_of_them_gets_each_connection_where_all_its_groups_are(int sending, int receiving)
    {
        const int partitions = 50;
        Assert.All(Enumerable.Range(0, partitions).Select(partition => new PartitionId((uint)partition).Group), group => Assert.Equal(
            new EngineIndex(0, receiving).EngineOf(group, partitions), new EngineIndex(new EngineIndex(0, sending).EngineOf(group, partitions), sending).CounterpartAmong(receiving)));
    }
}
