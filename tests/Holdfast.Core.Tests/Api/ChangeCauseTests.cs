using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

public sealed class ChangeCauseTests
{
    [Fact]
    public void Two_events_take_seven_bits_each() => Assert.Equal(
        (2 << 14) | (9 << 7) | 116, new ChangeCause(KeyEvent.XGroupDelConsumer, KeyEvent.Expire).After(PriorValue.OtherType).Bits);

    [Fact]
    public void An_event_from_128_on_takes_both_fields_and_is_no_stream_event() => Assert.All(Enumerable.Range(128, 128), number =>
    {
        ChangeCause cause = new ChangeCause((KeyEvent)number).After(PriorValue.Emptied);

        Assert.Equal((3 << 14) | ((number - 128) << 7) | 127, cause.Bits);
        Assert.Equal(((KeyEvent)number, KeyEvent.Unknown, PriorValue.Emptied), (cause.First, cause.Second, cause.Prior));
        Assert.Null(cause.First.Type());
    });

    [Fact]
    public void An_event_from_128_on_is_never_paired()
    {
        Assert.Throws<InvariantViolationException>(static () => new ChangeCause(KeyEvent.Del, (KeyEvent)128));
        Assert.Throws<InvariantViolationException>(static () => new ChangeCause((KeyEvent)128, KeyEvent.Del));
    }
}
