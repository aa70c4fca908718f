using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Resizing;

public sealed class ResizeRequestTests
{
    private static readonly PlacementChange Resize = new() { Kind = PlacementChangeKind.Resize };

    [Fact]
    public void A_dry_run_describes_the_resize_and_changes_nothing()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(100, valueBytes: 1000);
        long bytes = scene.View.Partitions[0].Bytes;
        OperationView plan = ResizeScene.Read(scene.Place(Resize with { Partitions = 4, IsDryRun = true }));
        Assert.Equal(("resize", OperationState.Pending, 12_288), (plan.Kind, plan.State, plan.Total));
        Assert.Equal((1, 4, 12_288, null), (plan.Resize!.From, plan.Resize.To, plan.Resize.SlotsLeft, plan.Resize.Refusal));
        Assert.InRange(plan.Resize.BytesLeft, bytes / 2, bytes);

        Assert.Equal(OperationState.Done, scene.Begin(1).State);
        Assert.Null(scene.View.Resize);
        Assert.Single(scene.View.Partitions);
    }

    [Fact]
    public void Invalid_numbers_are_refused()
    {
        using var scene = ResizeScene.Formed(nodes: 1, partitions: 1);
        PlacementChange[] changes = [Resize, Resize with { Partitions = 0 }, Resize with { Partitions = 1025 }];
        Assert.All(changes, change => Assert.Equal("the number of partitions must be from 1 to 1024", scene.Place(change).Payload));
        Assert.Equal(FaultCode.BadRequest, scene.Place(Resize with { Partitions = 2, MaxSlotBytes = 0 }).Fault);
    }

    [Fact]
    public void A_resize_is_refused_until_all_nodes_are_upgraded()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1, options => options with { MaxFeatureLevel = 18 });
        Assert.Contains("upgrade all nodes", scene.Place(Resize with { Partitions = 2 }).Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void No_partition_is_added_that_would_lack_a_quorum()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1, options => options with { Replicas = 1 });
        scene.Cluster.Crash(1);
        scene.Cluster.Until(() => scene.View.Nodes[1].State == NodeState.Down);
        Assert.Contains("too many nodes are down", scene.Place(Resize with { Partitions = 3 }).Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void A_merge_that_would_not_fit_into_one_node_is_refused()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 3, options => options with { Replicas = 1, MaxMemoryBytes = 8 << 20 });
        scene.Write(1000, valueBytes: 10_000);
        scene.Cluster.Until(() => scene.View.Partitions.Sum(partition => partition.Keys) == 1000);

        KeptReply refused = scene.Place(Resize with { Partitions = 1 });
        Assert.Equal(FaultCode.BadRequest, refused.Fault);
        Assert.Contains("but its --max-memory is 8388608", refused.Payload, StringComparison.Ordinal);
        Assert.StartsWith("with 1 partition, node", DryRun(1).Refusal, StringComparison.Ordinal);
        Assert.Null(DryRun(6).Refusal);

        ResizeView DryRun(int partitions) =>
            ResizeScene.Read(scene.Place(Resize with { Partitions = partitions, IsDryRun = true })).Resize!;
    }
}
