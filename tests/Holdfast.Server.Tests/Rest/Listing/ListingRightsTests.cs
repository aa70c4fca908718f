using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

public sealed class ListingRightsTests : HostedTest
{
    [Theory]
    [InlineData("~app1/* +@read", "", "app1/a app1/b")]
    [InlineData("~app1/* ~app3/* +@read", "", "app1/a app1/b app3/a")]
    [InlineData("~app1/* ~app3/* +@read", "?start=app1/b&end=app3/a", "app1/b")]
    [InlineData("~*/a +@read", "", "app1/a app2/a app3/a")]
    [InlineData("~*/a +@read", "?limit=2", "app1/a app2/a")]
    [InlineData("~app1/* %W~app2/* +@read", "", "app1/a app1/b")]
    [InlineData("~app1/* +@read", "?prefix=app2/", "")]
    [InlineData("~app1/* +@read", "?after=app1/a", "app1/b")]
    [InlineData("~app1/* +@read", "?after=a", "app1/a app1/b")]
    [InlineData("+@read", "", "")]
    [InlineData("~app1/* +@read (~app3/* +@read)", "", "app1/a app1/b app3/a")]
    [InlineData("~* +set (~app1/* +@read) (~app2/* +@read -get)", "", "app1/a app1/b")]
    public async Task A_listing_leaves_out_what_may_not_be_read(string rules, string query, string expected)
    {
        Gate.PageKeys = 1;
        Array.ForEach(["a", "app1/a", "app1/b", "app2/a", "app2/b", "app3/a", "b"], key => Gate.Seed(Bytes(key), Bytes("1")));
        Users.Set("ada", "on " + rules);

        Assert.Equal(expected.Split(' ', StringSplitOptions.RemoveEmptyEntries), await KeysAsync(query));
    }

    [Fact]
    public async Task Pages_lead_through_all_that_may_be_read()
    {
        for (int i = 0; i < 60; i++)
        {
            Gate.Seed(Bytes($"{i:00}:{i % 3}"), Bytes("1"));
        }

        Users.Set("ada", "on ~*:1 +@read");
        var seen = new List<string>();
        string? next = "";
        while (next is not null)
        {
            Answer answer = await Host.SendAsync("GET", "/v1/kv?limit=7&after=" + next, FakeUsers.As("ada"));
            JsonElement page = JsonElement.Parse(answer.Text);
            seen.AddRange(page.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("key").GetString()!));
            next = page.GetProperty("next").GetString();
        }

        Assert.Equal(Enumerable.Range(0, 60).Where(i => i % 3 == 1).Select(i => $"{i:00}:1"), seen);
    }

    [Fact]
    public async Task Where_nothing_may_be_read_nothing_is()
    {
        Users.SetRole("ada", "reader", "app1/");
        await KeysAsync("?prefix=app2/");
        Assert.Empty(Gate.Seen);

        await KeysAsync("");
        Assert.All(Gate.Seen, request => Assert.Equal((Operation.List, "app1/"), (request.Operation, System.Text.Encoding.UTF8.GetString(request.Key))));
    }

    [Fact]
    public async Task A_right_that_goes_while_a_listing_is_read_ends_it()
    {
        Gate.PartitionCount = 1;
        Gate.PageKeys = 1;
        Gate.Seed(Bytes("a"), Bytes("1"));
        Gate.Seed(Bytes("b"), Bytes("2"));
        Gate.Seed(Bytes("c"), Bytes("3"));
        Users.SetRole("ada", "reader");
        Gate.Holds = request => request.Key.Length > 0;
        Task<Answer> listing = Host.SendAsync("GET", "/v1/kv", FakeUsers.As("ada"), "Accept: application/x-ndjson");
        await Eventually.HoldsAsync(() => Gate.HeldCount == 1);
        Users.Remove("ada");
        Gate.Release();
        string[] lines = (await listing).Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal(3, lines.Length);
        Assert.Contains("\"code\":\"login-required\"", lines[^1]);
    }

    private async Task<string[]> KeysAsync(string query)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv" + query, FakeUsers.As("ada"));
        Assert.Equal(200, answer.Status);
        return [.. JsonElement.Parse(answer.Text).GetProperty("items").EnumerateArray().Select(item => item.GetProperty("key").GetString()!)];
    }
}
