using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>Describes the cluster as this process sees it: from its own replicas, and from what the nodes told of theirs.</summary>
/// <param name="options">What it was started with.</param>
/// <param name="manifest">What it knows of the cluster.</param>
/// <param name="groups">Its own replicas.</param>
/// <param name="table">Who leads.</param>
/// <param name="peers">The other nodes.</param>
/// <param name="describeSelf">Describes this node; null for a proxy, which is none.</param>
/// <param name="loads">What the nodes had to do.</param>
/// <param name="clock">The time.</param>
internal sealed class ClusterDescriber(
    EngineOptions options, Func<Manifest> manifest, GroupSet groups, RoutingTable table, PeerTable peers, Func<Member, NodeView>? describeSelf, LoadHistory loads, RaftClock clock)
{
    /// <summary>How many entries behind the leader's commit a replica may be and still be shown as keeping up.</summary>
    private const ulong LagAtEase = 10_000;

    /// <summary>How long a partition that a resize has added may take for its first election, before that is a problem.</summary>
    private const long FirstElectionMicros = 10_000_000;

    private readonly ProblemList _problems = new();
    private IReadOnlyList<NodeRecord> _records = [];

    /// <summary>The number of partitions, how many there were before it last rose, and when that was seen.</summary>
    private (int Count, int Before, long Micros) _growth;

    /// <summary>Finds the reason why a resize is waiting.</summary>
    public ResizeStatus Resize => field ??= new ResizeStatus(FindReport);

    /// <summary>Describes it.</summary>
    /// <param name="waitingFor">What this node waits for before it can serve; null when it can.</param>
    /// <param name="level">The feature level; null before the cluster is formed.</param>
    /// <param name="startProblems">What is wrong with how nodes were started.</param>
    public ClusterView Describe(string? waitingFor, FeatureLevelView? level, IEnumerable<(uint? Node, NodeProblem Problem)> startProblems)
    {
        List<NodeView> nodes = [];
        List<PartitionView> partitions = [];
        if (manifest().Formation is not null)
        {
            _records = ClusterNodes.Of(manifest());
            nodes.AddRange(_records.Where(node => node.Standing != NodeStanding.Left).Select(DescribeNode));
        }

        SystemView system = DescribeSystem();
        var missing = new MissingReplicas(Partitions: 0, PossibleReplicas(level), ClusterMaps.NewestOf(manifest())?.IsPaused ?? false);
        (int? fewestReplicas, int toleratedFailures) = (null, 0);
        (bool isAuto, IReadOnlyList<HintView> hints) = (false, []);
        if (ClusterMaps.NewestOf(manifest()) is { } map && table.Layout is { } ranges)
        {
            toleratedFailures = Redundancy.Of(system, nodes);
            isAuto = AutoPartitions.IsOn(map, manifest().Formation);
            hints = AutoPartitions.FindHints(map, manifest().Formation, nodes, level?.Active ?? 0);
            NoteGrowth(map.Partitions.Count);
            for (int i = 0; i < map.Partitions.Count; i++)
            {
                partitions.Add(DescribePartition(new PartitionId((uint)i), map.Partitions[i], ranges));
                ReplicaId[] voters = VotersOf(new PartitionId((uint)i), map.Partitions[i]);
                fewestReplicas = Math.Min(fewestReplicas ?? int.MaxValue, voters.Length);
                toleratedFailures = Math.Min(toleratedFailures, Redundancy.Of(partitions[i], voters));
                if (voters.Count(HasData) < missing.Wanted)
                {
                    missing = missing with { Partitions = missing.Partitions + 1 };
                }
            }
        }

        IReadOnlyList<LoadSpan> load = loads.Look(clock.Micros);
        IReadOnlyList<ProblemView> problems = _problems.Find(
            nodes, partitions, missing, system.Leader is not null, startProblems, load, (clock.Micros / 1000) + options.UnixOffsetMs);
        UnfinishedRestore[] restores = RestoreRecords.Of(ClusterMaps.NewestOf(manifest()));
        return new ClusterView
        {
            Id = manifest().Formation is { } formed ? Convert.ToHexStringLower(formed.ClusterId.Span) : null,
            Name = ClusterMaps.NewestOf(manifest()) is { Name.Length: > 0 } named ? named.Name : null,
            Label = ClusterMaps.NewestOf(manifest()) is { Label.Length: > 0 } labelled ? labelled.Label : null,
            Backups = ClusterMaps.NewestOf(manifest()) is { Backups.Length: > 0 } scheduled ? scheduled.Backups : null,
            Leaders = DescribeLeaders(ClusterMaps.NewestOf(manifest()) ?? new ClusterMap()),
            MaxValueBytes = ValueLimits.Of(manifest()) ?? 0,
            Backup = NodeReports.FindBackup(peers.All.Where(peers.IsUp).Select(static peer => peer.Report)),
            Standby = StandbyReports.Find(peers.All.Where(peers.IsUp).Select(static peer => peer.Report)),
            Epoch = ClusterMaps.EpochOf(ClusterMaps.NewestOf(manifest())),
            Version = options.Version,
            Self = options.Self.Value,
            Replicas = missing.Wanted,
            WantedReplicas = manifest().Formation is { } formation
                ? ClusterNodes.WantedReplicas(ClusterMaps.NewestOf(manifest()), formation)
                : options.Replicas,
            FewestReplicas = fewestReplicas,
            ToleratedFailures = toleratedFailures,
            PartitionBy = manifest().Formation?.Settings.PartitionByFirstLevel ?? options.PartitionBy == PartitionBy.FirstLevel ? "first-level" : "key",
            WaitingFor = waitingFor,
            FeatureLevel = level,
            System = system,
            Restores = restores,
            Problems = [.. problems, .. RestoreRecords.ProblemsOf(restores)],
            Hints = hints,
            Nodes = WithoutUnused(nodes, partitions, ClusterMaps.CountActivePartitions(manifest())),
            AutoPartitions = isAuto,
            Partitions = partitions,
            Resize = table.Layout is null ? null : Resize.Describe(ClusterMaps.NewestOf(manifest()), nodes, partitions),
            Layout = table.Layout,
            Load = load,
        };
    }

    /// <summary>Whether a partition has another leader than in a view.</summary>
    public bool HasOtherLeaders(ClusterView view)
    {
        for (int i = 0; i < view.Partitions.Count; i++)
        {
            if (view.Partitions[i].Leader != table.LeaderOf(new PartitionId((uint)i))?.Value)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The last report of a partition's leader; null if no leader is known, or its node is down.</summary>
    /// <remarks>Group 0, or the reply that admits a node, may name a partition before the routing table has it.</remarks>
    public GroupReport? FindReport(PartitionId partition) => !(partition.Value < table.Layout?.Partitions) ? null
        : table.ReportOfLed(partition)
        ?? (table.LeaderOf(partition) is { } leader && peers.IsUp(leader) ? ReportOf(leader, partition.Group) : null);

    private static LeadersView DescribeLeaders(ClusterMap map) =>
        new(LeaderGathering.ModeOf(map), map.GatherOrder.Count > 0 ? map.GatherOrder[0] : null);

    /// <summary>Nodes report all their groups, but partitions that a merge has emptied mean neither data nor load.</summary>
    private static List<NodeView> WithoutUnused(List<NodeView> nodes, List<PartitionView> partitions, int wantedPartitions)
    {
        List<PartitionView> used = partitions.FindAll(partition => !partition.IsIdle || partition.Id < wantedPartitions);
        return used.Count == partitions.Count ? nodes : nodes.ConvertAll(node => node with
        {
            Leaders = Math.Min(node.Leaders, used.Count(partition => partition.Leader == node.Id)),
            Replicas = used.Count(partition => partition.Replicas.Any(replica => replica.Node == node.Id)),
        });
    }

    private int PossibleReplicas(FeatureLevelView? level)
    {
        if (manifest().Formation is not { } formation)
        {
            return options.Replicas;
        }

        int possible = ClusterNodes.PossibleReplicas(ClusterMaps.NewestOf(manifest()), formation);
        return level?.Active < FeatureLevels.ReplicaChanges ? ReplicaCount.Odd(possible) : possible;
    }

    private void NoteGrowth(int partitions)
    {
        if (partitions > _growth.Count)
        {
            _growth = (partitions, _growth.Count == 0 ? partitions : _growth.Count, clock.Micros);
        }
    }

    private bool IsJustAdded(PartitionId partition) =>
        partition.Value >= _growth.Before && clock.Micros - _growth.Micros < FirstElectionMicros;

    private SystemView DescribeSystem()
    {
        if (groups.System is { } own)
        {
            return new SystemView(own.Raft.Leader?.Node.Value, own.Raft.Term.Value, [.. own.Raft.Configuration.Voters.Select(voter => voter.Node.Value)]);
        }

        (NodeId Node, GroupReport Report)[] led =
        [
            .. from peer in peers.All
               where peers.IsUp(peer)
               from report in peer.Report?.Led ?? []
               where new GroupId(report.Group).IsSystem
               select (peer.Id, report),
        ];
        return led.Length == 0
            ? new SystemView(null, 0, [])
            : led.Select(leader => new SystemView(
                    leader.Node.Value, leader.Report.Term, [.. leader.Report.Replicas.Where(replica => !replica.IsLearner).Select(replica => new ReplicaId(replica.Replica).Node.Value)]))
                .MaxBy(system => system.Term)!;
    }

    private NodeView DescribeNode(NodeRecord record)
    {
        NodeView view = DescribeNode(record.Member);
        return view with
        {
            State = record.Member.Incarnation == 0 ? NodeState.Joining
                : view.State == NodeState.Up && record.Standing != NodeStanding.Stays ? NodeState.Draining
                : view.State,
            Zone = record.Zone.Length > 0 ? record.Zone : null,
            Weight = record.Weight,
            Operations = view.State == NodeState.Up && loads.RateOf(view.Id) is { } rate ? Math.Round(rate, 1) : null,
        };
    }

    /// <summary>A node that failed before this process started has sent no report, but must not look as if it had no data.</summary>
    private int CountPlacedReplicas(Member member) => ClusterMaps.NewestOf(manifest())?.Partitions
        .Count(partition => partition.Replicas.Any(replica => new ReplicaId(replica).Node.Value == member.Id)) ?? 0;

    private NodeView DescribeNode(Member member)
    {
        if (member.Id == options.Self.Value && describeSelf is not null)
        {
            return describeSelf(member);
        }

        Peer? peer = peers.Find(new NodeId(member.Id));
        NodeReport? report = peer?.Report;
        return new NodeView
        {
            Id = member.Id,
            Address = member.Address,
            State = peers.IsUp(peer) ? NodeState.Up : NodeState.Down,
            Weight = 1,
            Version = report?.Version,
            Leaders = peers.IsUp(peer) ? report?.Led.Count(led => led.Group != 0) ?? 0 : 0,
            Replicas = (int?)report?.Replicas ?? CountPlacedReplicas(member),
            Loading = peers.IsUp(peer) ? report?.States.Count(static state => state.IsLoading) ?? 0 : 0,
            Engines = report?.Engines is > 1 and <= int.MaxValue ? (int)report.Engines : null,
            MemoryBytes = report?.MemoryBytes ?? 0,
            MaxMemoryBytes = report?.MaxMemoryBytes ?? 0,
            MaxmemoryPolicy = NameOf(EvictionPolicies.OfNumber(report?.EvictionPolicy ?? 0)),
            EvictedKeys = report?.EvictedKeys ?? 0,
            MakesRoom = report?.MakesRoom ?? false,
            Disk = new DiskView(DiskStateOf(report), report?.DiskFreeBytes ?? 0, report?.FsyncP99Us ?? 0) { TotalBytes = report?.DiskTotalBytes ?? 0 },
            LastSeenMs = peer is { LastHeardMicros: >= 0 } ? (clock.Micros - peer.LastHeardMicros) / 1000 : null,
            RespClusterPort = report is { HasRespClusterPort: true, RespClusterPort: <= ushort.MaxValue } ? (int)report.RespClusterPort : null,
            SentinelPort = (ushort)(report?.SentinelPort ?? 0),
            ReplicaPort = (ushort)(report?.ReplicaPort ?? 0),
            EtcdPorts = [.. report?.EtcdPorts.Select(static own => (own.Space, (int)(ushort)own.Port)) ?? []],
            ClientPort = (ushort)(report?.ClientPort ?? 0),
        };
    }

    /// <summary>A policy as views have it.</summary>
    public static string? NameOf(EvictionPolicy policy) => policy == EvictionPolicy.NoEviction ? null : policy.Name();

    /// <summary>A newer version may tell of states that this one has no word for.</summary>
    private static DiskState DiskStateOf(NodeReport? report) =>
        report is { DiskState: <= (uint)DiskState.Full } ? (DiskState)report.DiskState : DiskState.Ok;

    private PartitionView DescribePartition(PartitionId partition, PartitionPlacement placement, SlotLayout ranges)
    {
        IReadOnlyList<SlotRange> slots = ranges.SlotsOf(partition).Ranges;
        ReplicaFacts? local = table.FactsOf(partition);
        ReplicaFacts? sound = local is { IsSound: true } ? local : null;
        NodeId? leader = table.LeaderOf(partition);
        GroupReport? report = table.ReportOfLed(partition) ?? ReportOf(leader, partition.Group);
        ulong commit = Math.Max(report?.Commit ?? 0, local?.Commit.Value ?? 0);
        ReplicaView[] replicas =
        [
            .. MembersOf(placement, report)
                .Select(replica => DescribeReplica(partition.Group, new ReplicaId(replica), leader, report, local, commit))
                .OrderBy(replica => replica.Node),
        ];
        return new PartitionView
        {
            Id = partition.Value,
            FirstSlot = slots.Count > 0 ? slots[0].First.Value : 0,
            LastSlot = slots.Count > 0 ? slots[0].Last.Value : -1,
            Ranges = slots,
            Leader = leader?.Value,
            Term = Math.Max(report?.Term ?? 0, local?.Term.Value ?? 0),
            Commit = commit,
            Keys = sound?.Keys ?? report?.Keys ?? 0,
            KeysWithDeadline = sound?.KeysWithDeadline ?? report?.KeysWithDeadline ?? 0,
            Databases = sound?.Databases ?? GroupReports.DatabasesOf(report),
            Spaces = sound?.Spaces ?? GroupReports.SpacesOf(report),
            EmptySpaces = sound?.EmptySpaces ?? GroupReports.EmptySpacesOf(report),
            Expired = sound?.Expired ?? GroupReports.ExpiredOf(report),
            Bytes = sound?.Bytes ?? report?.Bytes ?? 0,
            LargestSlots = GroupReports.LargestSlotsOf(report, partition),
            Transactions = report?.Transactions ?? 0,
            Waiting = report?.Waiting ?? 0,
            State = leader is null && slots.Count == 0 && IsJustAdded(partition) ? PartitionState.Ok
                : leader is null || !peers.IsUp(leader.Value)
                ? PartitionState.NoLeader
                : replicas.Length > placement.Replicas.Count ? PartitionState.Moving
                : Array.TrueForAll(replicas, replica => replica.State == ReplicaState.Ok) ? PartitionState.Ok : PartitionState.UnderReplicated,
            Replicas = replicas,
        };
    }

    private ReplicaId[] VotersOf(PartitionId partition, PartitionPlacement placement)
    {
        IEnumerable<ulong> voters = FindReport(partition) is { Replicas.Count: > 0 } report
            ? report.Replicas.Where(static member => !member.IsLearner).Select(static member => member.Replica)
            : placement.Replicas;
        return [.. voters.Select(static voter => new ReplicaId(voter))];
    }

    /// <summary>Whether a replica's data still exists. Those on nodes that are down count: that is another problem.</summary>
    private bool HasData(ReplicaId replica) => !_records.Any(node =>
        node.Member.Id == replica.Node.Value && (node.Standing == NodeStanding.Left || node.FirstGeneration > replica.Generation));

    /// <summary>Who holds it, and who is to.</summary>
    private static IEnumerable<ulong> MembersOf(PartitionPlacement placement, GroupReport? report) =>
        report is { Replicas.Count: > 0 } ? report.Replicas.Select(member => member.Replica).Union(placement.Replicas) : placement.Replicas;

    private GroupReport? ReportOf(NodeId? leader, GroupId group) => leader is { } node
        ? peers.Find(node)?.Report?.Led.FirstOrDefault(led => led.Group == group.Value)
        : null;

    private ReplicaView DescribeReplica(
        GroupId group, ReplicaId replica, NodeId? leader, GroupReport? report, ReplicaFacts? local, ulong commit)
    {
        ReplicaFacts? here = local?.Id == replica ? local : null;
        ulong match = report?.Replicas.FirstOrDefault(known => known.Replica == replica.Value)?.Match ?? here?.Last.Value ?? 0;
        ulong applied = here?.Applied.Value ?? Math.Min(match, commit);
        ulong lag = commit > match ? commit - match : 0;
        bool isLearner = report?.Replicas.FirstOrDefault(known => known.Replica == replica.Value)?.IsLearner ?? false;
        ReplicaRole role = replica.Node == leader ? ReplicaRole.Leader
            : isLearner ? ReplicaRole.Learner
            : here?.Role is RoleKind.Candidate or RoleKind.PreCandidate ? ReplicaRole.Candidate
            : ReplicaRole.Follower;
        bool wasLost = _records.Any(node => node.Member.Id == replica.Node.Value && node.FirstGeneration > replica.Generation);
        ReplicaState state = wasLost || !peers.IsUp(replica.Node) ? ReplicaState.Down
            : here?.IsLoading ?? peers.IsLoading(group, replica) ? ReplicaState.CatchingUp
            : here is { IsSound: false } ? ReplicaState.Quarantined
            : peers.IsQuarantined(group, replica) ? ReplicaState.Quarantined
            : report is not null && lag > LagAtEase ? ReplicaState.CatchingUp
            : ReplicaState.Ok;
        return new ReplicaView(replica.Node.Value, role, match, applied, lag, state);
    }
}
