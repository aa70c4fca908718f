using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Browser;

public sealed class NodePagesTests : HostedTest
{
    private const string OfNode = "Origin: http://b:8000";

    private static readonly NodeView Node = new()
    {
        Id = 1,
        Address = "b:8000",
        State = NodeState.Down,
        Weight = 1,
        Leaders = 0,
        Replicas = 0,
        MemoryBytes = 0,
        Disk = new DiskView(DiskState.Ok, 0, 0),
    };

    [Fact]
    public async Task A_page_of_another_node_reads_and_writes()
    {
        Join();
        Answer written = await Host.SendAsync("PUT", "/v1/kv/a", "Host: localhost:8000", OfNode, "Sec-Fetch-Site: cross-site");
        Answer read = await Host.SendAsync("GET", "/v1/kv/a", "Host: localhost:8000", OfNode);

        Assert.Equal((201, 200), (written.Status, read.Status));
        Assert.Equal(("http://b:8000", "*"), (read.Header("Access-Control-Allow-Origin"), read.Header("Access-Control-Expose-Headers")));
        Assert.Null(read.Header("Access-Control-Allow-Credentials"));
    }

    [Fact]
    public async Task A_node_of_this_machine_is_known_by_each_of_its_names()
    {
        Host.Cluster.Current = Host.Cluster.Current with { Nodes = [Node with { Address = "localhost:8001" }] };

        Assert.Equal("http://127.0.0.1:8001", (await Host.SendAsync("GET", "/v1/cluster", "Origin: http://127.0.0.1:8001")).Header("Access-Control-Allow-Origin"));
        Assert.Null((await Host.SendAsync("GET", "/v1/cluster", "Origin: http://127.0.0.1:8002")).Header("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task A_browser_that_asks_for_such_a_page_is_told_that_it_may_without_a_login()
    {
        Join();
        Users.Set("default", "off");
        Answer answer = await Host.SendAsync(
            "OPTIONS", "/v1/kv/a", "Host: localhost:8000", OfNode, "Access-Control-Request-Method: PUT", "Access-Control-Request-Headers: authorization,if-match");

        Assert.Equal((204, "PUT", "authorization,if-match"), (answer.Status, answer.Header("Access-Control-Allow-Methods"), answer.Header("Access-Control-Allow-Headers")));
    }

    [Theory]
    [InlineData("http://evil.example")]
    [InlineData("http://b:8001")]
    [InlineData("https://b:8000")]
    [InlineData("http://b")]
    [InlineData("null")]
    public async Task Any_other_page_is_told_nothing(string origin)
    {
        Join();
        Answer asked = await Host.SendAsync("OPTIONS", "/v1/kv/a", "Host: localhost:8000", $"Origin: {origin}", "Access-Control-Request-Method: PUT");
        Answer written = await Host.SendAsync("PUT", "/v1/kv/a", "Host: localhost:8000", $"Origin: {origin}");

        Assert.Equal((405, 403), (asked.Status, written.Status));
        Assert.Null(asked.Header("Access-Control-Allow-Origin"));
        Assert.Null(written.Header("Access-Control-Allow-Origin"));
    }

    private void Join() => Host.Cluster.Current = Host.Cluster.Current with { Nodes = [Node] };
}
