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

/// <summary>Nodes that are held at level 0 stand for those of an older version.</summary>
public sealed class FeatureLevelTests
{
    private const int Partitions = 2;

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
        using var cluster = new TestCluster();
        for (uint id = 0; id < nodes; id++)
        {
            cluster.Start(id, cluster.Options(id, nodes, Partitions));
        }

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

    [Fact]
    public void One_node_holds_the_cluster_until_it_is_started_without_the_hold()
    {
        using TestCluster cluster = Held(1);
        cluster.Steps(5_000);
        AssertUntouched(cluster);
        LevelHoldView hold = Assert.Single(cluster[0].Engine.BuildView().FeatureLevel!.HeldBackBy);
        Assert.Equal(new LevelHoldView(1, 0, "was started with --max-feature-level 0"), hold);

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
        cluster.Until(() => ManifestOf(cluster, 0).Format > 1 && ManifestOf(cluster, 1).Format > 1);
        cluster.Steps(3_000);
        Assert.Equal(1U, ManifestOf(cluster, 2).Format);
        Assert.All(cluster.Nodes, node => Assert.Equal(0U, node.Engine.BuildView().FeatureLevel!.Active));

        cluster[2].DiskHangs = false;
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Fact]
    public void A_node_held_below_the_level_of_its_cluster_does_not_start()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest) && Ids.All(id => ManifestOf(cluster, id).FeatureLevel == FeatureLevels.Newest));
        cluster.Crash(1);
        NodeStoppedException refused = Assert.Throws<NodeStoppedException>(() => Start(cluster, 1, 0));
        Assert.Contains($"at feature level {FeatureLevels.Newest}, but --max-feature-level is 0", refused.Message, StringComparison.Ordinal);
        Start(cluster, 1, FeatureLevels.Newest);
        cluster.Until(() => IsAt(cluster, FeatureLevels.Newest));
    }

    [Fact]
    public void Frames_and_words_of_newer_versions_are_passed_over()
    {
        using TestCluster cluster = TestCluster.Formed(nodes: 3, Partitions);
        Manifest manifest = ManifestOf(cluster, 1);
        var head = new PeerFrame(
            FrameKind.Report, new NodeId(1), new Incarnation(manifest.Self.Incarnation), BitConverter.ToUInt64(manifest.Formation.ClusterId.Span));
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

    private static byte[] Frame(PeerFrame head, byte[] body)
    {
        var frame = new ArrayBufferWriter<byte>();
        head.Write(frame);
        frame.Write(body);
        return frame.WrittenSpan.ToArray();
    }

    private static TestCluster Held(params uint[] held) => TestCluster.Formed(
        nodes: 3, Partitions, options => Array.IndexOf(held, options.Self.Value) >= 0 ? options with { MaxFeatureLevel = 0 } : options);

    private static void Restart(TestCluster cluster, uint id, uint maxLevel)
    {
        cluster.Crash(id);
        Start(cluster, id, maxLevel);
    }

    private static void Start(TestCluster cluster, uint id, uint maxLevel) =>
        cluster.Start(id, cluster.Options(id, nodes: 3, Partitions) with { MaxFeatureLevel = maxLevel });

    private static void AssertUntouched(TestCluster cluster, params uint[] ids)
    {
        Assert.True(IsAt(cluster, 0));
        Assert.All(ids.Length > 0 ? ids : Ids, id => Assert.Equal(1U, ManifestOf(cluster, id).Format));
    }

    private static bool IsAt(TestCluster cluster, uint level) => cluster.Nodes.All(node =>
        node.Engine.BuildView().FeatureLevel!.Active == level
        && node.Engine.Replicas.OfType<PartitionReplica>().Count() == Partitions
        && node.Engine.Replicas.OfType<PartitionReplica>().All(replica => replica.Machine.State.FeatureLevel == level));

    private static Manifest ManifestOf(TestCluster cluster, uint id) =>
        Manifest.Parser.ParseFrom(ManifestStore.Read(cluster[id].Disk).Content.Span);
}
