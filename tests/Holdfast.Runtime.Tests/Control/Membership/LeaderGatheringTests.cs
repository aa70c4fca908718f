using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class LeaderGatheringTests : IDisposable
{
    private const int Partitions = 6;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, Partitions);
    private readonly BatchClient _client;

    public LeaderGatheringTests()
    {
        _client = new BatchClient(_cluster);
        _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));
    }

    private uint?[] LeadingNodes => [.. Enumerable.Range(0, Partitions).Select(_cluster.LeaderOf).Distinct()];

    private LeadersView Shown => _cluster[1].Engine.BuildView().Leaders;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Leaders_gather_where_the_clients_are_while_transactions_span_partitions_and_spread_under_other_traffic()
    {
        for (int sent = 0; LeadingNodes is not [not null]; sent++)
        {
            Assert.True(sent < 500, "leaders did not gather");
            SendTransaction();
        }

        Assert.Equal([2], LeadingNodes);
        Assert.Equal(new LeadersView(LeaderMode.Auto, 2), Shown);

        Write(_cluster, [0, 1, 2], seconds: 50);
        Assert.Equal([2], LeadingNodes);
        WriteUntil(_cluster, [0, 1, 2], () => LeadingNodes.OfType<uint>().Count() == 3, seconds: 20);
        Assert.Equal(new LeadersView(LeaderMode.Auto, null), Shown);
    }

    [Theory]
    [InlineData(RequestOrder.Strict, Operation.Put, true)]
    [InlineData(RequestOrder.Strict, Operation.Get, true)]
    [InlineData(RequestOrder.Partition, Operation.Put, false)]
    public void Pipelines_count_as_traffic_across_partitions_if_they_are_packed(RequestOrder order, Operation operation, bool gathers)
    {
        var sink = new RecordingSink { IsPipelined = true, Order = order };
        IRequestSession[] sessions = [.. _cluster.Nodes.Select(node => node.Engine.Open(sink))];
        byte[] pipeline = [.. Enumerable.Range(1, 30).SelectMany(id =>
            Fakes.Requests.Encode(new Request { Id = (ulong)id, Operation = operation, Key = BitConverter.GetBytes(id) }))];
        _cluster.StepMicros = 2_000;

        for (long endMs = _cluster.NowMs + 5_000; _cluster.NowMs < endMs; sink.Replies.Clear())
        {
            Array.ForEach(sessions, session => session.Submit(pipeline));
            _cluster.Steps(20);
            _cluster.Until(() => sink.Replies.Count == 30 * sessions.Length);
        }

        Assert.Equal(gathers, Shown.GatheredAt is not null);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Partitions)]
    public void Leaders_follow_the_clients_from_node_to_node_and_group_0_stays(int partitions)
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions);
        uint? system = SystemLeaderOf(cluster);
        uint first = (cluster.LeaderOf(0)!.Value + 1) % 3;
        foreach (uint node in (uint[])[first, (first + 1) % 3])
        {
            WriteUntil(cluster, [node], () => Enumerable.Range(0, partitions).All(each => cluster.LeaderOf(each) == node), seconds: 15);
            Write(cluster, [node], seconds: 35);
            Assert.Equal(new LeadersView(LeaderMode.Auto, node), cluster[0].Engine.BuildView().Leaders);
            Assert.Equal(system, SystemLeaderOf(cluster));
        }
    }

    [Theory]
    [InlineData(FeatureLevels.Oldest, false)]
    [InlineData(FeatureLevels.FollowedClients, true)]
    public void The_master_of_Sentinel_clients_follows_too_once_no_older_node_would_spread_the_leaders_again(uint level, bool follows)
    {
        using var cluster = TestCluster.Formed(
            nodes: 3, partitions: 1, change: options => options with { SentinelPort = 26379, MaxFeatureLevel = level });
        uint? before = SystemLeaderOf(cluster);
        uint node = Enumerable.Range(0, 3).Select(static id => (uint)id).First(id => id != before && id != cluster.LeaderOf(0));

        Write(cluster, [node], seconds: 50);

        Assert.Equal((node, follows ? node : before), (cluster.LeaderOf(0), SystemLeaderOf(cluster)));
        Assert.Equal(node, cluster[0].Engine.BuildView().Leaders.GatheredAt);
    }

    [Fact]
    public void Leaders_do_not_follow_the_clients_of_more_nodes_than_replicas()
    {
        using var cluster = TestCluster.Formed(nodes: 4, Partitions);

        Write(cluster, [2], seconds: 15);

        Assert.Null(cluster[2].Engine.BuildView().Leaders.GatheredAt);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Leaders_do_not_follow_clients_that_follow_them(bool isPipelined)
    {
        var sink = new RecordingSink { IsDirected = true, IsPipelined = isPipelined };

        WriteUntil(_cluster, [2], () => _cluster[2].Engine.Requests.Directed > 1_500, seconds: 20, sink);

        Assert.Null(Shown.GatheredAt);
    }

    [Fact]
    public void Leaders_do_not_follow_the_clients_once_an_operator_has_chosen_one()
    {
        uint chosen = _cluster.LeaderOf(0)!.Value;
        Assert.True(Send(new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(chosen), Argument = chosen }).IsDone);

        Write(_cluster, [(chosen + 1) % 3], seconds: 15);

        Assert.Equal((chosen, new LeadersView(LeaderMode.Spread, null)), (_cluster.LeaderOf(0), Shown));
    }

    [Fact]
    public void Leaders_that_are_pinned_as_spread_stay_spread()
    {
        Assert.True(Pin(LeaderMode.Spread).IsDone);
        for (int sent = 0; sent < 300; sent++)
        {
            SendTransaction();
        }

        Assert.Equal((3, new LeadersView(LeaderMode.Spread, null)), (LeadingNodes.Length, Shown));
    }

    [Fact]
    public void Leaders_that_are_pinned_together_gather_on_another_node_while_theirs_is_down()
    {
        Assert.True(Pin(LeaderMode.Together).IsDone);
        _cluster.Until(() => LeadingNodes is [not null]);
        uint first = LeadingNodes[0]!.Value;

        _cluster.Crash(first);
        _cluster.Until(() => LeadingNodes is [{ } other] && other != first);
        _cluster.Restart(first);
        _cluster.Until(() => LeadingNodes is [{ } only] && only == first);

        Assert.Equal(new LeadersView(LeaderMode.Together, first), Shown);
    }

    [Fact]
    public void Choosing_the_leader_of_a_partition_ends_automatic_gathering_but_is_refused_while_leaders_are_pinned()
    {
        Pin(LeaderMode.Together);
        _cluster.Until(() => LeadingNodes is [not null]);
        uint other = (LeadingNodes[0]!.Value + 1) % 3;
        KeptReply Lead() => Send(new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(other), Argument = other });

        Assert.Equal(FaultCode.BadRequest, Lead().Fault);
        Pin(LeaderMode.Auto);
        Assert.True(Lead().IsDone);

        _cluster.Until(() => _cluster.LeaderOf(0) == other && Shown == new LeadersView(LeaderMode.Spread, null));
    }

    private static uint? SystemLeaderOf(TestCluster cluster) => cluster[0].Engine.BuildView().System.Leader;

    private static void Write(TestCluster cluster, uint[] nodes, int seconds)
    {
        long endMs = cluster.NowMs + (seconds * 1_000);
        WriteUntil(cluster, nodes, () => cluster.NowMs >= endMs, seconds + 1);
    }

    /// <summary>Sends 100 writes per second to each of the nodes.</summary>
    private static void WriteUntil(TestCluster cluster, uint[] nodes, Func<bool> condition, int seconds, IReplySink? sink = null)
    {
        IRequestSession[] sessions = [.. nodes.Select(node => cluster[node].Engine.Open(sink ?? new RecordingSink()))];
        cluster.StepMicros = 10_000;
        ulong id = 0;
        for (long endMs = cluster.NowMs + (seconds * 1_000); !condition(); id++)
        {
            Assert.True(cluster.NowMs < endMs, "the leaders did not move");
            Array.ForEach(sessions, session => session.Submit(Fakes.Requests.Put(id, $"key{id % 100}", "value")));
            cluster.Steps(1);
        }
    }

    private void SendTransaction()
    {
        Assert.Equal(FaultCode.None, _client.Add(Operation.Put, "a").Add(Operation.Put, "b").Send(2, "a").Fault);
        _cluster.Steps(15);
    }

    private KeptReply Pin(LeaderMode mode)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = mode };
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        return Send(new Request { Id = 1, Operation = Operation.Place, Value = json });
    }

    private KeptReply Send(in Request request)
    {
        var sink = new RecordingSink();
        _cluster[1].Engine.Open(sink).Submit(Fakes.Requests.Encode(request));
        _cluster.Until(() => sink.Replies.Count > 0);
        return sink.Replies[0];
    }
}
