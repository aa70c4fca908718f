using System.Text.Json.Nodes;
using Holdfast.EndToEnd.EtcdApi;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Durability;

/// <summary>
/// Checks the etcd keyspaces of the sample data directories. Each had the same requests twice: under <c>1/</c> before the snapshots
/// (revisions 2 to 8), and under <c>2/</c> after them (revisions 9 to 15).
/// </summary>
internal static class OldKeyspaces
{
    private static readonly byte[] AllKeys = [0];

    public static async Task CheckAsync(int port, string name, int compacted)
    {
        using var http = new HttpClient();
        var client = new GatewayClient(http, port);
        Assert.Equal(
            [$"1/changed={name} 2 4 3 ", "1/leased=held 7 7 1 10", $"2/changed={name} 9 11 3 ", "2/leased=held 14 14 1 20"],
            await ReadAsync(client, revision: 0));
        Assert.Contains("2/gone=soon 12 12 1 ", await ReadAsync(client, revision: 12));
        Assert.Contains(await ReadAsync(client, compacted), static item => item.Contains("/changed=second ", StringComparison.Ordinal));
        GatewayError refused = await client.FailAsync("kv/range", new { key = AllKeys, revision = compacted - 1 });
        Assert.EndsWith("required revision has been compacted", refused.Message, StringComparison.Ordinal);

        await CheckEventsAsync(client, compacted + 1);
        await CheckLeasesAsync(client);
    }

    private static async Task CheckEventsAsync(GatewayClient client, int from)
    {
        string[] round =
            ["PUT changed", "PUT changed", "PUT changed", "PUT gone", "DELETE gone", "PUT leased", "PUT revoked", "DELETE revoked"];
        string[] expected = [.. round, .. round];
        int skipped = from <= 8 ? from - 2 : round.Length + from - 9;
        using GatewayResponses watch =
            await client.OpenAsync("watch", new { create_request = new { key = AllKeys, range_end = AllKeys, start_revision = from } });
        var events = new List<string>();
        while (events.Count < expected.Length - skipped)
        {
            JsonArray received = (await watch.ReadResultAsync())["events"]?.AsArray() ?? [];
            events.AddRange(received.Select(static item => $"{(string?)item!["type"] ?? "PUT"} {Decode(item["kv"]!["key"])[2..]}"));
        }

        Assert.Equal(expected[skipped..], events);
    }

    private static async Task CheckLeasesAsync(GatewayClient client)
    {
        JsonNode leases = await client.CallAsync("lease/leases", "{}");
        Assert.Equal(["10", "20"], leases["leases"]!.AsArray().Select(static lease => (string)lease!["ID"]!));
        JsonNode first = await client.CallAsync("lease/timetolive", new { ID = 10, keys = true });
        Assert.Equal(("9000000000", "1/leased"), ((string?)first["grantedTTL"], Decode(Assert.Single(first["keys"]!.AsArray()))));

        JsonNode revoked = await client.CallAsync("lease/revoke", new { ID = 10 });
        Assert.Equal("16", (string?)revoked["header"]!["revision"]);
        Assert.Equal("1/changed", Assert.Single(await client.ListAsync("1")));
    }

    private static async Task<string[]> ReadAsync(GatewayClient client, int revision)
    {
        JsonNode range = await client.CallAsync("kv/range", new { key = AllKeys, range_end = AllKeys, revision });
        return [.. range["kvs"]!.AsArray().Select(static item =>
            $"{Decode(item!["key"])}={Decode(item["value"])} "
            + $"{item["create_revision"]} {item["mod_revision"]} {item["version"]} {item["lease"]}")];
    }
}
