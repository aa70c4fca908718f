using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Calls;

/// <summary>What is asked of a server that is about to stop.</summary>
public sealed class StoppingTests
{
    [Fact]
    public async Task A_call_is_served_and_its_connection_closes()
    {
        await using RestHost host = await RestHost.StartAsync();
        host.BeginStop();
        Answer answer = await host.PutAsync("/v1/kv/a", "1");
        Assert.InRange(answer.Status, 200, 204);
        Assert.Equal("close", answer.Header("Connection"));
    }

    [Fact]
    public async Task The_node_is_live_but_not_ready()
    {
        await using RestHost host = await RestHost.StartAsync();
        host.BeginStop();
        Assert.Equal(200, (await host.SendAsync("GET", "/health/live")).Status);
        Answer answer = await host.SendAsync("GET", "/health/ready?writes=false&partial=true");
        Assert.Equal(503, answer.Status);
        Assert.Contains("\"code\":\"stopping\"", answer.Text, StringComparison.Ordinal);
    }
}
