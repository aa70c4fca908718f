namespace Holdfast.Placement.Tests.Controller;

public sealed class LeaderPolicyTests
{
    private static readonly LeaderState Spread = new(IsGathered: false, SaturatedRate: 0);
    private static readonly LeaderState Gathered = new(IsGathered: true, SaturatedRate: 0);
    private static readonly TrafficSample Reads = new(Total: 1_000, Spanning: 0, Writes: 0, ForwardedWrites: 0, CpuPercent: 10);
    private static readonly TrafficSample Spanning = Reads with { Spanning = 500 };
    private static readonly TrafficSample Writes = new(Total: 30_000, Spanning: 0, Writes: 30_000, ForwardedWrites: 20_000, CpuPercent: 60);
    private static readonly TrafficSample Saturating = Writes with { CpuPercent = 95 };

    private readonly LeaderPolicy _policy = new();
    private LeaderState _state = Spread;
    private bool _mayGatherForWrites = true;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Leaders_gather_under_sustained_traffic_but_not_for_single_bursts(bool spans)
    {
        TrafficSample busy = spans ? Spanning : Writes;
        for (int burst = 0; burst < 3; burst++)
        {
            Stays(busy, seconds: 1);
            Stays(Reads, seconds: 1);
        }

        ChangesAfter(busy, seconds: 2, Gathered);
    }

    [Theory]
    [InlineData(19, 19, 0)]
    [InlineData(10_000, 400, 0)]
    [InlineData(3_000, 0, 1_999)]
    [InlineData(100_000, 0, 4_000)]
    public void A_low_rate_or_a_small_share_does_not_gather_leaders(double total, double spanning, double forwarded) =>
        Stays(new TrafficSample(total, spanning, Writes: total, forwarded, CpuPercent: 10));

    [Fact]
    public void Writes_do_not_gather_leaders_if_a_node_is_saturated_already() => Stays(Saturating);

    [Fact]
    public void Where_writes_gain_nothing_only_requests_across_partitions_count()
    {
        _mayGatherForWrites = false;
        Stays(Writes);
        ChangesAfter(Spanning, seconds: 2, Gathered);
        ChangesAfter(Saturating, seconds: 60, Spread);
    }

    [Fact]
    public void Leaders_spread_only_after_a_full_minute_without_such_traffic()
    {
        _state = Gathered;
        Stays(Reads, seconds: 59);
        Stays(Reads with { Spanning = 15 }, seconds: 1);
        ChangesAfter(Reads, seconds: 60, Spread);
    }

    [Fact]
    public void Leaders_stay_gathered_when_that_has_ended_the_forwarding()
    {
        ChangesAfter(Writes, seconds: 2, Gathered);
        Stays(Writes with { ForwardedWrites = 0 });
    }

    [Fact]
    public void After_a_saturation_leaders_stay_spread_until_the_load_has_been_much_lower_for_ten_minutes()
    {
        TrafficSample lower = Writes with { Total = 14_000, Writes = 14_000, ForwardedWrites = 9_000 };
        _state = Gathered;
        Stays(Saturating, seconds: 2);
        Stays(Writes, seconds: 1);
        ChangesAfter(Saturating, seconds: 3, new LeaderState(IsGathered: false, SaturatedRate: 30_000));

        Stays(lower, seconds: 599);
        Stays(Writes);
        ChangesAfter(lower, seconds: 600, Spread);
        ChangesAfter(lower, seconds: 2, Gathered);
    }

    [Fact]
    public void Requests_across_partitions_gather_leaders_despite_saturation()
    {
        TrafficSample both = Saturating with { Spanning = 5_000 };
        _state = Gathered;
        Stays(both);

        _state = new LeaderState(IsGathered: false, SaturatedRate: 30_000);
        ChangesAfter(both, seconds: 2, _state with { IsGathered = true });
        ChangesAfter(Saturating, seconds: 60, _state with { IsGathered = false });
    }

    [Fact]
    public void Too_few_requests_across_partitions_to_gather_leaders_do_not_keep_them_on_a_saturated_node()
    {
        _state = Gathered;
        TrafficSample mostlyWrites = Saturating with { Spanning = 600 };
        ChangesAfter(mostlyWrites, seconds: 3, new LeaderState(IsGathered: false, SaturatedRate: 30_000));
        Stays(mostlyWrites);
    }

    private void Stays(TrafficSample traffic, int seconds = 3_600)
    {
        for (int second = 0; second < seconds; second++)
        {
            Assert.Equal(_state, _policy.Sample(_state, traffic, _mayGatherForWrites));
        }
    }

    private void ChangesAfter(TrafficSample traffic, int seconds, LeaderState expected)
    {
        Stays(traffic, seconds - 1);
        _state = _policy.Sample(_state, traffic, _mayGatherForWrites);
        _policy.Reset();
        Assert.Equal(expected, _state);
    }
}
