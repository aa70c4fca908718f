using Holdfast.Primitives;

namespace Holdfast.Verify.Tests;

public sealed class TokenLogTests
{
    private readonly TokenLog _log = new();

    public TokenLogTests()
    {
        _log.End(_log.Begin(new Revision(5)).Number, isDone: true);
        _log.Begin(new Revision(5));
        _log.End(_log.Begin(new Revision(5)).Number, isDone: false);
        _log.End(_log.Begin(new Revision(9)).Number, isDone: true);
    }

    [Theory]
    [InlineData("5.1,9.4,")]
    [InlineData("5.1,5.2,9.4,")]
    public void Each_acknowledged_write_is_there_once_and_one_of_unknown_outcome_may_be(string text) => Assert.Empty(_log.Check(text));

    [Theory]
    [InlineData("9.4,5.1,", "a write with token 5 took effect after a write with token 9")]
    [InlineData("5.1,", "write 9.4 was acknowledged, but appears 0 times in the stored value")]
    [InlineData("5.1,9.4,9.4,", "write 9.4 was acknowledged, but appears 2 times in the stored value")]
    [InlineData("5.1,5.3,9.4,", "write 5.3 was refused, but appears 1 times in the stored value")]
    [InlineData("5.1,9.4,10.1,", "no client wrote '10.1'")]
    public void A_write_that_is_late_lost_doubled_refused_or_nobody_s_is_found(string text, string broken) => Assert.Equal([broken], _log.Check(text));
}
