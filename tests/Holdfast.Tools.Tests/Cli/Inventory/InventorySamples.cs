using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Cli.Http;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Tests.Inventory;

/// <summary>How a test gives a cluster an item, sees that a copy has it, and takes it away.</summary>
/// <param name="Add">Adds it.</param>
/// <param name="IsIn">Checks it as a client would.</param>
/// <param name="Remove">Removes it from the second node, which is a copy of the first.</param>
/// <param name="Difference">What <c>compare --json</c> then prints.</param>
internal sealed record InventorySample(
    Func<SampleNode, Task> Add, Func<SampleNode, Task<bool>> IsIn, Func<SampleNode, SampleNode, Task> Remove, string Difference);

/// <summary>A sample of each item of the inventory.</summary>
internal static class InventorySamples
{
    private const int EtcdKeys = 3;
    private const int Locks = 20;

    private static readonly HttpClient Http = new();

    public static Dictionary<InventoryItem, InventorySample> All { get; } = new()
    {
        [InventoryItem.Keys] = new(
            static node => node.CallAsync("EVAL", "redis.call('SELECT', 3) return redis.call('SET', 'far', 'v')", 0),
            static async node => (await node.CallAsync("EVAL", "redis.call('SELECT', 3) return redis.call('GET', 'far')", 0)).Text == "v",
            static (_, copy) => copy.CallAsync("EVAL", "redis.call('SELECT', 3) return redis.call('DEL', 'far')", 0),
            """ "key":"far","kind":"missing-here" """),
        [InventoryItem.Deadlines] = new(
            static node => node.CallAsync("SET", "brief", "v", "EX", 9_000),
            static async node => (await node.CallAsync("TTL", "brief")).Number is > 8_000 and < 9_100,
            static (_, copy) => copy.CallAsync("PERSIST", "brief"),
            """ "key":"brief","kind":"deadline" """),
        [InventoryItem.Revision] = new(
            static async node =>
            {
                for (int i = 0; i < Locks; i++)
                {
                    await LockAsync(node);
                }
            },
            static async node => await LockAsync(node) > Locks,
            static async (old, copy) =>
            {
                // A revision can't be removed, but the old cluster can overtake its copy.
                await using ClusterInventory source =
                    ClusterHttp.OpenInventory(old.Node.Client, ServedNode.ClientOptionsFor(old.Node.Endpoint));
                await source.RaiseRevisionsAsync(await LockAsync(copy) + 1, default);
            },
            """ "item":"revision" """),
        [InventoryItem.Functions] = new(
            static node => node.CallAsync("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('buy', function() return 7 end)"),
            static async node => (await node.TryAsync("FCALL", "buy", 0)).Text == "7",
            static (_, copy) => copy.CallAsync("FUNCTION", "DELETE", "shop"),
            """ "item":"functions","name":"shop","kind":"missing-here" """),
        [InventoryItem.Indexes] = new(
            static async node =>
            {
                await node.CallAsync("FT.CREATE", "goods", "PREFIX", 1, "good:", "SCHEMA", "color", "TAG");
                await node.CallAsync("FT.ALIASADD", "current", "goods");
            },
            static async node => !(await node.TryAsync("FT.SEARCH", "current", "@color:{red}")).IsError,
            static (_, copy) => copy.CallAsync("FT.ALIASDEL", "current"),
            """ "item":"indexes","name":"goods","kind":"value" """),
        [InventoryItem.Etcd] = new(
            static async node =>
            {
                // The values fill several parts.
                await SendAsync(node, HttpMethod.Post, "v3/lease/grant", """{"ID":7,"TTL":9000}""");
                for (int i = 0; i < EtcdKeys; i++)
                {
                    string value = Convert.ToBase64String(new byte[600_000]);
                    await SendAsync(node, HttpMethod.Post, "v3/kv/put", $$"""{"key":"key{{i}}","value":"{{value}}","lease":7}""");
                }
            },
            static async node => await SendAsync(node, HttpMethod.Post, "v3/kv/range", """{"key":"AA==","range_end":"AA=="}""") is var all
                && all["kvs"]?.AsArray().Count(static key => (string?)key!["lease"] == "7") == EtcdKeys,
            static (_, copy) => SendAsync(copy, HttpMethod.Post, "v3/kv/deleterange", """{"key":"key1"}"""),
            """ "item":"etcd","name":"default","kind":"value" """),
        [InventoryItem.Settings] = new(
            static node => node.CallAsync("CONFIG", "SET", "maxmemory-samples", 9),
            static async node => (await node.CallAsync("CONFIG", "GET", "maxmemory-samples")).Items[1].Text == "9",
            static (_, copy) => copy.Node.Client.SetClusterSettingAsync("maxmemory-samples", "default"),
            """ "item":"settings","name":"maxmemory-samples","kind":"missing-here" """),
        [InventoryItem.Users] = new(
            static node => node.CallAsync("ACL", "SETUSER", "ada", "on", ">the-secret-of-ada-which-is-long-enough", "~a*", "+get"),
            static async node => (await node.CallAsync("ACL", "USERS")).Items.Any(static user => user.Text == "ada"),
            static (_, copy) => copy.CallAsync("ACL", "DELUSER", "ada"),
            """ "item":"users","name":"ada","kind":"missing-here" """),
    };

    private static async Task<long> LockAsync(SampleNode node)
    {
        long token = (long)(await SendAsync(node, HttpMethod.Post, "v1/locks/job", body: null))["token"]!;
        await SendAsync(node, HttpMethod.Delete, $"v1/locks/job?token={token}", body: null);
        return token;
    }

    private static async Task<JsonNode> SendAsync(SampleNode node, HttpMethod method, string path, string? body)
    {
        using var request = new HttpRequestMessage(method, new Uri($"http://{node.Node.Endpoint}/{path}"));
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await Http.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonNode.Parse(text.Length > 0 ? text : "{}")!;
    }
}
