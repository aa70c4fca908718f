namespace Holdfast.Placement;

/// <summary>One second of a cluster's traffic. Rates are per second, and summed over all nodes.</summary>
/// <param name="Total">All reads and writes.</param>
/// <param name="Spanning">The requests that span partitions.</param>
/// <param name="Writes">All writes.</param>
/// <param name="ForwardedWrites">The writes that a node forwarded to a leader on another node.</param>
/// <param name="CpuPercent">The CPU use of the node that leads all partitions, or of the busiest node while leaders are spread.</param>
public readonly record struct TrafficSample(double Total, double Spanning, double Writes, double ForwardedWrites, uint CpuPercent);

/// <summary>The decisions of <see cref="LeaderPolicy"/>, which the cluster map stores.</summary>
/// <param name="IsGathered">Whether the leaders are on one node.</param>
/// <param name="SaturatedRate">The requests per second that saturated that node, or zero. While set, writes don't gather leaders.</param>
public readonly record struct LeaderState(bool IsGathered, uint SaturatedRate);

/// <summary>
/// Decides from one sample per second whether the traffic is cheaper with all leaders on one node (docs/adr/0058). It gathers
/// quickly, and spreads slowly unless that node is saturated, so that bursts and pauses don't move leaders back and forth.
/// </summary>
public sealed class LeaderPolicy
{
    private const int GatherAfterSeconds = 2;
    private const int SpreadAfterSeconds = 60;
    private const int ForgetSaturationAfterSeconds = 600;
    private const uint SaturatedPercent = 85;

    // A saturated node limits the whole cluster, so this is short. One script at the default CPU time limit doesn't reach it.
    private const int SaturatedAfterSeconds = 3;

    // The rates that gather leaders. A tenth of them keeps leaders gathered.
    private const double SpanningRate = 20;
    private const double WriteRate = 2_000;

    // These requests cost several times as much as a plain read, so a small share is already much of the work.
    private const double GatherShare = 0.05;
    private const double KeepShare = 0.01;

    private int _secondsAgainst;
    private int _secondsSaturated;
    private int _secondsCalm;

    /// <summary>Adds a sample, and returns the next state.</summary>
    /// <param name="state">The current state.</param>
    /// <param name="traffic">The last second.</param>
    /// <param name="mayGatherForWrites">Whether writes within partitions can be cheaper on one node in this cluster.</param>
    public LeaderState Sample(LeaderState state, TrafficSample traffic, bool mayGatherForWrites)
    {
        bool IsSubstantial(double rate, double gatherRate) => state.IsGathered
            ? rate >= Math.Max(gatherRate / 10, traffic.Total * KeepShare)
            : rate >= Math.Max(gatherRate, traffic.Total * GatherShare);

        bool spans = IsSubstantial(traffic.Spanning, SpanningRate);
        bool countsWrites = mayGatherForWrites && state.SaturatedRate == 0;
        bool isSaturated = traffic.CpuPercent >= SaturatedPercent;

        // Gathering ends the forwarding if all clients use one node. So all writes count from then on.
        double writes = state.IsGathered ? traffic.Writes : traffic.ForwardedWrites;
        bool gains = spans || (countsWrites && !isSaturated && IsSubstantial(writes, WriteRate));

        _secondsAgainst = gains == state.IsGathered ? 0 : _secondsAgainst + 1;
        bool spansEnoughToGather = traffic.Spanning >= Math.Max(SpanningRate, traffic.Total * GatherShare);
        _secondsSaturated = state.IsGathered && countsWrites && isSaturated && !spansEnoughToGather ? _secondsSaturated + 1 : 0;
        _secondsCalm = 2 * traffic.Total < state.SaturatedRate ? _secondsCalm + 1 : 0;
        if (_secondsSaturated >= SaturatedAfterSeconds)
        {
            return new LeaderState(IsGathered: false, (uint)Math.Max(traffic.Total, 1));
        }

        return new LeaderState(
            _secondsAgainst >= (state.IsGathered ? SpreadAfterSeconds : GatherAfterSeconds) ? gains : state.IsGathered,
            _secondsCalm >= ForgetSaturationAfterSeconds ? 0 : state.SaturatedRate);
    }

    /// <summary>Forgets the samples, after the state, the mode or the deciding node has changed.</summary>
    public void Reset() => (_secondsAgainst, _secondsSaturated, _secondsCalm) = (0, 0, 0);
}
