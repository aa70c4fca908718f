using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Net.Kestrel;
using Holdfast.Net.Listening;
using Holdfast.Net.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Holdfast.Net.Tests.Kestrel;

public sealed class HandoffTests
{
    [Fact]
    public async Task Http1_http2_and_resp_are_served_on_one_port()
    {
        using var test = new TestLoop();
        var handoff = new HandoffListenerFactory();
        await using WebApplication app = await StartAsync(handoff);
        using PortListener listener = test.Listen(ServeResp, http: handoff);
        var address = new Uri($"http://127.0.0.1:{listener.EndPoints[0].Port}/");
        using (var http = new HttpClient())
        {
            for (int i = 0; i < 3; i++)
            {
                Assert.Equal("HTTP/1.1 small", await AskAsync(http, address, HttpVersion.Version11, "small"));
                Assert.Equal("HTTP/2 small", await AskAsync(http, address, HttpVersion.Version20, "small"));
            }

            string large = new('x', 300_000);
            Assert.Equal("HTTP/1.1 " + large, await AskAsync(http, address, HttpVersion.Version11, large));
            Assert.Equal("HTTP/2 " + large, await AskAsync(http, address, HttpVersion.Version20, large));
            using Socket resp = TestClient.Connect(listener);
            resp.Send("*1\r\n"u8);
            Assert.Equal("*1\r\n"u8, resp.ReceiveExactly(4));
            Assert.Equal(3, listener.Connections);
        }

        Eventually.True(() => listener.Connections == 0, "connections that Kestrel closed are counted out");
    }

    [Fact]
    public async Task A_request_whose_first_line_comes_in_pieces_reaches_kestrel_whole()
    {
        using var test = new TestLoop();
        var handoff = new HandoffListenerFactory();
        await using WebApplication app = await StartAsync(handoff);
        using PortListener listener = test.Listen(ServeResp, http: handoff);
        using Socket client = TestClient.Connect(listener);
        foreach (byte one in "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi"u8.ToArray())
        {
            client.Send([one]);
        }

        string reply = Encoding.ASCII.GetString(client.ReceiveToEnd());
        Assert.StartsWith("HTTP/1.1 200 OK\r\n", reply, StringComparison.Ordinal);
        Assert.Contains("HTTP/1.1 hi", reply, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\n\r\n", "HTTP/1.1 ")]
    [InlineData("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi", "HTTP/1.1 hi")]
    [InlineData("PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n", "HTTP/1.1 hi")]
    public async Task Who_sends_no_more_gets_its_answers_all_the_same(string request, string answer)
    {
        using var test = new TestLoop();
        var handoff = new HandoffListenerFactory();
        await using WebApplication app = await StartAsync(handoff);
        using PortListener listener = test.Listen(ServeResp, http: handoff);
        for (int i = 0; i < 20; i++)
        {
            using Socket client = TestClient.Connect(listener);
            client.Send(Encoding.ASCII.GetBytes(request + request).AsSpan());
            client.Shutdown(SocketShutdown.Send);
            string reply = Encoding.ASCII.GetString(client.ReceiveToEnd());
            Assert.Equal(3, reply.Split("HTTP/1.1 200 OK\r\n").Length);
            Assert.EndsWith($"{answer}\r\n0\r\n\r\n", reply, StringComparison.Ordinal);
        }

        Eventually.True(() => listener.Connections == 0, "all are counted out");
    }

    [Fact]
    public async Task A_request_that_is_cut_off_is_not_taken_for_a_whole_one()
    {
        using var test = new TestLoop();
        var handoff = new HandoffListenerFactory();
        await using WebApplication app = await StartAsync(handoff);
        using PortListener listener = test.Listen(ServeResp, http: handoff);
        foreach (string request in (string[])["PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nhi", "GET / HTTP/1.1\r\nHost: a\r\n"])
        {
            using Socket client = TestClient.Connect(listener);
            client.Send(Encoding.ASCII.GetBytes(request).AsSpan());
            client.Shutdown(SocketShutdown.Send);
            byte[] start = new byte[12];
            int received = client.Receive(start.AsSpan(), SocketFlags.None, out _);
            Assert.True(received == 0 || start.AsSpan().SequenceEqual("HTTP/1.1 400"u8), Encoding.ASCII.GetString(start));
        }
    }

    [Fact]
    public async Task Http_clients_that_outlast_the_http_server_may_retry()
    {
        using var test = new TestLoop();
        var handoff = new HandoffListenerFactory();
        using PortListener listener = test.Listen(ServeResp, http: handoff);
        WebApplication app = await StartAsync(handoff);
        await app.StopAsync();
        await app.DisposeAsync();

        using Socket http1 = TestClient.Connect(listener);
        http1.Send("GET / HTTP/1.1\r\n\r\n"u8);
        string reply = Encoding.ASCII.GetString(http1.ReceiveToEnd());
        Assert.StartsWith("HTTP/1.1 503 ", reply, StringComparison.Ordinal);
        Assert.EndsWith("\"code\":\"stopping\",\"outcome\":\"not-applied\"}", reply, StringComparison.Ordinal);

        // SETTINGS, and GOAWAY with the last stream 0 and no error.
        using Socket http2 = TestClient.Connect(listener);
        http2.Send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        Assert.Equal("000000040000000000" + "000008070000000000" + "00000000" + "00000000", Convert.ToHexString(http2.ReceiveToEnd()));
    }

    private static TestHandler? ServeResp(Protocol protocol) => protocol == Protocol.Resp ? new TestHandler() : null;

    private static async Task<WebApplication> StartAsync(HandoffListenerFactory handoff)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        handoff.Configure(builder.WebHost);
        WebApplication app = builder.Build();
        app.Run(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            await context.Response.WriteAsync($"{context.Request.Protocol} {await body.ReadToEndAsync()}");
        });
        await app.StartAsync();
        return app;
    }

    private static async Task<string> AskAsync(HttpClient http, Uri address, Version version, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address)
        {
            Version = version,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new StringContent(body),
        };
        using HttpResponseMessage response = await http.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }
}
