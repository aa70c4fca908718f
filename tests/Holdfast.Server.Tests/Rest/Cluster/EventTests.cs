using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Cluster;

public sealed class EventTests : HostedTest
{
    private const ulong Ms = 1UL << ClusterEvent.IdBits;

    [Fact]
    public async Task Events_have_the_shape_of_the_contract()
    {
        Show(
            new ClusterEvent((1_772_600_767_123 * Ms) + 5, EventKind.Access, EventLevel.Warn, "User 'shop' was refused") { User = "shop", From = "10.0.4.7" },
            new ClusterEvent(1_772_600_767_000 * Ms, EventKind.Cluster, EventLevel.Bad, "Node 3 became unreachable")
            {
                Code = "node-down",
                Node = 3,
            });
        Answer answer = await Host.SendAsync("GET", "/v1/events");
        Assert.Equal((200, "application/json"), (answer.Status, answer.ContentType));
        Assert.Equal(
            """
            {"events":[{"id":"1858706621986766853","time":"2026-03-04T05:06:07.123Z","kind":"access","level":"warn","code":null,"node":null,
            "what":"User 'shop' was refused","user":"shop","from":"10.0.4.7"},{"id":"1858706621857792000","time":"2026-03-04T05:06:07Z",
            "kind":"cluster","level":"bad","code":"node-down","node":3,"what":"Node 3 became unreachable","user":null,"from":null}],
            "next":null}
            """.ReplaceLineEndings(""),
            answer.Text);
    }

    [Theory]
    [InlineData("", 250)]
    [InlineData("&kind=data", 84)]
    public async Task Pages_follow_each_other_to_the_end(string kind, int count)
    {
        Show([.. Enumerable.Range(1, 250).Reverse().Select(i => new ClusterEvent((ulong)i * Ms, (EventKind)(i % 3), EventLevel.Info, $"{i}"))]);
        List<string> told = [];
        string? next = null;
        do
        {
            Answer answer = await Host.SendAsync("GET", $"/v1/events?limit=50{kind}{(next is null ? "" : "&before=" + next)}");
            using var page = JsonDocument.Parse(answer.Text);
            told.AddRange(page.RootElement.GetProperty("events").EnumerateArray().Select(each => each.GetProperty("what").GetString()!));
            next = page.RootElement.GetProperty("next").GetString();
        }
        while (next is not null);

        Assert.Equal(count, told.Distinct().Count());
        Assert.Equal(told.OrderByDescending(int.Parse), told);
    }

    [Fact]
    public async Task Who_may_not_see_refusals_gets_the_other_events()
    {
        Users.SetRole("reader", "reader");
        Users.SetRole("admin", "admin");
        Show(new ClusterEvent(2, EventKind.Access, EventLevel.Info, "refused"), new ClusterEvent(1, EventKind.Data, EventLevel.Info, "deleted"));
        string all = (await Host.SendAsync("GET", "/v1/events", FakeUsers.As("reader"))).Text;
        Assert.DoesNotContain("refused", all, StringComparison.Ordinal);
        Assert.Contains("deleted", all, StringComparison.Ordinal);
        Assert.Equal(403, (await Host.SendAsync("GET", "/v1/events?kind=access", FakeUsers.As("reader"))).Status);
        Assert.Contains("refused", (await Host.SendAsync("GET", "/v1/events?kind=access", FakeUsers.As("admin"))).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reader_sees_only_the_prefixes_that_it_may_read()
    {
        Users.SetRole("shop", "reader", "shop/");
        Show(
            new ClusterEvent(2, EventKind.Data, EventLevel.Info, "'hr/' gone") { Key = new KeyMention(0, 5, "hr/") },
            new ClusterEvent(1, EventKind.Data, EventLevel.Info, "'shop/a' gone") { Key = new KeyMention(0, 8, "shop/a") });

        Assert.Matches(@"\(hidden\) gone.*'shop/a' gone", (await Host.SendAsync("GET", "/v1/events", FakeUsers.As("shop"))).Text);
        Assert.Contains("'hr/' gone", (await Host.SendAsync("GET", "/v1/events")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("limit=0")]
    [InlineData("limit=1001")]
    [InlineData("limit=many")]
    [InlineData("before=yesterday")]
    [InlineData("kind=1")]
    [InlineData("kind=keys")]
    [InlineData("after=3")]
    public async Task What_can_not_be_meant_is_refused(string query) => Assert.Equal(400, (await Host.SendAsync("GET", "/v1/events?" + query)).Status);

    [Fact]
    public async Task The_cluster_is_named_and_shown_as_it_is_then()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Name = "shop", Label = "production" };
        Answer answer = await Host.SendAsync("PATCH", "/v1/cluster", Bytes("""{"name":"shop"}"""));
        Assert.Equal(200, answer.Status);
        Assert.StartsWith("""{"id":"a1b2","name":"shop","label":"production",""", answer.Text, StringComparison.Ordinal);
        Assert.Equal(new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = "shop" }, Assert.Single(Gate.Placed));
        Assert.Equal(400, (await Host.SendAsync("PATCH", "/v1/cluster", Bytes("{}"))).Status);
        Assert.Equal(400, (await Host.SendAsync("PATCH", "/v1/cluster", Bytes("""{"title":"shop"}"""))).Status);
    }

    [Fact]
    public async Task The_leader_mode_is_set_and_shown()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Leaders = new LeadersView(LeaderMode.Together, 2) };
        Answer answer = await Host.SendAsync("PATCH", "/v1/cluster", Bytes("""{"leaders":"together"}"""));

