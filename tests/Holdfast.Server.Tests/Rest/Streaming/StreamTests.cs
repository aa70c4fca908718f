using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;
using Holdfast.Rest.Tests.Watching;

namespace Holdfast.Rest.Tests.Streaming;

public sealed class StreamTests : HostedTest
{
    private const int MaxBacklogBytes = 1024 * 1024;
    private const string News = "/v1/subscribe?channel=news";
    private const string Monitor = "/v1/monitor";

    private readonly Lazy<RespServer> _server;
    private readonly Lazy<RespCalls> _calls;

    public StreamTests()
    {
        var identity = new RespIdentity { RunId = "", Port = 8000 };
        _server = new(() => new RespServer(Gate, Host.Cluster, new StoppedClock(), identity) { Access = Users.Access, Routes = Gate });
        RespOptions options = new RespOptions { MaxWaitingMessageBytes = MaxBacklogBytes }.ForCalls();
        _calls = new(() => new RespCalls(options, Server, "127.0.0.1:8000", Gate.Post) { HeartbeatPeriod = TimeSpan.FromMilliseconds(20) });
        Options = new RestOptions
        {
            Commands = (login, commands, database, atomic, timeoutMs, end) =>
                _calls.Value.CarryOutAsync(login, commands, database, atomic, timeoutMs, end),
            Streams = (login, commands, deliver, end) => _calls.Value.StreamAsync(login, commands, deliver, end),
            MaxStreams = 2,
        };
    }

    protected override RestOptions Options { get; }

    private RespServer Server => _server.Value;

    [Fact]
    public async Task Messages_of_channels_patterns_and_shard_channels_arrive_as_events()
    {
        using WatchClient client = await StartAsync("/v1/subscribe?channel=a&channel=b&channel=a&pattern=n*&shard_channel=s");
        Assert.Equal("text/event-stream", client.Response.Content.Headers.ContentType?.MediaType);
        await RunAsync("PUBLISH", "other", "0");
        await RunAsync("PUBLISH", "b", "one\n\nevent: end");
        await RunAsync("PUBLISH", "news", "");
        await RunAsync("SPUBLISH", "s", "3");
        Assert.Equal(("message", """{"channel":"b","value":"one\n\nevent: end","encoding":"utf8"}"""), await NextAsync(client));
        Assert.Equal(("message", """{"channel":"news","pattern":"n*","value":"","encoding":"utf8"}"""), await NextAsync(client));
        Assert.Equal(("message", """{"channel":"s","shard":true,"value":"3","encoding":"utf8"}"""), await NextAsync(client));
    }

    [Fact]
    public async Task Bytes_that_are_not_text_arrive_in_base64()
    {
        using WatchClient subscriber = await StartAsync("/v1/subscribe?channel=%FF");
        using WatchClient monitor = await StartAsync(Monitor);
        Login login = Users.Access.Begin(new Caller("[::1]:5000", IsLocal: true, "http"));
        byte[] publish = [.. "*3\r\n$7\r\nPUBLISH\r\n$1\r\n"u8, 255, .. "\r\n$2\r\n"u8, 0, 254, .. "\r\n"u8];
        await _calls.Value.CarryOutAsync(login, publish, database: 0, isTransaction: false, 0, CancellationToken.None);
        Assert.Equal(
            ("message", """{"channel":"/w==","channel_encoding":"base64","value":"AP4=","encoding":"base64"}"""),
            await NextAsync(subscriber));
        Assert.Equal(
            """{"time_us":1700000000000000,"database":0,"client":"[::1]:5000","command":["UFVCTElTSA==","/w==","AP4="],"""
                + "\"encoding\":\"base64\"}",
            (await NextAsync(monitor)).Data);
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("")]
    [InlineData("\" \"] \"\\")]
    [InlineData("\\x41 é😀\r\n\t\a\b\0")]
    public async Task A_monitor_gets_each_argument_as_it_was_sent(string argument)
    {
        using WatchClient client = await StartAsync(Monitor);
        await RunAsync("SET", argument, "1");
        (string name, string data) = await NextAsync(client);
        Assert.Equal("command", name);
        Assert.Equal(["SET", argument, "1"], JsonNode.Parse(data)!["command"]!.AsArray().Select(word => (string?)word));
    }

    [Theory]
    [InlineData("/v1/subscribe", 400)]
    [InlineData("/v1/subscribe?chanel=news", 400)]
    [InlineData("/v1/subscribe?channel=secret", 403)]
    [InlineData("/v1/subscribe?channel=news&pattern=*", 403)]
    [InlineData("/v1/subscribe?channel=news&shard_channel=news", 403)]
    [InlineData(Monitor, 403)]
    public async Task A_stream_that_Redis_would_refuse_is_an_error_and_leaves_no_session(string target, int status)
    {
        Users.Set("ada", "on ~shop/* &news +subscribe +psubscribe +monitor");
        Assert.Equal(status, (await Host.SendAsync("GET", target, FakeUsers.As("ada"))).Status);
        await Eventually.HoldsAsync(() => Server.ConnectedClients == 0);
        Assert.Equal("""{"result":0}""", await RunAsync("PUBLISH", "news", "1"));
    }

