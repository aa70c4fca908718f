using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Listing;

public sealed class ListingTests : HostedTest
{
    [Fact]
    public async Task An_empty_store_lists_nothing()
    {
        Answer answer = await Host.SendAsync("GET", "/v1/kv");

        Assert.Equal((200, """{"items":[],"next":null}"""), (answer.Status, answer.Text));
        Assert.Equal("application/json", answer.ContentType);
    }

    [Fact]
    public async Task Pairs_come_in_the_order_of_unsigned_bytes_in_the_shape_of_single_ones()
    {
        Gate.PartitionCount = 1;
        Gate.Seed([0xFF], Bytes("last"));
        Gate.Seed(Bytes("b"), [0xFF], timeToLiveMs: 9);
        Gate.Seed([0x00], Bytes("first"));

        Assert.Equal(
            """{"items":[{"key":"\u0000","value":"first","encoding":"utf8","revision":3,"ttl":null},{"key":"b","value":"/w==","encoding":"base64","revision":2,"ttl":9},{"key":"/w==","key_encoding":"base64","value":"last","encoding":"utf8","revision":1,"ttl":null}],"next":null}""",
            (await Host.SendAsync("GET", "/v1/kv")).Text);
    }

    [Theory]
    [InlineData("true")]
    [InlineData("True")]
    public async Task A_listing_of_keys_has_no_values(string keysOnly)
    {
        Gate.Seed(Bytes("a"), Bytes("1"));

        Assert.Equal(
            """{"items":[{"key":"a","revision":1,"ttl":null}],"next":null}""",
            (await Host.SendAsync("GET", "/v1/kv?keys_only=" + keysOnly)).Text);
        Assert.All(Gate.Seen, request => Assert.Equal(RequestFlags.KeysOnly, request.Flags));
    }

    [Fact]
    public async Task Lines_hold_a_pair_each()
    {
        Gate.Seed(Bytes("b"), Bytes("2\n"));
        Gate.Seed(Bytes("a"), Bytes("1"));
        Answer answer = await Host.SendAsync("GET", "/v1/kv", "Accept: application/x-ndjson");

        Assert.Equal("application/x-ndjson", answer.ContentType);
        string[] lines = answer.Text.Split('\n');
        Assert.Equal(3, lines.Length);
        Assert.StartsWith("""{"key":"a","value":"1","encoding":"utf8",""", lines[0]);
        Assert.StartsWith("""{"key":"b","value":"2\n","encoding":"utf8",""", lines[1]);
        Assert.Empty(lines[2]);
    }

    [Theory]
    [InlineData("prefix=b", "b,ba,bb")]
    [InlineData("prefix=b&start=ba", "ba,bb")]
    [InlineData("prefix=b&start=a", "b,ba,bb")]
    [InlineData("prefix=b&after=b", "ba,bb")]
    [InlineData("prefix=b&end=bb", "b,ba")]
    [InlineData("prefix=b&end=z", "b,ba,bb")]
    [InlineData("start=ba", "ba,bb,c")]
    [InlineData("after=ba", "bb,c")]
    [InlineData("start=ba&after=ba", "bb,c")]
    [InlineData("start=bb&after=a", "bb,c")]
    [InlineData("end=ba", "a,b")]
    [InlineData("end=", "a,b,ba,bb,c")]
    [InlineData("start=c&end=b", "")]
    [InlineData("prefix=b&start=c", "")]
    [InlineData("prefix=x", "")]
    [InlineData("limit=2", "a,b")]
    [InlineData("limit=5", "a,b,ba,bb,c")]
    public async Task A_range_is_what_all_its_parameters_allow(string query, string keys)
    {
        foreach (string key in (string[])["a", "b", "ba", "bb", "c"])
        {
            Gate.Seed(Bytes(key), Bytes("v"));
        }

        Answer answer = await Host.SendAsync("GET", "/v1/kv?" + query);

        Assert.Equal(200, answer.Status);
        Assert.Equal(keys, string.Join(',', Items(answer.Text).Select(item => item.GetProperty("key").GetString())));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    [Trait("Tier", "Extended")]
    public async Task A_large_listing_has_every_pair_once_in_order_over_all_partitions(int pageItems)
    {
        byte[][] keys = Seed(3000, pageItems);
        Answer answer = await Host.SendAsync("GET", "/v1/kv");

        Assert.Equal(keys, Items(answer.Text).Select(Key));
        Assert.All(Gate.KeyCounts, count => Assert.True(count > 1));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(499)]
    [InlineData(500)]
    [Trait("Tier", "Extended")]
    public async Task Paging_by_next_gives_every_pair_once_in_order(int limit)
    {
        byte[][] keys = Seed(500, pageItems: 3);
        var seen = new List<byte[]>();
        string after = "";
        int pages = 0;
        do
        {
            Answer answer = await Host.SendAsync("GET", $"/v1/kv?keys_only=true&limit={limit}{after}");
            seen.AddRange(Items(answer.Text).Select(Key));
            after = After(answer.Text);
            pages++;
        }
        while (after.Length > 0);

        Assert.Equal(keys, seen);
        Assert.Equal((keys.Length + limit - 1) / limit, pages);
    }

    [Theory]
    [InlineData("")]
    [InlineData("&key_encoding=base64")]
    public async Task Next_is_the_value_for_after_whatever_the_keys_are(string encoding)
    {
        // Each as the next one's base64 as well, which is a key of its own.
        byte[][] binary = [[0x00, 0xFF], [0x00, 0xFF, 0x01], [0xFF], new byte[Limits.MaxKeyBytes], [.. Enumerable.Repeat((byte)0xFE, Limits.MaxKeyBytes)]];
        byte[][] text = [.. binary[..3].Select(key => Bytes(Convert.ToBase64String(key))), Bytes("5"), Bytes("a+b &c%"), Bytes("ключ"), [0]];
        byte[][] keys = [.. binary.Concat(text).Order(Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b)))];
        Array.ForEach(keys, key => Gate.Seed(key, []));

