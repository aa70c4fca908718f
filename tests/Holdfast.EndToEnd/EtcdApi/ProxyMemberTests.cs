using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(SteadyCluster.Name)]
public sealed class ProxyMemberTests(SteadyCluster cluster)
{
    [Fact]
    public async Task A_proxy_lists_itself_as_the_only_member()
    {
        using var http = new HttpClient();
        JsonNode list = await new GatewayClient(http, cluster.ProxyPort).CallAsync("cluster/member/list", "{}");

        JsonNode member = Assert.Single(list["members"]!.AsArray())!;
        Assert.Equal($"http://127.0.0.1:{cluster.ProxyPort}", (string?)member["clientURLs"]![0]);
        Assert.Equal((string?)list["header"]!["member_id"], (string?)member["ID"]);
    }
}
