using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

/// <summary>What keys with lists, sets, sorted sets and hashes look like over HTTP.</summary>
public sealed class TypeTests : HostedTest
{
    [Theory]
    [InlineData("", "key value encoding revision ttl", "key type elements revision ttl")]
    [InlineData("?keys_only=true", "key revision ttl", "key type elements revision ttl")]
    [InlineData("?preview=1", "key size value encoding revision ttl", "key type elements revision ttl")]
    public async Task Listings_tell_the_type_in_the_place_of_a_value(string query, string ofString, string ofList)
    {
        JsonElement[] items = await ItemsAsync(query);
        Assert.Equal([ofString, ofList, ofString], items.Select(static item => string.Join(' ', item.EnumerateObject().Select(static member => member.Name))));
        Assert.Equal(("list", 2), (items[1].GetProperty("type").GetString(), items[1].GetProperty("elements").GetInt32()));
    }

    [Theory]
    [InlineData("?type=string&limit=1", "a")]
    [InlineData("?type=string", "a c")]
    [InlineData("?type=list&keys_only=true&limit=1", "b")]
    [InlineData("?type=hash", "")]
    public async Task Keys_of_one_type_can_be_asked_for(string query, string keys) =>
        Assert.Equal(keys, string.Join(' ', (await ItemsAsync(query)).Select(static item => item.GetProperty("key").GetString())));

    [Fact]
    public async Task A_type_that_there_is_not_is_refused()
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv?type=graph");
        Assert.Equal(400, answer.Status);
        Assert.Contains("string, list, set, zset, hash, stream", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "LRANGE")]
    [InlineData("HEAD", "")]
    public async Task What_works_with_values_alone_says_what_the_key_holds(string method, string why)
    {
        Seed();
        Answer answer = await Host.SendAsync(method, "/v1/kv/b");
        Assert.Equal(409, answer.Status);
        Assert.Contains(why, answer.Text, StringComparison.Ordinal);
    }

    private void Seed()
    {
        Gate.Seed(Bytes("a"), Bytes("1"));
        Gate.SeedList(Bytes("b"), Bytes("x"), Bytes("y"));
        Gate.Seed(Bytes("c"), Bytes("3"));
    }

    private async Task<JsonElement[]> ItemsAsync(string query)
    {
        Seed();
        Answer answer = await Host.SendAsync("GET", "/v1/kv" + query);
        Assert.Equal(200, answer.Status);
        return [.. JsonElement.Parse(answer.Text).GetProperty("items").EnumerateArray()];
    }
}
