using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Events;

public sealed class EventsTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);
    private readonly RecordingSink _sink = new();

    public EventsTests() => _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.BuildView().FeatureLevel?.Active == FeatureLevels.Newest));

    public void Dispose() => _cluster.Dispose();

    [Fact]
    [Trait("Tier", "Extended")]
    public void All_nodes_tell_the_same_of_a_new_cluster_and_go_on_after_a_restart()
    {
        _cluster.Until(() => Ids().All(id => WhatOf(id).Count == 2));
        string levelEvent = $"The cluster is at feature level {FeatureLevels.Newest}, now that all nodes support this level";
        Assert.All(Ids(), id => Assert.Equal([levelEvent, "The cluster was formed by 3 nodes"], WhatOf(id)));
        ulong[] ids = [.. EventsOf(0).Select(happened => happened.Id)];

        foreach (uint id in Ids())
        {
            _cluster.Crash(id);
        }

        for (uint id = 0; id < 3; id++)
        {
            _cluster.Restart(id);
        }

        _cluster.Until(() => Ids().All(id => EventsOf(id).Count == 5));
        _cluster.Steps(5_000);
        Assert.All(Ids(), id => Assert.Equal(ids, EventsOf(id).Skip(3).Select(happened => happened.Id)));
        Assert.All(Ids(), id => Assert.Equal(Ids().Select(each => $"Node {each} was started with version 0.0.0"), WhatOf(id).Take(3).Order(StringComparer.Ordinal)));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_node_that_dies_is_one_event_though_it_led_and_so_is_its_return()
    {
        uint leader = _cluster[0].Engine.BuildView().System.Leader!.Value;
        _cluster.Crash(leader);
        _cluster.Until(() => Ids().All(id => WhatOf(id).Contains($"Node {leader} became unreachable")));
        _cluster.Steps(10_000);
        _cluster.Restart(leader);
        _cluster.Until(() => Ids().All(id => WhatOf(id).Contains($"Node {leader} is reachable again")));
        _cluster.Steps(10_000);
        Assert.All(Ids(), id => Assert.Equal(5, WhatOf(id).Count));
        Assert.Equal($"Node {leader} became unreachable", WhatOf(0)[2]);
        Assert.Equal([$"Node {leader} is reachable again", $"Node {leader} was started with version 0.0.0"], WhatOf(0).Take(2).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_node_that_starts_again_and_again_is_one_event()
    {
        for (int i = 0; i < 5; i++)
        {
            _cluster.Crash(2);
            _cluster.Restart(2);
            _cluster.Until(() => WhatOf(0)[0].StartsWith("Node 2 was started" + (i == 0 ? " with" : $" {i + 1} times"), StringComparison.Ordinal));
        }

        Assert.Single(WhatOf(0), what => what.StartsWith("Node 2", StringComparison.Ordinal));
        Assert.Equal(EventLevel.Warn, EventsOf(0)[0].Level);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void What_a_node_saw_without_a_majority_is_shown_there_and_recorded_later()
    {
        _cluster.Until(() => WhatOf(0).Count == 2);
        _cluster.Crash(1);
        _cluster.Crash(2);
        _cluster[0].Engine.EventSource = new Source(new SeenEvent(EventKind.Access, EventLevel.Warn) { What = "A login was refused", User = "ada", From = "10.0.4.7" });
        _cluster.Until(() => WhatOf(0).Count == 4);
        Assert.Contains("Node 0 can reach 1 of 3 nodes, including itself, but a quorum needs 2", WhatOf(0));
        ClusterEvent refused = EventsOf(0).Single(happened => happened.Kind == EventKind.Access);
        Assert.Equal((EventLevel.Warn, "A login was refused", "ada", "10.0.4.7"), (refused.Level, refused.What, refused.User, refused.From));
        _cluster.Steps(20_000);

        _cluster.Restart(1);
        _cluster.Until(() => EventsOf(1).Contains(refused));
        _cluster.Until(() => WhatOf(1).Contains("Node 0 can reach a majority of the nodes again"));
    }

    [Fact]
    public void What_happens_again_and_again_is_one_event_in_few_entries()
    {
        var seen = new SeenEvent(EventKind.Access, EventLevel.Warn) { What = "1", Key = new KeyMention(0, 1, "shop/") };
        var source = new Source(seen);
        uint follower = Ids().First(id => id != _cluster[0].Engine.BuildView().System.Leader);
        _cluster[follower].Engine.EventSource = source;
        ulong before = AppliedAt(follower);
        for (int i = 2; i <= 200; i++)
        {
            (seen.What, seen.Count) = ($"{i}", i);
            source.Give(seen);
            _cluster.Steps(50);
        }

        _cluster.Until(() => Ids().All(id => EventsOf(id).Any(happened => happened.What == "200")));
        Assert.All(Ids(), id => Assert.Single(EventsOf(id), happened => happened.Kind == EventKind.Access));

        Assert.All(Ids(), id => Assert.Contains(EventsOf(id), happened => happened.Key == seen.Key));

        // Ten seconds went by.
        Assert.InRange(AppliedAt(follower) - before, 1UL, 20UL);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_proxy_tells_what_it_saw_and_shows_what_all_know()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        proxy.Engine.EventSource = new Source(new SeenEvent(EventKind.Data, EventLevel.Info) { What = "All keys were deleted", User = "ada" });
        _cluster.Until(() => Ids().All(id => WhatOf(id).Contains("All keys were deleted")));
        _cluster.Until(() => proxy.Engine.BuildView().Events.Count == 3);
        Assert.Equal(EventsOf(0), proxy.Engine.BuildView().Events);

        // It knows them also when no node answers.
        foreach (uint id in Ids())
        {
            _cluster.Crash(id);
        }

        _cluster.Steps(5_000);
        Assert.Equal(3, proxy.Engine.BuildView().Events.Count);
    }

    [Fact]
    public void The_name_of_the_cluster_is_known_to_all_and_outlives_a_restart()
    {
        Assert.Equal(FaultCode.None, Name("shop", "production").Fault);
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => _cluster.Nodes.Select(node => node.Engine.BuildView()).Append(proxy.Engine.BuildView()).All(view => view is { Name: "shop", Label: "production" }));
        _cluster.Crash(1);
        _cluster.Restart(1);
        Assert.Equal("shop", _cluster[1].Engine.BuildView().Name);
        Assert.Equal(FaultCode.None, Name("", null).Fault);
        _cluster.Until(() => Ids().All(id => _cluster[id].Engine.BuildView() is { Name: null, Label: "production" }));
    }

    [Theory]
    [InlineData(" shop")]
    [InlineData("a\nb")]
    [InlineData("a\u202Eb")]
    [InlineData("12345678901234567890123456789012345678901234567890123456789012345")]
    public void A_name_is_short_and_nothing_but_text(string name)
    {
        KeptReply reply = Name(name, null);
        Assert.Equal(FaultCode.BadRequest, reply.Fault);
        Assert.Contains("at most 64 printable characters", reply.Payload, StringComparison.Ordinal);
    }

    private uint[] Ids() => [.. _cluster.Nodes.Select(node => uint.Parse(node.Address[4..^2])).Order()];

    private IReadOnlyList<ClusterEvent> EventsOf(uint node) => _cluster[node].Engine.BuildView().Events;

    private List<string> WhatOf(uint node) => [.. EventsOf(node).Select(happened => happened.What)];

    private ulong AppliedAt(uint node) => _cluster[node].Engine.FindReplica(GroupId.System)!.Raft.Applied.Value;

    private KeptReply Name(string? name, string? label)
    {
        byte[] change = JsonSerializer.SerializeToUtf8Bytes(
            new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = name, Label = label }, PlacementJson.Default.PlacementChange);
        int before = _sink.Replies.Count;
        _cluster[1].Engine.Open(_sink).Submit(Fakes.Requests.Encode(new Request { Id = (ulong)before + 1, Operation = Operation.Place, Value = change }));
        _cluster.Until(() => _sink.Replies.Count > before);
        return _sink.Replies[^1];
    }

    private sealed class Source(params SeenEvent[] first) : IEventSource
    {
        private List<SeenEvent> _news = [.. first];

        public void Give(SeenEvent seen) => _news = [seen];

        public IReadOnlyList<SeenEvent> Take()
        {
            List<SeenEvent> news = _news;
            _news = [];
            return news;
        }
    }
}
