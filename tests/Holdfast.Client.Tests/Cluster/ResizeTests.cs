using System.Globalization;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Extensions.Tests;
using Holdfast.Primitives;

namespace Holdfast.Client.Tests.Cluster;

/// <summary>The client and the other readers of changes, on a real node whose slots move.</summary>
[Trait("Tier", "Extended")]
public sealed class ResizeTests(OneNode node) : IClassFixture<OneNode>, IDisposable
{
    private const int Keys = 64;

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromMinutes(2));

    private HoldfastClient Client => node.Client;

    private Endpoint Endpoint => node.Options.Endpoints[0];

    public void Dispose() => _timeout.Dispose();

    [Fact]
    public async Task A_deletion_over_HTTP_with_an_idempotency_key_follows_the_moves()
    {
        await ResizeAsync(2, 1);
        using var http = new HttpClient();
        Task resizes = ResizeAsync(4, 1);
        do
        {
            await Task.WhenAll(Enumerable.Range(0, 2_500).Select(key => Client.PutAsync($"gone/{key}", "1")));
            using var request = new HttpRequestMessage(HttpMethod.Delete, $"http://{Endpoint.Host}:{Endpoint.Port}/v1/kv?prefix=gone/");
            request.Headers.Add("Idempotency-Key", Guid.NewGuid().ToString());
            using HttpResponseMessage response = await http.SendAsync(request, _timeout.Token);
            Assert.Equal("""{"deleted":2500}""", await response.Content.ReadAsStringAsync(_timeout.Token));
        }
        while (!resizes.IsCompleted);

        await resizes;
    }

    [Fact]
    public async Task Watches_and_notifications_have_each_change_once_and_in_order()
    {
        await ResizeAsync(2);
        await using IAsyncEnumerator<WatchEvent> live = Watch(from: null).GetAsyncEnumerator();
        Assert.True(await live.MoveNextAsync());
        string token = live.Current.Token!;
        using var http = new HttpClient();
        await using Stream events = await http.GetStreamAsync(WatchUri(token), _timeout.Token);
        using var redis = new TcpClient(Endpoint.Host, Endpoint.Port);
        using var notifications = new StreamReader(redis.GetStream());
        await redis.GetStream().WriteAsync("CONFIG SET notify-keyspace-events KA\r\nPSUBSCRIBE __keyspace@0__:w*\r\n"u8.ToArray());
        await ReadLinesAsync(notifications).FirstAsync(line => line == ":1", _timeout.Token);

        // Each key's values count up, and its events alternate between a put and a deletion.
        int rounds = 0;
        for (Task resizes = ResizeAsync(5, 1, 3); !resizes.IsCompleted || rounds % 2 == 1; rounds++)
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => rounds % 2 == 0
                ? Client.PutAsync($"w{key}", rounds.ToString(CultureInfo.InvariantCulture))
                : (Task)Client.DeleteAsync($"w{key}")));
            await (resizes.IsFaulted ? resizes : Task.CompletedTask);
        }

        string[] values = [.. Enumerable.Range(0, rounds).Select(i => i % 2 == 0 ? i.ToString(CultureInfo.InvariantCulture) : "")];
        await AssertOrderAsync(values, ChangesOf(Continue(live)));
        await AssertOrderAsync(values, ChangesOf(Watch(token)));
        await AssertOrderAsync(values, ChangesOf(events));
        await using Stream resumed = await http.GetStreamAsync(WatchUri(token), _timeout.Token);
        await AssertOrderAsync(values, ChangesOf(resumed));
        await AssertOrderAsync(
            [.. values.Select(value => value.Length > 0 ? "set" : "del")],
            ReadLinesAsync(notifications).Chunk(9).Select(message => (message[6], message[8])));
    }

    [Fact]
    public async Task Listings_counts_and_deletions_neither_miss_nor_repeat_a_key()
    {
        await ResizeAsync(2);
        await Client.ClearAsync(prefix: default(ReadOnlyMemory<byte>));
        string[] keys = [.. Enumerable.Range(0, 5_000).Select(i => $"k{i:D4}")];
        await Task.WhenAll(keys.Select(key => Client.PutAsync(key, "1")));

        // One listing pauses in its first pages until all moves are over. Its client learns of them only then.
        await using var other = new HoldfastClient(node.Options);
        await using IAsyncEnumerator<ListItem> paused = other.ListAsync().GetAsyncEnumerator();
        Assert.True(await paused.MoveNextAsync());
        Task resizes = ResizeAsync(5, 1, 3);
        do
        {
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => Client.PutAsync($"d{key}", "1")));
            Assert.Equal(keys.Length + Keys, await Client.CountAsync());
            Assert.Equal(Keys, await Client.ClearAsync("d"u8.ToArray()));
            Assert.Equal(keys, await KeysOf(Client.ListAsync()));
        }
        while (!resizes.IsCompleted);

        await resizes;
        Assert.Equal(keys[1..], await KeysOf(Continue(paused)));
        Assert.Equal(keys, await KeysOf(other.ListAsync(new ListOptions { Snapshot = true })));
    }

    [Fact]
    public async Task A_snapshot_includes_the_partitions_that_were_added_since_the_client_last_looked()
    {
        await using var other = new HoldfastClient(node.Options);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => Client.PutAsync($"s{key}", "1")));
        await other.CountAsync();

        await ResizeAsync((await Client.GetLayoutAsync(_timeout.Token)).Partitions + 2);

        Assert.Equal(Keys, await other.ListAsync(new ListOptions { Prefix = "s"u8.ToArray(), Snapshot = true }).CountAsync());
    }

    [Fact]
    public async Task A_client_that_sends_no_slot_version_gets_an_error_that_requests_an_upgrade()
    {
        await ResizeAsync(2, 1);
        await using var caller = new Caller(node.Options);

        foreach (Operation operation in (Operation[])[Operation.Changes, Operation.List, Operation.Count, Operation.Clear])
        {
            HoldfastException failure = await Assert.ThrowsAsync<HoldfastException>(
                () => caller.CallAsync(new Call { Operation = operation }, _timeout.Token));

            // A watch of 0.4.0 ends at this code, and retries any that it doesn't know.
            Assert.Equal(FaultCode.Unsupported, failure.Code);
            Assert.Contains("need a client of 0.5.0 or later", failure.Message, StringComparison.Ordinal);
        }
    }

    private static ValueTask<string[]> KeysOf(IAsyncEnumerable<ListItem> items) =>
        items.Select(item => Encoding.UTF8.GetString(item.Key)).ToArrayAsync();

    private static async IAsyncEnumerable<T> Continue<T>(IAsyncEnumerator<T> items)
    {
        while (await items.MoveNextAsync())
        {
            yield return items.Current;
        }
    }

    private static IAsyncEnumerable<(string, string)> ChangesOf(IAsyncEnumerable<WatchEvent> watch) => watch
        .Where(change => change.Kind != WatchEventKind.Progress)
        .Select(change => (Encoding.UTF8.GetString(change.Key.Span), Encoding.UTF8.GetString(change.Value.Span)));

    private static async Task AssertOrderAsync(string[] expected, IAsyncEnumerable<(string Key, string Value)> changes)
    {
        ILookup<string, string> byKey = await changes.Take(Keys * expected.Length).ToLookupAsync(item => item.Key, item => item.Value);
        Assert.All(byKey, values => Assert.Equal(expected, values));
        Assert.Equal(Keys, byKey.Count);
    }

    private IAsyncEnumerable<(string, string)> ChangesOf(Stream events) => Continue(
        SseParser.Create(events).EnumerateAsync(_timeout.Token).GetAsyncEnumerator())
        .Where(item => item.EventType != "progress")
        .Select(item => JsonNode.Parse(item.Data)!)
        .Select(data => ((string?)data["key"] ?? "", (string?)data["value"] ?? ""));

    private async IAsyncEnumerable<string> ReadLinesAsync(StreamReader reader)
    {
        while (await reader.ReadLineAsync(_timeout.Token) is { } line)
        {
            yield return line;
        }
    }

    private Uri WatchUri(string token) => new($"http://{Endpoint}/v1/watch?prefix=w&from={token}");

    private IAsyncEnumerable<WatchEvent> Watch(string? from) =>
        Client.WatchAsync(new WatchOptions { Prefix = "w"u8.ToArray(), From = from }, _timeout.Token);

    private async Task ResizeAsync(params int[] sizes)
    {
        using var polls = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        foreach (int partitions in sizes)
        {
            var even = new SlotLayout(partitions);
            bool isRequested = false;
            while (await Client.GetLayoutAsync(_timeout.Token) is var layout && !layout.Runs.SequenceEqual(even.Runs))
            {
                if (!isRequested)
                {
                    await Client.ChangePlacementAsync(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = partitions });
                    isRequested = true;
                }

                await polls.WaitForNextTickAsync(_timeout.Token);
            }
        }
    }
}
