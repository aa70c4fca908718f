using Holdfast.Primitives;

namespace Holdfast.Consensus.Tests.Membership;

public sealed class MembershipHistoryTests
{
    private static readonly Configuration First = new([new(1)]);
    private static readonly Configuration Second = new([new(1), new(2)]);
    private static readonly Configuration Third = new([new(1), new(2), new(3)]);

    [Fact]
    public void The_last_configuration_in_the_log_is_in_force_and_truncation_brings_the_one_before_back()
    {
        var history = new MembershipHistory(new SnapshotMeta(default, First));
        history.Append(new(4), Second);
        Assert.Equal((Second, new LogIndex(4)), (history.Current, history.CurrentIndex));
        Assert.False(history.Truncate(new(5)));
        Assert.True(history.Truncate(new(4)));
        Assert.Equal((First, LogIndex.Zero), (history.Current, history.CurrentIndex));
    }

    [Fact]
    public void The_configuration_at_an_index_is_known_until_it_is_forgotten()
    {
        var history = new MembershipHistory(new SnapshotMeta(default, First));
        history.Append(new(4), Second);
        history.Append(new(8), Third);
        Assert.Equal([First, First, Second, Second, Third], new ulong[] { 0, 3, 4, 7, 8 }.Select(index => history.At(new(index))));
        history.Compact(new(5));
        Assert.Equal(Second, history.At(new(5)));
        Assert.Throws<InvariantViolationException>(() => history.At(new(3)));
    }

    [Fact]
    public void Only_a_later_replica_of_a_node_is_new()
    {
        var history = new MembershipHistory(new SnapshotMeta(default, new Configuration([Of(1, 0), Of(2, 3)], [Of(3, 1)], [Of(4, 2)])));
        Assert.Equal([false, false, false, true], new[] { Of(2, 2), Of(3, 1), Of(4, 2), Of(5, 0) }.Select(history.IsNew));
        Assert.All(new uint[] { 1, 2, 3, 4 }, node => Assert.True(history.IsNew(Of(node, 4))));
    }

    [Fact]
    public void Replicas_of_forgotten_configurations_stay_known_and_those_of_truncated_ones_do_not()
    {
        var history = new MembershipHistory(new SnapshotMeta(default, new Configuration([Of(1, 0), Of(2, 5)])));
        history.Append(new(4), new Configuration([Of(1, 0), Of(2, 4)]));
        history.Append(new(5), new Configuration([Of(1, 0)]));
        history.Append(new(6), new Configuration([Of(1, 0), Of(3, 0)]));
        history.Truncate(new(6));
        history.Compact(new(5));
        Assert.Equal([false, true, true], new[] { Of(2, 5), Of(2, 6), Of(3, 0) }.Select(history.IsNew));
        history.Restart(new SnapshotMeta(new(new(1), new(9)), new Configuration([Of(4, 0)])));
        Assert.Equal([false, false, false, true], new[] { Of(1, 0), Of(2, 5), Of(4, 0), Of(3, 0) }.Select(history.IsNew));
    }

    private static ReplicaId Of(uint node, uint number) => new(new NodeId(node), number);
}
