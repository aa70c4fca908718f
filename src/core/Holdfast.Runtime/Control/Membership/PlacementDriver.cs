using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Replication;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Runs the placement controller on the leader of group 0 (docs/adr/0022): proposes the maps that move replicas, and changes the
/// members of group 0 itself. On every node it describes the moves for the cluster view.
/// </summary>
internal sealed class PlacementDriver(
    LocalNode node,
    GroupSet groups,
    PeerTable peers,
    PlacementRounds rounds,
    LeaderGathering gathering,
    ClusterDescriber describer,
    SystemProposer proposer,
    Leadership leadership,
    ClusterClock wallClock,
    RaftClock clock)
{
    /// <summary>The interval of rounds while nothing changes. A silent node matters after ten seconds at the earliest.</summary>
    private const long IdleIntervalMicros = 5_000_000;

    /// <summary>How old a view with readers may get while nothing changes.</summary>
    private const long ReadIntervalMicros = 1_000_000;

    /// <summary>Each new map goes to all nodes in full. So one with more partitions changes once a second, not up to ten times.</summary>
    private const int MaxPartitionsForFastRounds = 128;

    private (ClusterMap? Of, IReadOnlyList<ReplicaId> Voters, IReadOnlyList<ReplicaId> Learners) _systemMembers = (null, [], []);
    private (ulong MapVersion, long Micros) _lastRound;
    private (ulong MapVersion, long Micros) _lastView;
    private PlacementView? _view;
    private long _startedMicros;
    private bool _isMoving;

    /// <summary>Called once the node knows its cluster.</summary>
    public void Start() => _startedMicros = clock.Micros;

    public void Tick(bool isSecond)
    {
        if (groups.System is not { IsLeader: true, IsCurrent: true } system || node is not { IsOpen: true, Map: { } map })
        {
            _isMoving = false;
            gathering.Reset();
            return;
        }

        ChangeSystemMembers(system, map);
        if ((_isMoving && (isSecond || map.Partitions.Count <= MaxPartitionsForFastRounds)) || (isSecond && IsDue(_lastRound, map)))
        {
            _lastRound = (map.Version, clock.Micros);
            _isMoving = RunRound(system);
        }

        if (isSecond)
        {
            PlaceLeaders(system, map);
        }
    }

    /// <summary>Describes the moves. That is expensive, so the result is cached while nothing changes.</summary>
    public PlacementView? Describe(bool hasReaders)
    {
        if (node.Map is { Wish: null, Operations.Count: 0 } unchanged)
        {
            return new PlacementView(unchanged.IsPaused, Stopped: null, [], []);
        }

        if (node.Map is { } map && IsDue(_lastView, map, hasReaders ? ReadIntervalMicros : IdleIntervalMicros))
        {
            _lastView = (map.Version, clock.Micros);
            long sinceMicros = groups.System is { IsLeader: true } system ? system.LeaderSinceMicros : _startedMicros;
            _view = rounds.Describe(map, node.Manifest.Formation, sinceMicros, wallClock.SettledMs);
        }

        return _view;
    }

    private bool IsDue((ulong MapVersion, long Micros) last, ClusterMap map, long intervalMicros = IdleIntervalMicros) =>
        map.Version != last.MapVersion || map.Moves.Count > 0 || clock.Micros - last.Micros >= intervalMicros;

    private void PlaceLeaders(SystemReplica system, ClusterMap map)
    {
        if (gathering.Decide(map, node.Manifest.Formation) is { } next)
        {
            proposer.Propose(new SystemCommand { Map = next });
        }
        else if (gathering.Followed is { } followed && node.FeatureLevel >= FeatureLevels.FollowedClients
            && peers.Find(followed)?.Report?.SentinelPort > 0)
        {
            // Sentinel clients use the leader of group 0. Nobody else gains from this transfer, which interrupts a backup.
            leadership.Transfer(system, followed);
        }
    }

    private void ChangeSystemMembers(SystemReplica system, ClusterMap map)
    {
        if (!ReferenceEquals(_systemMembers.Of, map))
        {
            (IReadOnlyList<ReplicaId> voters, IReadOnlyList<ReplicaId> learners) = ClusterNodes.SystemMembersOf(node.Manifest);
            _systemMembers = (map, voters, learners);
        }

        if (!MemberPlan.IsAsWanted(system.Raft.Configuration, _systemMembers.Voters, _systemMembers.Learners))
        {
            groups.ProposeMembers(system, map, _systemMembers.Voters, _systemMembers.Learners, replicas: 1);
        }
    }

    /// <summary>Returns true if the next round should follow soon.</summary>
    private bool RunRound(SystemReplica system)
    {
        long nowMs = wallClock.SettledMs;
        if (nowMs == 0)
        {
            return true;
        }

        Formation formation = node.Manifest.Formation;
        ClusterMap map = ClusterMaps.NewestOf(system.State)!;
        PlacementDecision decision = rounds.Decide(map, formation, system.LeaderSinceMicros, nowMs);
        if (PlacementRounds.Next(map, formation, decision, member => CanLeave(system, member), SettingsOf, nowMs) is { } next)
        {
            proposer.Propose(new SystemCommand { Map = next });
            return true;
        }

        HashSet<uint> staying =
            [.. ClusterNodes.Of(map, formation).Where(known => known.Standing == NodeStanding.Stays).Select(known => known.Member.Id)];
        if (!staying.Contains(node.Id.Value))
        {
            leadership.HandOver([system], successor => staying.Contains(successor.Value));
        }

        return map.Moves.Count > 0;
    }

    /// <summary>
    /// Whether a node can be marked as having left: no partition relies on it, and group 0 has a majority without it. Nodes leave
    /// one at a time, so that those that left are never a majority of group 0.
    /// </summary>
    private bool CanLeave(SystemReplica system, NodeId leaving)
    {
        HashSet<NodeId> members = [.. ClusterNodes.MembersOf(node.Manifest).Select(member => new NodeId(member.Id))];
        return leaving != node.Id
            && !system.Raft.Configuration.Voters.Any(voter => voter.Node == leaving)
            && system.Raft.Configuration.Members.All(member => members.Contains(member.Node))
            && GroupReports.CanDoWithout(GroupReports.Of(system), leaving)
            && Enumerable.Range(0, node.Map!.Partitions.Count).All(partition =>
                describer.FindReport(new PartitionId((uint)partition)) is { IsSettled: true } report
                && report.Replicas.All(replica => new ReplicaId(replica.Replica).Node != leaving));
    }

    /// <summary>The settings that a node was started with, as far as they are known.</summary>
    private ReportedSettings SettingsOf(NodeId member) => member == node.Id
        ? new(node.Options.Zone, (uint?)node.Options.Weight, node.Options.ReportedBudgetBytes, node.Manifest.Self.Address)
        : peers.Find(member)?.Report is { } report
            ? new(report.HasZone ? report.Zone : null, report.HasWeight ? report.Weight : null, report.BufferBudgetBytes)
        : default;
}
