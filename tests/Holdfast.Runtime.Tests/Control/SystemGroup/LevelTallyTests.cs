using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.SystemGroup;

public sealed class LevelTallyTests
{
    private readonly LevelTally _tally = new(self: 0, supported: 7, members: [0, 1, 2]);

    [Fact]
    public void A_restarted_node_expects_its_prepared_level_until_it_knows_the_active_one()
    {
        _tally.Prepared(7);

        Assert.Equal(0U, _tally.Supported);
        Assert.Equal(7U, _tally.Expect(active: null, isUp: _ => true));
        Assert.Equal(5U, _tally.Expect(active: 5, isUp: _ => true));
    }

    [Fact]
    public void A_level_is_not_expected_while_a_node_that_has_not_prepared_for_it_is_down()
    {
        _tally.Hear(1, new NodeLevel { Node = 1, Supported = 7, Prepared = 7 }, []);
        _tally.Hear(2, new NodeLevel { Node = 2, Supported = 7, Prepared = 5 }, []);

        Assert.Equal(7U, _tally.Expect(active: 5, isUp: node => node != 1));
        Assert.Equal(5U, _tally.Expect(active: 5, isUp: node => node != 2));
    }

    [Fact]
    public void All_nodes_on_record_count_also_those_that_said_nothing_yet()
    {
        Hear(1, supported: 7);
        Assert.Equal(0U, _tally.Supported);
        Hear(2, supported: 3);
        Assert.Equal(3U, _tally.Supported);
    }

    [Fact]
    public void A_node_that_says_nothing_of_levels_knows_level_zero_alone()
    {
        Hear(1, supported: 7);
        Hear(2, supported: 7);
        _tally.Hear(2, level: null, []);
        Assert.Equal(0U, _tally.Supported);
    }

    [Fact]
    public void A_level_is_ready_once_all_directories_are_prepared_for_it()
    {
        _tally.Prepared(7);
        Hear(1, supported: 7, prepared: 7);
        Hear(2, supported: 7);
        Assert.Equal((7U, 0U), (_tally.Supported, _tally.Ready));
        Hear(2, supported: 7, prepared: 5);
        Assert.Equal(5U, _tally.Ready);
    }

    [Fact]
    public void Who_never_heard_a_node_that_is_down_learns_from_others_that_it_is_prepared()
    {
        _tally.Prepared(7);
        _tally.Hear(1, new NodeLevel { Node = 1, Supported = 7, Prepared = 7 }, [new NodeLevel { Node = 2, Prepared = 7 }]);
        Assert.Equal(7U, _tally.Ready);
        Assert.Equal([1U, 2U], _tally.OthersAbove(6).Select(level => level.Node).Order());
        Assert.Empty(_tally.OthersAbove(7));
    }

    [Fact]
    public void A_node_that_is_held_back_after_it_was_prepared_holds_the_cluster_back()
    {
        _tally.Prepared(7);
        Hear(1, supported: 7, prepared: 7);
        Hear(2, supported: 7, prepared: 7);
        Hear(2, supported: 1, prepared: 7);
        Assert.Equal(1U, _tally.Ready);
        Assert.Equal(7U, _tally.PreparedOf(2));
    }

    [Fact]
    public void A_node_says_whether_it_was_told_to_stay_below_what_it_knows()
    {
        Assert.True(new LevelTally(0, FeatureLevels.Newest - 1, [0]).Own.IsHeld);
        Assert.False(new LevelTally(0, FeatureLevels.Newest, [0]).Own.IsHeld);
    }

    private void Hear(uint node, uint supported, uint prepared = 0) =>
        _tally.Hear(node, new NodeLevel { Node = node, Supported = supported, Prepared = prepared }, []);
}
