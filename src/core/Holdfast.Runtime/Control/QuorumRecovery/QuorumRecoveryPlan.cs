using System.Globalization;
using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.QuorumRecovery;

/// <summary>
/// How a cluster continues after it permanently lost a majority. The plan depends only on the surviving nodes' data, so every machine
/// computes the same one, and each group continues from a single replica (docs/adr/0028).
/// </summary>
public sealed class QuorumRecoveryPlan
{
    private readonly Dictionary<GroupId, ReplicaId> _goOn = [];
    private readonly ClusterMap _map;
    private readonly PendingRescue _rescue;

    // Null if the cluster was never resized.
    private readonly SurvivingSlots? _slots;

    private QuorumRecoveryPlan(IReadOnlyList<Survivor> survivors, IReadOnlySet<uint> lost)
    {
        Formation formation = survivors[0].Formation;
        ClusterMap newest = survivors.MaxBy(survivor => survivor.Map.Version)!.Map;
        ILookup<uint, SurvivingReplica> replicas = survivors.SelectMany(survivor => survivor.Replicas).ToLookup(replica => replica.Group);
        Groups =
        [
            LookAt(GroupId.System, ClusterNodes.Of(newest, formation).Where(ClusterNodes.TakesPart).Select(node => node.SystemReplica)),
            .. newest.Partitions.Select((partition, i) => LookAt(new PartitionId((uint)i).Group, partition.Replicas)),
        ];
        Refusal = Refuse(survivors, lost, newest);
        _rescue = RaisedRevisions.Plan(survivors);
        _rescue.Term = survivors.SelectMany(survivor => survivor.Replicas).Max(replica => Math.Max(replica.Term, replica.LastTerm)) + 1;
        _map = ClusterMaps.After(newest, formation);
        _map.Version = ClusterMaps.VersionAfterRescue(newest.Version);

        // A leader whose map none of these nodes knows may have placed replicas with higher numbers.
        _map.LastGeneration = survivors.SelectMany(survivor => survivor.Replicas).SelectMany(replica => GroupOutlook.MembersOf(replica).Members)
            .Select(member => member.Generation).Append(newest.LastGeneration).Max();
        if (newest.Resize is not null || replicas.Any(group => group.Any(replica => replica.SlotVersion > 0)))
        {
            _slots = new SurvivingSlots(newest, formation, [.. Groups.Skip(1)], replicas);
            ResizeMaps.Recover(_map, _slots.Layout);
        }

        GiveUp(lost);
        PlaceReplicas([.. survivors.Select(survivor => new NodeId(survivor.Self.Id)).Order()]);

        GroupOutlook LookAt(GroupId group, IEnumerable<ulong> recorded) => GroupOutlook.Of(group, [.. replicas[group.Value]], recorded);
    }

    /// <summary>What is left of each group: first the system group, then that of each partition.</summary>
    public IReadOnlyList<GroupOutlook> Groups { get; }

    /// <summary>Why the cluster can't go on so, in words; null when it can.</summary>
    public string? Refusal { get; }

    /// <inheritdoc cref="SurvivingSlots.LostSlots"/>
    public int LostSlots => _slots?.LostSlots ?? 0;

    /// <summary>Makes the plan.</summary>
    /// <param name="survivors">The directories of the nodes that are left, at least one.</param>
    /// <param name="lost">The nodes that are lost for good.</param>
    public static QuorumRecoveryPlan Of(IReadOnlyCollection<Survivor> survivors, IReadOnlySet<uint> lost) =>
        new([.. survivors.OrderBy(survivor => survivor.Self.Id)], lost);

    /// <summary>How messages name nodes: <c>node 2</c>, <c>nodes 2, 3, 4</c>.</summary>
    public static string NameOf(IReadOnlyCollection<uint> nodes) => $"node{(nodes.Count == 1 ? "" : "s")} {string.Join(", ", nodes.Order())}";

    /// <summary>The node that a group goes on with alone; null where it keeps its majority.</summary>
    public NodeId? NodeOf(GroupId group) => _goOn.TryGetValue(group, out ReplicaId replica) ? replica.Node : null;

