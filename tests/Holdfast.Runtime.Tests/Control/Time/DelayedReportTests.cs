using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Time;

public sealed class DelayedReportTests
{
    private const long Epoch = TestNode.WallClockOrigin;

    [Theory]
    [InlineData(900, false)]
    [InlineData(900, true)]
    [InlineData(4_300, false)]
    [InlineData(4_300, true)]
    [InlineData(15_600, false)]
    [Trait("Tier", "Extended")]
    public void A_node_has_the_right_time_after_a_pause(int pauseMs, bool hasReadClock)
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 1);
        cluster[2].StallsBeforeReading = hasReadClock;
        cluster.Steps(3_000);

        for (int pause = 0; pause < 3; pause++)
        {
            cluster[2].IsPaused = true;
            cluster.Steps(pauseMs);
            cluster[2].IsPaused = false;
            RequireRightTime(cluster, forMs: 1_400);
        }
    }

    [Fact]
    public void Congestion_does_not_set_the_time_back()
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 1);
        cluster.Steps(3_000);

        cluster.Network.DelayMs = static (_, _) => 150;

        RequireRightTime(cluster, forMs: 3_000);
    }

    [Fact]
    public void All_nodes_follow_when_their_clocks_are_set_back_one_after_another()
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 1);
        cluster.Steps(3_000);

        cluster[0].ClockSetByMs = -800;
        cluster.Steps(1_100);
        cluster[1].ClockSetByMs = cluster[2].ClockSetByMs = -800;
        cluster.Steps(1_100);

        Assert.All(cluster.Nodes, node => Assert.InRange(node.Engine.ClusterMs - Epoch - cluster.NowMs, -803, -800));
    }

    [Fact]
    public void A_clock_that_runs_slower_is_followed()
    {
        var peer = new PeerClock();

        for (long second = 1; second < 100; second++)
        {
            peer.Add(Epoch + (second * 999), Epoch + (second * 999), nowMs: second * 1_000);

            Assert.InRange(peer.WallOffsetMs - (Epoch - second), 0, 8);
        }
    }

    [Theory]
    [InlineData(-700, 0)]
    [InlineData(0, -700)]
    [InlineData(700, 700)]
    [InlineData(-60_000, -60_000)]
    public void A_change_that_no_delay_explains_counts_at_once(long wallMs, long clusterMs)
    {
        var peer = new PeerClock();
        peer.Add(Epoch + 1_000, Epoch + 1_000, nowMs: 1_000);

        peer.Add(Epoch + 2_000 + wallMs, Epoch + 2_000 + clusterMs, nowMs: 2_000);

        Assert.Equal((Epoch + wallMs, Epoch + clusterMs), (peer.WallOffsetMs, peer.ClusterOffsetMs));
    }

    private static void RequireRightTime(TestCluster cluster, int forMs)
    {
        for (int step = 0; step < forMs; step++)
        {
            cluster.Step();
            Assert.All(cluster.Nodes, node => Assert.InRange(node.Engine.ClusterMs - Epoch - cluster.NowMs, -3, 0));
        }
    }
}
