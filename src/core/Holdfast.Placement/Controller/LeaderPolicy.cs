using Holdfast.Primitives;

namespace Holdfast.Placement;

/// <summary>One second of a node's traffic, in requests per second.</summary>
/// <param name="Total">All reads and writes.</param>
/// <param name="Spanning">The requests that span partitions.</param>
/// <param name="Directed">The requests of clients that the cluster has sent to this node, and would send elsewhere.</param>
public readonly record struct TrafficSample(double Total, double Spanning, double Directed);

/// <summary>The decision of <see cref="LeaderPolicy"/>.</summary>
/// <param name="IsGathered">Whether the leaders are to be on one node.</param>
/// <param name="Followed">That node, if the clients have chosen it.</param>
public readonly record struct LeaderChoice(bool IsGathered, NodeId? Followed = null);

/// <summary>
/// Decides from one sample per second whether all leaders belong on one node (docs/adr/0058). It gathers quickly and spreads slowly, so
/// that bursts and pauses don't move leaders back and forth.
/// </summary>
public sealed class LeaderPolicy
{
    private const int GatherAfterSeconds = 2;
    private const int FollowAfterSeconds = 10;
    private const int MinStaySeconds = 30;
    private const int SpreadAfterSeconds = 60;

    // Fewer requests per second say nothing about the clients. A tenth as many across partitions keep the leaders gathered.
    private const double MinRate = 20;

    // Requests across partitions cost several times as much as a plain read, so a small share is already much of the work.
    private const double GatherShare = 0.05;
    private const double KeepShare = 0.01;

    // The shares of all requests with which a node gets the leaders, and keeps them.
    private const double FollowShare = 2.0 / 3;
    private const double StayShare = 0.5;

    private (NodeId? Node, int Seconds) _dominant;
    private int _seconds;
    private int _secondsAgainst;

    /// <summary>Adds a sample, and decides.</summary>
    /// <param name="gatheredAt">The node on which the leaders are gathered; null while they are spread.</param>
    /// <param name="traffic">The last second of each running node.</param>
    /// <param name="mayFollow">Whether any node can lead all partitions.</param>
    public LeaderChoice Sample(NodeId? gatheredAt, IReadOnlyDictionary<NodeId, TrafficSample> traffic, bool mayFollow)
    {
        double total = traffic.Values.Sum(static one => one.Total);
        double spanning = traffic.Values.Sum(static one => one.Spanning);

        // Directed requests would follow the leaders, and then keep them there forever.
        bool Receives(NodeId node, double share) => mayFollow && total >= MinRate && traffic.TryGetValue(node, out TrafficSample one)
            && one.Total - one.Directed >= total * share;

        NodeId? dominant = traffic.Keys.Where(node => Receives(node, FollowShare)).Select(static node => (NodeId?)node).FirstOrDefault();
        _dominant = (dominant, dominant is null ? 0 : dominant == _dominant.Node ? _dominant.Seconds + 1 : 1);
        _seconds++;
        NodeId? followed = _dominant.Seconds >= FollowAfterSeconds ? dominant : null;
        if (gatheredAt is not { } leading)
        {
            _secondsAgainst = spanning >= Math.Max(MinRate, total * GatherShare) ? _secondsAgainst + 1 : 0;
            return new LeaderChoice(followed is not null || _secondsAgainst >= GatherAfterSeconds, followed);
        }

        bool gains = spanning >= Math.Max(MinRate / 10, total * KeepShare) || dominant is not null || Receives(leading, StayShare);
        _secondsAgainst = gains ? 0 : _secondsAgainst + (total >= MinRate ? 1 : 0);
        return new LeaderChoice(_secondsAgainst < SpreadAfterSeconds, _seconds >= MinStaySeconds ? followed : null);
    }

    /// <summary>Forgets the samples, after the leaders' node, the mode or the deciding node has changed.</summary>
    public void Reset() => (_dominant, _seconds, _secondsAgainst) = (default, 0, 0);
}