    /// <summary>
    /// Has a directory follow the plan from its node's next start on. It is one write, so there is no half of it, and it can be done again.
    /// </summary>
    /// <exception cref="DiskException">The disk failed or is full; nothing was changed.</exception>
    public void Apply(IDisk disk)
    {
        Invariant.Require(Refusal is null, "a plan that is refused isn't carried out");
        Manifest manifest = Manifest.Parser.ParseFrom(ManifestStore.Read(disk).Content.Span);
        manifest.NewestMap = _map;
        manifest.PendingRescue = _rescue.Clone();
        foreach ((GroupId group, ReplicaId replica) in _goOn.Where(going => going.Value.Node.Value == manifest.Self.Id))
        {
            manifest.PendingRescue.Groups.Add(group.Value);
            if (HostedReplicas.Find(manifest, group) != replica)
            {
                HostedReplicas.Add(manifest, group, replica);
            }

            // A state that differed from others' is the best there is now.
            foreach (SpoiledState spoiled in manifest.SpoiledStates.Where(state => state.Group == group.Value).ToArray())
            {
                manifest.SpoiledStates.Remove(spoiled);
            }
        }

        // The other replicas of a partition that still has a majority would continue as a second group.
        foreach (GroupId group in Groups.Skip(1).Where(static outlook => outlook.HasMajority).Select(static outlook => outlook.Group))
        {
            if (_goOn.TryGetValue(group, out ReplicaId chosen) && HostedReplicas.Find(manifest, group) is { } own && own != chosen)
            {
                HostedReplicas.GiveUp(manifest, group, own);
            }
        }

        ManifestStore.Write(manifest.ToByteArray()).Execute(disk);
    }

    private string? Refuse(IReadOnlyList<Survivor> survivors, IReadOnlySet<uint> lost, ClusterMap newest)
    {
        uint[] here = [.. survivors.Select(survivor => survivor.Self.Id)];
        IReadOnlyList<NodeRecord> nodes = ClusterNodes.Of(newest, survivors[0].Formation);
        uint[] missing = [.. nodes.Where(ClusterNodes.TakesPart).Select(node => node.Member.Id).Except(here).Except(lost)];
        return survivors.DistinctBy(survivor => survivor.Formation.ClusterId).Skip(1).Any() ? "these directories belong to different clusters"
            : here.Distinct().Count() < here.Length ? "two of these directories belong to the same node; omit the older one"
            : survivors.FirstOrDefault(survivor => !nodes.Any(node => node.Member.Id == survivor.Self.Id && node.Member.Incarnation == survivor.Self.Incarnation)) is { } replaced
                ? Text($"node {replaced.Self.Id} was replaced, so the specified directory is no longer part of the cluster; omit it")
            : lost.Except(nodes.Select(node => node.Member.Id)).ToArray() is [uint unknown, ..] ? Text($"there is no node {unknown} in this cluster")
            : lost.Intersect(here).ToArray() is [uint present, ..]
                ? Text($"node {present} is listed in --lost, but its directory was also specified")
            : missing.Length > 0
                ? $"missing {NameOf(missing)}: pass each missing node's directory with --data or its report with --report. "
                  + "If a node is permanently lost, list it in --lost"
            : Groups.All(group => group.HasMajority)
                ? "no recovery is needed: these nodes form a majority of every Raft group; "
                  + "start them, and the cluster resumes without data loss"
            : null;
    }

    /// <summary>The lost directories are struck off, so that nobody hears them again; empty ones may take their places at once.</summary>
    private void GiveUp(IReadOnlySet<uint> lost)
    {
        foreach (NodeRecord node in _map.Nodes.Where(node => lost.Contains(node.Member.Id)))
        {
            node.Member = new Member { Id = node.Member.Id, Address = node.Member.Address };
            node.SystemReplica = 0;
            node.IsReplaced = false;
            node.Standing = node.Standing == NodeStanding.Leaves ? NodeStanding.Left : node.Standing;
        }
    }

    /// <summary>
    /// Group 0 goes on from one replica even where it has a majority: it has to know of the lost nodes before anybody hears them, and the longest log of a majority
    /// lacks nothing.
    /// </summary>
    private void PlaceReplicas(IReadOnlyList<NodeId> left)
    {
        foreach (GroupOutlook outlook in Groups.Where(
            group => group.Group.IsSystem || !group.HasMajority || _slots?.NeedsReset(group.Group) == true))
        {
            ReplicaId replica = outlook.Best is { } best
                ? new ReplicaId(best.Replica)
                : new ReplicaId(left[(int)(outlook.Group.Value % left.Count)], ++_map.LastGeneration);
            _goOn.Add(outlook.Group, replica);
            if (outlook.Group.IsSystem)
            {
                _map.SystemVoters.Clear();
                _map.SystemVoters.Add(replica.Value);
                continue;
            }

            uint partition = outlook.Group.Partition.Value;
            _map.Partitions[(int)partition].Replicas.Clear();
            _map.Partitions[(int)partition].Replicas.Add(replica.Value);
            if (_map.Moves.FirstOrDefault(move => move.Partition == partition) is { } move)
            {
                _map.Moves.Remove(move);
            }
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
