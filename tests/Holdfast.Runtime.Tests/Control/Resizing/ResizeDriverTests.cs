using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Resizing;

public sealed class ResizeDriverTests
{
    public enum Moment
    {
        Announced,
        Given,
        Taken,
        Dropped,
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_cluster_splits_and_merges_with_all_its_keys(int nodes)
    {
        using var scene = ResizeScene.Formed(nodes, partitions: 1);
        scene.Write(300);
        OperationView split = scene.Begin(4);
        Assert.Equal((OperationState.Running, 12_288), (split.State, split.Total));
        scene.AwaitEnd();
        scene.CheckEven(4);
        scene.Write(100);
        scene.Resize(1);
        scene.CheckEven(1);

        Assert.Equal((4, 1, 12_288), (scene.View.Resize!.From, scene.View.Resize.To, scene.View.Resize.SlotsMoved));
        scene.Cluster.Until(() => scene.View.Placement!.Operations.Count(operation => operation.State == OperationState.Done) == 2);
        scene.Cluster.Until(() => scene.View.Events.Any(seen => seen.What == "The resize to 1 partition has finished"));
        Assert.Equal(4, scene.View.Events.Count(seen => seen.What.Contains("resize", StringComparison.Ordinal)));
        Assert.Equal(ClusterHealth.Ok, scene.View.Health);
    }

