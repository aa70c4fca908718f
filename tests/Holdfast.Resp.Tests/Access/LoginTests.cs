using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

public sealed class LoginTests : IDisposable
{
    private const string NeedsLogin = "-NOAUTH Authentication required.\r\n";
    private const string WrongPass = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;

    public LoginTests()
    {
        _node = new FakeNode(access: _users.Access);
        _client = _node.Connect();
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void A_closed_default_user_can_only_log_in()
    {
        Close(FakeUsers.Named("ada", "on ~* +@all"));
        Assert.Equal(NeedsLogin, _client.Call("get", "a"));
        Assert.Equal(NeedsLogin, _client.Call("ping"));
        Assert.StartsWith("-NOAUTH HELLO must be called", _client.Call("hello", "3"), StringComparison.Ordinal);
        Assert.Equal(WrongPass, _client.Call("auth", "ada", "wrong"));
        Assert.Equal(WrongPass, _client.Call("auth", "nobody", FakeUsers.SecretOf("ada")));
        Assert.Equal(WrongPass, _client.Call("auth", "whatever"));
        Assert.Contains("server", _client.Call("hello", "3", "auth", "ada", FakeUsers.SecretOf("ada")), StringComparison.Ordinal);
        Assert.Equal("$3\r\nada\r\n", _client.Call("acl", "whoami"));
        Assert.Equal("+RESET\r\n", _client.Call("reset"));
        Assert.Equal(NeedsLogin, _client.Call("get", "a"));
    }

    [Fact]
    public void A_client_of_another_machine_needs_a_user_while_the_default_one_has_no_secret()
    {
        using var remote = new FakeConnection(_node, new RespOptions(), new Caller("10.0.0.9:1", IsLocal: false, "resp"));
        Assert.Equal(NeedsLogin, remote.Call("get", "a"));
        Assert.Equal("$-1\r\n", _client.Call("get", "a"));
    }

    [Fact]
    public void Keys_are_judged_by_what_a_command_does_with_them()
    {
        LogIn("on ~app/* %R~shared/* +@all");
        Assert.Equal("+OK\r\n", _client.Call("set", "app/a", "1"));
        Assert.Equal("$-1\r\n", _client.Call("get", "shared/a"));
        Assert.Equal("-NOPERM No permissions to access a key\r\n", _client.Call("set", "shared/a", "1"));
        Assert.Equal("-NOPERM No permissions to access a key\r\n", _client.Call("get", "other"));
        Assert.Equal("-NOPERM No permissions to access a key\r\n", _client.Call("mget", "app/a", "other"));
        Assert.Equal("-NOPERM No permissions to access a key\r\n", _client.Call("flushall"));
        Assert.Equal("-NOPERM No permissions to access a key\r\n", _client.Call("randomkey"));
        Assert.Equal("other", _users.Access.Refusals.Newest[^2].What);
    }

    [Fact]
    public void Listings_show_what_may_be_read()
    {
        foreach (string key in (string[])["app/a", "app/b", "other", "written/a"])
        {
            _client.Call("set", key, "1");
        }

        LogIn("on ~app/* %W~written/* +@all");
        Assert.Equal(["app/a", "app/b"], Texts(_client.Call("keys", "*")).Order());
        string scan = _client.Call("scan", "0", "count", "100");
        Assert.Equal(["app/a", "app/b"], Texts(scan).Where(text => text.Contains('/', StringComparison.Ordinal)).Order());
        Assert.DoesNotContain("other", scan, StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_only_user_may_set_a_key_but_not_learn_its_old_value()
    {
        LogIn("on %W~written/* +@all");

        Assert.Equal("+OK\r\n", _client.Call("set", "written/a", "1"));
        Assert.Equal("+OK\r\n", _client.Call("set", "written/a", "get", "xx", "ex", "100"));
        Assert.StartsWith("-NOPERM", _client.Call("set", "other", "1"), StringComparison.Ordinal);
        Assert.StartsWith("-NOPERM", _client.Call("set", "written/a", "2", "ex", "100", "GET"), StringComparison.Ordinal);
        Assert.StartsWith("-NOPERM", _client.Call("set", "written/a", "2", "ifeq", "1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("EVAL", "'get', 'other'", "No permissions to access a key")]
    [InlineData("EVAL", "'publish', 'other', 'm'", "No permissions to access a channel")]
    [InlineData("EVAL", "'set', 'app/a', 'v'", "User ada has no permissions to run the 'set' command")]
    [InlineData("EVAL_RO", "'set', 'app/a', 'v'", "User ada has no permissions to run the 'set' command")]
    public void A_call_that_a_script_may_not_make_is_an_acl_failure(string eval, string call, string reason)
    {
        LogIn("on ~app/* resetchannels &app/* +@all -set");
        string error = $"-ERR ACL failure in script: {reason}";

        Assert.StartsWith($"{error} script: ", _client.Call(eval, $"return redis.call({call})", "0"), StringComparison.Ordinal);
        Assert.Equal($"{error}\r\n", _client.Call(eval, $"return redis.pcall({call})", "0"));
        Assert.Equal("$-1\r\n", _client.Call(eval, $"return redis.acl_check_cmd({call})", "0"));
    }

    [Fact]
    public void A_change_of_a_user_reaches_its_open_connections()
    {
        LogIn("on ~* +@all");
        Assert.Equal("$-1\r\n", _client.Call("get", "a"));
        _users.Set(FakeUsers.Named("ada", "on ~* +@write"));
        Assert.StartsWith("-NOPERM User ada has no permissions to run the 'get' command", _client.Call("get", "a"), StringComparison.Ordinal);
        _users.Set(FakeUsers.Named("ada", "off ~* +@write"));
        Assert.StartsWith("-NOAUTH", _client.Call("set", "a", "1"), StringComparison.Ordinal);
        Assert.True(_client.Session.CloseAfterFlush);
    }

    [Fact]
    public void A_transaction_that_was_queued_with_other_rights_is_refused()
    {
        LogIn("on ~* +@all");
        _client.Call("multi");
        _client.Call("set", "a", "1");
        _users.Set(FakeUsers.Named("ada", "on ~b* +@all"));
        Assert.StartsWith("-NOPERM ACLs rules changed", _client.Call("exec"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR EXEC without MULTI", _client.Call("exec"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_of_another_user_leaves_a_transaction_alone()
    {
        LogIn("on ~* +@all");
        _client.Call("multi");
        _client.Call("set", "a", "1");
        _users.Set(FakeUsers.Named("ada", "on ~* +@all"), FakeUsers.Named("bob", "on"));
        Assert.Equal("*1\r\n+OK\r\n", _client.Call("exec"));
    }

    [Fact]
    public void A_refused_command_dooms_its_transaction()
    {
        LogIn("on ~* +@all -get");
        _client.Call("multi");
        Assert.StartsWith("-NOPERM", _client.Call("get", "a"), StringComparison.Ordinal);
        Assert.StartsWith("-EXECABORT", _client.Call("exec"), StringComparison.Ordinal);
    }

    [Fact]
    public void Limits_refuse_what_is_too_much_and_say_that_it_was_not_applied()
    {
        User ada = FakeUsers.Named("ada", "on ~* +@all");
        _users.Set(ada with { Limits = new UserLimits(Requests: 3, Connections: 1) });
        _client.Call("auth", "ada", FakeUsers.SecretOf("ada"));
        string[] answers = [.. Enumerable.Range(0, 5).Select(_ => _client.Call("get", "a"))];
        Assert.Equal(3, answers.Count(answer => answer == "$-1\r\n"));
        Assert.StartsWith("-TRYAGAIN not-applied: the user's rate limit of 3 requests per second", answers[4], StringComparison.Ordinal);

        using FakeConnection other = _node.Connect();
        Assert.StartsWith("-ERR user 'ada' has reached its connection limit", other.Call("auth", "ada", FakeUsers.SecretOf("ada")), StringComparison.Ordinal);
        _client.Dispose();
        Assert.Equal("+OK\r\n", other.Call("auth", "ada", FakeUsers.SecretOf("ada")));
    }

    private void LogIn(string words)
    {
        _users.Set(FakeUsers.Named("ada", words));
        Assert.Equal("+OK\r\n", _client.Call("auth", "ada", FakeUsers.SecretOf("ada")));
    }

    private void Close(params User[] users) => _users.Set([.. users, new User(User.DefaultName)]);

    private static IEnumerable<string> Texts(string answer) => answer.Split("\r\n").Where(line => line.Length > 0 && line[0] is not ('*' or '$'));
}
