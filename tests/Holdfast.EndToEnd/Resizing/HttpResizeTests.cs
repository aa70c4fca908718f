using System.Net;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Resizing;

[Trait("Tier", "Extended")]
public sealed class HttpResizeTests(ITestOutputHelper output)
{
    private const int Tags = 200;
    private const int KeysPerTag = 10;

    [Fact]
    public async Task Listings_counts_deletions_and_retries_are_exact_during_a_split_and_a_merge()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, 3, "--partitions=1");
        await cluster.FillAsync(0, "stay/", Tags, KeysPerTag);
        string[] keys = await ListAsync(cluster.Clients[0], "");
        Assert.Equal(Tags * KeysPerTag, keys.Length);
        string[] counters = [.. Enumerable.Range(0, 20).Select(static number => $"counter-{number}")];
        await IncrementOnceAsync(cluster, 0, counters);

        foreach (int partitions in (int[])[3, 1])
        {
            Task resize = cluster.ResizeAsync(partitions);
            for (int round = 0; !resize.IsCompleted || round < cluster.Count; round++)
            {
                NodeClient client = cluster.Clients[round % cluster.Count];
                Assert.Equal(keys, await ListAsync(client, round % 4 == 0 ? "&snapshot=true" : ""));
                Assert.Equal(keys.Length, await CountAsync(client, "stay/"));
                await IncrementOnceAsync(cluster, round % cluster.Count, counters);

                await cluster.FillAsync(round % cluster.Count, "gone/", commands: 20, keysEach: 100);
                using HttpResponseMessage deletion = await client.SendAsync(HttpMethod.Delete, "/v1/kv?prefix=gone/", "30s");
                Assert.Equal("""{"deleted":2000}""", await deletion.Content.ReadAsStringAsync());
                Assert.Equal(0, await CountAsync(client, "gone/"));
            }

            await resize;
            JsonElement memory = await cluster.Clients[0].JsonAsync("/v1/memory");
            Assert.Equal(keys.Length + counters.Length, memory.GetProperty("total_keys").GetInt32());
        }
    }

    private static async Task<string[]> ListAsync(NodeClient client, string options)
    {
        JsonElement listing = await client.JsonAsync($"/v1/kv?prefix=stay/{options}");
        return [.. listing.GetProperty("items").EnumerateArray().Select(static item => item.GetProperty("key").GetString()!)];
    }

    private static async Task<int> CountAsync(NodeClient client, string prefix) =>
        (await client.JsonAsync($"/v1/kv?count=1000000&prefix={prefix}")).GetProperty("keys").GetInt32();

    private static async Task IncrementOnceAsync(Cluster cluster, int node, string[] counters)
    {
        using var http = new HttpClient { BaseAddress = new Uri($"http://{cluster.AddressOf(node)}") };
        foreach (string counter in counters)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/kv/{counter}?op=increment&by=1");
            request.Headers.Add("Idempotency-Key", counter);
            request.Headers.Add("Holdfast-Timeout", "30s");
            using HttpResponseMessage reply = await http.SendAsync(request);
            Assert.Equal(HttpStatusCode.OK, reply.StatusCode);
            Assert.Equal("1", await cluster.Clients[node].GetAsync(counter));
        }
    }
}