    [Fact]
    public void A_split_cluster_restarts_and_its_old_flag_is_no_problem()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 2, options => options with { Given = ["partitions"] });
        scene.Write(200);
        scene.Resize(3);
        Array.ForEach([0U, 1U, 2U], scene.Cluster.Crash);
        scene.Cluster.Restart(0);
        scene.Cluster.Restart(1);
        scene.Cluster.Start(2, scene.Cluster.Options(2, nodes: 3, partitions: 3) with { Given = ["partitions"] });
        scene.Cluster.Steps(2_100);
        scene.CheckEven(3);
        scene.Cluster.Until(() => scene.View.Problems.Count == 0);
    }

    [Theory]
    [InlineData(Moment.Announced)]
    [InlineData(Moment.Given)]
    [InlineData(Moment.Taken)]
    [InlineData(Moment.Dropped)]
    public void The_next_leader_of_the_system_group_finishes_a_move(Moment moment)
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(300);
        uint leader = scene.View.System.Leader!.Value;
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 2);
        SlotMove move = scene.Layout.Move!.Value;
        bool Owns(PartitionId partition) =>
            scene.ReplicasOf(partition).Any(one => one.IsLeader && one.Machine.Slots.Contains(move.Slots.First));
        scene.Cluster.Until(() => moment == Moment.Announced || !Owns(move.Source));
        scene.Cluster.Until(() => moment <= Moment.Given || Owns(move.Target));
        ulong applied = scene.ReplicasOf(move.Source).Max(one => one.Raft.Applied.Value);
        scene.Cluster.Until(() => moment <= Moment.Taken || scene.ReplicasOf(move.Source).Any(one => one.Raft.Applied.Value > applied));

        Assert.Equal(move, scene.Layout.Move);
        scene.Cluster.Crash(leader);
        scene.AwaitEnd();
        scene.Cluster.Restart(leader);
        scene.CheckEven(2);
    }

    [Fact]
    public void Added_partitions_use_all_engines_and_survive_a_change_of_their_number()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1, options => options with { Engines = 3 });
        scene.Write(300);
        scene.Begin(6);
        scene.Cluster.Until(() => scene.Layout.Move is not null);
        long startMs = scene.Cluster.NowMs;
        scene.Cluster.Until(() => scene.Layout.Version == 5);

        // One missing drain report would take two seconds of the cluster's time.
        Assert.InRange(scene.Cluster.NowMs - startMs, 0, 1_900);
        scene.AwaitEnd();
        scene.CheckEven(6);
        Assert.Equal([3, 2, 2], scene.Cluster[0].Engines.Select(engine => engine.Replicas.Count));

        Array.ForEach([0U, 1U, 2U], scene.Cluster.Crash);
        scene.Cluster.Restart(0);
        scene.Cluster.Start(1, scene.Cluster.Options(1, nodes: 3, partitions: 1) with { Engines = 2 });
        scene.Cluster.Start(2, scene.Cluster.Options(2, nodes: 3, partitions: 1));
        scene.CheckEven(6);
        scene.Resize(2);
        scene.CheckEven(2);
    }

    [Fact]
    public void A_move_holds_about_two_mebibytes()
    {
        using var scene = ResizeScene.Formed(nodes: 1, partitions: 1);
        IEnumerable<string> keys = Enumerable.Range(0, int.MaxValue).Select(number => $"{number}")
            .Where(key => SlotHash.Of(Encoding.UTF8.GetBytes(key), PartitionBy.Key).Value is >= 8_192 and < 8_704);
        scene.Write(keys.Take(400).Select(key => (key, new string('x', 20_000))));
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 2);

        // These slots have 16 kB on average, and the later ones are empty.
        Assert.InRange(scene.Layout.Move!.Value.Slots.Count, 80, 200);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 9);
        Assert.Equal(512, scene.Layout.Move!.Value.Slots.Count);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_slot_just_below_the_limit_moves_between_nodes()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write([("{a}1", new string('x', 15 << 20)), ("{a}2", new string('y', 15 << 20))]);
        scene.Resize(2);
        scene.CheckEven(2);
        scene.Resize(1);
        scene.CheckEven(1);
    }

    [Fact]
    public void A_move_that_meets_an_export_is_cancelled_and_repeated_afterward()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(100);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.Layout.Version == 1);
        scene.Cluster.Until(() => scene.Layout.Move is not null);
        HeldCuts cuts = scene.ReplicasOf(new PartitionId(0)).Single(replica => replica.IsLeader).Cuts;
        using IRequestSession reader = scene.Cluster[scene.Cluster.LeaderOf(0)!.Value].Engine.OpenForCluster(new RecordingSink());
        cuts.Begin(new TransactionId(1, 1));
        cuts.NoteReader(new TransactionId(1, 1), (EngineSession)reader);
        int moved = scene.Layout.SlotsOf(new PartitionId(1)).Count;

        scene.Cluster.Until(() => scene.View.Resize!.WaitingFor == "a backup or an export to finish");
        scene.Cluster.Steps(3_000);
        Assert.Equal((2U, null, moved), (scene.Layout.Version, scene.Layout.Move, scene.Layout.SlotsOf(new PartitionId(1)).Count));
        scene.CheckKeys();

        cuts.End(new TransactionId(1, 1));
        scene.AwaitEnd();
        scene.CheckEven(2);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_resize_does_not_wait_for_the_cut_of_a_node_that_crashed(bool wasRead, bool restartsAtOnce)
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(100);
        uint leader = scene.Cluster.LeaderOf(0)!.Value;
        uint reader = (leader + 1) % 3;
        var sink = new BatchSink();
        scene.Cluster.Submit(reader, Requests.Encode(new Request { Id = 1, Operation = Operation.Cut }), sink);
        scene.Cluster.Until(() => sink.Reply is not null);
        HeldCuts cuts = scene.ReplicasOf(new PartitionId(0)).Single(replica => replica.IsLeader).Cuts;
        if (wasRead)
        {
            var count = new Request { Id = 2, Operation = Operation.Count, Cut = TransactionId.Read(sink.Payload) };
            scene.Cluster.Submit(reader, Requests.Encode(count), new RecordingSink());
            scene.Cluster.Until(() => cuts.HasReaders);
        }

        scene.Cluster.Crash(reader);
        if (restartsAtOnce)
        {
            scene.Cluster[leader].Ended(TestCluster.AddressOf(reader));
        }
        else
        {
            scene.Cluster.Steps(3_000);
        }

        scene.Cluster.Restart(reader);
        scene.Resize(2);

        Assert.True(cuts.AreKept);
    }

    [Fact]
    public void A_proxy_follows_a_resize_and_does_not_delay_it()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        TestProxy proxy = scene.Cluster.StartProxy("proxy:1", join: 0);
        scene.Cluster.Until(() => proxy.WaitingFor is null);
        scene.Write(100);
        scene.Begin(3);
        scene.Cluster.Until(() => scene.Layout.Move is not null);
        long startMs = scene.Cluster.NowMs;
        scene.Cluster.Until(() => proxy.Engine.Layout!.Version == 5);

        // One missing drain report would take two seconds of the cluster's time.
        Assert.InRange(scene.Cluster.NowMs - startMs, 0, 1_500);
        scene.AwaitEnd();
        scene.CheckKeys(proxy.Engine);

        TestProxy later = scene.Cluster.StartProxy("proxy:2", join: 1);
        scene.Cluster.Until(() => later.WaitingFor is null);
        scene.CheckKeys(later.Engine);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = 2 }, later.Engine).IsDone);
        scene.Cluster.Until(() => later.Engine.BuildView().Resize is { To: 2, SlotsLeft: 0 });
    }

    [Fact]
    public void A_resize_can_be_paused_and_replaced_while_other_changes_get_through()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(200);
        scene.Begin(4);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 3);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.Pause }).IsDone);
        scene.Cluster.Until(() => scene.View.Resize!.WaitingFor == "an operator to resume moves");
        uint version = scene.Layout.Version;
        Assert.InRange(version, 3U, 6U);
        scene.Cluster.Steps(1_000);
        Assert.Equal(version, scene.Layout.Version);

        scene.Begin(2);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.Resume }).IsDone);
        scene.AwaitEnd();
        scene.CheckEven(2);
        scene.Cluster.Until(() => scene.View.Placement!.Operations.Where(operation => operation.Kind == "resize")
            .Select(operation => operation.State).SequenceEqual([OperationState.Cancelled, OperationState.Done]));
    }

    [Fact]
    public void A_heavy_slot_stays_until_the_operator_allows_its_size()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        Slot heavy = SlotHash.Of("a"u8, PartitionBy.Key);
        scene.Write([("a", new string('x', 300_000))]);
        scene.Write(100);
        scene.Resize(2, maxSlotBytes: 100_000);
        HeavySlotView stays = Assert.Single(scene.View.Resize!.HeavySlots);
        Assert.Equal(((int)heavy.Value, 0U), (stays.Slot, stays.Partition));
        Assert.InRange(stays.Bytes, 300_000, 310_000);
        Assert.Equal([2, 2], scene.View.Partitions.Select(partition => partition.Ranges.Count));
        scene.CheckKeys();

        scene.Resize(2);
        Assert.Empty(scene.View.Resize!.HeavySlots);
        scene.CheckEven(2);
    }

    [Fact]
    public void A_replaced_disk_gets_the_added_partitions()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Write(200);
        scene.Begin(3);
        scene.Cluster.Until(() => scene.Layout.Move?.Id == 4);
        scene.Cluster.Crash(1);
        scene.Cluster.Wipe(1);
        Assert.True(scene.Place(new PlacementChange { Kind = PlacementChangeKind.ReplaceNode, Node = 1 }).IsDone);
        scene.Cluster.DropLogs();
        scene.Cluster.Restart(1);
        scene.AwaitEnd();
        scene.Cluster.Until(() => scene.Cluster.NowMs % 20 == 0 && scene.Cluster[1].Engine.BuildView().WaitingFor is null);
        Assert.Equal(4, scene.Cluster[1].Engine.Replicas.Count);
        scene.CheckEven(3);
    }

    [Fact]
    public void No_slot_moves_while_a_disk_is_full()
    {
        using var scene = ResizeScene.Formed(nodes: 3, partitions: 1);
        scene.Cluster[0].Engine.ReportDisk(new DiskHealth(1 << 20, scene.Cluster[0].Engine.SettledDiskBytes, 0, false));
        scene.Cluster.Until(() => scene.View.Nodes[0].Disk.State == DiskState.Full);
        scene.Begin(2);
        scene.Cluster.Until(() => scene.View.Resize!.WaitingFor == "free space on the disk of node 0");
        scene.Cluster.Steps(1_500);
        Assert.Equal((0U, null), (scene.Layout.Version, scene.Layout.Move));

        scene.Cluster[0].ReportDisk();
        scene.AwaitEnd();
    }
}
