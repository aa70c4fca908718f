using Holdfast.Primitives;
using Holdfast.Runtime.Control.QuorumRecovery;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.TestKit;

namespace Holdfast.Runtime.Tests.Control.QuorumRecovery;

public sealed class ResizedRescueTests
{
    private static readonly PartitionId First = new(0);
    private static readonly PartitionId Second = new(1);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_move_that_a_quorum_loss_interrupts_loses_no_keys(bool isGiven, bool isTaken)
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(300);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 3);
        Slot slot = scene.Layout.Move!.Value.Slots.First;
        scene.Cluster.Until(() => !isGiven || scene.ReplicasOf(First).Any(replica => !replica.Machine.Slots.Contains(slot)));
        scene.Cluster.Until(() => !isTaken || scene.ReplicasOf(Second).Any(replica => replica.Machine.Slots.Contains(slot)));

        Assert.Equal(0, Recover(scene, left: [2], lost: [0, 1]).LostSlots);
        scene.AwaitEnd();
        scene.CheckEven(2);
    }

    [Fact]
    public void A_survivor_that_missed_the_later_moves_repeats_them()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(300);
        scene.Begin(3);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 5);
        scene.Cluster.Crash(0);
        scene.AwaitEnd();

        Recover(scene, left: [0], lost: [1, 2]);
        scene.AwaitEnd();
        scene.CheckEven(3);
    }

    [Fact]
    public void A_source_that_is_behind_the_map_gives_up_the_slots_that_the_target_has_taken()
    {
        using var scene = ResizeScene.Formed(nodes: 5, partitions: 1);
        scene.Write(300);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 3);
        (uint[] sources, uint[] targets) = (NodesOf(scene, First), NodesOf(scene, Second));
        uint behind = sources.Except(targets).First();
        scene.Cluster.Crash(behind);
        scene.AwaitEnd();

        // The target keeps its majority, and only the stale replica of the source survives.
        uint[] lost = [.. sources.Except([behind])];
        uint[] left = [.. Enumerable.Range(0, 5).Select(id => (uint)id).Except(lost)];
        Assert.Equal(0, Recover(scene, left, lost).LostSlots);
        scene.AwaitEnd();
        scene.CheckEven(2);
    }

    [Fact]
    public void Slots_that_had_moved_to_lost_replicas_are_reported_and_can_be_written_again()
    {
        using var scene = ResizeScene.Formed(nodes: 5, partitions: 1);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 3);
        (uint[] sources, uint[] targets) = (NodesOf(scene, First), NodesOf(scene, Second));
        uint behind = targets.Except(sources).First();
        scene.Cluster.Crash(behind);
        scene.AwaitEnd();

        uint[] lost = [.. targets.Except([behind])];
        uint[] left = [.. Enumerable.Range(0, 5).Select(id => (uint)id).Except(lost)];
        Assert.InRange(Recover(scene, left, lost).LostSlots, 6_000, 8_191);
        scene.Write(300);
        scene.CheckEven(2);
    }

    [Fact]
    public void A_source_with_a_quorum_takes_back_the_parcel_of_a_target_that_is_lost()
    {
        using var scene = ResizeScene.Formed(nodes: 5, partitions: 1);
        scene.Write(300);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Move is not null && NodesOf(scene, Second).Length == 3);
        uint[] lost = [.. NodesOf(scene, Second).Except(NodesOf(scene, First))];
        Array.ForEach(lost, scene.Cluster.Crash);
        scene.Cluster.Until(() => scene.ReplicasOf(First).All(replica => replica.Machine.State.ParcelSlots is not null));

        uint[] left = [.. Enumerable.Range(0, 5).Select(id => (uint)id).Except(lost)];
        QuorumRecoveryPlan plan = Recover(scene, left, lost);
        Assert.True(plan.Groups[1].HasMajority);
        Assert.Single(scene.ReplicasOf(First));
        scene.AwaitEnd();
        scene.CheckEven(2);
    }

    private static uint[] NodesOf(ResizeScene scene, PartitionId partition) =>
        [.. scene.ReplicasOf(partition).Select(replica => replica.Raft.Id.Node.Value)];

    private static QuorumRecoveryPlan Recover(ResizeScene scene, uint[] left, uint[] lost)
    {
        TestCluster cluster = scene.Cluster;
        cluster.Nodes.Select(node => node.Engine.BuildView().Self!.Value).ToList().ForEach(cluster.Crash);
        var plan = QuorumRecoveryPlan.Of([.. left.Select(node => SurvivingNodes.Read(cluster.CopyDisk(node)))], lost.ToHashSet());
        Assert.Null(plan.Refusal);
        foreach (uint node in left)
        {
            CrashableDisk disk = cluster.CopyDisk(node);
            plan.Apply(disk);
            cluster.ReplaceDisk(node, disk);
            cluster.Restart(node);
        }

        return plan;
    }
}
