using System.Text.Json;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

public sealed class FoldersTests : HostedTest
{
    private static readonly string[] Keys =
        ["a", "cart:1", "cart:2", "users", "users/", "users/1/mail", "users/1/name", "users/2", "users/2/name", "users0", "x::y:z", "z/1"];

    [Theory]
    [InlineData("delimiter=/", "a cart:1 cart:2 users users/* users0 x::y:z z/*")]
    [InlineData("delimiter=/&delimiter=:", "a cart:* users users/* users0 x:* z/*")]
    [InlineData("delimiter=::", "a cart:1 cart:2 users users/ users/1/mail users/1/name users/2 users/2/name users0 x::* z/1")]
    [InlineData("delimiter=/&prefix=users/", "users/ users/1/* users/2 users/2/*")]
    [InlineData("delimiter=/&prefix=users/1", "users/1/*")]
    [InlineData("delimiter=/&start=users/2&end=users0", "users/*")]
    [InlineData("delimiter=/&after=users/", "users0 x::y:z z/*")]
    [InlineData("delimiter=/&after=z/", "")]
    [InlineData("delimiter=/&prefix=users/&after=users/", "users/1/* users/2 users/2/*")]
    [InlineData("delimiter=none", "a cart:1 cart:2 users users/ users/1/mail users/1/name users/2 users/2/name users0 x::y:z z/1")]
    public async Task Keys_that_are_alike_up_to_a_delimiter_are_one_folder(string query, string expected)
    {
        Array.ForEach(Keys, key => Gate.Seed(Bytes(key), []));
        Assert.Equal(expected, string.Join(' ', (await ListAsync(query)).Items));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(8)]
    public async Task Paging_shows_each_folder_once(int limit)
    {
        Gate.PageKeys = 1;
        Array.ForEach(Keys, key => Gate.Seed(Bytes(key), []));
        var seen = new List<string>();
        string? next = "";
        while (next is not null)
        {
            (string[] items, next) = await ListAsync($"delimiter=/&limit={limit}&after={next}");
            Assert.NotEmpty(items);
            seen.AddRange(items);
        }

        Assert.Equal("a cart:1 cart:2 users users/* users0 x::y:z z/*", string.Join(' ', seen));
    }

    [Fact]
    public async Task A_folder_costs_the_same_however_many_keys_it_has()
    {
        for (int i = 0; i < 5_000; i++)
        {
            Gate.Seed(Bytes($"many/{i}"), []);
        }

        Gate.Seed(Bytes("one"), []);
        Assert.Equal(["many/*", "one"], (await ListAsync("delimiter=/&keys_only=true")).Items);
        Assert.InRange(Gate.Seen.Count, Gate.PartitionCount, 2 * Gate.PartitionCount);
    }

    [Fact]
    public async Task Names_that_are_no_text_come_in_base64_and_nothing_follows_the_last_of_all()
    {
        Gate.Seed([0xFF, 0xFF, 1], []);
        Assert.Equal("""{"items":[{"prefix":"//8=","prefix_encoding":"base64"}],"next":null}""", (await Host.SendAsync("GET", "/v1/kv?delimiter=%FF%FF")).Text);
        Assert.Equal("""{"items":[],"next":null}""", (await Host.SendAsync("GET", "/v1/kv?delimiter=%FF%FF&after=%FF%FF")).Text);
    }

    [Fact]
    public async Task A_folder_in_which_nothing_may_be_read_is_not_shown()
    {
        Array.ForEach(Keys, key => Gate.Seed(Bytes(key), []));
        Users.Set("ada", "on ~users/* ~a +@read");
        Assert.Equal(["a", "users/*"], (await ListAsync("delimiter=/", FakeUsers.As("ada"))).Items);
    }

    [Fact]
    public async Task Lines_hold_a_folder_each()
    {
        Gate.Seed(Bytes("a/b"), []);
        Assert.Equal("{\"prefix\":\"a/\"}\n", (await Host.SendAsync("GET", "/v1/kv?delimiter=/", "Accept: application/x-ndjson")).Text);
    }

    [Fact]
    public async Task An_empty_delimiter_is_400() => Assert.Equal(400, (await Host.SendAsync("GET", "/v1/kv?delimiter=")).Status);

    private async Task<(string[] Items, string? Next)> ListAsync(string query, params string[] headers)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv?" + query, headers);
        Assert.Equal(200, answer.Status);
        JsonElement page = JsonElement.Parse(answer.Text);
        string[] items = [.. page.GetProperty("items").EnumerateArray().Select(static item =>
            item.TryGetProperty("prefix", out JsonElement folder) ? folder.GetString() + "*" : item.GetProperty("key").GetString()!)];
        return (items, page.GetProperty("next").GetString());
    }
}
