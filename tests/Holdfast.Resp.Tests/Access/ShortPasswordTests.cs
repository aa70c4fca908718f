using System.Text;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Access;

public sealed class ShortPasswordTests
{
    private const string Ok = "+OK\r\n";
    private const string Wrong = "-WRONGPASS";

    private static readonly string Hash = PasswordHash.Make("hunter2", new byte[PasswordHash.SaltBytes]).ToString();

    private readonly FakeUsers _users = new();
    private readonly FakeNode _node;

    public ShortPasswordTests() => _node = new FakeNode(access: _users.Access);

    [Fact]
    public void Only_the_first_login_waits_for_the_slow_hash_and_its_pipeline_waits_too()
    {
        SetDefault($"#{Hash}");
        using FakeConnection first = _node.Connect();
        Assert.Equal("", first.Send("AUTH hunter2\r\nSET a 1\r\n"));
        Assert.Equal(1, _users.Worker.RunAll());
        Assert.Equal(Ok + Ok, first.Send(""));

        using FakeConnection second = _node.Connect();
        Assert.StartsWith(Wrong, second.Call("AUTH", "hunter3"), StringComparison.Ordinal);
        Assert.StartsWith("%7", second.Call("HELLO", "3", "AUTH", "default", "hunter2"), StringComparison.Ordinal);
        Assert.Equal(0, _users.Worker.RunAll());
    }

    [Fact]
    public void A_near_miss_or_the_stored_hash_is_refused_and_does_not_lock_out_the_password()
    {
        SetDefault($"#{Hash}");
        string[] guesses = ["hunter2\0", Hash];
        Assert.All(guesses, guess => Assert.StartsWith(Wrong, LogIn("AUTH", guess), StringComparison.Ordinal));
        Assert.StartsWith("%7", LogIn("HELLO", "3", "SETNAME", "a", "AUTH", "default", "hunter2"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_removed_password_stops_working_although_it_was_confirmed()
    {
        SetDefault($"#{Hash}");
        Assert.Equal(Ok, LogIn("AUTH", "hunter2"));
        SetDefault();
        Assert.StartsWith(Wrong, LogIn("AUTH", "hunter2"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_login_that_cannot_be_checked_now_is_told_to_retry()
    {
        SetDefault($"#{Hash}");
        _users.Worker.IsFull = true;
        Assert.StartsWith("-TRYAGAIN", LogIn("AUTH", "hunter2"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ACL SETUSER default >hunter2")]
    [InlineData("CONFIG SET requirepass hunter2")]
    [Trait("Tier", "Extended")]
    public void A_short_password_leaves_the_session_only_as_a_slow_hash(string command)
    {
        IReadOnlyList<string> rules = RulesOf(command);

        Assert.True(PasswordHash.Read(rules[^1][1..])!.IsOf("hunter2"));
        Assert.DoesNotContain("hunter2", Encoding.UTF8.GetString(_node.Gate.LastValue), StringComparison.Ordinal);
        Assert.Contains(_users.Told, told => told.Done?.Contains("short password", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_short_password_is_removed_by_its_text()
    {
        SetDefault($"#{Hash}");
        _users.Set(_users.Access.Users.Default with { Name = "ada" });
        Assert.Equal(["!" + Hash], RulesOf("ACL SETUSER ada <hunter2"));
    }

    [Fact]
    public void Setting_requirepass_needs_the_right_to_change_users()
    {
        _users.Set(FakeUsers.Named("ada", "on +config"));
        using FakeConnection client = _node.Connect();
        client.Call("AUTH", "ada", FakeUsers.SecretOf("ada"));
        Assert.Contains("requires permission", client.Call("CONFIG", "SET", "requirepass", "x"), StringComparison.Ordinal);
    }

    private void SetDefault(params string[] rules) => _users.Set(UserWords.Apply(User.Open, ["resetpass", .. rules]).User!);

    private string LogIn(params string[] command)
    {
        using FakeConnection client = _node.Connect();
        client.Feed(FakeConnection.Encode(command));
        _users.Worker.RunAll();
        return client.Send("");
    }

    private IReadOnlyList<string> RulesOf(string command)
    {
        using FakeConnection client = _node.Connect();
        Assert.Equal("", client.Call(command.Split(' ')));
        _node.Worker.RunAll();
        string reply = client.Send("");
        _node.Worker.RunAll();
        Assert.Equal(Ok, reply + client.Take());
        return JsonSerializer.Deserialize(_node.Gate.LastValue, UserJson.Default.UserChange)!.Rules;
    }
}
