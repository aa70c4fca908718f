using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Wal;

namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>Observes round trips, disks and elections, and sets the engine's <see cref="Timing"/> from them (docs/adr/0068).</summary>
internal sealed class TimingMonitor
{
    private const int TickMs = (int)(EngineOptions.TickMicros / 1_000);

    /// <summary>One split vote is normal.</summary>
    private const int FailingTerms = 3;

    private readonly EngineOptions _options;
    private readonly PeerTable _peers;
    private readonly SyncPace _disk;
    private readonly RaftClock _clock;
    private readonly ElectionTimeoutPolicy _policy;
    private readonly RecentMedian _syncs = new();
    private readonly List<long> _values = [];
    private bool _electionsFail;

    public TimingMonitor(EngineOptions options, PeerTable peers, SyncPace disk, RaftClock clock)
    {
        (_options, _peers, _disk, _clock) = (options, peers, disk, clock);
        _policy = new ElectionTimeoutPolicy(Math.Max(options.ElectionTimeoutMs, options.Raft.ElectionTicksMin * TickMs));
        Publish(roundTripMicros: 0);
    }

    public ElectionTimeoutView ElectionTimeout => _policy.Current;

    /// <summary>The measured round trips to the nodes that are up.</summary>
    public RoundTripView[] DescribeRoundTrips() => [.. _peers.All
        .Where(peer => _peers.IsUp(peer) && peer.RoundTrip.Micros > 0)
        .Select(static peer => new RoundTripView(peer.Id.Value, peer.RoundTrip.Micros))];

    /// <inheritdoc cref="TimingView.Probes"/>
    public (uint Node, LatencyCounts RoundTrips, long Failures)[] DescribeProbes() =>
        [.. _peers.All.Select(static peer => (peer.Id.Value, peer.RoundTrip.Times, peer.RoundTrip.Failures))];

    /// <summary>A timer made a replica give up its leader: another node, or itself for lack of a quorum.</summary>
    public void OnLeaderTimedOut(Replica replica, ReplicaId leader)
    {
        if (replica is PartitionReplica { IsLeftOut: true })
        {
            // A leader sends no heartbeats to a replica that was moved away.
            return;
        }

        foreach (ReplicaId silent in leader == replica.Raft.Id ? replica.Raft.Configuration.Voters : [leader])
        {
            if (_peers.Find(silent.Node) is { IsConnected: true } peer)
            {
                peer.SuspectedMicros ??= _clock.Micros;
            }
        }
    }

    /// <summary>A replica's role, term or leader changed.</summary>
    public void OnRoleChanged(Replica replica)
    {
        if (replica.Raft.Leader is not null)
        {
            replica.LeaderlessTerms = (replica.Raft.Term, 0);
        }
        else if (replica.Raft.Term != replica.LeaderlessTerms.Last)
        {
            // A term starts only after a majority has granted a pre-vote, so a node that is cut off never gets here.
            replica.LeaderlessTerms = (replica.Raft.Term, replica.LeaderlessTerms.Count + 1);
            _electionsFail |= replica.LeaderlessTerms.Count >= FailingTerms;
        }
    }

    public void EverySecond()
    {
        if (!_options.AdaptsTiming)
        {
            return;
        }

        _values.Add(_disk.UsualMicros);
        long syncMicros = UpperMedian(static peer => peer.Report?.SyncUs ?? 0);
        _syncs.Add(_disk.IsRecent ? syncMicros : 0);
        long roundTripMicros = Math.Min(UpperMedian(static peer => peer.RoundTrip.Micros), _policy.LimitMs * 1_000L / 2);
        _policy.Update(_clock.Micros, roundTripMicros, _syncs.Value, _electionsFail, TakeFalseAlarm());
        _electionsFail = false;
        Publish(roundTripMicros);
        foreach (Peer peer in _peers.All)
        {
            peer.RoundTrip.Send(_clock.Micros, _peers.IsUp(peer));
        }
    }

    private void Publish(long roundTripMicros) =>
        _clock.Timing = new Timing((_policy.Current.Milliseconds / TickMs) - _options.Raft.ElectionTicksMin, roundTripMicros)
        {
            IdleRoundTripMicros = roundTripMicros == 0 ? 0 : UpperMedian(static peer => peer.RoundTrip.ShortestMicros),
        };

    /// <summary>Takes the collected values and those of the peers that are up. A majority is at least as fast as the result.</summary>
    private long UpperMedian(Func<Peer, long> valueOf)
    {
        foreach (Peer peer in _peers.All)
        {
            if (_peers.IsUp(peer))
            {
                _values.Add(valueOf(peer));
            }
        }

        _values.Sort();
        long median = _values.Count == 0 ? 0 : _values[_values.Count / 2];
        _values.Clear();
        return median;
    }

    /// <summary>Whether a suspected node is back so soon that a longer timeout would have avoided the election.</summary>
    private bool TakeFalseAlarm()
    {
        bool found = false;
        foreach (Peer peer in _peers.All)
        {
            bool isBack = peer.LastHeardMicros > peer.SuspectedMicros;
            found |= isBack;
            if (isBack || _clock.Micros - peer.SuspectedMicros > _policy.LimitMs * 1_000L / 2)
            {
                peer.SuspectedMicros = null;
            }
        }

        return found;
    }
}
