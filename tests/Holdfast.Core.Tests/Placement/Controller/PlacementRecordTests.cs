using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

/// <summary>What steps and people's wishes change.</summary>
public class PlacementRecordTests
{
    private static readonly PartitionId Partition = new(0);

    [Fact]
    public void A_move_that_is_given_up_leaves_the_placement_as_it_was()
    {
        PlacementRecord before = Record(0, 1, 2);
        PlacementRecord ordered = before.After(Order(before, to: 3, replaced: 1), 0);
        Assert.Equal(["0", "2", "3.1"], ordered.Placement[0].Select(replica => replica.ToString()));
        PlacementRecord after = ordered.After(new GiveUpMove(Partition, Failed: false), 0);
        Assert.Equal(before.Placement[0].Order(), after.Placement[0].Order());
        Assert.Empty(after.Moves);
    }

    [Fact]
    public void No_generation_is_used_twice_even_after_a_move_was_given_up()
    {
        PlacementRecord record = Record(0);
        record = record.After(new OrderMove(Partition, [new(1), new(2)], null, MoveReason.Repair), 0);
        Assert.Equal<uint>([1, 2], record.Moves[0].Copies.Select(copy => copy.Generation));
        record = record.After(new GiveUpMove(Partition, Failed: true), 0);
        record = record.After(Order(record, to: 1, replaced: 0), 0);
        Assert.Equal(new ReplicaId(new NodeId(1), 3), record.Moves[0].Copies[0]);
    }

    [Fact]
    public void The_preferred_leader_comes_first_as_soon_as_it_has_a_replica()
    {
        PlacementRecord record = Record(0, 1, 2);
        record = record.After(new AdoptWish(record.Wish with { Version = 1, Partitions = [[new(3), new(2), new(1)]] }), 0);
        Assert.Equal<uint>([0, 1, 2], record.Placement[0].Select(replica => replica.Node.Value));
        record = record.After(Order(record, to: 3, replaced: 0), 0);
        Assert.Equal<uint>([3, 1, 2], record.Placement[0].Select(replica => replica.Node.Value));
        record = record.After(new AdoptWish(record.Wish with { Version = 2, Partitions = [[new(2), new(1), new(3)]] }), 0);
        Assert.Equal<uint>([2, 3, 1], record.Placement[0].Select(replica => replica.Node.Value));
    }

    [Fact]
    public void A_partition_rests_twice_as_long_after_each_failure_up_to_a_limit()
    {
        PlacementRecord record = Record(0);
        var rests = new List<long>();
        for (int failure = 0; failure < 9; failure++)
        {
            record = record.After(Order(record, to: 1, replaced: 0), 0).After(new GiveUpMove(Partition, Failed: true), 0);
            rests.Add(record.Setbacks.Single().RetryMillis / 1000);
        }

        Assert.Equal([30, 60, 120, 240, 480, 960, 1920, 1920, 1920], rests);
        Assert.Empty(record.After(Order(record, to: 1, replaced: 0), 0).After(new EndMove(Partition), 0).Setbacks);
    }

    [Fact]
    public void A_partition_does_not_rest_for_as_long_as_the_time_was_set_back()
    {
        const long Ahead = 1_000_000_000;
        PlacementRecord record = Record(0);
        Setback setback = record.After(Order(record, to: 1, replaced: 0), Ahead).After(new GiveUpMove(Partition, Failed: true), Ahead).Setbacks.Single();
        Assert.True(setback.Rests(Ahead));
        Assert.False(setback.Rests(Ahead + 30_000));
        Assert.False(setback.Rests(Ahead / 2));
    }

    [Theory]
    [InlineData("0 1 2", "0 3 2")]
    [InlineData("1 0 2", "3 0 2")]
    [InlineData("0 1 4", "0 3 4")]
    [InlineData("0 2 4", "0 2 3")]
    [InlineData("0 1 3", "0 3 2")]
    [InlineData("0 3 2", "0 3 2")]
    public void People_may_want_a_replica_elsewhere_and_the_rest_of_the_plan_stays_as_far_as_it_can(string plan, string wanted)
    {
        PlacementRecord record = Record(0, 1, 2);
        record = record.After(new AdoptWish(record.Wish with { Version = 1, Partitions = [Nodes(plan)] }), 0);
        record = record.Wanting(Partition, from: new(1), to: new(3));
        Assert.Equal(2, record.Wish.Version);
        Assert.Equal(Nodes(wanted)[0], record.Wish.Partitions[0][0]);
        Assert.Equal(Nodes(wanted).Order(), record.Wish.Partitions[0].Order());
    }

    [Fact]
    public void People_may_prefer_another_leader()
    {
        PlacementRecord record = Record(0, 1, 2).Preferring(Partition, new NodeId(2));
        Assert.Equal(1, record.Wish.Version);
        Assert.Equal<uint>([2, 0, 1], record.Wish.Partitions[0].Select(node => node.Value));
        Assert.Equal<uint>([2, 0, 1], record.Placement[0].Select(replica => replica.Node.Value));
    }

    private static NodeId[] Nodes(string nodes) => [.. nodes.Split(' ').Select(node => new NodeId(uint.Parse(node, null)))];

    private static PlacementRecord Record(params uint[] held) =>
        Records.New([new(0), new(1), new(2), new(3), new(4)], [[.. held.Select(node => new NodeId(node))]], held.Length);

    private static OrderMove Order(PlacementRecord record, uint to, uint replaced) => new(
        Partition, [new NodeId(to)], record.Placement[0].Single(replica => replica.Node.Value == replaced), MoveReason.Balance);
}
