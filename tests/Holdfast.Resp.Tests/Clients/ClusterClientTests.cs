using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Clients;

/// <summary>CLIENT commands that reach the clients of another node.</summary>
public sealed class ClusterClientTests : IDisposable
{
    private const string Ok = "+OK\r\n";

    private readonly FakeUsers _users = new();
    private readonly FakeNode _there;
    private readonly FakeConnection _admin;
    private readonly FakeConnection _worker;

    public ClusterClientTests()
    {
        (FakeNode here, _there) = FakeNode.Pair(_users.Access);
        (_admin, _worker) = (here.Connect(), _there.Connect(remote: "127.0.0.1:6000"));
    }

    public void Dispose()
    {
        _admin.Dispose();
        _worker.Dispose();
    }

    [Theory]
    [InlineData("CLIENT LIST", "-TRYAGAIN not-applied: slow:1")]
    [InlineData("CLIENT KILL ID 101", "-UNKNOWN outcome unknown: slow:1")]
    [InlineData("CLIENT UNBLOCK 101", "-UNKNOWN outcome unknown: slow:1")]
    [InlineData("CLIENT PAUSE 10 WRITE", "-UNKNOWN outcome unknown: slow:1")]
    [InlineData("CLIENT UNPAUSE", "-UNKNOWN outcome unknown: slow:1")]
    public void A_command_that_missed_a_slow_node_fails_with_its_address(string command, string error)
    {
        var node = new FakeNode { Gate = { HasSlowNode = true } };
        using FakeConnection client = node.Connect();

        Assert.Equal(error + "\r\n", client.Send(command + "\r\n"));
    }

    [Fact]
    public void The_list_has_the_clients_of_all_nodes()
    {
        _worker.Send("CLIENT SETNAME worker\r\nCLIENT NO-EVICT on\r\nWATCH a b\r\n");
        Assert.Matches("\nid=1 .*\nid=101 .* name=worker .* flags=e .* watch=2 .*\n\r\n$", _admin.Send("CLIENT LIST\r\n"));
        Assert.Matches("^.*\nid=101 .*\n\r\n$", _admin.Send("CLIENT LIST ID 101 102\r\n"));
    }

    [Theory]
    [InlineData("ID 101", ":1", true)]
    [InlineData("127.0.0.1:6000", "+OK", true)]
    [InlineData("127.0.0.1:6001", "-ERR No such client", false)]
    [InlineData("USER bob", ":1", true)]
    [InlineData("USER default", ":0", false)]
    [InlineData("MAXAGE 3", ":1", true)]
    [InlineData("MAXAGE 4", ":0", false)]
    [InlineData("MAXAGE 0", "-ERR maxage should be greater than 0", false)]
    [InlineData("TYPE pubsub", ":0", false)]
    public void Kill_applies_its_filters_on_all_nodes(string filters, string reply, bool isKilled)
    {
        _users.Set(FakeUsers.Named("bob", "on +@all ~*"));
        Assert.Equal(Ok, _worker.Call("AUTH", "bob", FakeUsers.SecretOf("bob")));
        _there.Tick(3_000);
        Assert.Equal(reply + "\r\n", _admin.Send($"CLIENT KILL {filters}\r\n"));
        Assert.Equal(isKilled, _worker.CloseRequested);
    }

    [Fact]
    public void Unblock_finds_a_client_on_another_node()
    {
        Assert.Equal(":0\r\n", _admin.Send("CLIENT UNBLOCK 101\r\n"));
        Assert.Equal("", _worker.Send("BLPOP queue 0\r\n"));
        Assert.Equal(":1\r\n", _admin.Send("CLIENT UNBLOCK 101 ERROR\r\n"));
        Assert.StartsWith("-UNBLOCKED", _worker.Send(""));
    }

    [Theory]
    [InlineData("SET a 1", true)]
    [InlineData("PUBLISH news x", true)]
    [InlineData("EVAL \"return 1\" 0", true)]
    [InlineData("EVAL \"#!lua flags=no-writes\\nreturn 1\" 0", false)]
    [InlineData("EVAL_RO \"return 1\" 0", false)]
    [InlineData("GET a", false)]
    [InlineData("SET a", false)]
    public void A_write_pause_holds_what_may_write_until_it_is_lifted(string command, bool isHeld)
    {
        Assert.Equal(Ok, _admin.Send("CLIENT PAUSE 1000 WRITE\r\n"));
        Assert.Equal(isHeld, _worker.Send(command + "\r\nPING\r\n").Length == 0);
        Assert.Equal(isHeld, _worker.Session.IsBlocked);
        Assert.Equal(Ok, _admin.Send("CLIENT UNPAUSE\r\n"));
        Assert.Equal(isHeld, _worker.Send("").EndsWith("+PONG\r\n", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("SET a 1", true)]
    [InlineData("PUBLISH news x", true)]
    [InlineData("GET a", false)]
    public void A_write_pause_holds_a_transaction_that_was_queued_before_it(string command, bool isHeld)
    {
        _worker.Send($"MULTI\r\n{command}\r\n");
        _admin.Send("CLIENT PAUSE 1000 WRITE\r\n");
        Assert.Equal(isHeld, _worker.Send("EXEC\r\n").Length == 0);
    }

    [Fact]
    public void A_pause_ends_by_itself_and_is_not_shortened_or_weakened_by_another()
    {
        _admin.Send("MULTI\r\nCLIENT PAUSE 1000\r\nCLIENT PAUSE 10 WRITE\r\nEXEC\r\n");
        _there.Tick(999);
        Assert.Equal("", _worker.Send("PING\r\n"));
        _there.Tick(1);
        Assert.Equal("+PONG\r\n", _worker.Send(""));
    }

    [Fact]
    public void A_command_that_had_to_wait_can_be_offered_again_in_portions()
    {
        string command = FakeConnection.Encode("SET", "a", new string('x', 1000));
        _admin.Send("CLIENT PAUSE 1000\r\n");
        _worker.Send(command);
        _there.Tick(1000);
        Assert.Equal(0, _worker.Session.Consume("*3\r\n"u8));
        Assert.Equal(command.Length, _worker.Session.NeededBytes);
        Assert.Equal(Ok, _worker.Send(""));
    }

    [Fact]
    public void A_pause_of_all_commands_can_be_lifted() =>
        Assert.Equal(Ok + Ok + Ok + "+PONG\r\n", _admin.Send("CLIENT PAUSE 100000\r\nSELECT 1\r\nCLIENT UNPAUSE\r\nPING\r\n"));
}
