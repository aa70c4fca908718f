using Holdfast.Api;

namespace Holdfast.Simulation.Tests;

public class DeadlineBoundTests
{
    [Fact]
    public void Deadlines_are_bounded_by_what_is_promised_until_the_clocks_are_lost()
    {
        const long Lost = 500 * VirtualTime.Second;
        var put = new ClientOperation
        {
            Invoked = 1,
            Completed = 2,
            InvokedAt = 100 * VirtualTime.Second,
            CompletedAt = 101 * VirtualTime.Second,
            Key = "k",
            Operation = Operation.Put,
            Value = "a",
            Outcome = OperationOutcome.Done,
            Revision = 1,
        };
        long EndsFrom(Expiry expiry) => Assert.Single(DeadlineBound.Apply([put with { Expiry = expiry }], Lost)).EndsFrom;

        Assert.Equal(0, EndsFrom(Expiry.Never));
        Assert.InRange(EndsFrom(Expiry.After(100_000)), 170 * VirtualTime.Second, 190 * VirtualTime.Second);
        Assert.InRange(EndsFrom(Expiry.At(History.EpochMs + 200_000)), 170 * VirtualTime.Second, 190 * VirtualTime.Second);
        Assert.InRange(EndsFrom(Expiry.At(1)), 0, 100 * VirtualTime.Second);
        Assert.Equal(Lost, EndsFrom(Expiry.After(100_000_000)));
        put = put with { CompletedAt = Lost };
        Assert.Equal(0, EndsFrom(Expiry.After(100_000_000)));
    }

    [Theory]
    [InlineData(0, -28_000, true)]
    [InlineData(0, -28_001, false)]
    [InlineData(long.MaxValue, -1, false)]
    public void A_deadline_may_follow_a_slow_clock_only_if_the_others_cannot_outvote_it(long clocksLostAt, long deadlineMs, bool isValid)
    {
        var put = new ClientOperation { Invoked = 1, Key = "k", Operation = Operation.Put, Expiry = Expiry.After(1) };

        ClientOperation bounded = Assert.Single(DeadlineBound.Apply([put], clocksLostAt, earliestReading: -28 * VirtualTime.Second));

        Assert.Equal(isValid, KeyDeadline.After(bounded, KeyDeadline.None).TryBind((ulong)(History.EpochMs + deadlineMs), out _));
    }
}
