using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

public sealed class CountTests : HostedTest
{
    [Theory]
    [InlineData("count=100", 5, 15, 2, true)]
    [InlineData("count=5", 5, 15, 2, true)]
    [InlineData("count=100&prefix=b", 3, 9, 1, true)]
    [InlineData("count=100&prefix=b&after=b", 2, 7, 0, true)]
    [InlineData("count=100&start=ba&end=c", 2, 7, 0, true)]
    [InlineData("count=100&after=ba", 2, 9, 1, true)]
    [InlineData("count=100&prefix=x", 0, 0, 0, true)]
    [InlineData("count=100&start=c&end=b", 0, 0, 0, true)]
    public async Task A_count_tells_of_the_keys_of_a_range_without_sending_them(string query, long keys, long bytes, long expiring, bool complete)
    {
        Gate.Seed(Bytes("a"), Bytes("1"));
        Gate.Seed(Bytes("b"), Bytes("22"), timeToLiveMs: 1000);
        Gate.Seed(Bytes("ba"), Bytes("333"));
        Gate.Seed(Bytes("bb"), Bytes("4444"));
        Gate.Seed(Bytes("c"), Bytes("55555"), timeToLiveMs: 1000);

        Assert.Equal(new Counted(keys, bytes, expiring, complete), await CountAsync(query));
        Assert.All(Gate.Seen, request => Assert.Equal(Operation.CountRange, request.Operation));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(17, false)]
    [InlineData(399, false)]
    [InlineData(400, true)]
    [InlineData(401, true)]
    public async Task A_count_stops_at_its_limit_and_says_whether_there_are_more(int limit, bool complete)
    {
        for (int i = 0; i < 400; i++)
        {
            Gate.Seed(Bytes($"{i}"), Bytes("12"));
        }

        int expected = Math.Min(limit, 400);
        Assert.Equal(new Counted(expected, expected * 2, 0, complete), await CountAsync("count=" + limit));
    }

    [Fact]
    public async Task Many_keys_are_counted_in_steps()
    {
        Gate.PartitionCount = 2;
        for (int i = 0; i < 12_000; i++)
        {
            Gate.Seed(Bytes($"{i}"), []);
        }

        Assert.Equal(new Counted(12_000, 0, 0, true), await CountAsync("count=1000000"));
        Assert.Equal(4, Gate.Seen.Count);
        Assert.Equal(new Counted(9_999, 0, 0, false), await CountAsync("count=9999"));
    }

    [Theory]
    [InlineData("~app1/* +@read", "", 2)]
    [InlineData("~app1/* ~app3/* +@read", "", 3)]
    [InlineData("~*/a +@read", "", 3)]
    [InlineData("~*/a +@read", "&after=app1/a", 2)]
    [InlineData("~app1/* %W~app2/* +@read", "", 2)]
    [InlineData("~app1/* +@read", "&prefix=app2/", 0)]
    [InlineData("+@read", "", 0)]
    public async Task A_count_leaves_out_what_may_not_be_read(string rules, string range, long keys)
    {
        Array.ForEach(["a", "app1/a", "app1/b", "app2/a", "app2/b", "app3/a", "b"], key => Gate.Seed(Bytes(key), Bytes("1")));
        Users.Set("ada", "on " + rules);

        Assert.Equal(new Counted(keys, keys, 0, true), await CountAsync("count=100" + range, FakeUsers.As("ada")));
        Assert.Equal(new Counted(Math.Min(keys, 1), Math.Min(keys, 1), 0, keys <= 1), await CountAsync("count=1" + range, FakeUsers.As("ada")));
    }

    [Fact]
    public async Task Who_may_not_list_may_not_count()
    {
        Users.Set("ada", "on ~* +get");

        Assert.Equal(403, (await Host.SendAsync("GET", "/v1/kv?count=9", FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public async Task A_count_passes_its_options_on_and_says_how_stale_it_may_be()
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv?count=9&consistency=stale&max_staleness=2s", "Holdfast-Timeout: 7s");

        Assert.Equal("0", answer.Header("Holdfast-Staleness"));
        Assert.Equal(16, Gate.Seen.Count);
        Assert.All(Gate.Seen, request => Assert.Equal((2000u, 7000u), (request.MaxStalenessMs, request.TimeoutMs)));
    }

    [Theory]
    [InlineData("count=0")]
    [InlineData("count=-1")]
    [InlineData("count=")]
    [InlineData("count=9&limit=1")]
    [InlineData("count=9&preview=1")]
    [InlineData("count=9&delimiter=/")]
    [InlineData("count=9&consistency=x")]
    public async Task A_malformed_count_is_400(string query)
    {
        Assert.Equal(400, (await Host.SendAsync("GET", "/v1/kv?" + query)).Status);
        Assert.Empty(Gate.Seen);
    }

    [Fact]
    public async Task A_partition_that_can_not_count_fails_the_whole()
    {
        Gate.Fails = request => request.Partition == 3 ? new Fault(FaultCode.Unsupported, Outcome.NotApplied, "this version does not support the operation") : null;

        Assert.Equal(501, (await Host.SendAsync("GET", "/v1/kv?count=9")).Status);
    }

    private async Task<Counted> CountAsync(string query, params string[] headers)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv?" + query, headers);
        Assert.Equal(200, answer.Status);
        JsonElement count = JsonElement.Parse(answer.Text);
        return new Counted(
            count.GetProperty("keys").GetInt64(),
            count.GetProperty("bytes").GetInt64(),
            count.GetProperty("expiring").GetInt64(),
            count.GetProperty("complete").GetBoolean());
    }

    private sealed record Counted(long Keys, long Bytes, long Expiring, bool Complete);
}
