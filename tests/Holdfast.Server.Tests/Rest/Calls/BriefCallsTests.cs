using Holdfast.Rest.Calls;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Calls;

public sealed class BriefCallsTests : HostedTest
{
    private const string OnLoop = "submits, goes on, ends on the loop";

    [Theory]
    [InlineData("GET /v1/kv/a", "", "", OnLoop)]
    [InlineData("GET /get?key=a", "Accept: application/json\r\nAccept-Encoding: gzip\r\nUser-Agent: any\r\n", "", OnLoop)]
    [InlineData("GET /v1/kv/missing", "", "", OnLoop)]
    [InlineData("PUT /v1/kv/a?ttl=1h", "Content-Length: 2\r\n", "hi", OnLoop)]
    [InlineData("POST /v1/kv/n?op=increment", "Content-Length: 0\r\n", "", OnLoop)]
    [InlineData("DELETE /v1/kv/a", "", "", OnLoop)]
    [InlineData("GET /v1/kv/a?unknown=1", "", "", "ends on the loop")]
    [InlineData("GET /v1/kv/long", "", "", "submits, ends in the pool")]
    [InlineData("PUT /v1/kv/a", "Transfer-Encoding: chunked\r\n", "2\r\nhi\r\n0\r\n\r\n", "")]
    [InlineData("PUT /v1/kv/a", "Content-Encoding: gzip\r\nContent-Length: 2\r\n", "hi", "")]
    [InlineData("GET /v1/kv", "", "", "")]
    public async Task Only_calls_on_one_key_with_a_short_body_and_reply_stay_on_the_loop(string line, string headers, string body, string steps)
    {
        await Host.PutAsync("/v1/kv/a", "short");
        await Host.PutAsync("/v1/kv/long", new string('x', BriefCalls.MaxBytes));
        using FakeLoop loop = Host.Loop = new FakeLoop();

        Assert.StartsWith("HTTP/1.1 ", await Host.SendRawAsync($"{line} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{headers}\r\n{body}"), StringComparison.Ordinal);
        Assert.Equal(steps, loop.Steps);
    }

    [Fact]
    public async Task A_long_body_is_left_to_the_thread_pool()
    {
        using FakeLoop loop = Host.Loop = new FakeLoop();

        Assert.Equal(201, (await Host.PutAsync("/v1/kv/a", new string('x', BriefCalls.MaxBytes + 1))).Status);
        Assert.Empty(loop.Steps);
    }

    [Fact]
    public async Task Another_call_leaves_the_loop_before_its_handler_runs()
    {
        using var loop = new FakeLoop();
        List<bool> wasOnLoop = [];
        await using RestHost host = await RestHost.StartAsync(new RestOptions
        {
            Clients = () =>
            {
                wasOnLoop.Add(loop.IsCurrent);
                return default;
            },
        });
        host.Loop = loop;

        Assert.Equal(200, (await host.SendAsync("GET", "/metrics")).Status);
        Assert.Equal([false], wasOnLoop.Distinct());
    }
}
