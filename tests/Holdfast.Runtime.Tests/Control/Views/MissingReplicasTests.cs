using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Views;

public sealed class MissingReplicasTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);
    private readonly RecordingSink _sink = new();
    private ulong _id;

    public MissingReplicasTests() =>
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Fact]
    [Trait("Tier", "Extended")]
    public void Replicas_that_were_lost_with_a_disk_are_a_problem_at_every_node_until_they_are_copied()
    {
        Place(PlacementChangeKind.Pause);
        _cluster.Crash(2);
        _cluster.Wipe(2);
        _cluster.Restart(2);
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().Problems is [{ Code: "replicas-missing" }]));

        ProblemView problem = _cluster[0].Engine.BuildView().Problems[0];
        Assert.Equal("4 partitions have fewer than 3 replicas", problem.What);
        Assert.StartsWith("moves are paused", problem.Do, StringComparison.Ordinal);
        _cluster.Until(() => _cluster[2].Engine.BuildView().WaitingFor
            == "4 of its replicas to be rebuilt; moves are paused until you run 'holdfast partition moves --resume'");

        Place(PlacementChangeKind.Resume);
        _cluster.Until(() => _cluster[0].Engine.BuildView().Problems.Count == 0);
        Assert.All(_cluster[0].Engine.BuildView().Partitions, partition => Assert.Equal(
            3, partition.Replicas.Count(replica => replica is { State: ReplicaState.Ok, Role: not ReplicaRole.Learner })));
    }

    [Fact]
    public void Replicas_that_move_to_a_new_node_are_not_missing()
    {
        _cluster.Start(3, _cluster.Options(3, 0, 4) with { Peers = [TestCluster.AddressOf(0)], Joins = true });
        _cluster.Until(() =>
        {
            ClusterView view = _cluster[0].Engine.BuildView();
            Assert.DoesNotContain(view.Problems, problem => problem.Code == "replicas-missing");
            return view is { Health: ClusterHealth.Ok, Nodes: [_, _, _, { Replicas: 3 }] };
        });
    }

    [Fact]
    public void A_node_that_failed_before_a_restart_is_shown_with_its_replicas()
    {
        _cluster.Crash(2);
        _cluster.Crash(0);
        _cluster.Restart(0);
        _cluster.Until(() => _cluster[0].Engine.BuildView().Nodes is [_, { State: NodeState.Up }, { State: NodeState.Down }]);

        Assert.Equal(4, _cluster[0].Engine.BuildView().Nodes[2].Replicas);
    }

    private void Place(PlacementChangeKind kind)
    {
        byte[] change = JsonSerializer.SerializeToUtf8Bytes(new PlacementChange { Kind = kind }, PlacementJson.Default.PlacementChange);
        var request = new Request { Id = ++_id, Operation = Operation.Place, Value = change };
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(request));
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.Equal(FaultCode.None, _sink.Find(_id)!.Fault);
    }
}
