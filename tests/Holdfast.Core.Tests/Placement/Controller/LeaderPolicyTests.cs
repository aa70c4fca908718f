using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

public sealed class LeaderPolicyTests
{
    private static readonly NodeId First = new(0);
    private static readonly NodeId Second = new(1);
    private static readonly LeaderChoice Spread = new(IsGathered: false);
    private static readonly LeaderChoice Gathered = new(IsGathered: true);
    private static readonly TrafficSample[] Even = Rates(300, 300, 300);
    private static readonly TrafficSample[] Spanning = [Even[0] with { Spanning = 300 }, Even[1], Even[2]];
    private static readonly TrafficSample[] AtFirst = Rates(600, 150, 150);
    private static readonly TrafficSample[] AtSecond = Rates(0, 900, 0);

    private readonly LeaderPolicy _policy = new();
    private NodeId? _gatheredAt;
    private bool _mayFollow = true;

    [Fact]
    public void Leaders_gather_under_sustained_traffic_across_partitions_but_not_for_single_bursts()
    {
        for (int burst = 0; burst < 3; burst++)
        {
            Stays(Spanning, seconds: 1);
            Stays(Even, seconds: 1);
        }

        ChangesAfter(Spanning, seconds: 2, Gathered);
    }

    [Fact]
    public void Leaders_follow_a_node_that_has_received_two_thirds_of_the_requests_for_ten_seconds_in_a_row()
    {
        Stays(AtFirst, seconds: 9);
        Stays(AtSecond, seconds: 9);
        Stays(Even, seconds: 1);

        ChangesAfter(AtFirst, seconds: 10, Gathered with { Followed = First });
    }

    [Theory]
    [InlineData(19, 19, 0)]
    [InlineData(6_600, 400, 3_400)]
    public void A_low_rate_or_a_small_share_does_not_gather_leaders(double total, double spanning, double elsewhere) =>
        Stays([new TrafficSample(total, spanning, Directed: 0), new TrafficSample(elsewhere, Spanning: 0, Directed: 0)]);

    [Fact]
    public void Where_no_node_can_lead_everything_only_requests_across_partitions_count()
    {
        _mayFollow = false;
        Stays(AtFirst);
        ChangesAfter(Spanning, seconds: 2, Gathered);
        ChangesAfter(AtFirst, seconds: 60, Spread);
    }

    [Fact]
    public void Clients_that_follow_the_leaders_neither_gather_them_nor_keep_them_gathered()
    {
        TrafficSample[] directed = [new(Total: 900, Spanning: 0, Directed: 800)];
        Stays(directed);

        _gatheredAt = First;
        _policy.Reset();
        ChangesAfter(directed, seconds: 60, Spread);
    }

    [Fact]
    public void Leaders_spread_only_after_a_full_minute_of_traffic_that_gains_nothing()
    {
        _gatheredAt = First;
        Stays(Even, seconds: 59);
        Stays([Even[0] with { Spanning = 15 }, Even[1], Even[2]], seconds: 1);
        Stays(Even, seconds: 59);
        Stays(Rates(500, 400, 0));
        Stays(Rates(0, 10, 0));

        ChangesAfter(Even, seconds: 60, Spread);
    }

    [Fact]
    public void Leaders_stay_on_a_node_for_half_a_minute_before_they_follow_another()
    {
        ChangesAfter(AtFirst, seconds: 10, Gathered with { Followed = First });
        ChangesAfter(AtSecond, seconds: 30, Gathered with { Followed = Second });
        Stays(Rates(0, 0, 0));
        ChangesAfter(AtFirst, seconds: 10, Gathered with { Followed = First });
    }

    private static TrafficSample[] Rates(params double[] totals) => [.. totals.Select(static total => new TrafficSample(total, 0, 0))];

    private LeaderChoice Sample(TrafficSample[] traffic) => _policy.Sample(
        _gatheredAt, traffic.Index().ToDictionary(static one => new NodeId((uint)one.Index), static one => one.Item), _mayFollow);

    private void Stays(TrafficSample[] traffic, int seconds = 3_600)
    {
        for (int second = 0; second < seconds; second++)
        {
            Assert.Equal(_gatheredAt is null ? Spread : Gathered, Sample(traffic));
        }
    }

    private void ChangesAfter(TrafficSample[] traffic, int seconds, LeaderChoice expected)
    {
        Stays(traffic, seconds - 1);
        Assert.Equal(expected, Sample(traffic));
        _gatheredAt = expected.IsGathered ? expected.Followed ?? First : null;
        _policy.Reset();
    }
}
