using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Bootstrap;

public sealed class FormationTests : IDisposable
{
    private readonly TestCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Nodes_that_hear_from_each_other_form_one_cluster()
    {
        Start(0);
        Start(1);
        Start(2);

        _cluster.Until(() => _cluster.HasLeaders(4));

        Assert.Single(_cluster.Nodes.Select(node => node.Engine.View.Current.Id).Distinct());
    }

    [Fact]
    public void While_one_of_the_nodes_is_missing_nothing_is_formed()
    {
        Start(0);
        Start(1);
        _cluster.Steps(3000);

        Assert.All(_cluster.Nodes, node => Assert.Equal(0, node.Engine.PartitionCount));

        Start(2);
        _cluster.Until(() => _cluster.HasLeaders(4));
    }

    [Fact]
    public void Two_nodes_of_one_id_are_both_named()
    {
        Start(0);
        Start(1);
        _cluster.Start(2, _cluster.Options(2, 3, 4) with { Self = new(1) });

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(1000));
        Assert.Contains("node1:1", stopped.Message, StringComparison.Ordinal);
        Assert.Contains("node2:1", stopped.Message, StringComparison.Ordinal);
        Assert.Contains("both have id 1", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_that_disagree_on_the_cluster_say_what_each_wants()
    {
        Start(0);
        Start(1);
        _cluster.Start(2, _cluster.Options(2, 3, 8));

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(1000));
        Assert.Contains("4 partitions", stopped.Message, StringComparison.Ordinal);
        Assert.Contains("8 partitions", stopped.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(20)]
    [InlineData(150)]
    [InlineData(400)]
    public void A_node_that_crashes_in_the_middle_of_formation_joins_in_after_its_restart(int steps)
    {
        Start(0);
        Start(1);
        Start(2);
        _cluster.Steps(steps);
        _cluster.Crash(1);
        _cluster.Steps(500);
        _cluster.Restart(1);

        _cluster.Until(() => _cluster.HasLeaders(4));
        Assert.Single(_cluster.Nodes.Select(node => node.Engine.View.Current.Id).Distinct());
    }

    [Fact]
    public void A_directory_is_not_used_by_a_node_of_another_id()
    {
        Start(0);
        _cluster.Steps(10);
        _cluster.Crash(0);

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(
            () => _cluster.Start(0, _cluster.Options(0, 3, 4) with { Self = new(7) }));
        Assert.Contains("belongs to node 0", stopped.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node0:1,node1:1,node2:1")]
    [InlineData("NODE0:1, Node1:1 ,node2:1,node1:1,node0:1")]
    public void The_same_list_on_every_node_forms_the_cluster(string list)
    {
        StartWith(list, 0, 1, 2);

        _cluster.Until(() => _cluster.HasLeaders(4));
        Assert.Single(_cluster.Nodes.Select(node => node.Engine.View.Current.Id).Distinct());
        Assert.Equal(3, _cluster[0].Engine.View.Current.Nodes.Count);
    }

    [Fact]
    public void Lists_of_different_length_are_refused_with_both()
    {
        StartWith("node1:1,node2:1", 0);
        StartWith("node0:1", 1);

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(8000));
        Assert.Contains("3 nodes", stopped.Message, StringComparison.Ordinal);
        Assert.Contains("2 nodes", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Lists_that_name_different_nodes_are_refused_with_the_one_that_is_not_in_both()
    {
        StartWith("node1:1,node2:1", 0);
        StartWith("node2:1,node3:1", 1);
        StartWith("node3:1,node0:1", 2);
        StartWith("node0:1,node1:1", 3);

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => _cluster.Steps(8000));
        Assert.Contains("the nodes have different --peers lists", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_at_another_address_is_a_problem_in_the_status_of_all()
    {
        Start(0);
        Start(1);
        Start(2);
        _cluster.Until(() => _cluster.HasLeaders(4));
        _cluster.Crash(2);
        _cluster.Start(2, _cluster.Options(2, 3, 4) with { Address = "elsewhere:1" });

        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.View.Current.Problems.Any(problem => problem.Code == "address-changed")));
        ProblemView problem = _cluster[0].Engine.View.Current.Problems.Single(problem => problem.Code == "address-changed");
        Assert.StartsWith("node 2 was started at elsewhere:1, but it is registered at node2:1", problem.What, StringComparison.Ordinal);

        _cluster.Network.Nodes.Remove("elsewhere:1", out TestNode? moved);
        moved!.Dispose();
        Start(2);
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.View.Current.Problems.Count == 0) && _cluster.HasLeaders(4));
    }

    [Fact]
    public void A_single_node_takes_the_address_that_it_restarts_at_and_a_new_node_finds_it_there()
    {
        _cluster.Start(0, _cluster.Options(0, 1, 4));
        _cluster.Until(() => _cluster.HasLeaders(4));
        _cluster.Crash(0);

        TestNode moved = _cluster.Start(0, _cluster.Options(0, 1, 4) with { Address = "elsewhere:1" });
        Assert.Equal("elsewhere:1", Assert.Single(moved.Engine.BuildView().Nodes).Address);

        TestNode added = _cluster.Start(1, _cluster.Options(1, 0, 4) with { Peers = ["elsewhere:1"], Joins = true });
        _cluster.Until(() => added.Engine.BuildView() is { WaitingFor: null, Nodes: [{ Address: "elsewhere:1", State: NodeState.Up }, _] });
        _cluster.Steps(2000);
        Assert.DoesNotContain(moved.Engine.BuildView().Problems, problem => problem.Code == "address-changed");
    }

    private void StartWith(string list, params uint[] nodes)
    {
        foreach (uint id in nodes)
        {
            _cluster.Start(id, _cluster.Options(id, 3, 4) with { Peers = list.Split(',') });
        }
    }

    private void Start(uint id) => _cluster.Start(id, _cluster.Options(id, 3, 4));
}
