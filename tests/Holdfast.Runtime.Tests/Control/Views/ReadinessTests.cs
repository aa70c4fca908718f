using Holdfast.Api;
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

    private ClusterView ViewOf(uint id) => _cluster[id].Engine.View.Current;
}
