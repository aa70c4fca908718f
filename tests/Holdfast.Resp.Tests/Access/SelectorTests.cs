using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

public sealed class SelectorTests : IDisposable
{
    private readonly FakeUsers _users = new();
    private readonly FakeConnection _client;

    public SelectorTests() => _client = new FakeNode(access: _users.Access).Connect();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("GET a1", null)]
    [InlineData("SET b1 x", null)]
    [InlineData("MGET b1 b2", null)]
    [InlineData("PUBLISH news x", null)]
    [InlineData("DEL a1", "run the 'del' command")]
    [InlineData("SET a1 x", "access the 'a1' key")]
    [InlineData("GET b1", "access the 'b1' key")]
    [InlineData("MGET a1 b1", "access the 'b1' key")]
    [InlineData("MGET b1 a1", "access the 'a1' key")]
    [InlineData("PUBLISH chat x", "access the 'chat' channel")]
    [InlineData("FLUSHALL", "access the 'all keys' key")]
    public void One_selector_must_allow_the_command_with_all_its_keys_and_channels(string command, string? denial)
    {
        const string Rules = "~a* &chat +get +mget (~b* +set +mget +flushall) (&news +publish) (~* +eval)";
        _users.Set(FakeUsers.Named("ada", "on " + Rules));
        Assert.EndsWith($"{denial ?? "+OK"}\r\n", _client.Send($"ACL DRYRUN ada {command}\r\n"), StringComparison.Ordinal);

        LogIn(Rules);
        string[] words = command.Split(' ');
        Assert.Equal(denial is not null, _client.Call(words).StartsWith("-NOPERM", StringComparison.Ordinal));
        Assert.Equal(denial is null, _client.Call(["EVAL", "return redis.acl_check_cmd(unpack(ARGV))", "0", .. words]) == ":1\r\n");
        string scripted = _client.Call(["EVAL", "return redis.call(unpack(ARGV))", "0", .. words]);
        Assert.Equal(denial is not null, scripted.Contains("ACL failure in script", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("+select|0", "SELECT 0", true)]
    [InlineData("+select|0", "SELECT 1", false)]
    [InlineData("+select|0 -@connection", "SELECT 0", false)]
    [InlineData("+@all -select (+select|2)", "SELECT 2", true)]
    [InlineData("~* +@all -ft.cursor|del", "FT.CURSOR DEL index 1", false)]
    [InlineData("~* +@all -ft.cursor|del", "FT.CURSOR READ index 1", true)]
    public void A_rule_may_name_the_first_argument_of_a_command(string rules, string command, bool allowed)
    {
        _users.Set(FakeUsers.Named("ada", "on " + rules));
        Assert.Equal(allowed, _client.Send($"ACL DRYRUN ada {command}\r\n") == "+OK\r\n");
    }

    [Theory]
    [InlineData("~l +sort (~* +get)", "SORT l GET v*", false)]
    [InlineData("~l +sort (%R~* +sort)", "SORT l GET v*", true)]
    [InlineData("~l ~out +sort (%R~* +sort)", "SORT l GET v* STORE out", false)]
    [InlineData("+select (%R~* ~out +sort)", "SELECT 1\r\nSORT l GET v* STORE out", true)]
    [InlineData("+monitor (~* +get)", "MONITOR", false)]
    [InlineData("(~* +monitor)", "MONITOR", true)]
    public void A_command_that_reads_any_key_needs_all_keys_in_its_own_selector(string rules, string command, bool isAllowed)
    {
        LogIn(rules);
        Assert.Equal(isAllowed, !_client.Send(command + "\r\n").Contains('-', StringComparison.Ordinal));
    }

    [Fact]
    public void Selectors_are_shown_as_in_Redis()
    {
        _users.Set(FakeUsers.Named("ada", "on (%W~app* +set)"));

        Assert.Contains(" -@all (%W~app* -@all +set)\r\n", _client.Call("ACL", "LIST"), StringComparison.Ordinal);
        Assert.EndsWith(
            "selectors\r\n*1\r\n" + FakeConnection.Encode("commands", "-@all +set", "keys", "%W~app*", "channels", ""),
            _client.Call("ACL", "GETUSER", "ada"),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_selector_no_longer_applies_to_an_open_connection()
    {
        LogIn("(~a +get)");
        Assert.Equal("$-1\r\n", _client.Call("GET", "a"));

        _users.Set(FakeUsers.Named("ada", "on (~a +get) clearselectors"));
        Assert.StartsWith("-NOPERM", _client.Call("GET", "a"), StringComparison.Ordinal);
    }

    private void LogIn(string rules)
    {
        _users.Set(FakeUsers.Named("ada", "on " + rules));
        Assert.Equal("+OK\r\n", _client.Call("AUTH", "ada", FakeUsers.SecretOf("ada")));
    }
}
