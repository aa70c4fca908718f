using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Forwarding;

namespace Holdfast.Runtime.Tests.Data.Forwarding;

public class ForwarderOrderTests
{
    private static readonly Term First = new(1);
    private static readonly Term Second = new(2);
    private ForwarderOrder _order;

    [Fact]
    public void Writes_are_taken_one_after_the_other()
    {
        Assert.True(Takes(1, 1, First));
        Assert.True(Takes(2, 1, First));
        Assert.True(Takes(3, 2, First));
        Assert.False(Takes(5, 2, First));
        Assert.True(Takes(4, 2, First));
        Assert.True(Takes(5, 2, First));
    }

    [Fact]
    public void A_write_waits_for_one_that_was_refused_unless_that_was_answered()
    {
        Assert.True(Takes(1, 1, First));
        Assert.False(Takes(3, 2, First));
        Assert.True(Takes(3, 3, First));
    }

    [Fact]
    public void A_write_that_is_sent_again_is_taken_again_and_those_after_it_go_on()
    {
        Assert.True(Takes(1, 1, First));
        Assert.True(Takes(2, 1, First));
        Assert.True(Takes(1, 1, First));
        Assert.True(Takes(3, 1, First));
    }

    [Fact]
    public void What_was_taken_in_another_term_may_be_lost_and_has_to_come_again()
    {
        Assert.True(Takes(1, 1, First));
        Assert.True(Takes(2, 1, First));
        Assert.False(Takes(3, 1, Second));
        Assert.True(Takes(1, 1, Second));
        Assert.True(Takes(2, 1, Second));
        Assert.True(Takes(3, 1, Second));
    }

    [Fact]
    public void Another_session_begins_anew()
    {
        Assert.True(Takes(1, 1, First));
        Assert.False(_order.IsTurnOf(InOrder(new SessionNumber(8, 2, 1)), First));
        Assert.True(_order.IsTurnOf(InOrder(new SessionNumber(8, 1, 1)), First));
    }

    [Fact]
    public void A_write_waits_only_for_the_number_that_it_names()
    {
        Assert.False(Takes(4, 1, First, follows: 1));
        Assert.True(Takes(1, 1, First));
        Assert.False(Takes(4, 1, First, follows: 2));
        Assert.True(Takes(4, 1, First, follows: 1));
        Assert.True(Takes(5, 1, First));
    }

    [Fact]
    public void A_write_with_a_token_waits_for_the_number_that_it_names()
    {
        var write = new Request { Token = "t"u8, Follows = 1 };
        Assert.True(_order.IsTurnOf(write with { Follows = 0 }, First));
        Assert.False(_order.IsTurnOf(write, First));
        Assert.True(Takes(1, 1, First));
        Assert.True(_order.IsTurnOf(write, First));
        Assert.False(_order.IsTurnOf(write, Second));
    }

    [Fact]
    public void A_write_that_was_passed_counts_only_once_it_has_arrived()
    {
        Assert.True(Takes(1, 1, First));
        Assert.True(Takes(5, 1, First, follows: 1));
        Assert.True(Takes(6, 1, First));
        Assert.False(Takes(3, 1, First, follows: 2));
        Assert.False(_order.IsTurnOf(new Request { Token = "t"u8, Follows = 2 }, First));

        Assert.True(Takes(3, 1, First, follows: 1));
        Assert.False(Takes(7, 1, First, follows: 2));
        Assert.False(Takes(7, 1, First, follows: 4));
        Assert.True(Takes(7, 1, First, follows: 3));
        Assert.True(Takes(2, 1, First, follows: 1));
        Assert.True(Takes(8, 1, First, follows: 2));
    }

    [Fact]
    public void A_rewind_into_a_gap_leaves_its_earlier_numbers_missing()
    {
        Assert.True(Takes(1, 1, First));
        Assert.True(Takes(5, 1, First, follows: 1));

        _order.RewindTo(new SessionNumber(7, 4, 1));

        Assert.False(Takes(6, 1, First));
        Assert.False(Takes(4, 1, First, follows: 2));
        Assert.True(Takes(4, 1, First, follows: 1));
    }

    private static Request InOrder(SessionNumber number) => new() { Session = number, IsInOrder = true };

    private bool Takes(ulong sequence, ulong lowestOpen, Term term, ulong? follows = null)
    {
        var number = new SessionNumber(7, sequence, lowestOpen);
        if (!_order.IsTurnOf(InOrder(number) with { Follows = follows }, term))
        {
            return false;
        }

        _order.Took(number, term);
        return true;
    }
}
