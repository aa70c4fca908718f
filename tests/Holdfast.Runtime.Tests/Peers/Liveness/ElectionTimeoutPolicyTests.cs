using Holdfast.Runtime.Peers.Liveness;

namespace Holdfast.Runtime.Tests.Peers.Liveness;

public class ElectionTimeoutPolicyTests
{
    private ElectionTimeoutPolicy _policy = new(configuredMs: 300);
    private long _nowMicros;

    [Theory]
    [InlineData(300, 20, 5, 300)]
    [InlineData(300, 100, 1, 600)]
    [InlineData(300, 1, 200, 700)]
    [InlineData(300, 900, 900, 2_400)]
    [InlineData(1_050, 100, 1, 1_050)]
    [InlineData(5_000, 9_000, 0, 10_000)]
    public void The_timeout_covers_round_trips_and_syncs_within_bounds(int configuredMs, int roundTripMs, int syncMs, int expectedMs)
    {
        _policy = new ElectionTimeoutPolicy(configuredMs);

        Assert.Equal(expectedMs, After(seconds: 60, roundTripMs, syncMs));
    }

    [Fact]
    public void Failing_elections_double_the_timeout_up_to_the_limit_and_calm_halves_it_again()
    {
        Assert.Equal([600, 1_200, 2_400, 2_400], Enumerable.Range(0, 4).Select(_ => After(seconds: 1, electionsFail: true)));
        Assert.Equal("elections keep failing", _policy.Current.Reason);

        Assert.Equal([2_400, 1_200, 600, 300, 300], [After(seconds: 29), After(1), After(10), After(10), After(100)]);
    }

    [Theory]
    [InlineData(0, 300)]
    [InlineData(100, 500)]
    public void Only_the_third_false_alarm_in_a_short_time_raises_the_timeout(int roundTripMs, int usualMs)
    {
        Assert.Equal(usualMs, After(seconds: 2, roundTripMs, hadFalseAlarm: true));
        After(seconds: 30, roundTripMs);

        Assert.Equal(usualMs, After(seconds: 2, roundTripMs, hadFalseAlarm: true));
        Assert.Equal(2 * usualMs, After(seconds: 1, roundTripMs, hadFalseAlarm: true));
    }

    private int After(int seconds, int roundTripMs = 0, int syncMs = 0, bool electionsFail = false, bool hadFalseAlarm = false)
    {
        for (int i = 0; i < seconds; i++)
        {
            _policy.Update(_nowMicros += 1_000_000, roundTripMs * 1_000L, syncMs * 1_000L, electionsFail, hadFalseAlarm);
        }

        return _policy.Current.Milliseconds;
    }
}
