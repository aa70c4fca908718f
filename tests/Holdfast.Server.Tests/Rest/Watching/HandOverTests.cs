using Holdfast.Api;

namespace Holdfast.Rest.Tests.Watching;

public sealed class HandOverTests : WatchTest
{
    private int PollsOf(int partition) => Gate.Seen.Count(seen => seen.Operation == Operation.Changes && seen.Partition == partition);

    [Fact]
    public async Task The_target_waits_without_polling_until_a_lagging_source_is_read()
    {
        using WatchClient client = await WatchClient.StartAsync(Host);
        await JoinedAsync(client);
        Changes.LimitReplica(5, 0);
        Changes.Put(5, "k", "old");
        Changes.Move(source: 5, target: 1);
        Changes.Put(1, "k", "new");
        await JoinedAsync(client);
        await JoinedAsync(client);
        int polls = PollsOf(1);
        await JoinedAsync(client);
        Assert.Equal(polls, PollsOf(1));

        Changes.LimitReplica(5, ulong.MaxValue);

        Assert.Equal([("put", 5), ("put", 1)], (await client.NextChangesAsync(2)).Select(change => (change.Name, change.Partition)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public async Task A_token_with_fewer_partitions_resumes_in_the_order_of_each_key(int pageItems)
    {
        Changes.PageItems = pageItems;
        int[] owners = [1, 0, 9, 3, 1, 15, 0];
        foreach ((int source, int target) in owners.Zip(owners[1..]))
        {
            Changes.Put(source, "other", "1");
            Changes.Put(source, "k", "1");
            Changes.Move(source, target);
        }

        using WatchClient client = await WatchClient.StartAsync(Host, "?prefix=k&from=" + Token(0, 0));
        Changes.Put(0, "k", "1");

        Assert.Equal(owners, (await client.NextChangesAsync(owners.Length)).Select(change => change.Partition));
    }

    [Fact]
    public async Task A_partition_that_a_marker_names_is_read_from_its_start()
    {
        using WatchClient client = await WatchClient.StartAsync(Host);
        await JoinedAsync(client);
        Changes.Move(source: 0, target: 16);
        Changes.Put(16, "k", "1");

        Told change = await client.NextChangeAsync();

        Assert.Equal(("k", 16, 17), (change.Key, change.Partition, change.Positions.Length));
    }

    [Fact]
    public async Task A_node_that_lags_accepts_a_token_with_more_partitions()
    {
        using WatchClient client = await WatchClient.StartAsync(Host, "?from=" + Token(new ulong[20]));
        Changes.Put(0, "k", "1");

        Assert.Equal("k", (await client.NextChangeAsync()).Key);
    }

    [Fact]
    public async Task A_lost_marker_is_a_gap_in_all_partitions_also_for_a_live_watch()
    {
        using WatchClient client = await WatchClient.StartAsync(Host);
        await JoinedAsync(client);
        Changes.LimitReplica(1, 0);
        Changes.LimitReplica(5, 0);
        Changes.Put(5, "k", "old");
        Changes.Move(source: 5, target: 1);
        Changes.Put(1, "k", "new");
        Changes.Forget(1, 1);
        Changes.LimitReplica(1, ulong.MaxValue);

        List<Told> gaps = await client.NextChangesAsync(16);
        Assert.All(gaps, gap => Assert.Equal(("gap", null), (gap.Name, gap.Id)));
        Assert.Equal(Enumerable.Range(0, 16), gaps.Select(gap => gap.Partition));
        Assert.Equal(new Told("progress", Token16(2, 2, 0, 0, 0, 2), "{}"), await client.NextAsync());

        Changes.LimitReplica(5, ulong.MaxValue);
        Changes.Put(5, "later", "1");
        Assert.Equal("later", (await client.NextChangeAsync()).Key);
    }
}
