using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

public sealed class PreviewTests : HostedTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_preview_shows_the_size_and_the_first_bytes_of_each_value(bool isOlder)
    {
        Gate.IsOlder = isOlder;
        Gate.Seed(Bytes("a"), Bytes("12345678"), timeToLiveMs: 9);
        Gate.Seed(Bytes("b"), Bytes("123"));
        Gate.Seed(Bytes("c"), []);

        JsonElement[] items = await ItemsAsync("/v1/kv?preview=3");

        Assert.Equal(["8 123 utf8", "3 123 utf8", "0  utf8"], items.Select(Describe));
        Assert.Equal(["key", "size", "value", "encoding", "revision", "ttl"], items[0].EnumerateObject().Select(member => member.Name));
    }

    [Theory]
    [InlineData("c3a9", 1, "", "utf8")]
    [InlineData("61f09f9880", 4, "a", "utf8")]
    [InlineData("61f09f9880", 5, "a\ud83d\ude00", "utf8")]
    [InlineData("e282ac62", 3, "\u20ac", "utf8")]
    [InlineData("ff61e282ac", 3, "/2Hi", "base64")]
    [InlineData("61e282", 3, "YeKC", "base64")]
    [InlineData("6180", 1, "a", "utf8")]
    public async Task A_character_that_a_preview_cuts_is_left_out(string value, int preview, string shown, string encoding)
    {
        Gate.Seed(Bytes("a"), Convert.FromHexString(value));

        JsonElement item = (await ItemsAsync("/v1/kv?preview=" + preview)).Single();

        Assert.Equal($"{value.Length / 2} {shown} {encoding}", Describe(item));
    }

    [Fact]
    public async Task Large_values_stay_where_they_are()
    {
        Gate.PartitionCount = 1;
        byte[] value = new byte[100_000];
        value.AsSpan().Fill((byte)'v');
        for (int i = 0; i < 100; i++)
        {
            Gate.Seed(Bytes($"{i:00}"), value);
        }

        JsonElement[] items = await ItemsAsync("/v1/kv?limit=100&preview=64");

        Assert.Equal(100, items.Length);
        Assert.All(items, item => Assert.Equal($"100000 {new string('v', 64)} utf8", Describe(item)));

        // Of whole values a page has three.
        Assert.Single(Gate.Seen);
    }

    [Fact]
    public async Task Who_may_read_a_part_of_the_keys_gets_previews_of_those()
    {
        Gate.Seed(Bytes("app1/a"), Bytes("12345"));
        Gate.Seed(Bytes("app2/a"), Bytes("12345"));
        Users.SetRole("ada", "reader", "app1/");

        Assert.Equal(["5 12 utf8"], (await ItemsAsync("/v1/kv?preview=2", FakeUsers.As("ada"))).Select(Describe));
    }

    [Theory]
    [InlineData("preview=0")]
    [InlineData("preview=4097")]
    [InlineData("preview=-1")]
    [InlineData("preview=")]
    [InlineData("preview=3&keys_only=true")]
    public async Task A_malformed_preview_is_400(string query)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv?" + query);

        Assert.Equal(400, answer.Status);
        Assert.Contains("'preview'", answer.Text);
        Assert.Empty(Gate.Seen);
    }

    private static string Describe(JsonElement item) =>
        $"{item.GetProperty("size").GetInt64()} {item.GetProperty("value").GetString()} {item.GetProperty("encoding").GetString()}";

    private async Task<JsonElement[]> ItemsAsync(string target, params string[] headers)
    {
        Answer answer = await Host.SendAsync("GET", target, headers);
        Assert.Equal(200, answer.Status);
        return [.. JsonElement.Parse(answer.Text).GetProperty("items").EnumerateArray()];
    }
}
