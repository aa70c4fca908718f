using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Resizing;

/// <summary>Moves are paused in these tests, so the added partitions stay idle.</summary>
public sealed class AddedPartitionTests
{
    [Fact]
    public void Added_partitions_elect_leaders_without_an_alarm_and_survive_a_restart_of_all_nodes()
    {
        using ResizeScene scene = Paused(nodes: 3, partitions: 1);
        scene.Begin(4);
        scene.Cluster.Until(() =>
        {
            IEnumerable<ClusterView> views = scene.Cluster.Nodes.Select(node => node.Engine.BuildView());
            Assert.All(views, view => Assert.Equal((ClusterHealth.Ok, null), (view.Health, view.WaitingFor)));
            return scene.Cluster.HasLeaders(4);
        });
        Assert.Equal([false, true, true, true], scene.View.Partitions.Select(partition => partition.IsIdle));
        Assert.Equal("an operator to resume moves", scene.View.Resize!.WaitingFor);

        scene.Cluster.Until(() => scene.View.Partitions.All(partition => partition.Replicas.All(replica => replica.Match > 1)));
        ulong[] terms = [.. scene.View.Partitions.Select(partition => partition.Term)];
        Array.ForEach([0U, 1U, 2U], scene.Cluster.Crash);
        Array.ForEach([0U, 1U, 2U], id => scene.Cluster.Restart(id));
        Assert.All(terms.Zip(scene.View.Partitions), both => Assert.True(both.Second.Term >= both.First));
        scene.Cluster.Until(() => scene.Cluster.HasLeaders(4) && scene.View.Health == ClusterHealth.Ok);
    }

    [Fact]
    public void A_node_that_was_down_founds_its_replicas_later()
    {
        using ResizeScene scene = Paused(nodes: 3, partitions: 1);
        scene.Cluster.Crash(0);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Cluster.HasLeaders(2));
        scene.Cluster.Restart(0);
        scene.Cluster.Until(() => scene.ReplicasOf(new PartitionId(1)).Count(replica => replica.IsCurrent) == 3);
        Assert.Single(scene.ReplicasOf(new PartitionId(1)).DistinctBy(replica => replica.Raft.Id.Generation));
    }

    [Fact]
    public void A_node_that_lost_its_disk_does_not_found_a_partition_again()
    {
        using ResizeScene scene = Paused(nodes: 3, partitions: 1);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Cluster.HasLeaders(2) && scene.ReplicasOf(new PartitionId(1)).Count() == 3);
        ReplicaId lost = scene.ReplicasOf(new PartitionId(1)).Single(replica => replica.Raft.Id.Node.Value == 0).Raft.Id;
        scene.Cluster.Crash(0);
        scene.Cluster.Wipe(0);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.ReplaceNode, Node = 0 }).IsDone);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = 1 }).IsDone);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.Resume }).IsDone);
        scene.Cluster.Restart(0);
        scene.Cluster.Until(() =>
        {
            Assert.DoesNotContain(scene.ReplicasOf(new PartitionId(1)), replica => replica.Raft.Id == lost);
            return scene.ReplicasOf(new PartitionId(1)).Count(replica => replica.Raft.Configuration.IsVoter(replica.Raft.Id)) == 3;
        });
    }

    [Fact]
    public void The_replicas_and_leaders_of_added_partitions_are_spread_over_all_nodes()
    {
        using ResizeScene scene = Paused(nodes: 5, partitions: 1);
        scene.Begin(10);
        scene.Cluster.Until(() => scene.Cluster.NowMs % 100 == 0
            && scene.View.Nodes.All(node => node is { Leaders: >= 1 and <= 3, Replicas: >= 5 and <= 7 })
            && scene.View.Nodes.Sum(node => node.Leaders) == 10);
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 4)]
    [InlineData(3, 16)]
    [InlineData(6, 3)]
    public void Added_partitions_fill_all_engines_evenly(int first, int engines)
    {
        var index = new EngineIndex(0, engines);
        for (int count = Math.Max(first, engines); count <= 64; count++)
        {
            int[] loads = new int[engines];
            for (uint partition = 0; partition < count; partition++)
            {
                loads[index.EngineOf(new PartitionId(partition).Group, first)]++;
            }

            Assert.InRange(loads.Max() - loads.Min(), 0, 1);
        }
    }

    private static ResizeScene Paused(int nodes, int partitions)
    {
        var scene = ResizeScene.Formed(nodes, partitions);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.Pause }).IsDone);
        return scene;
    }
}
