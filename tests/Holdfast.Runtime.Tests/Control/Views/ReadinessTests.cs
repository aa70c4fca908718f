using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Views;

public sealed class ReadinessTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_node_that_lost_the_others_is_not_ready_and_names_them_until_it_has_them_back()
    {
        _cluster.Until(() => ViewOf(0).WaitingFor is null);
        _cluster.Network.CutOff(TestCluster.AddressOf(0));
        _cluster.Until(() => ViewOf(0).WaitingFor
            == "the system group (cluster metadata) to have a leader again; unreachable: node 1 (node1:1), node 2 (node2:1)");
        Assert.Equal(["no-majority", "no-leader", "node-down", "node-down"], ViewOf(0).Problems.Select(problem => problem.Code));
        Assert.Equal(ClusterHealth.Unavailable, ViewOf(0).Health);
        Assert.False(ViewOf(0).IsPartlyReady);
        Assert.Null(ViewOf(1).WaitingFor);
        Assert.Equal(["node-down"], ViewOf(1).Problems.Select(problem => problem.Code));

        _cluster.Network.Reconnect(TestCluster.AddressOf(0));
        _cluster.Until(() => ViewOf(0).WaitingFor is null && ViewOf(0).Health == ClusterHealth.Ok);
    }

    [Fact]
    public void Nodes_stay_ready_while_those_that_led_are_replaced()
    {
        _cluster.Until(() => ViewOf(1).WaitingFor is null && ViewOf(2).WaitingFor is null);
        _cluster.Crash(0);
        for (int i = 0; i < 100 || !_cluster.HasLeaders(4); i++)
        {
            _cluster.Steps(20);
            Assert.Null(ViewOf(1).WaitingFor);
            Assert.Null(ViewOf(2).WaitingFor);
        }
    }

    [Fact]
    public void A_node_with_a_replaced_disk_passes_no_probe_until_all_its_replicas_vote()
    {
        _cluster.Crash(2);
        _cluster.Wipe(2);
        _cluster.Restart(2);
        _cluster.Until(() => PassesPartialProbe(_cluster, 2));

        Assert.Null(ViewOf(2).WaitingFor);
        Assert.Equal(5, _cluster[2].Engine.Replicas.Count(replica => replica.Raft.Configuration.IsVoter(replica.Raft.Id)));
    }

    [Fact]
    public void Lost_partitions_leave_nodes_partly_ready_also_after_a_restart()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 5, partitions: 10);
        cluster.Until(() => cluster.Nodes.All(node => node.Engine.View.Current.WaitingFor is null));
        uint[] holders = [.. cluster[0].Engine.View.Current.Partitions[0].Replicas.Select(replica => replica.Node)];
        uint survivor = holders[2];
        cluster.Crash(holders[0]);
        cluster.Crash(holders[1]);
        cluster.Until(() =>
        {
            Assert.All(cluster.Nodes, node => Assert.True(node.Engine.View.Current is { WaitingFor: null } or { IsPartlyReady: true }));
            return cluster[survivor].Engine.View.Current.WaitingFor is not null;
        });

        cluster.Crash(survivor);
        cluster.Restart(survivor);
        cluster.Until(() => PassesPartialProbe(cluster, survivor));
        Assert.NotNull(cluster[survivor].Engine.View.Current.WaitingFor);
        Assert.All(cluster[survivor].Engine.Replicas, replica => Assert.True(replica.IsCurrent || replica.Raft.Leader is null));
    }

    [Fact]
    public void A_node_with_a_replaced_disk_waits_for_a_partition_without_a_quorum_only_while_that_can_return()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 5, partitions: 10);
        cluster.Until(() => cluster.Nodes.All(node => node.Engine.View.Current.WaitingFor is null));
        uint[] holders = [.. cluster[0].Engine.View.Current.Partitions[0].Replicas.Select(replica => replica.Node)];
        (uint first, uint second) = (holders[0], holders[1]);
        int shared = cluster[0].Engine.View.Current.Partitions
            .Count(partition => partition.Replicas.Count(replica => replica.Node == first || replica.Node == second) == 2);
        bool WaitsOnlyForShared(uint id) =>
            cluster[id].Engine.BuildView().WaitingFor?.StartsWith($"{shared} of its replicas", StringComparison.Ordinal) ?? false;

        cluster.Crash(first);
        cluster.Crash(second);
        ForceReplace(cluster, first, through: holders[2]);
        cluster.Until(() => WaitsOnlyForShared(first));
        cluster.Steps(2000);
        Assert.False(cluster[first].Engine.BuildView().IsPartlyReady);

        ForceReplace(cluster, second, through: holders[2]);
        cluster.Until(() => PassesPartialProbe(cluster, first) && PassesPartialProbe(cluster, second));
        Assert.True(WaitsOnlyForShared(first) && WaitsOnlyForShared(second));
    }

    [Fact]
    public void A_node_that_is_copying_replicas_of_other_nodes_is_partly_ready()
    {
        _cluster.Start(3, _cluster.Options(3, 0, 4) with { Peers = [TestCluster.AddressOf(0)], Joins = true });
        _cluster.Until(() => PassesPartialProbe(_cluster, 3));
        _cluster[3].StepsPerDiskWork = 100;
        bool wasCopying = false;
        _cluster.Until(() =>
        {
            ClusterView view = _cluster[3].Engine.BuildView();
            Assert.True(view.WaitingFor is null || view.IsPartlyReady, view.WaitingFor);
            wasCopying |= view.IsPartlyReady;
            return _cluster[3].Engine.Replicas.Any(replica => replica.Group != GroupId.System && replica.IsCurrent);
        });
        Assert.True(wasCopying);
    }

    private static void ForceReplace(TestCluster cluster, uint id, uint through)
    {
        cluster.Until(() => cluster[through].Engine.BuildView().System.Leader is { } leader
            && cluster.Network.Nodes.ContainsKey(TestCluster.AddressOf(leader)));
        var change = new PlacementChange { Kind = PlacementChangeKind.ReplaceNode, Node = id };
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        var sink = new RecordingSink();
        var request = new Request { Id = 1, Operation = Operation.Place, Value = value };
        cluster[through].Engine.Open(sink).Submit(Fakes.Requests.Encode(request));
        cluster.Until(() => sink.Find(1) is not null);
        Assert.Equal(FaultCode.None, sink.Find(1)!.Fault);
        cluster.Wipe(id);
        cluster.Restart(id);
    }

    private static bool PassesPartialProbe(TestCluster cluster, uint id) =>
        cluster[id].Engine.View.Current is { WaitingFor: null } or { IsPartlyReady: true };

    private ClusterView ViewOf(uint id) => _cluster[id].Engine.View.Current;
}
