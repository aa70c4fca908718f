using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Durability;
using Holdfast.Runtime.Durability.Checksums;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>
/// Starts and removes an engine's replicas as the map places them. The manifest records each change before it takes effect. Leaders
/// change their groups' members to match the map.
/// </summary>
internal sealed class ReplicaHost(
    LocalNode node,
    RecoveredNode recovered,
    ManifestKeeper manifest,
    GroupSet groups,
    GroupStarter starter,
    ReplicaStorage storage,
    MemoryManager memory,
    RequestPath requests,
    StateGuard guard,
    PeerTable peers,
    OtherEngines others,
    RaftClock clock) : IDisposable
{
    private readonly RoutingTable _table = requests.Table;

    /// <summary>The groups whose start or removal is being written to the manifest.</summary>
    private readonly HashSet<GroupId> _changing = [];

    /// <summary>The replicas that the map wants, by partition.</summary>
    private ReplicaId[][] _desired = [];

    public bool HasStartedPartitions => _table.Layout is not null;

    public void StartSystem() => groups.Add(starter.StartSystem());

    /// <summary>Starts the replicas that the manifest lists for this engine. Called once, when the manifest has a map.</summary>
    public void StartPartitions()
    {
        Manifest current = node.Manifest;
        memory.EnterCluster(current.Map);
        _table.Begin(current.Map.Partitions.Count, ClusterMaps.PartitionByOf(current.Formation.Settings), () => node.MaxValueBytes);
        _table.Place(ClusterMaps.NewestOf(current)!);
        for (uint i = 0; i < _table.Layout!.Partitions; i++)
        {
            var partition = new PartitionId(i);
            bool isHosted = HostedReplicas.Find(current, partition.Group) is not null;
            if (isHosted && node.Owns(partition.Group))
            {
                Start(partition);
            }
            else if (!isHosted && current.Replicas.Any(hosted => hosted.Group == partition.Group.Value))
            {
                _table.Left(partition, clock.Micros);
            }
        }

        // The node may have crashed before it had deleted all of a removed replica.
        foreach (GroupId storedAs in recovered.LeftBehind)
        {
            storage.Delete(storedAs);
        }
    }

    public void Follow(ClusterMap map)
    {
        _table.Place(map);
        _desired = [.. map.Partitions.Select(partition => partition.Replicas.Select(replica => new ReplicaId(replica)).ToArray())];
        if (map.Resize is not null)
        {
            FoundAddedPartitions(map);
        }
    }

    /// <summary>Proposes the next membership change for each partition that is led here and differs from the map.</summary>
    public void ChangeMembers()
    {
        if (node.Map is not { } map || !node.IsCurrent)
        {
            return;
        }

        foreach (PartitionReplica replica in groups.Partitions)
        {
            ReplicaId[] desired = _desired[replica.Group.Partition.Value];
            if (replica.Serves && !MemberPlan.IsAsWanted(replica.Raft.Configuration, desired, []))
            {
                ChangeMembers(replica, map, desired);
            }
        }
    }

    private void ChangeMembers(PartitionReplica replica, ClusterMap map, ReplicaId[] desired)
    {
        int replicas = ClusterNodes.WantedReplicas(map, node.Manifest.Formation);
        groups.ProposeMembers(replica, map, desired, [], replicas, MustWait);

        // A learner acknowledges its snapshot before it has loaded it, and can't take over from a voter until then.
        bool MustWait(ConfigurationChange change) => change.AddVoters.Any(learner => peers.LacksState(replica.Group, learner))
            || replica.LongWork.Indexes.Delays(change, peers, clock.Micros);
    }

    /// <summary>A leader contacted a replica that doesn't exist here. Starts it if the map places it on this node.</summary>
    public void StartIfPlaced(GroupId group, ReplicaId replica)
    {
        if (group.IsSystem
            || replica.Node != node.Id
            || node.Map is not { } map
            || group.Partition.Value >= (uint)map.Partitions.Count
            || !IsPlaced(map, group, replica)
            || !(HostedReplicas.CanAdd(node.Manifest, group, replica) || node.Options.Bugs.BeginsLostReplicas)
            || groups.Find(group) is not null
            || !_changing.Add(group))
        {
            return;
        }

        Add([(group, replica)]);
    }

    /// <summary>
    /// Removes the replicas that their leaders no longer list as members. One that the map still places here stays until the
    /// placement controller, which may run on this very node, has learned of the new members.
    /// </summary>
    public void RemoveFormerMembers(IEnumerable<GroupReport> led)
    {
        if (node.Map is not { } map)
        {
            return;
        }

        foreach (GroupReport report in led)
        {
            if (report.SettledAt > 0
                && groups.Find(new GroupId(report.Group)) is PartitionReplica replica
                && report.Replicas.All(member => member.Replica != replica.Raft.Id.Value)
                && IsNewerThanLog(report, replica.Raft))
            {
                replica.IsLeftOut = true;
                if (!IsPlaced(map, replica.Group, replica.Raft.Id) && _changing.Add(replica.Group))
                {
                    manifest.Save(next => HostedReplicas.GiveUp(next, replica.Group, replica.Raft.Id), () => Remove(replica));
                }
            }
        }
    }

    /// <summary>Frees all states, including those that were recovered but never used.</summary>
    public void Dispose()
    {
        foreach (PartitionReplica replica in groups.Partitions)
        {
            replica.Machine.State.Dispose();
        }

        foreach (RecoveredGroup unused in recovered.Groups.Values)
        {
            unused.Keyspace?.Dispose();
        }
    }

    private static bool IsPlaced(ClusterMap map, GroupId group, ReplicaId replica) =>
        map.Partitions[(int)group.Partition.Value].Replicas.Contains(replica.Value);

    /// <summary>Compares with the log's last term, since a candidacy that no other node saw may have raised the current term.</summary>
    private static bool IsNewerThanLog(GroupReport report, RaftNode raft) =>
        report.Term > raft.LastTerm.Value || (report.Term == raft.LastTerm.Value && report.SettledAt >= raft.ConfigurationIndex.Value);

    private void FoundAddedPartitions(ClusterMap map)
    {
        List<(GroupId Group, ReplicaId Replica)> founded = [];
        for (uint i = (uint)_table.FirstLayout!.Partitions; i < map.Partitions.Count; i++)
        {
            GroupId group = new PartitionId(i).Group;
            if (node.Owns(group) && groups.Find(group) is null
                && HostedReplicas.FindUnfounded(node.Manifest, group) is { } replica && _changing.Add(group))
            {
                founded.Add((group, replica));
            }
        }

        if (founded.Count > 0)
        {
            Add(founded);
        }
    }

    /// <summary>Records new replicas in one write of the manifest, and then starts them.</summary>
    private void Add(List<(GroupId Group, ReplicaId Replica)> added) => manifest.Save(
        next => added.ForEach(one => HostedReplicas.Add(next, one.Group, one.Replica)),
        () => added.ForEach(one =>
        {
            _changing.Remove(one.Group);
            Start(one.Group.Partition);
        }));

    private void Start(PartitionId partition)
    {
        PartitionReplica replica = starter.StartPartition(partition, out RecoveredGroup? stored);
        groups.Add(replica);
        if (stored is not null)
        {
            guard.Recovered(replica, stored.IsSpoiled, stored.Compared);
        }
    }

    private void Remove(PartitionReplica replica)
    {
        _changing.Remove(replica.Group);
        groups.Remove(replica);
        others.MarkStatusDue();
        _table.Left(replica.Group.Partition, clock.Micros);
        requests.Router.Waiters.Leave(replica);
        replica.AbandonLoad();
        memory.Forget(replica.Group.Partition);
        storage.Remove(replica);
        replica.Machine.State.Dispose();
    }
}
