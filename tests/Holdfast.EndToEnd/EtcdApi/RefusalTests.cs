using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class RefusalTests(EtcdNode node)
{
    private const int MaxRequestBytes = 16 * 1024 * 1024;
    private const string TooLarge = "etcdserver: request is too large";

    [Fact]
    public async Task The_largest_value_is_stored_and_a_larger_request_is_refused()
    {
        const int MaxValueBytes = MaxRequestBytes - 8192;
        using GrpcCall largest = node.Call("KV/Put", Proto.Of((1, "largest"), (2, new byte[MaxValueBytes])));
        await largest.ReadAllAsync();

        using GrpcCall larger = node.Call("KV/Put", Proto.Of((1, "largest"), (2, new byte[MaxRequestBytes])));
        Assert.Equal((3, TooLarge), await larger.ReadStatusAsync());

        using GrpcCall range = node.Call("KV/Range", Proto.Of((1, "largest")));
        Assert.Equal(MaxValueBytes, (await range.ReadAsync())[2].Bytes(5).Length);
    }

    [Fact]
    public async Task The_gateway_limits_streamed_requests_and_those_without_a_login()
    {
        string text = new('a', 70_000);
        Assert.Equal(new GatewayError(400, 3, TooLarge), await node.Gateway.FailAsync("watch", new { padding = text }));
        Assert.Contains("too large", (await node.Gateway.FailAsync("auth/authenticate", new { name = text })).Message);
    }

    [Theory]
    [InlineData("kv/put")]
    [InlineData("watch")]
    [InlineData("lease/keepalive")]
    [InlineData("election/observe")]
    public async Task Malformed_JSON_is_a_bad_request(string route)
    {
        GatewayError error = await node.Gateway.FailAsync(route, """{"key":""");
        Assert.Equal((400, 3), (error.Status, error.Code));
        Assert.StartsWith("etcdserver: the request is not valid JSON", error.Message);
    }

    [Theory]
    [InlineData("KV/Txn")]
    [InlineData("KV/RangeStream")]
    [InlineData("Watch/Watch")]
    public async Task Malformed_protobuf_ends_the_call_with_an_error(string method)
    {
        using GrpcCall call = node.Call(method, [[0x0A, 0x7F]]);
        (int code, string message) = await call.ReadStatusAsync();
        Assert.Equal(13, code);
        Assert.StartsWith("grpc: error unmarshalling request", message);
    }

    [Theory]
    [InlineData("Cluster/MemberRemove", "cluster/member/remove", "'holdfast node'")]
    public async Task An_unimplemented_method_names_the_command_to_use(string method, string route, string command)
    {
        using GrpcCall call = node.Call(method, Proto.Of());
        (int code, string message) = await call.ReadStatusAsync();
        Assert.Contains(command, message);
        Assert.Equal(12, code);
        Assert.Equal(new GatewayError(501, code, message), await node.Gateway.FailAsync(route, "{}"));
    }

    [Fact]
    public async Task Metrics_count_the_calls_and_failures_of_both_transports()
    {
        const string Calls = """calls_total{method="DeleteRange"}""";
        (double calls, double failures) = (await node.MetricAsync(Calls), await node.MetricAsync("failed_" + Calls));

        await node.Gateway.CallAsync("kv/deleterange", new { key = Utf8("absent") });
        await node.Gateway.FailAsync("kv/deleterange", "{}");
        await (node.Gateway with { Token = "wrong" }).FailAsync("kv/deleterange", "{}");
        using GrpcCall call = node.Call("KV/DeleteRange", Proto.Of());
        Assert.Equal((3, "etcdserver: key is not provided"), await call.ReadStatusAsync());

        Assert.Equal((calls + 4, failures + 3), (await node.MetricAsync(Calls), await node.MetricAsync("failed_" + Calls)));
    }
}
