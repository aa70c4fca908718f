using System.Text.Json;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

public sealed class AclCommandTests : IDisposable
{
    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;
    private readonly FakeConnection _client;

    public AclCommandTests()
    {
        _node = new FakeNode(access: _users.Access);
        _client = _node.Connect();
    }

    public void Dispose() => _client.Dispose();

    [Fact]
    public void A_removal_of_all_administrators_is_refused_before_any_is_removed()
    {
        _users.Set(FakeUsers.Named("default", "off"), FakeUsers.Named("ada", "on +@all"), FakeUsers.Named("bob", "on +@all"));
        _client.Call("AUTH", "ada", FakeUsers.SecretOf("ada"));

        Assert.Contains(UserChange.LockoutWarning, _client.Call("ACL", "DELUSER", "bob", "ada"), StringComparison.Ordinal);
        Assert.DoesNotContain(_users.Told, told => told.Event == "user");
    }

    [Fact]
    public void Users_are_shown_in_the_words_that_make_them()
    {
        _users.Set(FakeUsers.Named("ada", "on %R~app/* &news +@read -keys"));
        string hash = _users.Access.Users.Find("ada")!.Secrets[0].Hash.ToString();
        string answer = _client.Call("acl", "list");
        Assert.Contains($"user ada on #{hash} %R~app/* &news -@all +@read -keys\r\n", answer, StringComparison.Ordinal);
        Assert.Contains("user default on nopass ~* &* +@all\r\n", answer, StringComparison.Ordinal);
        string ada = _client.Call("acl", "getuser", "ada");
        Assert.Contains("-@all +@read -keys", ada, StringComparison.Ordinal);
        Assert.Contains(hash, ada, StringComparison.Ordinal);
        Assert.Equal("*-1\r\n", _client.Call("acl", "getuser", "bob").Replace("$-1", "*-1", StringComparison.Ordinal));
        Assert.Equal("*2\r\n$3\r\nada\r\n$7\r\ndefault\r\n", _client.Call("acl", "users"));
    }

    [Fact]
    public void A_secret_is_hashed_before_it_leaves_the_session()
    {
        string secret = new('s', 40);
        _client.Feed(FakeConnection.Encode("acl", "setuser", "ada", "on", ">" + secret, "+get"));
        UserChange change = JsonSerializer.Deserialize(_node.Gate.LastValue, UserJson.Default.UserChange)!;
        Assert.Equal(["on", "#" + Holdfast.Access.SecretText.Hash(secret), "+get"], change.Rules);
        Assert.Equal((UserChangeKind.Set, "ada", 32), (change.Kind, change.Name, change.SessionKey.Length));
    }

