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
    public void Leaders_gather_where_the_clients_are_while_transactions_span_partitions_and_spread_afterwards()
    {
        for (int sent = 0; LeadingNodes is not [not null]; sent++)
        {
            Assert.True(sent < 500, "leaders did not gather");
            SendTransaction();
        }

        Assert.Equal([2], LeadingNodes);
        Assert.Equal(new LeadersView(LeaderMode.Auto, 2), Shown);

        _cluster.StepMicros = 10_000;
        _cluster.Steps(5_000);
        Assert.Equal([2], LeadingNodes);
        _cluster.Steps(1_000);
        _cluster.Until(() => LeadingNodes.OfType<uint>().Count() == 3);
        Assert.Equal(new LeadersView(LeaderMode.Auto, null), Shown);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Forwarded_writes_gather_the_leaders_until_they_saturate_that_node_and_no_later_controller_gathers_them_again()
    {
        uint cpuPercent = 60;
        _cluster[2].Engine.MeasureCpu = () => cpuPercent;
        WriteUntil(_cluster, () => LeadingNodes is [2], seconds: 5);
        Write(_cluster, seconds: 12);
        Assert.Equal(new LeadersView(LeaderMode.Auto, 2), Shown);

        cpuPercent = 95;
        WriteUntil(_cluster, () => Shown.GatheredAt is null, seconds: 7);
        WriteUntil(_cluster, () => LeadingNodes.OfType<uint>().Count() == 3, seconds: 1);
        cpuPercent = 60;
        foreach (uint node in (uint[])[0, 1, 2])
        {
            _cluster.Crash(node);
            _cluster.Restart(node);
        }

        _cluster.Until(() => LeadingNodes.OfType<uint>().Count() == 3 && _cluster.HasLeaders(Partitions));
        long before = _cluster[2].Engine.Requests.ForwardedWrites;
        Write(_cluster, seconds: 5);
        Assert.InRange(_cluster[2].Engine.Requests.ForwardedWrites - before, 5 * 2_000, long.MaxValue);
        Assert.Equal(new LeadersView(LeaderMode.Auto, null), Shown);
    }

    [Fact]
    public void Forwarded_writes_do_not_gather_the_leaders_of_more_nodes_than_replicas()
    {
        using var cluster = TestCluster.Formed(nodes: 4, Partitions);
        cluster.Until(() => cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

        Write(cluster, seconds: 5);

        Assert.InRange(cluster[2].Engine.Requests.ForwardedWrites, 5 * 2_000, long.MaxValue);
        Assert.Null(cluster[2].Engine.BuildView().Leaders.GatheredAt);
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

    private static void Write(TestCluster cluster, int seconds)
    {
        long endMs = cluster.NowMs + (seconds * 1_000);
        WriteUntil(cluster, () => cluster.NowMs >= endMs, seconds + 1);
    }

    /// <summary>Sends 5,000 writes per second to node 2.</summary>
    private static void WriteUntil(TestCluster cluster, Func<bool> condition, int seconds)
    {
        byte[] writes = [.. Enumerable.Range(1, 100).SelectMany(static id => Fakes.Requests.Put((ulong)id, $"key{id}", "value"))];
        IRequestSession session = cluster[2].Engine.Open(new RecordingSink());
        cluster.StepMicros = 2_000;
        for (long endMs = cluster.NowMs + (seconds * 1_000); !condition();)
        {
            Assert.True(cluster.NowMs < endMs, "the leaders did not move");
            session.Submit(writes);
            cluster.Steps(10);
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
