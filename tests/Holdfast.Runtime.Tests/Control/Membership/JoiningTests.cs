using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class JoiningTests : IDisposable
{
    private const int Partitions = 4;

    private readonly TestCluster _cluster = TestCluster.Formed(3, Partitions);

    [Fact]
    public void A_new_node_is_told_of_the_cluster_by_any_of_its_nodes_and_follows_the_system_group()
    {
        Join(3, through: 1);
        _cluster.Until(() => Follows(3));
        Assert.Equal([0U, 1U, 2U, 3U], _cluster[0].Engine.BuildView().Nodes.Select(node => node.Id));
        Assert.All(_cluster.Nodes, node => Assert.Null(node.Engine.BuildView().WaitingFor));

        _cluster.Crash(3);
        _cluster.Restart(3);
        _cluster.Until(() => Follows(3));
    }

    [Fact]
    public void An_empty_directory_takes_the_place_of_a_lost_one_once_that_has_been_silent()
    {
        _cluster.Crash(1);
        _cluster.Wipe(1);
        _cluster.Restart(1);
        _cluster.Until(() => WaitsFor(1)?.Contains("with a different data directory", StringComparison.Ordinal) == true);
        _cluster.Until(() => Follows(1));
        Assert.True(SystemOf(1)!.Raft.Id.Generation > 0);
        _cluster.Until(() => SystemOf(0)!.Raft.Configuration.Voters.Contains(SystemOf(1)!.Raft.Id));
        _cluster.Until(() => SystemOf(0)!.Raft.Configuration.Members.Count() == 3);
    }

    [Fact]
    public void A_leader_of_the_system_group_that_lost_its_disk_founds_no_cluster_of_its_own()
    {
        ulong cluster = _cluster[0].Engine.ClusterTag;
        uint leader = _cluster.Nodes.Single(node => node.Engine.FindReplica(GroupId.System)!.IsLeader).Engine.BuildView().Self!.Value;
        _cluster.Crash(leader);
        _cluster.Wipe(leader);
        _cluster.Restart(leader);
        _cluster.Until(() => Follows(leader));
        Assert.Equal(cluster, _cluster[leader].Engine.ClusterTag);
    }

    [Fact]
    public void An_empty_directory_waits_while_a_group_needs_the_lost_one()
    {
        _cluster.Crash(2);
        _cluster.Crash(1);
        _cluster.Wipe(1);
        _cluster.Restart(1);
        _cluster.Until(() => WaitsFor(1)?.Contains("the system group has no leader", StringComparison.Ordinal) == true);
        _cluster.Steps(15_000);
        Assert.Null(SystemOf(1));
        _cluster.Restart(2);
        _cluster.Until(() => Follows(1));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_directory_whose_place_was_taken_takes_no_part_when_it_is_found_again()
    {
        _cluster.Crash(1);
        CrashableDisk found = _cluster.CopyDisk(1);
        _cluster.Wipe(1);
        _cluster.Restart(1);
        _cluster.Until(() => Follows(1));
        _cluster.Crash(1);
        _cluster.ReplaceDisk(1, found);
        _cluster.Restart(1);
        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(5_000));
        Assert.Contains("was replaced by a node with a different data directory", stopped.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _cluster.Dispose();

    private void Join(uint id, uint through) => _cluster.Start(id, _cluster.Options(id, 0, Partitions) with { Peers = [TestCluster.AddressOf(through)], Joins = true });

    private string? WaitsFor(uint node) => _cluster[node].Engine.BuildView().WaitingFor;

    private SystemReplica? SystemOf(uint node) => (SystemReplica?)_cluster[node].Engine.FindReplica(GroupId.System);

    private bool Follows(uint node) => SystemOf(node) is { IsCurrent: true, State.Map: not null } && WaitsFor(node) is null;
}