    [Theory]
    [InlineData(News, "off ~* &* +@all")]
    [InlineData(News, "on ~* &other +@all")]
    [InlineData(Monitor, "on ~* &* +@all -monitor")]
    [InlineData(Monitor, "on ~shop/* &* +@all")]
    public async Task A_quiet_stream_ends_when_its_user_loses_access(string target, string rules)
    {
        Users.Set("ada", "on ~* &* +@all");
        using WatchClient client = await StartAsync(target, FakeUsers.As("ada"));
        Users.Set("ada", rules);
        await EndsAsync(client, "access-revoked");
    }

    [Theory]
    [InlineData(News)]
    [InlineData(Monitor)]
    public async Task A_quiet_stream_ends_when_its_secret_expires(string target)
    {
        Users.Set("ada", "on ~* &* +@all", user => user with { Secrets = [user.Secrets[0] with { EndsMs = Users.UnixMs + 1000 }] });
        using WatchClient client = await StartAsync(target, FakeUsers.As("ada"));
        Assert.Equal(Told.Comment, (await client.NextAsync())!.Name);
        Users.UnixMs += 1000;
        await EndsAsync(client, "access-revoked");
    }

    [Fact]
    public async Task A_stream_is_a_client_that_can_be_listed_and_killed()
    {
        using WatchClient client = await StartAsync(News);
        Assert.Contains("lib-name=http-stream", await RunAsync("CLIENT", "LIST", "TYPE", "pubsub"), StringComparison.Ordinal);
        Assert.Equal("""{"result":1}""", await RunAsync("CLIENT", "KILL", "TYPE", "pubsub"));
        await EndsAsync(client, "killed");
    }

    [Fact]
    public async Task Streams_end_when_the_node_stops()
    {
        using WatchClient client = await StartAsync(Monitor);
        Host.BeginStop();
        await EndsAsync(client, "stopping");
    }

    [Theory]
    [InlineData(News)]
    [InlineData(Monitor)]
    public async Task A_client_that_stops_reading_is_dropped_while_one_that_reads_gets_everything(string target)
    {
        using WatchClient stuck = await StartAsync(target);
        using WatchClient reading = await StartAsync(target);
        string message = new('x', MaxBacklogBytes / 8);

        // The sockets' buffers take some megabytes first.
        for (int sent = 0; Server.Incidents.Disconnects(DisconnectReason.SlowSubscriber) == 0; sent++)
        {
            Assert.True(sent < 1000, "the backlog has no limit");
            await RunAsync("PUBLISH", "news", message);
            Assert.Contains(message, (await NextAsync(reading)).Data, StringComparison.Ordinal);
        }

        await Eventually.HoldsAsync(() => Server.ConnectedClients == 1);
        await RunAsync("PUBLISH", "news", "last");
        Assert.Contains("last", (await NextAsync(reading)).Data, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Streams_are_limited_and_a_client_that_leaves_frees_its_place()
    {
        using WatchClient first = await StartAsync(Monitor);
        using (await StartAsync(News))
        {
            Assert.Equal(503, (await Host.SendAsync("GET", News)).Status);
        }

        await Eventually.HoldsAsync(() => Server.ConnectedClients == 1);
        Assert.Equal("""{"result":0}""", await RunAsync("PUBLISH", "news", "1"));
    }

    [Theory]
    [InlineData("+@all -@admin", "subscribe publish")]
    [InlineData("+@connection", "clients disconnect")]
    [InlineData("+@dangerous -client|kill", "clients monitor")]
    [InlineData("+@fast", "publish")]
    public async Task The_session_names_what_the_user_may_do_with_clients_and_channels(string rules, string expected)
    {
        Users.Set("ada", $"on ~* &* {rules}");
        JsonNode session = JsonNode.Parse((await Host.SendAsync("GET", "/v1/session", FakeUsers.As("ada"))).Text)!;
        string[] rights = ["clients", "disconnect", "monitor", "subscribe", "publish"];
        Assert.Equal(expected.Split(' '), session["may"]!.AsArray().Select(right => (string)right!).Intersect(rights));
    }

    private static async Task<(string Name, string Data)> NextAsync(WatchClient client)
    {
        Told told = await client.NextChangeAsync();
        return (told.Name, told.Data);
    }

    private async Task EndsAsync(WatchClient client, string reason)
    {
        Assert.Equal(("end", $$"""{"reason":"{{reason}}"}"""), await NextAsync(client));
        Assert.Null(await client.NextAsync());
        await Eventually.HoldsAsync(() => Server.ConnectedClients == 0);
    }

    private async Task<WatchClient> StartAsync(string target, params string[] headers)
    {
        WatchClient client = await WatchClient.OpenTargetAsync(Host, target, headers);
        Assert.Equal("ready", (await client.NextAsync())!.Name);
        return client;
    }

    private async Task<string> RunAsync(params string[] command)
    {
        string body = $"[{string.Join(',', command.Select(word => $"\"{JsonEncodedText.Encode(word)}\""))}]";
        Answer answer = await Host.SendAsync("POST", "/v1/command", Bytes(body));
        Assert.Equal(200, answer.Status);
        return answer.Text;
    }
}