    [Theory]
    [InlineData("+nonsense", "Unknown command or category name in ACL")]
    [InlineData("+@nonsense", "unknown category")]
    [InlineData(">short\u00ff", "must be UTF-8 text")]
    [InlineData("blah", "unknown rule")]
    public void A_word_that_is_no_rule_is_refused_and_named(string word, string problem)
    {
        string answer = _client.Call("acl", "setuser", "ada", "on", word);
        Assert.StartsWith("-ERR Error in ACL SETUSER modifier", answer, StringComparison.Ordinal);
        Assert.Contains(problem, answer, StringComparison.Ordinal);
        Assert.DoesNotContain("short", answer, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "-NOAUTH", "-NOAUTH")]
    [InlineData(false, "+PONG", "-LOADING")]
    public void Until_the_users_are_known_a_client_can_change_nothing_and_a_login_times_out(bool isLocked, string ping, string refusal)
    {
        _users.Replace(isLocked ? Holdfast.Access.UserDirectory.Locked : Holdfast.Access.UserDirectory.StatusOnly);
        Assert.StartsWith(ping, _client.Call("PING"), StringComparison.Ordinal);
        Assert.All(
            ["ACL SETUSER eve on +@all", "CONFIG SET timeout 1", "CLIENT LIST", "SUBSCRIBE a", "PUBLISH a b", "MONITOR", "GET a"],
            (string command) => Assert.StartsWith(refusal, _client.Call(command.Split(' ')), StringComparison.Ordinal));
        Assert.Empty(_client.Call("AUTH", FakeUsers.SecretOf("default")));
        Assert.Empty(_client.Wait(Limits.DefaultTimeoutMs - 1));
        Assert.StartsWith("-LOADING", _client.Wait(1), StringComparison.Ordinal);

        _users.Set(FakeUsers.Named("default", "on +@all"));
        Assert.StartsWith("-NOAUTH", _client.Call("PING"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", _client.Call("AUTH", FakeUsers.SecretOf("default")));
    }

    [Theory]
    [InlineData("AUTH")]
    [InlineData("HELLO 3 AUTH default")]
    public void A_login_and_the_commands_behind_it_wait_until_the_users_are_known(string login)
    {
        _users.Replace(Holdfast.Access.UserDirectory.Locked);
        Assert.Empty(_client.Send(FakeConnection.Encode([.. login.Split(' '), FakeUsers.SecretOf("default")]) + "PING\r\n"));
        Assert.Empty(_client.Wait(100));

        _users.Set(FakeUsers.Named("default", "on +@all"));
        Assert.EndsWith("\r\n+PONG\r\n", _client.Wait(100), StringComparison.Ordinal);
    }

    [Fact]
    public void The_default_user_is_not_deleted() =>
        Assert.Equal("-ERR The 'default' user cannot be removed\r\n", _client.Call("acl", "deluser", "ada", "default"));

    [Fact]
    public void A_dry_run_says_what_would_be_refused()
    {
        _users.Set(FakeUsers.Named("ada", "on ~app/* +@read"));
        Assert.Equal("+OK\r\n", _client.Call("acl", "dryrun", "ada", "get", "app/a"));
        Assert.Contains("has no permissions to run the 'set' command", _client.Call("acl", "dryrun", "ada", "set", "app/a", "1"), StringComparison.Ordinal);
        Assert.Contains("has no permissions to access the 'b' key", _client.Call("acl", "dryrun", "ada", "mget", "app/a", "b"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR Command 'blah' not found", _client.Call("acl", "dryrun", "ada", "blah"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR User 'bob' not found", _client.Call("acl", "dryrun", "bob", "get", "a"), StringComparison.Ordinal);
    }

    [Fact]
    public void Categories_list_their_commands()
    {
        Assert.Contains("$9\r\ndangerous\r\n", _client.Call("acl", "cat"), StringComparison.Ordinal);
        string strings = _client.Call("acl", "cat", "string");
        Assert.Contains("getrange", strings, StringComparison.Ordinal);
        Assert.DoesNotContain("acl", strings, StringComparison.Ordinal);
        Assert.StartsWith("-ERR Unknown category 'blah'", _client.Call("acl", "cat", "blah"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_password_has_as_many_random_digits_as_its_bits_need()
    {
        Assert.Equal(64, _client.Call("acl", "genpass").Split("\r\n")[1].Length);
        Assert.Equal(2, _client.Call("acl", "genpass", "5").Split("\r\n")[1].Length);
        Assert.StartsWith("-ERR ACL GENPASS argument", _client.Call("acl", "genpass", "4097"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_counts_refusals_until_it_is_reset()
    {
        _users.Set(FakeUsers.Named("ada", "on ~* +@all -get"));
        using FakeConnection ada = _node.Connect();
        ada.Call("auth", "ada", FakeUsers.SecretOf("ada"));
        ada.Call("get", "a");
        ada.Call("get", "a");
        string log = _client.Call("acl", "log");
        Assert.Contains("$5\r\ncount\r\n:2\r\n$6\r\nreason\r\n$7\r\ncommand\r\n", log, StringComparison.Ordinal);
        Assert.Equal("+OK\r\n", _client.Call("acl", "log", "reset"));
        Assert.Equal("*0\r\n", _client.Call("acl", "log"));
    }
}
