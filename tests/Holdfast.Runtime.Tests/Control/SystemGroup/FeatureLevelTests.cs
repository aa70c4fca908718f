using System.Buffers;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Control.SystemGroup;

/// <summary>Nodes that are held at the oldest level stand for those of the previous release.</summary>
public sealed class FeatureLevelTests
{
    private const int Partitions = 2;
    private const uint Oldest = FeatureLevels.Oldest;

    private static readonly uint[] Ids = [0, 1, 2];

    [Fact]
    public void A_new_cluster_goes_to_the_newest_level_by_itself()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
        Assert.All(Ids, id => Assert.Equal(1 + FeatureLevels.Newest, ManifestOf(cluster, id).Format));
        Assert.All(cluster.Nodes, node => Assert.Empty(node.Engine.BuildView().FeatureLevel!.HeldBackBy));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_new_cluster_is_not_ready_before_it_is_at_its_level(int nodes)
    {
        using TestCluster cluster = Starting(nodes);
        cluster.Until(() => cluster.Nodes.All(node => node.Engine.BuildView().WaitingFor is null));
        Assert.True(IsAt(cluster, FeatureLevels.Newest));
    }

    [Theory]
    [InlineData(false, Limits.MaxSmallValueBytes + 1)]
    [InlineData(true, Limits.MaxSmallValueBytes + 1)]
    [InlineData(false, 0)]
    public void The_first_write_to_a_new_cluster_waits_for_the_level_that_it_needs(bool usesProxy, int valueBytes)
    {
        using var cluster = new TestCluster { SegmentBytes = 32 << 20 };
        cluster.Start(0, cluster.Options(0, nodes: 1, partitions: 1));
        IEngine engine = usesProxy ? cluster.StartProxy("proxy:1", join: 0).Engine : cluster[0].Engine;
        cluster.Until(() => engine.PartitionCount > 0);
        Assert.Equal(Limits.DefaultMaxValueBytes, engine.MaxValueBytes);

        var sink = new RecordingSink();
        engine.Open(sink).Submit(valueBytes > 0
            ? Requests.Encode(new Request { Operation = Operation.Put, Id = 1, Key = "k"u8, Value = new byte[valueBytes] })
            : Requests.Call(1, Function.XAdd, ["k", "1-1", "f", "v"]));
        cluster.Until(() => sink.Replies.Count == 1);

        Assert.True(sink.Replies[0].IsDone, $"{sink.Replies[0]}");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void No_request_of_a_new_cluster_runs_below_the_newest_level(int nodes)
    {
        using TestCluster cluster = Starting(nodes);
        cluster.Until(() => cluster[0].Engine.PartitionCount > 0);
        Assert.Equal(FeatureLevels.Newest, cluster[0].Engine.View.Current.FeatureLevel!.Active);

        var sink = new RecordingSink();
        cluster[0].Engine.Open(sink).Submit(Requests.Put(1, "k", "v"));
        while (sink.Replies.Count == 0 && cluster.NowMs < 60_000)
        {
            cluster.Step();
            Assert.DoesNotContain(
                cluster.Nodes.SelectMany(node => node.Engine.Replicas.OfType<PartitionReplica>()),
                replica => replica.Machine.State is { Count: > 0, FeatureLevel: < FeatureLevels.Newest });
        }

        Assert.True(Assert.Single(sink.Replies).IsDone);
    }

    [Fact]
    public void A_cluster_serves_nobody_below_the_oldest_level_and_reaches_it_without_a_silent_node()
    {
        using TestCluster cluster = Starting(nodes: 3);
        cluster.Network.Loses = (from, _, frame) => from == cluster[2] && TestNetwork.KindOf(frame) == FrameKind.Report;
        TestProxy proxy = cluster.StartProxy("proxy:1", join: 0);
        cluster.Until(() => cluster[0].Engine.Replicas.Any(replica => replica.IsCurrent));
        var sink = new RecordingSink();
        cluster.Steps(1_000);
        var read = new Request { Operation = Operation.Get, Id = 1, Key = "k"u8, TimeoutMs = 20_000 };
        cluster[0].Engine.Open(sink).Submit(Requests.Encode(read));
        cluster.Steps(1_000);
        Assert.Equal((0, 0, 0), (cluster[0].Engine.PartitionCount, proxy.Engine.PartitionCount, sink.Replies.Count));
        Assert.NotNull(cluster[0].Engine.BuildView().WaitingFor);

        cluster.Until(() => sink.Replies.Count == 1 && proxy.Engine.PartitionCount > 0);
        Assert.Equal(Oldest, cluster[0].Engine.BuildView().FeatureLevel!.Active);
        Assert.NotEqual(FaultCode.Timeout, sink.Replies[0].Fault);

        cluster.Network.Loses = (_, _, _) => false;
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_peer_below_the_oldest_level_is_refused_until_it_is_upgraded(bool reportsLevel)
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions);
        cluster.Network.Loses = (from, _, frame) => from == cluster[2] && TestNetwork.KindOf(frame) == FrameKind.Report;
        cluster.Steps(10);
        var report = new NodeReport { Level = reportsLevel ? new NodeLevel { Node = 2, Supported = Oldest - 1 } : null };
        cluster[0].Engine.Receive(Frame(HeadOf(cluster, 2, FrameKind.Report), report.ToByteArray()));
        cluster.Crash(1);

        // Node 2 would give node 0 a majority.
        cluster.Until(() => cluster[0].Engine.BuildView().WaitingFor is not null);
        cluster.Steps(5_000);
        ClusterView view = cluster[0].Engine.BuildView();
        Assert.EndsWith("0.4.0 first, or stop all nodes and start them with the new version", view.WaitingFor, StringComparison.Ordinal);
        Assert.Equal(2U, Assert.Single(view.Problems, problem => problem.Code == "older-version").Node);
        Assert.DoesNotContain(cluster.Nodes.SelectMany(node => node.Engine.Replicas), replica => replica.IsLeader);

        cluster.Network.Loses = (_, _, _) => false;
        cluster.Until(() => cluster[0].Engine.BuildView().WaitingFor is null);
    }

