using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.Net.Kestrel;
using Holdfast.Net.Listening;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Net.Tests.Kestrel;

public sealed class PolledStreamTests : IAsyncLifetime, IDisposable
{
    private const string Brief = "GET /brief HTTP/1.1\r\nHost: a\r\n\r\n";
    private const string Other = "GET /other HTTP/1.1\r\nHost: a\r\n\r\n";

    private readonly TestLoop _test = new();
    private readonly WebApplication _app;
    private readonly PortListener _listener;
    private RequestDelegate _answer = SayWhereAsync;

    public PolledStreamTests()
    {
        var handoff = new HandoffListenerFactory();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        handoff.Configure(builder.WebHost);
        _app = builder.Build();
        _app.Run(context => _answer(context));
        _listener = _test.Listen(_ => null, http: handoff);
    }

    [Fact]
    public void A_connection_begins_in_the_pool_and_wakes_on_the_loop_after_a_brief_call()
    {
        using Socket client = TestClient.Connect(_listener);
        Assert.Equal("pool", Ask(client, Brief));
        ComeToLoop(client);
        Assert.Equal("stay", Ask(client, Brief));
        Assert.Equal("left", Ask(client, Other));
        Assert.Equal("pool", Ask(client, Brief));
        ComeToLoop(client);
    }

    [Fact]
    public void Of_pipelined_calls_only_the_first_stays_on_the_loop()
    {
        using Socket client = TestClient.Connect(_listener);
        ComeToLoop(client);
        Assert.Equal("stay", Ask(client, Brief + Brief));
        Assert.Equal("left", ReceiveAnswer(client));
    }

    [Fact]
    public void The_loop_receives_only_so_much_for_one_event()
    {
        using Socket client = TestClient.Connect(_listener);
        ComeToLoop(client);

        // Kestrel skips empty lines before a request, however many. The loop finds them all at once.
        _test.OnLoop(() => Send(client, string.Concat(Enumerable.Repeat("\r\n", 20_000)) + Brief));
        Assert.Equal("pool", ReceiveAnswer(client));
    }

    [Fact]
    public async Task Http2_never_runs_on_the_loop()
    {
        _answer = context => context.Response.WriteAsync($"{context.Features.Get<ICallLoop>() is not null || _test.Loop.IsLoopThread}");
        using var http = new HttpClient { DefaultRequestVersion = HttpVersion.Version20, DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal("False", await http.GetStringAsync(new Uri($"http://127.0.0.1:{_listener.EndPoints[0].Port}/")));
        }
    }

    [Fact]
    public void A_writer_waits_for_its_client_and_goes_on_in_the_pool()
    {
        byte[] part = new byte[64 * 1024];
        using var waits = new ManualResetEventSlim();
        int parts = 0;
        bool wasOnLoop = false;
        _answer = async context =>
        {
            // Until the kernel is full, and as much again.
            for (int left = int.MaxValue; left > 0; left--, parts++)
            {
                ValueTask written = context.Response.Body.WriteAsync(part);
                if (!written.IsCompleted && !waits.IsSet)
                {
                    left = parts + 1;
                    waits.Set();
                }

                await written;
                wasOnLoop |= _test.Loop.IsLoopThread;
            }
        };
        using Socket client = TestClient.Connect(_listener);
        Send(client, "GET / HTTP/1.0\r\n\r\n");
        Eventually.Set(waits, "the writer waits");

        int zeros = client.ReceiveToEnd().AsSpan().Count((byte)0);
        Assert.Equal(parts * part.Length, zeros);
        Assert.False(wasOnLoop);
    }

    [Fact]
    public void A_client_that_sends_no_more_has_left_but_only_a_reset_aborts_its_request()
    {
        using var hasLeft = new ManualResetEventSlim();
        using var isAborted = new ManualResetEventSlim();
        _answer = async context =>
        {
            await UntilAsync(context.Features.GetRequiredFeature<IConnectionLifetimeFeature>().ConnectionClosed);
            await context.Response.WriteAsync("left");
            hasLeft.Set();
            await UntilAsync(context.RequestAborted);
            isAborted.Set();
        };
        using Socket client = TestClient.Connect(_listener);
        Send(client, Other);
        client.Shutdown(SocketShutdown.Send);
        Eventually.Set(hasLeft, "the request learns of the end");
        Assert.Equal("HTTP/1.1 200"u8, client.ReceiveExactly(12));
        Assert.False(isAborted.IsSet);

        client.Close(timeout: 0);
        Eventually.Set(isAborted, "the request is aborted");
        Eventually.True(() => _listener.Connections == 0, "it is counted out");
    }

    [Fact]
    public void An_answer_that_is_cut_off_ends_with_a_reset()
    {
        _answer = async context =>
        {
            await context.Response.WriteAsync("half");
            context.Abort();
        };
        using Socket client = TestClient.Connect(_listener);
        Send(client, "GET / HTTP/1.0\r\n\r\n");
        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(client.ReceiveToEnd).SocketErrorCode);
    }

    [Fact]
    public void Input_that_nobody_read_does_not_make_the_end_a_reset()
    {
        using Socket client = TestClient.Connect(_listener);
        _test.OnLoop(() => Send(client, "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n" + new string('x', 40_000)));
        Assert.EndsWith("pool", Encoding.ASCII.GetString(client.ReceiveToEnd()), StringComparison.Ordinal);
    }

    [Fact]
    public void Connections_end_with_their_loop()
    {
        using Socket client = TestClient.Connect(_listener);
        ComeToLoop(client);
        _test.Loop.Stop();
        client.ExpectEnd();
        Eventually.True(() => _listener.Connections == 0, "it is counted out");
    }

    public Task InitializeAsync() => _app.StartAsync();

    public async Task DisposeAsync()
    {
        _listener.Dispose();
        await _app.DisposeAsync();
    }

    public void Dispose() => _test.Dispose();

    /// <summary>Behaves as the front end does, and answers whether the call stayed on the loop, left it, or began in the pool.</summary>
    private static async Task SayWhereAsync(HttpContext context)
    {
        ICallLoop loop = context.Features.GetRequiredFeature<ICallLoop>();
        bool isBrief = context.Request.Path == "/brief";
        string where = loop.TryStay(isBrief) ? "stay" : loop.IsCurrent ? "left" : "pool";
        if (where == "left")
        {
            await Task.Yield();
        }
        else if (where == "stay")
        {
            var replied = new TaskCompletionSource();
            loop.RunBeforeEngine(() => loop.RunAfterOutput(replied.SetResult));
            await replied.Task;
        }

        context.Response.ContentLength = where.Length;
        await context.Response.WriteAsync(where);
        if (isBrief)
        {
            loop.ExpectBriefCall();
        }
    }

    private static async Task UntilAsync(CancellationToken token) =>
        await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>A request that comes before the pool's thread waits again is served by that thread.</summary>
    private static void ComeToLoop(Socket client) => Eventually.True(() => Ask(client, Brief) == "stay", "a brief call stays on the loop");

    private static string Ask(Socket client, string request)
    {
        Send(client, request);
        return ReceiveAnswer(client);
    }

    private static void Send(Socket client, string text) => client.Send(Encoding.ASCII.GetBytes(text).AsSpan());

    private static string ReceiveAnswer(Socket client)
    {
        string head = "";
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            head += (char)client.ReceiveExactly(1)[0];
        }

        return Encoding.ASCII.GetString(client.ReceiveExactly(4));
    }
}
