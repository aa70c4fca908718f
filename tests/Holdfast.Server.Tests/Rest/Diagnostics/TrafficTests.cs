using Holdfast.Api;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Rest.Tests.Diagnostics;

public sealed class TrafficTests
{
    private const long NowMs = 1_700_000_000_000;

    private readonly RequestCounts _requests = new();

    [Fact]
    public void Rates_and_latencies_cover_only_the_interval()
    {
        _requests.Add(Operation.Get, FaultCode.None, Outcome.Done, 900_000);
        var before = new TrafficSnapshot(_requests, [Totals("get", 900_000), Totals("keys", 5_000), Totals("set", 1, 1, 1)]);
        _requests.Add(Operation.Get, FaultCode.None, Outcome.Done, 100);

        // The counters of SET were reset in between.
        TrafficBody traffic = Since(before, Totals("get", 900_000, 100, 300), Totals("keys", 5_000), Totals("set", 40));
        Assert.Equal([("get", 2L, 200L), ("set", 1L, 40L)], traffic.Commands.Select(static one => (one.Name, one.Calls, one.MeanUs ?? 0)));
        Assert.InRange(traffic.Commands[0].P99Us!.Value, 300, 375);
        Assert.Equal([(1L, 100L), (0L, 0L)], traffic.Requests.Select(static one => (one.Calls, one.MeanUs ?? 0)));
        Assert.Empty(traffic.Hints);
    }

    [Fact]
    public void KEYS_and_transactions_across_partitions_get_hints_with_their_figures()
    {
        var before = new TrafficSnapshot(_requests, []);
        _requests.AddSpanning(1_200);
        Assert.Equal(
            ["1,200 transactions and scripts spanned partitions in 2 s.", "2 calls in 2 s took 40.0 ms on average."],
            Since(before, Totals("keys", 30_000, 50_000)).Hints.Select(static hint => hint.Observed));
    }

    [Theory]
    [InlineData(10, 0, "slow-disk")]
    [InlineData(9, 0, null)]
    [InlineData(10, 61_000, null)]
    public void A_stage_gets_a_hint_if_it_dominates_enough_recent_slow_requests(int count, long ageMs, string? code)
    {
        for (int i = 0; i < count; i++)
        {
            _requests.Slow.Add(new SlowRequest { UnixMs = NowMs - ageMs, Micros = 20_000, Disk = 15_000, Majority = 5_000 });
        }

        Assert.Equal(code, Since(new TrafficSnapshot(_requests, [])).Hints.SingleOrDefault()?.Code);
    }

    private static CommandTotals Totals(string name, params long[] micros)
    {
        var latencies = new LatencyCounts();
        Array.ForEach(micros, latencies.Add);
        return new CommandTotals(name, micros.Length, latencies, MayBlock: false);
    }

    private TrafficBody Since(TrafficSnapshot before, params CommandTotals[] commands) =>
        new TrafficSnapshot(_requests, commands).Since(before, node: 0, durationMs: 2_000, NowMs);
}
