using Holdfast.Api;

namespace Holdfast.Access.Tests.Limits;

public sealed class UserMeterTests
{
    [Fact]
    public void A_second_s_worth_of_requests_may_come_at_once_and_then_as_many_as_time_allows()
    {
        var meter = new UserMeter(new UserLimits(Requests: 10));
        Assert.Equal(10, Enumerable.Range(0, 100).Count(_ => meter.Refuse(1, 5_000) is null));
        Assert.Equal(5, Enumerable.Range(0, 100).Count(_ => meter.Refuse(1, 5_500) is null));
        Assert.Equal(10, Enumerable.Range(0, 100).Count(_ => meter.Refuse(1, 60_000) is null));
    }

    [Fact]
    public void What_replies_took_counts_against_what_comes_next()
    {
        var meter = new UserMeter(new UserLimits(Bytes: 1_000));
        Assert.Null(meter.Refuse(1, 0));
        meter.Count(3_000, 0);
        Assert.NotNull(meter.Refuse(1, 1_900));
        Assert.Null(meter.Refuse(1, 2_100));
    }

    [Fact]
    public void Connections_beyond_the_limit_are_refused_until_one_goes()
    {
        var meter = new UserMeter(new UserLimits(Connections: 2));
        Assert.True(meter.TryConnect() && meter.TryConnect());
        Assert.False(meter.TryConnect());
        meter.Disconnect();
        Assert.True(meter.TryConnect());
    }
}
