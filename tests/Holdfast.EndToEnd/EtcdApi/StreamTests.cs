using System.Text.Json.Nodes;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class StreamTests(EtcdNode node)
{
    [Fact]
    public async Task Metrics_count_watchers_and_their_events_until_the_client_leaves()
    {
        await node.UntilMetricAsync("watch_streams", 0);
        double sent = await node.MetricAsync("watch_events_total");
        using (GrpcCall watch = node.Open("Watch/Watch", [WatchOf("metered/a"), WatchOf("metered/b")]))
        {
            Assert.Equal(1, (await watch.ReadAsync()).Number(3));
            Assert.Equal(1, (await watch.ReadAsync()).Number(3));
            await node.Gateway.PutAsync("metered/b", "value");
            Proto changed = await watch.ReadAsync();

            Assert.Equal((1L, "value"), (changed.Number(2), changed[11][2].Text(5)));
            Assert.Equal(1, await node.MetricAsync("watch_streams"));
            Assert.Equal(2, await node.MetricAsync("watchers"));
            Assert.Equal(sent + 1, await node.MetricAsync("watch_events_total"));
        }

        await node.UntilMetricAsync("watch_streams", 0);
        await node.UntilMetricAsync("watchers", 0);
        await node.UntilMetricAsync("watch_backlog_bytes", 0);
    }

    [Fact]
    public async Task A_quiet_gateway_watch_ends_when_its_client_disconnects()
    {
        await node.UntilMetricAsync("watch_streams", 0);
        using (GatewayResponses watch = await node.Gateway.OpenAsync("watch", new { create_request = new { key = Utf8("quiet") } }))
        {
            await watch.ReadResultAsync();
            Assert.Equal(1, await node.MetricAsync("watch_streams"));
        }

        await node.UntilMetricAsync("watch_streams", 0);
    }

    [Fact]
    public async Task More_than_a_hundred_watch_streams_get_their_events()
    {
        GrpcCall[] watches = [.. Enumerable.Range(0, 120).Select(_ => node.Open("Watch/Watch", [WatchOf("crowd")]))];
        try
        {
            await Task.WhenAll(watches.Select(watch => watch.ReadAsync()));
            await node.Gateway.PutAsync("crowd", "value");
            Proto[] changes = await Task.WhenAll(watches.Select(watch => watch.ReadAsync()));
            Assert.All(changes, change => Assert.Equal("value", change[11][2].Text(5)));
        }
        finally
        {
            Array.ForEach(watches, watch => watch.Dispose());
        }
    }

    [Fact]
    public async Task Pipelined_renewals_are_answered_in_order_and_an_unknown_lease_has_no_TTL()
    {
        await node.Gateway.CallAsync("lease/grant", new { ID = 101, TTL = 500 });
        await node.Gateway.CallAsync("lease/grant", new { ID = 102, TTL = 600 });
        (long Id, long Seconds)[] leases = [(101, 500), (102, 600), (103, 0)];
        (long Id, long Seconds)[] renewals = [.. Enumerable.Range(0, 1500).Select(i => leases[i % leases.Length])];

        using GrpcCall call = node.Call("Lease/LeaseKeepAlive", [.. renewals.Select(renewal => Proto.Of((1, renewal.Id)))]);

        Assert.Equal(renewals, (await call.ReadAllAsync()).Select(response => (response.Number(2), response.Number(3))));
    }

    [Fact]
    public async Task A_gateway_keepalive_answers_each_value_of_its_body_and_then_ends()
    {
        string lease = await node.Gateway.GrantAsync();
        using GatewayResponses responses = await node.Gateway.OpenAsync("lease/keepalive", $"{{\"ID\":{lease}}}\n{{\"ID\":\"1\"}}\n");

        JsonNode known = await responses.ReadResultAsync();
        Assert.Equal((lease, "600"), ((string)known["ID"]!, (string)known["TTL"]!));
        Assert.Null((await responses.ReadResultAsync())["TTL"]);
        Assert.Null(await responses.ReadLineAsync());
    }

    private static byte[] WatchOf(string key) => Proto.Of((1, Proto.Of((1, key))));
}
