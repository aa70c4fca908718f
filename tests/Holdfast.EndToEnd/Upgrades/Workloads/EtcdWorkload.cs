using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>
/// Two clients of the etcd API compete with transactions. Each one puts a shared key and a leased key that is named after its ID.
/// A watcher follows the leased keys, and resumes from its last revision on each node.
/// </summary>
internal sealed class EtcdWorkload : Workload
{
    private const string Lease = "7";
    private const string Prefix = "writes/";

    private static readonly byte[] PrefixEnd = Utf8("writes0");
    private static readonly byte[] Shared = Utf8("shared");
    private static readonly HttpClient Http = new();

    private readonly ConcurrentDictionary<string, long> _acknowledgedAt = new(StringComparer.Ordinal);
    private readonly List<(string Id, long Revision)> _watched = [];

    public EtcdWorkload(Cluster cluster)
        : base(cluster, "etcd")
    {
        AddClient("first writer", WriteAsync);
        AddClient("second writer", WriteAsync);
        AddClient("watcher", client => WatchAsync(client.Port));
    }

    private GatewayClient Gateway => new(Http, Cluster.PortOf(0));

    public override Task PrepareAsync() => Gateway.CallAsync("lease/grant", new { ID = Lease, TTL = 3_600 });

    public override async Task CheckAsync()
    {
        JsonArray keys = (await Gateway.CallAsync("kv/range", new { key = Utf8(Prefix), range_end = PrefixEnd }))["kvs"]!.AsArray();
        Writes.Check([.. keys.SelectMany(key => Enumerable.Repeat(IdOf(key!), (int)NumberOf(key!["version"])))]);
        (string Id, long Revision)[] stored = [.. keys.Select(key => Describe(key!)).OrderBy(write => write.Revision)];
        Assert.Empty(_acknowledgedAt.Select(write => (write.Key, write.Value)).Except(stored));

        JsonNode shared = (await Gateway.CallAsync("kv/range", new { key = Shared }))["kvs"]![0]!;
        Assert.Equal((stored.Length, stored[^1].Id), ((int)NumberOf(shared["version"]), Decode(shared["value"])));
        JsonNode lease = await Gateway.CallAsync("lease/timetolive", new { ID = Lease, keys = true });
        Assert.Equal(stored.Length, lease["keys"]!.AsArray().Count);

        await Cluster.UntilAsync("the etcd watcher has seen the last write", async () =>
        {
            await WatchAsync(Cluster.PortOf(0));
            return _watched[^1].Revision >= stored[^1].Revision;
        });
        Assert.Equal(stored, _watched);
    }

    private static long NumberOf(JsonNode? text) => long.Parse((string)text!, CultureInfo.InvariantCulture);

    private static string IdOf(JsonNode key) => Decode(key["key"])[Prefix.Length..];

    private static (string Id, long Revision) Describe(JsonNode key) => (IdOf(key), NumberOf(key["mod_revision"]));

    private async Task<bool> WriteAsync(RoamingClient client)
    {
        string id = Writes.NextId();
        object[] success =
        [
            new { request_put = new { key = Utf8(Prefix + id), lease = Lease } },
            new { request_put = new { key = Shared, value = Utf8(id) } },
        ];
        try
        {
            using HttpResponseMessage response = await Http.PostAsJsonAsync($"http://127.0.0.1:{client.Port}/v3/kv/txn", new { success });
            string body = await response.Content.ReadAsStringAsync();
            if (response.IsSuccessStatusCode)
            {
                _acknowledgedAt[id] = NumberOf(JsonNode.Parse(body)!["header"]!["revision"]);
                return Writes.Record(id, WriteOutcome.Acknowledged);
            }

            // etcd's errors don't say whether a write took effect.
            Assert.True(IsCausedByRestart(response.StatusCode), body);
            return Writes.Record(id, WriteOutcome.Unknown);
        }
        catch (HttpRequestException failure)
        {
            bool wasSent = failure.HttpRequestError != HttpRequestError.ConnectionError;
            return Writes.Record(id, wasSent ? WriteOutcome.Unknown : WriteOutcome.NotApplied);
        }
    }

    /// <summary>Opens a watch after the last event, and reads one response with events. Returns false if none came.</summary>
    private async Task<bool> WatchAsync(int port)
    {
        long next = _watched.Count == 0 ? 1 : _watched[^1].Revision + 1;
        object request = new { create_request = new { key = Utf8(Prefix), range_end = PrefixEnd, start_revision = next } };
        try
        {
            using GatewayResponses watch = await new GatewayClient(Http, port).OpenAsync("watch", request);
            if (IsCausedByRestart(watch.Status))
            {
                return false;
            }

            // No event comes once the writers have stopped.
            while ((await watch.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(1)))?["result"] is { } result)
            {
                if (result["events"] is JsonArray events)
                {
                    _watched.AddRange(events.Select(change => Describe(change!["kv"]!)));
                    return true;
                }
            }
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or TimeoutException)
        {
            // The next node resumes the watch.
        }

        return false;
    }
}
