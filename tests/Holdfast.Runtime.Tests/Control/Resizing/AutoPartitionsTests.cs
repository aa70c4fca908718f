using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Resizing;

public sealed class AutoPartitionsTests
{
    private const int SplitAfterMs = 6_000;

    private static readonly PlacementChange Auto = new() { Kind = PlacementChangeKind.Resize, IsAuto = true };

    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 16)]
    public void A_cluster_is_formed_with_the_number_that_suits_its_nodes(int nodes, int partitions)
    {
        using var scene = ResizeScene.Formed(nodes, partitions, WithAuto);

        Assert.Equal((partitions, true, null), (scene.View.Partitions.Count, scene.View.AutoPartitions, scene.View.Resize));
        Assert.Empty(scene.View.Hints);
    }

    [Fact]
    public void Auto_and_a_number_do_not_form_a_cluster()
    {
        using var cluster = new TestCluster();
        cluster.Start(0, WithAuto(cluster.Options(0, nodes: 2, partitions: 1)));
        cluster.Start(1, cluster.Options(1, nodes: 2, partitions: 1));

        NodeStoppedException stopped = Assert.Throws<NodeStoppedException>(() => cluster.Steps(1000));
        Assert.Contains("--partitions auto", stopped.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_that_has_grown_announces_its_split_and_then_splits()
    {
        using ResizeScene scene = GrowBeyondReplicas();
        scene.Write(50);
        scene.Cluster.Steps(SplitAfterMs / 2);
        Assert.Equal((ClusterHealth.Ok, null), (scene.View.Health, scene.View.Resize));

        scene.AwaitEnd();
        scene.CheckEven(16);
        Assert.True(scene.View.AutoPartitions);
        Assert.Empty(scene.View.Hints);
    }

    [Fact]
    public void A_drain_cancels_the_split()
    {
        using ResizeScene scene = GrowBeyondReplicas();
        ResizeScene.Read(scene.Place(new PlacementChange { Kind = PlacementChangeKind.DrainNode, Node = 0 }));
        CheckThatNoSplitFollows(scene);
    }

    [Fact]
    public void A_number_pins_the_partitions_and_auto_splits_immediately()
    {
        using ResizeScene scene = GrowBeyondReplicas();
        Assert.Equal(OperationState.Done, scene.Begin(1).State);
        CheckThatNoSplitFollows(scene);
        Assert.False(scene.View.AutoPartitions);

        Assert.Equal(16, ResizeScene.Read(scene.Place(Auto)).Resize!.To);
        scene.Cluster.Until(() => scene.View.AutoPartitions);
    }

    [Fact]
    public void Replacing_a_node_that_is_down_causes_no_split()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1, WithAuto);
        scene.Cluster.Crash(0);
        scene.Cluster.Until(() => scene.View.Nodes[0].State == NodeState.Down);
        Join(scene, id: 3);
        CheckThatNoSplitFollows(scene);
    }

    [Fact]
    public void An_upgraded_cluster_stays_pinned_and_suggests_the_merge()
    {
        using var scene = ResizeScene.Formed(nodes: 1, partitions: 4, options => options with { MaxFeatureLevel = 18 });
        Assert.Empty(scene.View.Hints);
        scene.Cluster.Crash(0);
        scene.Cluster.Start(0, WithAuto(scene.Cluster.Options(0, nodes: 1, partitions: 4)) with { Given = ["partitions"] });
        scene.Cluster.Until(() => scene.View is { Hints: [{ Code: "merge-suggested" }], Health: ClusterHealth.Ok, AutoPartitions: false });

        ResizeScene.Read(scene.Place(Auto));
        scene.AwaitEnd();
        Assert.Equal((1, true), (scene.View.ActivePartitions, scene.View.AutoPartitions));
        Assert.Equal((1, 1), (scene.View.Nodes[0].Leaders, scene.View.Nodes[0].Replicas));
        Assert.Empty(scene.View.Hints);
    }

    [Fact]
    public void A_number_that_was_chosen_gets_no_hint()
    {
        using var scene = ResizeScene.Formed(nodes: 1, partitions: 4);
        Assert.Empty(scene.View.Hints);
    }

    private static EngineOptions WithAuto(EngineOptions options) =>
        options with { Partitions = EngineOptions.AutoPartitions, SplitAfterMs = SplitAfterMs };

    private static ResizeScene GrowBeyondReplicas()
    {
        var scene = ResizeScene.Formed(nodes: 1, partitions: 1, options => WithAuto(options) with { Replicas = 1 });
        Join(scene, id: 1);
        scene.Cluster.Until(() => scene.View.Hints is [{ Code: "split-planned" }]);
        return scene;
    }

    private static void Join(ResizeScene scene, uint id)
    {
        EngineOptions options = WithAuto(scene.Cluster.Options(id, nodes: 1, partitions: 1));
        scene.Cluster.Start(id, options with { Peers = [TestCluster.AddressOf(id - 1)], Joins = true });
        scene.Cluster.Until(() => scene.View.Nodes.Any(node => node.Id == id && node.State == NodeState.Up));
    }

    private static void CheckThatNoSplitFollows(ResizeScene scene)
    {
        scene.Cluster.Steps(SplitAfterMs + 2_000);
        Assert.Null(scene.View.Resize);
        Assert.Empty(scene.View.Hints);
    }
}