    [Fact]
    public void A_node_below_the_oldest_level_cannot_join()
    {
        using TestCluster cluster = Held(0);
        EngineOptions options = cluster.Options(3, 0, Partitions) with { Peers = [cluster[0].Address], Joins = true };
        TestNode added = cluster.Start(3, options with { MaxFeatureLevel = Oldest - 1 });
        cluster.Steps(2_000);

        Assert.Contains("node 3 (node3:1) is refused", added.Engine.BuildView().WaitingFor, StringComparison.Ordinal);
        Assert.Equal(3, cluster[0].Engine.BuildView().Nodes.Count);
    }

    [Fact]
    public void A_proxy_waits_for_a_cluster_below_the_oldest_level_and_names_the_upgrade_step()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 1, Partitions);
        TestProxy proxy = cluster.StartProxy("proxy:1", join: 0);
        Manifest manifest = ManifestOf(cluster, 0);
        var welcome = new Welcome { Formation = manifest.Formation, Map = manifest.Map, FeatureLevel = Oldest - 1 };
        proxy.Engine.Receive(Frame(HeadOf(cluster, 0, FrameKind.Welcome), welcome.ToByteArray()));

        Assert.Equal(0, proxy.Engine.PartitionCount);
        Assert.Contains("upgrade the cluster to 0.4.0 first", proxy.Engine.BuildView().WaitingFor, StringComparison.Ordinal);
        cluster.Until(() => proxy.Engine.PartitionCount > 0);
    }

    [Theory]
    [InlineData(0, false, 0)]
    [InlineData(0, true, 7000)]
    [InlineData(Oldest, false, 7000)]
    public void A_cluster_from_before_replica_ports_lists_only_those_that_the_operator_has_chosen(uint founding, bool isChosen, int port)
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 1, Partitions);
        cluster.Crash(0);
        cluster.SetFoundingLevel(0, founding);
        Engine engine = cluster.Start(0, cluster.Options(0, nodes: 1, Partitions) with { IsReplicaPortChosen = isChosen }).Engine;
        engine.ReplicaPort = 7000;

        Assert.Equal(port, engine.BuildView().Nodes[0].ReplicaPort);
    }

    [Fact]
    public void One_node_holds_the_cluster_until_it_is_started_without_the_hold()
    {
        using TestCluster cluster = Held(1);
        cluster.Steps(5_000);
        AssertUntouched(cluster);
        LevelHoldView hold = Assert.Single(cluster[0].Engine.BuildView().FeatureLevel!.HeldBackBy);
        Assert.Equal(new LevelHoldView(1, Oldest, $"was started with --max-feature-level {Oldest}"), hold);

        Restart(cluster, 1, FeatureLevels.Newest);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Fact]
    public void A_node_that_is_down_holds_the_cluster_by_what_it_last_said()
    {
        using TestCluster cluster = Held(0, 1, 2);
        Restart(cluster, 0, FeatureLevels.Newest);
        Restart(cluster, 1, FeatureLevels.Newest);
        cluster.Steps(2_000);
        cluster.Crash(2);
        cluster.Steps(5_000);
        AssertUntouched(cluster, 0, 1);

        // Nobody that runs has heard it: it may run any version when it comes back.
        Restart(cluster, 0, FeatureLevels.Newest);
        cluster.Steps(3_000);
        Restart(cluster, 1, FeatureLevels.Newest);
        cluster.Steps(5_000);
        AssertUntouched(cluster, 0, 1);
        Assert.Equal("has been unreachable since this node started", Assert.Single(cluster[0].Engine.BuildView().FeatureLevel!.HeldBackBy).Why);

        Start(cluster, 2, FeatureLevels.Newest);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Fact]
    public void The_level_waits_for_each_directory_to_be_prepared()
    {
        using TestCluster cluster = Held(2);
        Restart(cluster, 2, FeatureLevels.Newest);
        cluster[2].DiskHangs = true;
        cluster.Until(() => ManifestOf(cluster, 0).Format > 1 + Oldest && ManifestOf(cluster, 1).Format > 1 + Oldest);
        cluster.Steps(3_000);
        Assert.Equal(1 + Oldest, ManifestOf(cluster, 2).Format);
        Assert.All(cluster.Nodes, node => Assert.Equal(Oldest, node.Engine.BuildView().FeatureLevel!.Active));

        cluster[2].DiskHangs = false;
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Fact]
    public void A_node_held_below_the_level_of_its_cluster_does_not_start()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest) && Ids.All(id => ManifestOf(cluster, id).FeatureLevel == FeatureLevels.Newest));
        cluster.Crash(1);
        NodeStoppedException refused = Assert.Throws<NodeStoppedException>(() => Start(cluster, 1, Oldest));
        Assert.Contains(
            $"at feature level {FeatureLevels.Newest}, but --max-feature-level is {Oldest}", refused.Message, StringComparison.Ordinal);
        Start(cluster, 1, FeatureLevels.Newest);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Fact]
    public void Frames_and_words_of_newer_versions_are_passed_over()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions);
        PeerFrame head = HeadOf(cluster, 1, FrameKind.Report);
        var report = new NodeReport
        {
            Version = "99.0.0",
            DiskState = 77,
            Led = { new GroupReport { Group = 5_000 } },
            Level = new NodeLevel { Node = 1, Supported = 900, Prepared = 900 },
            OtherLevels = { new NodeLevel { Node = 900, Prepared = 900 } },
        };
        cluster[0].Engine.Receive(Frame(head, [.. report.ToByteArray(), 0xFA, 0x3F, 1, 0]));
        ClusterView view = cluster[0].Engine.BuildView();
        Assert.Equal(("99.0.0", DiskState.Ok), (view.Nodes[1].Version, view.Nodes[1].Disk.State));

        cluster[0].Engine.Receive(Frame(head with { Kind = (FrameKind)200 }, [1, 2, 3]));
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    private static PeerFrame HeadOf(TestCluster cluster, uint id, FrameKind kind)
    {
        Manifest manifest = ManifestOf(cluster, id);
        ulong tag = BitConverter.ToUInt64(manifest.Formation.ClusterId.Span);
        return new PeerFrame(kind, new NodeId(id), new Incarnation(manifest.Self.Incarnation), tag);
    }

    private static TestCluster Starting(int nodes)
    {
        var cluster = new TestCluster();
        for (uint id = 0; id < nodes; id++)
        {
            cluster.Start(id, cluster.Options(id, nodes, Partitions));
        }

        return cluster;
    }

    private static byte[] Frame(PeerFrame head, byte[] body)
    {
        var frame = new ArrayBufferWriter<byte>();
        head.Write(frame);
        frame.Write(body);
        return frame.WrittenSpan.ToArray();
    }

    private static TestCluster Held(params uint[] held) => TestCluster.Formed(
        nodes: 3, Partitions, options => Array.IndexOf(held, options.Self.Value) >= 0 ? options with { MaxFeatureLevel = Oldest } : options);

    private static void Restart(TestCluster cluster, uint id, uint maxLevel)
    {
        cluster.Crash(id);
        Start(cluster, id, maxLevel);
    }

    private static void Start(TestCluster cluster, uint id, uint maxLevel) =>
        cluster.Start(id, cluster.Options(id, nodes: 3, Partitions) with { MaxFeatureLevel = maxLevel });

    private static void AssertUntouched(TestCluster cluster, params uint[] ids)
    {
        Assert.True(IsAt(cluster, Oldest));
        Assert.All(ids.Length > 0 ? ids : Ids, id => Assert.Equal(1 + Oldest, ManifestOf(cluster, id).Format));
    }

    private static bool IsAt(TestCluster cluster, uint level) => cluster.Nodes.All(node =>
        node.Engine.BuildView().FeatureLevel!.Active == level
        && node.Engine.Replicas.OfType<PartitionReplica>().Count() == Partitions
        && node.Engine.Replicas.OfType<PartitionReplica>().All(replica => replica.Machine.State.FeatureLevel == level));

    private static Manifest ManifestOf(TestCluster cluster, uint id) =>
        Manifest.Parser.ParseFrom(ManifestStore.Read(cluster[id].Disk).Content.Span);
}
