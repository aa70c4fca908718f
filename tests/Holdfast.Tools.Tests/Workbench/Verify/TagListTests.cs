using Holdfast.Workbench.Verify.Grow;

namespace Holdfast.Workbench.Tests.Verify;

/// <summary>What <c>verify</c> takes for a broken rule.</summary>
public sealed class TagListTests
{
    private readonly TagList _list = new("k");

    public TagListTests()
    {
        Assert.Null(_list.Acknowledged("a;", 2, knownBefore: 0));
        Assert.Null(_list.Acknowledged("b;", 4, knownBefore: 2));
        _list.Uncertain("c;");
    }

    [Theory]
    [InlineData("a;b;")]
    [InlineData("a;b;c;")]
    public void Every_acknowledged_write_is_there_once_and_an_uncertain_one_may_be(string final) => Assert.Empty(_list.Check(final));

    [Theory]
    [InlineData("a;", "acknowledged write b; is missing from k")]
    [InlineData("a;b;a;", "write a; is in k twice")]
    [InlineData("a;b;c;c;", "write c; is in k twice")]
    [InlineData("a;b;d;", "write d; is in k, although the server reported it as not applied")]
    [InlineData("a;c;b;", "write b; ends at byte 6 of k, but according to the server's reply it should end at byte 4")]
    public void A_write_that_is_lost_doubled_refused_or_elsewhere_is_found(string final, string broken) => Assert.Equal([broken], _list.Check(final));

    [Fact]
    public void An_answer_that_knows_less_than_one_before_it_is_found()
    {
        Assert.Equal(4, _list.Known);
        Assert.Null(_list.Read("a;b;", _list.Known));
        Assert.Equal("stale read: k was already 4 bytes long, but a later read returned only 2 bytes",
            _list.Read("a;", _list.Known));
        Assert.Equal("k was already 4 bytes long, but a later append of 2 bytes returned a total length of only 4",
            _list.Acknowledged("e;", 4, _list.Known));
    }

    [Fact]
    public void A_read_that_was_sent_before_the_last_write_may_know_less()
    {
        Assert.Null(_list.Read("a;b;", knownBefore: 0));
        Assert.Null(_list.Read("a;", knownBefore: 0));
        Assert.Equal("two reads of k disagree about the order of its writes", _list.Read("b;", knownBefore: 0));
    }
}
