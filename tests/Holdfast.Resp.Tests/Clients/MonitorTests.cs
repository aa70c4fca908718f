using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Clients;

public sealed partial class MonitorTests : IDisposable
{
    private readonly FakeUsers _users = new();
    private readonly FakeNode _here;
    private readonly FakeNode _there;
    private readonly FakeConnection _monitor;
    private readonly FakeConnection _client;

    public MonitorTests()
    {
        (_here, _there) = FakeNode.Pair(_users.Access);
        (_monitor, _client) = (_here.Connect(), _there.Connect(remote: "c:1"));
        Assert.Equal("+OK\r\n", _monitor.Send("MONITOR\r\n"));
    }

    public void Dispose()
    {
        _monitor.Dispose();
        _client.Dispose();
    }

    [Fact]
    public void Commands_of_all_nodes_appear_in_the_format_of_redis()
    {
        using FakeConnection local = _here.Connect();
        local.Call("ping");
        _client.Call("SET", "a \"b\"", "\\\r\n\t\a\b\0\u007f\u00ff");
        Assert.Equal(
            "+1700000000.123456 [0 127.0.0.1:5000] \"ping\"\r\n"
            + """+1700000000.123456 [0 c:1] "SET" "a \"b\"" "\\\r\n\t\a\b\x00\x7f\xff" """.TrimEnd() + "\r\n",
            _monitor.Take());
    }

    [Theory]
    [InlineData("AUTH user secret", "[0 c:1] AUTH (redacted) (redacted)")]
    [InlineData("HELLO 2 AUTH user secret SETNAME n", "[0 c:1] HELLO 2 AUTH (redacted) (redacted) SETNAME n")]
    [InlineData("HELLO 2 AUTH auth secret", "[0 c:1] HELLO 2 AUTH (redacted) (redacted)")]
    [InlineData("HELLO 2 SETNAME auth AUTH user secret", "[0 c:1] HELLO 2 SETNAME auth (redacted) (redacted) (redacted)")]
    [InlineData("ACL SETUSER bob >secret;CONFIG GET x;NONSENSE;GET", "")]
    [InlineData("SELECT 2;GET a", "[2 c:1] SELECT 2;[2 c:1] GET a")]
    [InlineData("MULTI;GET a;DISCARD", "[0 c:1] MULTI;[0 c:1] DISCARD")]
    [InlineData("MULTI;GET a;PING;EXEC", "[0 c:1] MULTI;[0 c:1] GET a;[0 c:1] PING;[0 c:1] EXEC")]
    [InlineData("EVAL redis.call(ARGV[1],2) 0 incr", "[0 c:1] EVAL redis.call(ARGV[1],2) 0 incr;[0 lua] incr 2")]
    public void It_shows_what_redis_shows(string commands, string shown)
    {
        _client.Send(commands.Replace(";", "\r\n", StringComparison.Ordinal) + "\r\n");
        Assert.Equal(shown, Decoration().Replace(_monitor.Take(), "").TrimEnd().Replace("\r\n", ";", StringComparison.Ordinal));
    }

    [Fact]
    public void A_monitored_script_runs_at_the_leader()
    {
        var node = new FakeNode(partitions: 1, access: _users.Access);
        using FakeConnection monitor = node.Connect(), client = node.Connect(remote: "c:1");
        monitor.Send("MONITOR\r\n");
        List<bool> forwarded = ForwardedScript.ForwardAll(node);

        Assert.Equal(":1\r\n", client.Send("EVAL return(redis.call(ARGV[1],KEYS[1])) 1 k incr\r\n"));

        Assert.Equal([true], forwarded);
        Assert.EndsWith("1 k incr\r\n[0 lua] incr k\r\n", Decoration().Replace(monitor.Take(), ""));
    }

    [Fact]
    public void A_long_command_is_truncated()
    {
        _client.Call("SET", "a", new string('x', 3 << 20), "NX");
        string line = _monitor.Take();
        Assert.EndsWith("x... (truncated)\"\r\n", line);
        Assert.InRange(line.Length, 1 << 20, (1 << 20) + 100);
    }

