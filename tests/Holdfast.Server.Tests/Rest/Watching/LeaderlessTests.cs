using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Watching;

/// <summary>Watches that begin while a partition has no leader, or a node is starting: a browser that is refused with an error never asks again.</summary>
public sealed class LeaderlessTests : WatchTest
{
    private const int Leaderless = 3;

    [Fact]
    public async Task A_watch_begins_where_a_replica_stands_and_misses_nothing()
    {
        Changes.Put(Leaderless, "old", "1");
        LoseLeader(replicasAnswer: true);
        using WatchClient client = await WatchClient.StartAsync(Host);
        Changes.Put(Leaderless, "new", "1");
        Gate.Fails = null;

        Assert.Equal("new", (await client.NextChangeAsync()).Key);
    }

    [Fact]
    public async Task Where_no_replica_answers_it_has_comments_until_one_does()
    {
        LoseLeader(replicasAnswer: false);
        using WatchClient client = await WatchClient.OpenAsync(Host);
        Assert.Equal(Told.Comment, (await client.NextAsync())!.Name);
        Assert.Equal(Told.Comment, (await AdvanceUntilAsync(client.NextAsync()))!.Name);
        Gate.Fails = null;

        Assert.Equal("progress", (await AdvanceUntilAsync(NextEventAsync(client))).Name);
        Changes.Put(Leaderless, "new", "1");
        Assert.Equal("new", (await client.NextChangeAsync()).Key);
    }

    [Fact]
    public async Task It_goes_on_after_an_id_that_the_replica_has_not_reached()
    {
        Changes.Put(Leaderless, "1", "1");
        Changes.Put(Leaderless, "2", "1");
        Changes.LimitReplica(Leaderless, 1);
        LoseLeader(replicasAnswer: true);
        using WatchClient client = await WatchClient.OpenAsync(Host, $"?from={Token16(0, 0, 0, 2)}");
        Assert.Equal(Told.Comment, (await client.NextAsync())!.Name);
        Gate.Fails = null;
        Changes.LimitReplica(Leaderless, ulong.MaxValue);
        Changes.Put(Leaderless, "3", "1");

        Assert.Equal("3", (await AdvanceUntilAsync(client.NextChangeAsync())).Key);
    }

    [Fact]
    public async Task One_that_waited_with_an_id_of_what_did_not_happen_ends_and_is_refused_when_it_comes_again()
    {
        LoseLeader(replicasAnswer: true);
        string query = $"?from={Token16(0, 0, 0, 9)}";
        using WatchClient client = await WatchClient.OpenAsync(Host, query);
        Assert.Equal(Told.Comment, (await client.NextAsync())!.Name);
        Gate.Fails = null;

        Assert.Null(await AdvanceUntilAsync(client.NextAsync()));
        Assert.Equal(400, (await Host.SendAsync("GET", "/v1/watch" + query)).Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_starts_tells_as_soon_as_it_knows_its_cluster(bool knowsId)
    {
        ClusterView known = Host.Cluster.Current;
        Host.Cluster.Current = knowsId ? known : known with { Id = null };
        Gate.PartitionCount = 0;
        using WatchClient client = await WatchClient.OpenAsync(Host);
        Assert.Equal(Told.Comment, (await client.NextAsync())!.Name);
        Gate.PartitionCount = 16;
        Host.Cluster.Current = known;

        Assert.Equal("progress", (await AdvanceUntilAsync(NextEventAsync(client))).Name);
    }

    [Fact]
    public async Task A_node_that_stops_ends_one_that_waits()
    {
        LoseLeader(replicasAnswer: false);
        using WatchClient client = await WatchClient.OpenAsync(Host);
        Assert.Equal(Told.Comment, (await client.NextAsync())!.Name);
        Task stop = Host.StopAsync();

        Assert.Null(await client.NextAsync());
        await stop;
    }

    private static async Task<Told> NextEventAsync(WatchClient client)
    {
        Told? told;
        do
        {
            told = await client.NextAsync();
        }
        while (told!.Name == Told.Comment);
        return told;
    }

    private void LoseLeader(bool replicasAnswer) => Gate.Fails = request =>
        request is { Operation: Operation.Changes, Partition: Leaderless } && !(replicasAnswer && request.Flags.HasFlag(RequestFlags.Stale))
            ? new Fault(FaultCode.NoLeader, Outcome.NotApplied, "Nobody leads.")
            : null;
}
