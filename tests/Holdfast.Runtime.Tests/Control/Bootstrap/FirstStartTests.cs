using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Bootstrap;

/// <summary>A new single node holds its requests until a cluster that it may have belonged to has had time to connect.</summary>
public sealed class FirstStartTests : IDisposable
{
    private readonly TestCluster _cluster = new();
    private readonly RecordingSink _sink = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Requests_wait_for_the_delay_and_then_succeed()
    {
        SendAll(StartFirstNode());
        _cluster.Steps(800);
        Assert.Empty(_sink.Replies);

        _cluster.Until(() => _sink.Replies.Count == 3);
        Assert.All(_sink.Replies, static reply => Assert.Equal(FaultCode.None, reply.Fault));
    }

    [Fact]
    public void A_restart_with_data_has_no_delay()
    {
        SendAll(StartFirstNode());
        _cluster.Until(() => _sink.Replies.Count == 3);
        _cluster.Crash(0);

        SendAll(StartFirstNode());
        _cluster.Steps(500);
        Assert.Equal(6, _sink.Replies.Count);
    }

    [Fact]
    public void A_repeated_first_start_has_the_delay_again()
    {
        StartFirstNode();
        _cluster.Steps(200);
        _cluster.Crash(0);

        TestNode node = StartFirstNode(isRepeated: true);
        SendAll(node);
        _cluster.Steps(800);
        Assert.Empty(_sink.Replies);
        Assert.True(node.Engine.IsInFirstStartDelay);

        _cluster.Until(() => _sink.Replies.Count == 3);
        Assert.False(node.Engine.IsInFirstStartDelay);
    }

    [Fact]
    public void The_wiped_first_node_of_a_grown_cluster_stops_before_it_has_replied()
    {
        StartFirstNode();
        TestNode second = _cluster.Start(1, _cluster.Options(1, 0, 1) with { Peers = [TestCluster.AddressOf(0)], Joins = true });
        _cluster.Until(() => second.LeaderOf(0) is not null);
        _cluster.Crash(0);
        _cluster.Wipe(0);

        SendAll(StartFirstNode());
        _cluster.Steps(500);
        second.Reconnect(TestCluster.AddressOf(0));

        Assert.True(Assert.Throws<NodeStoppedException>(() => _cluster.Steps(400)).IsInSecondCluster);
        Assert.Empty(_sink.Replies);
    }

    private TestNode StartFirstNode(bool isRepeated = false)
    {
        TestNode node = _cluster.Start(
            0, _cluster.Options(0, nodes: 1, partitions: 1) with { FirstStartDelayMicros = 1_000_000, RepeatsFirstStart = isRepeated });
        _cluster.Until(() => node.Engine.PartitionCount > 0);
        return node;
    }

    private void SendAll(TestNode node)
    {
        var setting = new Request { Id = 3, Operation = Operation.SetSetting, Key = "notify-keyspace-events"u8, Value = "E"u8 };
        node.Engine.Open(_sink).Submit([.. Fakes.Requests.Put(1, "k", "v"), .. Fakes.Requests.Get(2, "k")]);
        node.Engine.Open(_sink).Submit(Fakes.Requests.Encode(setting));
    }
}
