using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class GrowingTests : IDisposable
{
    private const int Partitions = 8;

    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = new();
    private ulong _id;
    private int _written;

    private ClusterView View => _cluster.Nodes.Last().Engine.BuildView();

    [Fact]
    public void A_cluster_grows_to_six_nodes_and_gives_up_its_first_three_with_all_that_was_written()
    {
        Form(nodes: 3);
        Write(100);
        Join(3, 4, 5);
        _cluster.Until(() => IsSettled(nodes: 6, replicas: 3) && View.Nodes.All(node => node.Replicas is >= 3 and <= 5));
        Write(100);
        for (uint id = 0; id < 3; id++)
        {
            OperationView operation = Read(Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = id }));
            Assert.Equal(("remove-node", id), (operation.Kind, operation.Node!.Value));
        }

        EndRemoved(3);
        _cluster.Until(() => IsSettled(nodes: 3, replicas: 3) && View.Placement!.Operations.All(operation => operation.State == OperationState.Done));
        Assert.Equal([3U, 4U, 5U], View.System.Voters);
        CheckAll();
        Assert.True(Assert.Throws<NodeStoppedException>(() => _cluster.Restart(0)).IsRemoved);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_cluster_grows_from_one_node_to_three_and_five_and_goes_back_to_one_when_people_say_so()
    {
        Form(nodes: 1);
        Write(50);
        Join(1, 2);
        _cluster.Until(() => IsSettled(nodes: 3, replicas: 3));
        Assert.Equal([0U, 1U, 2U], View.System.Voters);
        Write(50);
        Join(3, 4);
        _cluster.Until(() => IsSettled(nodes: 5, replicas: 3) && View.System.Voters.Count == 5);
        Remove(null, 0, 1);
        _cluster.Until(() => IsSettled(nodes: 3, replicas: 3));
        Assert.Equal(FaultCode.NotEnoughNodes, Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = 2 }).Fault);
        Remove(1, 2, 3);
        _cluster.Until(() => IsSettled(nodes: 1, replicas: 1));
        CheckAll();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void The_replicas_of_a_node_that_is_silent_for_too_long_are_rebuilt_elsewhere()
    {
        Form(nodes: 5, options => options with { DeadAfterMs = 20_000 });
        Write(50);
        _cluster.Crash(1);
        _cluster.Until(() => View.Nodes.Single(node => node.Id == 1).State == NodeState.Down);
        _cluster.Until(() => View.Partitions.All(partition => partition.State == PartitionState.Ok && partition.Replicas.Count == 3 && partition.Replicas.All(replica => replica.Node != 1)));
        CheckAll();

        _cluster.Restart(1);
        _cluster.Until(() => IsSettled(nodes: 5, replicas: 3) && View.Nodes.All(node => node.Replicas > 0));
    }

    [Fact]
    public void Operators_are_answered_also_while_partitions_have_no_leader()
    {
        Form(nodes: 5);
        _cluster.Crash(0);
        _cluster.Crash(1);
        _cluster.Until(() => View.Partitions.Any(partition => partition.State == PartitionState.NoLeader) && View.System.Leader > 1);
        Assert.Equal(FaultCode.None, Place(new PlacementChange { Kind = PlacementChangeKind.ReplaceNode, Node = 0 }).Fault);
        _cluster.Wipe(0);
        _cluster.Restart(0);
        _cluster.Until(() => View.Nodes[0].State == NodeState.Up);
    }

    [Fact]
    public void A_node_that_has_left_still_answers_its_last_clients()
    {
        Form(nodes: 3);
        Join(3);
        _cluster.Until(() => IsSettled(nodes: 4, replicas: 3));
        Assert.Equal(FaultCode.None, Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = 0 }).Fault);
        _cluster.Until(() => _cluster[0].IsRemoved && _cluster.Nodes.All(node => node.Engine.BuildView().Nodes.Count == 3));

        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Put(++_id, "key", "value", timeoutMs: 5_000));
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.True(_sink.Find(_id)!.IsDone);
    }

    [Fact]
    public void A_removal_for_which_too_few_nodes_would_stay_is_refused_before_it_begins()
    {
        Form(nodes: 3);
        KeptReply reply = Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = 1 });
        Assert.Equal(FaultCode.NotEnoughNodes, reply.Fault);
        Assert.Contains("needs 1 more node", reply.Payload, StringComparison.Ordinal);
        Assert.All(View.Nodes, node => Assert.Equal(NodeState.Up, node.State));
    }

    [Fact]
    public void A_removal_that_names_more_replicas_than_nodes_would_stay_is_refused()
    {
        Form(nodes: 5);
        KeptReply reply = Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = 1, Replicas = 5 });
        Assert.Equal(FaultCode.NotEnoughNodes, reply.Fault);
        Assert.Contains("needs 1 more node to keep 5 replicas", reply.Payload, StringComparison.Ordinal);
        Assert.Equal(3, View.WantedReplicas);
    }

    [Fact]
    public void The_second_node_gets_a_copy_of_everything_and_can_replace_the_first()
    {
        Form(nodes: 1);
        Write(20);
        Join(1);
        _cluster.Until(() => IsSettled(nodes: 2, replicas: 2) && View.Problems.Count == 0);
        Assert.Equal((2, 3, 0), (View.Replicas, View.WantedReplicas, View.ToleratedFailures));

        Assert.Equal(1, Read(Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = 0 })).Replicas);
        EndRemoved(1);
        _cluster.Until(() => IsSettled(nodes: 1, replicas: 1));
        CheckAll();
    }

    [Fact]
    public void The_number_of_replicas_is_previewed_raised_and_lowered()
    {
        Form(nodes: 5, options => options with { Given = ["replicas"] });
        _cluster.Until(() => View is { FeatureLevel.Active: FeatureLevels.Newest, ToleratedFailures: 1 });
        Write(20);
        OperationView plan = Read(Place(Wanting(5) with { IsDryRun = true }));
        Assert.Equal((5, 2 * Partitions, 3), (plan.Replicas, plan.Plan.Count, View.WantedReplicas));

        foreach ((int wanted, int replicas, int moves, int tolerated) in new[] { (7, 5, 2, 2), (1, 1, 4, 0) })
        {
            OperationView started = Read(Place(Wanting(wanted)));
            Assert.Equal(("change-replicas", replicas, moves * Partitions), (started.Kind, started.Replicas, started.Total));
            _cluster.Until(() => StateOf(started) == OperationState.Done && IsSettled(nodes: 5, replicas));
            _cluster.Until(() => View.ToleratedFailures == tolerated && View.Problems.Count == 0);
            CheckAll();
        }
    }

    [Fact]
    public void A_paused_change_of_the_replicas_is_cancelled_by_the_next_one()
    {
        Form(nodes: 5);
        _cluster.Until(() => View.FeatureLevel?.Active == FeatureLevels.Newest);
        Place(new PlacementChange { Kind = PlacementChangeKind.Pause });
        OperationView raise = Read(Place(Wanting(5)));
        _cluster.Until(() => View.Problems is [{ Code: "replicas-missing" }] && View.ToleratedFailures == 1);
        Assert.Equal(3, View.FewestReplicas);

        Assert.Equal(OperationState.Done, Read(Place(Wanting(3))).State);
        _cluster.Until(() => StateOf(raise) == OperationState.Cancelled && View.Problems.Count == 0);
    }

    [Fact]
    public void The_number_of_replicas_is_not_raised_if_a_removal_could_then_not_finish()
    {
        Form(nodes: 3);
        Place(new PlacementChange { Kind = PlacementChangeKind.Pause });
        Assert.Equal(FaultCode.None, Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = 0, Replicas = 1 }).Fault);

        Assert.Equal(FaultCode.NotEnoughNodes, Place(Wanting(3)).Fault);
        Assert.All((int[])[-1, 0, 2, 101], invalid => Assert.Equal(FaultCode.BadRequest, Place(Wanting(invalid)).Fault));
    }

    [Fact]
    public void A_node_that_is_down_counts_against_the_tolerated_failures()
    {
        Form(nodes: 3);
        _cluster.Until(() => View.ToleratedFailures == 1);
        _cluster.Crash(0);
        _cluster.Until(() => View.Nodes[0].State == NodeState.Down && View.Partitions.All(partition => partition.Leader > 0));
        Assert.Equal(0, View.ToleratedFailures);
    }

    public void Dispose() => _cluster.Dispose();

    private static PlacementChange Wanting(int replicas) =>
        new() { Kind = PlacementChangeKind.ChangeReplicas, Replicas = replicas };

    private OperationState? StateOf(OperationView started) =>
        View.Placement?.Operations.FirstOrDefault(operation => operation.Id == started.Id)?.State;

    private void Form(int nodes, Func<EngineOptions, EngineOptions>? change = null) =>
        _cluster = TestCluster.Formed(nodes, Partitions, options => (change?.Invoke(options) ?? options) with { Replicas = 3 });

    private void Join(params uint[] ids)
    {
        string through = _cluster.Nodes.First().Address;
        foreach (uint id in ids)
        {
            _cluster.Start(id, _cluster.Options(id, 0, Partitions) with { Peers = [through], Joins = true });
        }
    }

    private void Remove(int? replicas, params uint[] ids)
    {
        foreach (uint id in ids)
        {
            Assert.Equal(FaultCode.None, Place(new PlacementChange { Kind = PlacementChangeKind.RemoveNode, Node = id, Replicas = replicas }).Fault);
        }

        EndRemoved(ids.Length);
    }

    /// <summary>Nodes that have left end, as their processes do.</summary>
    private void EndRemoved(int count)
    {
        _cluster.Until(() => _cluster.Nodes.Count(node => node.IsRemoved) == count);
        foreach (TestNode node in _cluster.Nodes.Where(node => node.IsRemoved).ToArray())
        {
            _cluster.Crash(node.Engine.BuildView().Self!.Value);
        }
    }

    /// <summary>Whether the cluster has so many nodes, and each partition so many replicas, all of them well and where they should be.</summary>
    private bool IsSettled(int nodes, int replicas) =>
        View is { Placement.Moves.Count: 0 } view
        && view.Nodes.Count == nodes
        && view.Partitions.All(partition => partition.State == PartitionState.Ok && partition.Replicas.Count == replicas);

    private void Write(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _written++;
            Assert.True(Send(Fakes.Requests.Put(++_id, $"key {_written}", $"value {_written}", timeoutMs: 30_000)).IsDone);
        }
    }

    private void CheckAll()
    {
        for (int i = 1; i <= _written; i++)
        {
            Assert.Equal($"value {i}", Send(Fakes.Requests.Get(++_id, $"key {i}", timeoutMs: 30_000)).Payload);
        }
    }

    private static OperationView Read(KeptReply reply) => JsonSerializer.Deserialize(reply.Payload, PlacementJson.Default.OperationView)!;

    private KeptReply Place(PlacementChange change) => Send(Fakes.Requests.Encode(new Request
    {
        Id = ++_id,
        Operation = Operation.Place,
        Value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange),
        TimeoutMs = 30_000,
    }));

    private KeptReply Send(byte[] request)
    {
        ulong id = _id;
        _cluster.Nodes.Last().Engine.Open(_sink).Submit(request);
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }
}
