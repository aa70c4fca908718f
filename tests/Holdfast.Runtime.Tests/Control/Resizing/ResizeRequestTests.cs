using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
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
    public void A_dry_run_names_the_heavy_slots_that_would_have_to_move()
    {
        // Of two partitions, the second owns the slots of "a" and "d", and the first that of "b".
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1, options => options with { Budget = new BufferBudget(2 << 20) });
        scene.Write([("a", new string('x', 200_000)), ("b", new string('x', 200_000)), ("d", new string('x', 70_000))]);
        scene.Cluster.Until(() => scene.Cluster.NowMs % 20 == 0 && DryRun(scene, 2).HeavySlots.Count > 0);

        ResizeView plan = DryRun(scene, 2);
        HeavySlotView heavy = Assert.Single(plan.HeavySlots);
        Assert.Equal((SlotHash.Of("a"u8, PartitionBy.Key).Value, 0U), ((ushort)heavy.Slot, heavy.Partition));
        Assert.InRange(heavy.Bytes, 200_000, 201_000);
        Assert.Equal((8_191, 128 << 10, 768 << 10), (plan.SlotsLeft, plan.MaxSlotBytes, plan.MaxMovableBytes));
        Assert.Empty(plan.AcceptedSlots);

        ResizeView accepted = DryRun(scene, 2, maxSlotBytes: 300_000);
        Assert.Empty(accepted.HeavySlots);
        Assert.Equal([heavy], accepted.AcceptedSlots);
        Assert.Null(scene.View.Resize);
    }

    [Fact]
    public void An_accepted_slot_moves_between_small_nodes_as_far_as_their_budget_allows()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1, options => options with { Budget = new BufferBudget(2 << 20) });
        scene.Write(Enumerable.Range(0, 7).Select(static number => ($"{{a}}{number}", new string('x', 100_000))));
        scene.Write(Enumerable.Range(0, 9).Select(static number => ($"{{d}}{number}", new string('x', 100_000))));
        scene.Resize(2);
        Assert.Equal(2, scene.View.Resize!.HeavySlots.Count);

        scene.Resize(2, maxSlotBytes: 1 << 20);
        Assert.Equal(SlotHash.Of("d"u8, PartitionBy.Key).Value, Assert.Single(scene.View.Resize!.HeavySlots).Slot);
        Assert.Equal(768 << 10, scene.View.Resize.MaxSlotBytes);
        scene.CheckOwners();
        scene.CheckKeys();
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
        Assert.StartsWith("with 1 partition, node", DryRun(scene, 1).Refusal, StringComparison.Ordinal);
        Assert.Null(DryRun(scene, 6).Refusal);
    }

    [Theory]
    [InlineData(1_000, FaultCode.BadRequest)]
    [InlineData(300, FaultCode.None)]
    public void More_replicas_are_refused_if_they_would_not_fit(int keys, FaultCode expected)
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 3, options => options with { Replicas = 1, MaxMemoryBytes = 8 << 20 });
        scene.Write(keys, valueBytes: 10_000);
        scene.Cluster.Steps(2_000);

        var change = new PlacementChange { Kind = PlacementChangeKind.ChangeReplicas, Replicas = 3 };
        KeptReply[] replies = [scene.Place(change with { IsDryRun = true }), scene.Place(change)];

        Assert.All(replies, reply => Assert.Equal(expected, reply.Fault));
        Assert.All(replies.Where(static reply => !reply.IsDone), static reply =>
            Assert.Matches(@"^with 3 replicas, node \d would need about 10\d{6} bytes .* --max-memory is 8388608", reply.Payload));
    }

    private static ResizeView DryRun(ResizeScene scene, int partitions, long? maxSlotBytes = null) =>
        ResizeScene.Read(scene.Place(Resize with { Partitions = partitions, MaxSlotBytes = maxSlotBytes, IsDryRun = true })).Resize!;
}