        Assert.Contains(""","leaders":{"mode":"together","gathered_at":2}""", answer.Text, StringComparison.Ordinal);
        Assert.Equal(400, (await Host.SendAsync("PATCH", "/v1/cluster", Bytes("""{"leaders":"apart"}"""))).Status);
        var expected = new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = LeaderMode.Together };
        Assert.Equal(expected, Assert.Single(Gate.Placed));
    }

    [Fact]
    public async Task The_number_of_replicas_is_previewed_and_set_with_its_operation()
    {
        Answer preview = await Host.SendAsync("PATCH", "/v1/cluster?dry_run=true", Bytes("""{"replicas":5}"""));
        Host.Cluster.Current = Host.Cluster.Current with { WantedReplicas = 5 };
        Answer answer = await Host.SendAsync("PATCH", "/v1/cluster", Bytes("""{"replicas":5}"""));

        Assert.Matches("\"wanted_replicas\":3,.*\"operation\":{\"id\":", preview.Text);
        Assert.Matches("\"wanted_replicas\":5,.*\"operation\":{\"id\":", answer.Text);
        var expected = new PlacementChange { Kind = PlacementChangeKind.ChangeReplicas, Replicas = 5 };
        Assert.Equal([expected with { IsDryRun = true }, expected], Gate.Placed);
    }

    [Fact]
    public async Task A_resize_is_requested_with_its_limit_for_slots()
    {
        Answer answer = await Host.SendAsync("PATCH", "/v1/cluster?dry_run=true", Bytes("""{"partitions":4,"max_slot_bytes":1000}"""));

        Assert.Contains("\"operation\":{", answer.Text, StringComparison.Ordinal);
        Assert.Equal(
            new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = 4, MaxSlotBytes = 1000, IsDryRun = true },
            Assert.Single(Gate.Placed));
    }

    [Fact]
    public async Task The_number_of_partitions_can_be_auto()
    {
        Assert.Equal(200, (await Host.SendAsync("PATCH", "/v1/cluster?dry_run=true", Bytes("""{"partitions":"auto"}"""))).Status);
        Assert.Equal(new PlacementChange { Kind = PlacementChangeKind.Resize, IsAuto = true, IsDryRun = true }, Assert.Single(Gate.Placed));
    }

    [Theory]
    [InlineData("""{"partitions":4,"replicas":3}""")]
    [InlineData("""{"partitions":"many"}""")]
    [InlineData("""{"name":"shop","max_slot_bytes":1000}""")]
    public async Task A_contradictory_change_of_the_layout_is_refused(string body)
    {
        Assert.Equal(400, (await Host.SendAsync("PATCH", "/v1/cluster", Bytes(body))).Status);
        Assert.Empty(Gate.Placed);
    }

    private void Show(params ClusterEvent[] events) => Host.Cluster.Current = Host.Cluster.Current with { Events = events };
}