    [Fact]
    public void A_node_sends_lines_only_while_another_announces_a_monitor()
    {
        _there.Tick(5_000);
        _here.Tick(1_000);
        _client.Call("PING");
        Assert.Equal(1, _there.Gate.Broadcasts);
        Assert.EndsWith("+RESET\r\n", _monitor.Call("RESET"));
        _here.Tick(1_000);
        _there.Tick(5_000);
        _client.Call("PING");
        Assert.Equal((1, ""), (_there.Gate.Broadcasts, _monitor.Take()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_monitor_is_disconnected_if_a_node_served_commands_before_it_knew_of_the_monitor(bool hasServed)
    {
        _there.Tick(5_000);
        if (hasServed)
        {
            _client.Call("PING");
        }

        Assert.Equal(0, _there.Gate.Broadcasts);
        _here.Tick(1_000);
        _there.Tick(10);
        Assert.Equal(("", hasServed), (_monitor.Take(), _monitor.IsCutOff));
    }

    [Fact]
    public void A_second_monitor_does_not_hide_that_gap()
    {
        _there.Tick(5_000);
        _client.Call("PING");
        using FakeConnection second = _here.Connect();
        second.Call("MONITOR");

        _here.Tick(1_000);
        _there.Tick(10);
        Assert.True(_monitor.IsCutOff);
    }

    [Fact]
    public void Commands_before_a_monitor_are_no_gap()
    {
        _monitor.Call("RESET");
        _there.Tick(5_000);
        _client.Call("PING");
        _monitor.Call("MONITOR");

        _here.Tick(1_000);
        _there.Tick(10);
        Assert.False(_monitor.IsCutOff);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_monitor_is_disconnected_when_any_node_loses_a_proxy(bool isOwnNode)
    {
        (isOwnNode ? _here : _there).Server.NodeService.OnProxyGone();
        _there.Tick(10);
        Assert.Equal(("", true), (_monitor.Take(), _monitor.IsCutOff));
    }

    [Fact]
    public void A_monitor_that_does_not_read_is_disconnected()
    {
        _monitor.UnsentBytes = new RespOptions().MaxWaitingMessageBytes + 1;
        Assert.Equal("+PONG\r\n", _client.Call("PING"));
        Assert.True(_monitor.IsCutOff);
    }

    [Fact]
    public void A_monitor_is_disconnected_when_another_node_drops_lines()
    {
        // Without replies, the broadcasts stay queued.
        _there.Gate.Others.Clear();
        byte[] lines = new byte[1 << 20];
        for (long bytes = 0; bytes <= BroadcastQueue.MaxQueuedBytes; bytes += lines.Length)
        {
            _there.Server.Monitors.Deliver(lines, isRemote: false);
        }

        _there.Gate.Others.Add(_here.Server.NodeService);
        _there.Tick(10);
        Assert.Equal(("", true), (_monitor.Take(), _monitor.IsCutOff));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("\0\u0007", true)]
    [InlineData("news", false)]
    public void A_monitor_is_disconnected_when_its_lines_are_lost_between_nodes(string lostKey, bool isDisconnected)
    {
        _here.Server.NodeService.OnLost(Encoding.ASCII.GetBytes(lostKey));
        Assert.Equal(("", isDisconnected), (_monitor.Take(), _monitor.IsCutOff));
    }

    [Fact]
    public void A_long_script_ends_with_a_line_that_says_it_is_truncated()
    {
        _client.Call("EVAL", "for i = 1, 12 do redis.call('ECHO', string.rep('x', 1000000)) end", "0");
        Assert.EndsWith("[0 lua] \"... (truncated)\"\r\n", _monitor.Take());
    }

    [Fact]
    public void A_monitor_can_not_use_keys() =>
        Assert.Equal("-ERR Replica can't interact with the keyspace\r\n", _monitor.Call("GET", "a"));

    [Theory]
    [InlineData("on +@all -monitor ~*")]
    [InlineData("on +@all ~some:*")]
    public void It_needs_the_command_and_all_keys_for_as_long_as_it_runs(string rules)
    {
        _users.Set(FakeUsers.Named("bob", "on +monitor %R~*"));
        using FakeConnection early = _here.Connect(), late = _here.Connect();
        string logIn = $"AUTH bob {FakeUsers.SecretOf("bob")}\r\nMONITOR\r\n";
        Assert.Equal("+OK\r\n+OK\r\n", early.Send(logIn));
        _users.Set(FakeUsers.Named("bob", rules));
        Assert.StartsWith("+OK\r\n-NOPERM", late.Send(logIn));
        _client.Call("GET", "secret");
        Assert.Equal((true, "", ""), (early.IsCutOff, early.Take(), late.Take()));
    }

    [GeneratedRegex("\\+[0-9.]+ |\"", RegexOptions.None, 60_000)]
    private static partial Regex Decoration();
}
