using System.Net.Http.Json;
using System.Text.Json.Nodes;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class MonitoringTests(EtcdNode node)
{
    private const string Health = "grpc.health.v1.Health";
    private const string Healthy = "{\"health\":\"true\",\"reason\":\"\"}\n";

    private GatewayClient Events => node.Gateway with { Port = node.EventsPort };

    [Theory]
    [InlineData("/livez", "ok\n")]
    [InlineData("/livez?verbose", "[+]serializable_read ok\nok\n")]
    [InlineData("/readyz/linearizable_read?verbose", "[+]linearizable_read ok\nok\n")]
    [InlineData(
        "/readyz?verbose&exclude=non_learner&exclude=x&exclude=serializable_read", "[+]data_corruption ok\n[+]linearizable_read ok\nok\n")]
    [InlineData("/health?serializable=true", Healthy)]
    [InlineData("/version", "{\"etcdserver\":\"3.6.0\",\"etcdcluster\":\"3.6.0\"}\n")]
    public async Task Probes_reply_as_in_etcd_under_any_host_name(string path, string expected) =>
        Assert.Equal((200, expected), await node.Gateway.GetAsync(path, host: "etcd.example"));

    [Fact]
    public async Task Other_paths_still_check_the_host_name()
    {
        Assert.Equal(403, (await node.Gateway.GetAsync("/metrics", host: "etcd.example")).Status);
        Assert.Equal(403, (await node.Gateway.GetAsync("/readyz/unknown", host: "etcd.example")).Status);
        Assert.Equal(404, (await node.Gateway.GetAsync("/readyz/unknown")).Status);
    }

    [Fact]
    public async Task A_path_of_a_key_never_reaches_a_probe()
    {
        using var http = new HttpClient();
        var asWritten = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var key = new Uri($"http://127.0.0.1:{node.Port}/v1/kv/../../livez", asWritten);
        using HttpResponseMessage response = await http.GetAsync(key);
        Assert.Equal(400, (int)response.StatusCode);
    }

    [Fact]
    public async Task The_gRPC_health_service_knows_only_the_empty_service_name()
    {
        const int Serving = 1, ServiceUnknown = 3;
        using GrpcCall check = node.Call($"{Health}/Check", Proto.Of()), unknown = node.Call($"{Health}/Check", Proto.Of((1, "x")));
        using GrpcCall watch = node.Call($"{Health}/Watch", Proto.Of()), unknownWatch = node.Call($"{Health}/Watch", Proto.Of((1, "x")));

        Assert.Equal((5, "unknown service"), await unknown.ReadStatusAsync());
        Assert.Equal(Serving, (await check.ReadAsync()).Number(1));
        Assert.Equal(Serving, (await watch.ReadAsync()).Number(1));
        Assert.Equal(ServiceUnknown, (await unknownWatch.ReadAsync()).Number(1));
    }

    [Fact]
    public async Task An_activated_alarm_stops_the_puts_of_its_keyspace_until_an_administrator_disarms_it()
    {
        const string Alarms = """[{"memberID":"1","alarm":"NOSPACE"}]""";
        static object Request(string action, int memberID = 1) => new { action, memberID, alarm = "NOSPACE" };
        async Task<string?> AlarmAsync(string action) =>
            (await node.Gateway.CallAsync("maintenance/alarm", Request(action)))["alarms"]?.ToJsonString();
        GatewayClient tenant = await node.AddUserAsync("alarmed");
        Assert.Equal(403, (await tenant.FailAsync("maintenance/alarm", Request("ACTIVATE"))).Status);
        Assert.Equal(404, (await node.Gateway.FailAsync("maintenance/alarm", Request("ACTIVATE", memberID: 9))).Status);

        Assert.Equal((Alarms, Alarms), (await AlarmAsync("ACTIVATE"), await AlarmAsync("GET")));
        try
        {
            GatewayError refusal = await node.Gateway.FailAsync("kv/put", new { key = Utf8("alarmed/a") });
            Assert.Equal(new GatewayError(429, 8, "etcdserver: mvcc: database space exceeded"), refusal);
            Assert.Equal((503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n"), await node.Gateway.GetAsync("/health"));
            Assert.Equal((200, Healthy), await node.Gateway.GetAsync("/health?exclude=NOSPACE"));
            Assert.Equal((200, Healthy), await Events.GetAsync("/health"));
            Assert.Equal(403, (await tenant.FailAsync("maintenance/alarm", Request("DEACTIVATE"))).Status);
            await node.Cluster.UntilAsync("the status shows the alarm", async () =>
                (await node.Gateway.GetAsync("/v1/cluster")).Text.Contains("etcd-alarm-active", StringComparison.Ordinal));
        }
        finally
        {
            Assert.Equal(Alarms, await AlarmAsync("DEACTIVATE"));
        }

        Assert.Null(await AlarmAsync("GET"));
        await tenant.PutAsync("alarmed/a");
    }

    [Fact]
    public async Task The_hash_covers_every_page_of_the_keys_at_its_revision()
    {
        async Task<uint> HashAsync(string revision) =>
            (uint)(await node.Gateway.CallAsync("maintenance/hashkv", new { revision }))["hash"]!;
        await node.Gateway.PutAsync("hashed/a", new string('x', 300_000));
        string first = (string)(await node.Gateway.PutAsync("hashed/b", "1"))["header"]!["revision"]!;
        uint before = await HashAsync("0");

        await node.Gateway.PutAsync("hashed/b", "2");

        Assert.Equal(before, await HashAsync(first));
        Assert.NotEqual(before, await HashAsync("0"));
        Assert.Equal(await HashAsync("0"), (uint)(await node.Gateway.CallAsync("maintenance/hash", "{}"))["hash"]!);
        Assert.EndsWith("future revision", (await node.Gateway.FailAsync("maintenance/hashkv", new { revision = 1L << 50 })).Message);
    }

    [Fact]
    public async Task A_user_of_a_prefix_can_neither_hash_all_keys_nor_move_the_leader()
    {
        GatewayClient tenant = await node.AddUserAsync("limited");
        Assert.Equal(403, (await tenant.FailAsync("maintenance/hashkv", "{}")).Status);
        Assert.Equal(403, (await tenant.FailAsync("maintenance/transfer-leadership", new { targetID = 1 })).Status);
        await node.Gateway.CallAsync("maintenance/transfer-leadership", new { targetID = 1 });
    }

    [Fact]
    public async Task The_metrics_with_the_names_of_etcd_describe_the_keyspace_of_the_port()
    {
        const string Labels = """grpc_method="Compact",grpc_service="etcdserverpb.KV",grpc_type="unary"}""";
        using var http = new HttpClient();
        using var call = new GrpcCall(http, node.EventsPort, "KV/Compact", [Proto.Of((1, 1L << 50))]);
        await call.ReadStatusAsync();
        await Events.FailAsync("kv/compaction", new { revision = 1L << 50 });

        string[] lines = (await Events.GetAsync("/metrics")).Text.Split('\n');

        Assert.Contains("etcd_server_has_leader 1", lines);
        Assert.Contains($"grpc_server_started_total{{{Labels} 2", lines);
        Assert.Contains($"grpc_server_handled_total{{grpc_code=\"OutOfRange\",{Labels} 2", lines);
        Assert.Contains($"grpc_server_handling_seconds_count{{{Labels} 2", lines);
        Assert.Matches(@"\netcd_disk_wal_fsync_duration_seconds_count [1-9]", string.Join('\n', lines));
        Assert.DoesNotContain($"\"OutOfRange\",{Labels}", (await node.Gateway.GetAsync("/metrics")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_routes_of_the_console_only_read_and_check_the_rights_in_the_named_keyspace()
    {
        GatewayClient tenant = await node.AddUserAsync("browsed");
        await tenant.PutAsync("browsed/a");
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", tenant.Token) } };
        Task<HttpResponseMessage> PostAsync(string path, string key) =>
            http.PostAsJsonAsync($"http://127.0.0.1:{node.EventsPort}/v1/etcd/{path}", new { key = Utf8(key) });

        using HttpResponseMessage own = await PostAsync("default/v3/kv/range", "browsed/a");
        Assert.Equal("1", (string?)JsonNode.Parse(await own.Content.ReadAsStringAsync())!["count"]);
        Assert.Equal(403, (int)(await PostAsync("default/v3/kv/range", "ready")).StatusCode);
        Assert.Equal(403, (int)(await PostAsync("other/v3/kv/range", "browsed/a")).StatusCode);
        Assert.Equal(404, (int)(await PostAsync("default/v3/kv/put", "browsed/a")).StatusCode);
    }
}