        var seen = new List<byte[]>();
        string? next = null;
        do
        {
            string after = next is null ? "" : $"&after={Uri.EscapeDataString(next)}";
            JsonElement page = JsonElement.Parse((await Host.SendAsync("GET", $"/v1/kv?limit=1{encoding}{after}")).Text);
            seen.AddRange(page.GetProperty("items").EnumerateArray().Select(Key));
            next = page.GetProperty("next").GetString();
        }
        while (next is not null);

        Assert.Equal(keys, seen);
    }

    [Fact]
    public async Task A_next_that_stands_for_bytes_is_longer_than_any_that_is_text_and_needs_no_escapes()
    {
        Gate.Seed([0xFE], []);
        Gate.Seed([0xFF], []);
        string next = JsonElement.Parse((await Host.SendAsync("GET", "/v1/kv?limit=1")).Text).GetProperty("next").GetString()!;

        Assert.Equal("_g".PadRight(Limits.MaxShortKeyBytes + 1, '.'), next);
        Assert.EndsWith("\"next\":null}", (await Host.SendAsync("GET", "/v1/kv?limit=1&after=%FE")).Text);
    }

    [Fact]
    public async Task A_bound_longer_than_any_key_is_400() =>
        Assert.Contains("key-too-large", (await Host.SendAsync("GET", "/v1/kv?after=" + new string('k', Limits.MaxKeyBytes + 2))).Text);

    [Theory]
    [InlineData("prefix=/w==", "/w==,/wA=")]
    [InlineData("start=/wA=", "/wA=")]
    [InlineData("after=/w==", "/wA=")]
    [InlineData("end=/wA=", "a,/w==")]
    public async Task Bounds_may_come_in_base64_as_items_give_keys(string query, string keys)
    {
        Gate.Seed(Bytes("a"), []);
        Gate.Seed([0xFF], []);
        Gate.Seed([0xFF, 0x00], []);
        Answer answer = await Host.SendAsync("GET", $"/v1/kv?key_encoding=base64&{query}");

        Assert.Equal(keys, string.Join(',', Items(answer.Text).Select(item => item.GetProperty("key").GetString())));
    }

    [Fact]
    public async Task Values_far_larger_than_a_page_are_listed()
    {
        byte[] value = new byte[400_000];
        new Random(3).NextBytes(value);
        foreach (string key in (string[])["a", "b", "c", "d"])
        {
            Gate.Seed(Bytes(key), value);
        }

        JsonElement[] items = [.. Items((await Host.SendAsync("GET", "/v1/kv")).Text)];
        Assert.Equal(4, items.Length);
        Assert.All(items, item => Assert.Equal(value, item.GetProperty("value").GetBytesFromBase64()));
    }

    [Fact]
    public async Task A_listing_asks_for_no_more_than_its_limit_and_passes_its_options_on()
    {
        await Host.SendAsync("GET", "/v1/kv?limit=3&consistency=stale&max_staleness=2s", "Holdfast-Timeout: 7s");

        Assert.Equal(16, Gate.Seen.Count);
        Assert.All(Gate.Seen, request => Assert.Equal(
            (Operation.List, 2000u, 7000u, 3L),
            (request.Operation, request.MaxStalenessMs, request.TimeoutMs, request.Argument)));
    }

    [Theory]
    [InlineData("limit=0")]
    [InlineData("limit=-1")]
    [InlineData("limit=x")]
    [InlineData("limit=9223372036854775808")]
    [InlineData("keys_only=yes")]
    [InlineData("consistency=x")]
    [InlineData("prefx=a")]
    [InlineData("prefix=%4")]
    public async Task A_malformed_listing_is_400(string query)
    {
        Assert.Equal(400, (await Host.SendAsync("GET", "/v1/kv?" + query)).Status);
        Assert.Empty(Gate.Seen);
    }

    [Fact]
    public async Task A_head_of_a_listing_streams_nothing()
    {
        Seed(100, pageItems: 1);
        Answer answer = await Host.SendAsync("HEAD", "/v1/kv");

        Assert.Equal((200, "application/json"), (answer.Status, answer.ContentType));
        Assert.Equal(16, Gate.Seen.Count);
    }

    private static IEnumerable<JsonElement> Items(string json) =>
        JsonElement.Parse(json).GetProperty("items").EnumerateArray();

    private static byte[] Key(JsonElement item) => item.TryGetProperty("key_encoding", out _)
        ? item.GetProperty("key").GetBytesFromBase64()
        : Encoding.UTF8.GetBytes(item.GetProperty("key").GetString()!);

    private static string After(string json) =>
        JsonElement.Parse(json).GetProperty("next").GetString() is { } next ? $"&after={Uri.EscapeDataString(next)}" : "";

    /// <summary>Random keys of one to four bytes, of which many are no text and many begin alike.</summary>
    private byte[][] Seed(int count, int pageItems)
    {
        var random = new Random(count);
        var keys = new SortedSet<byte[]>(Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b)));
        while (keys.Count < count)
        {
            byte[] key = new byte[random.Next(1, 5)];
            random.NextBytes(key);
            keys.Add(key);
        }

        foreach (byte[] key in keys)
        {
            Gate.Seed(key, key);
        }

        Gate.PageKeys = pageItems;

        return [.. keys];
    }
}
