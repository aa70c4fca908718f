using System.Text;
using Holdfast.Api;

namespace Holdfast.Access.Tests.Logins;

public sealed class AccessControlTests : IAccessClock, IAccessLog
{
    private static readonly Caller Here = new("127.0.0.1:1", true, "resp");
    private static readonly Caller There = new("10.0.0.9:1", false, "resp");

    private readonly List<AccessEvent> _told = [];
    private readonly AccessControl _access;
    private UserDirectory _users = UserDirectory.Open;

    public AccessControlTests() => _access = new AccessControl(() => _users, this, this);

    public long UnixMs { get; set; } = 1_000_000;

    public long MonotonicMs => UnixMs;

    void IAccessLog.Note(AccessEvent happened) => _told.Add(happened);

    [Fact]
    public void While_there_are_no_users_this_machine_may_do_everything_and_others_must_log_in()
    {
        Assert.True(_access.Begin(Here).IsUnchecked);
        Assert.True(_access.Begin(There).IsNobody);
        Assert.NotNull(LogIn("default", "whatever", Here));
        Assert.Null(LogIn("default", "whatever", There));
        Assert.False(new AccessControl(() => _users, this, this) { TakesStrangers = true }.Begin(There).IsNobody);
    }

    [Fact]
    public void Who_has_to_log_in_first_is_looked_at_whatever_the_default_user_may_do()
    {
        Assert.False(_access.Begin(There).IsUnchecked);
        Set(User.Open with { IsOn = false });
        Login off = _access.Begin(Here);
        Assert.Equal((true, false), (off.IsNobody, off.IsUnchecked));
        Assert.Equal(FaultCode.LoginRequired, RequestRights.Refuse(off, new Request { Operation = Operation.Get, Key = "a"u8 }, 0)?.Code);
    }

    [Fact]
    public void A_login_needs_the_right_name_and_a_secret_that_has_not_ended_of_a_user_that_is_on()
    {
        Set(new User("ada") { IsOn = true, Secrets = [Secret("one"), Secret("late") with { EndsMs = 2_000_000 }] }, new User("off") { Secrets = [Secret("two")] });
        Assert.Equal("ada", LogIn("ada", "one")?.User.Name);
        Assert.Equal("ada", LogIn(null, "one")?.User.Name);
        Assert.Null(LogIn("bob", "one"));
        Assert.Null(LogIn("ada", "two"));
        Assert.Null(LogIn("off", "two"));
        Login late = LogIn("ada", "late")!;
        Assert.True(_access.IsCurrent(late));
        UnixMs = 2_000_000;
        Assert.Null(LogIn("ada", "late"));
        Assert.False(_access.IsCurrent(late));
        Assert.Null(_access.Renew(late));
        Assert.Equal("the secret has expired", _told[^1].Outcome);
    }

    [Fact]
    public void An_extended_login_outlasts_its_token_but_not_the_credentials_of_its_user()
    {
        var user = new User("ada") { IsOn = true, Secrets = [Secret("one") with { EndsMs = 9_000_000 }] };
        Set(user);
        Login token = _access.LogIn(new BrowserSession("ada", UnixMs, UnixMs + 1000), There)!;
        Login extended = _access.Extend(token)!;

        UnixMs += 1000;
        Set(user);
        Assert.Null(_access.Renew(token));
        Assert.True(_access.IsCurrent(_access.Renew(extended)!));

        Set(user with { SessionsFromMs = UnixMs });
        Assert.Null(_access.Renew(extended));
        Set(user with { IsOn = false });
        Assert.Null(_access.Renew(extended));
        Set(user);
        UnixMs = 9_000_000;
        Assert.Null(_access.Renew(extended));
    }

    [Fact]
    public void A_login_goes_on_by_the_new_rules_until_its_secret_goes()
    {
        Set(new User("ada") { IsOn = true, Secrets = [Secret("one"), Secret("two")] });
        Login login = LogIn("ada", "one")!;
        Set(new User("ada") { IsOn = true, Permissions = User.Open.Permissions, Secrets = [Secret("one")] });
        Assert.False(_access.IsCurrent(login));
        Assert.True(_access.Renew(login)!.User.Permissions.Root.Keys.AllowsAll);
        Set(new User("ada") { IsOn = true, Secrets = [Secret("two")] });
        Assert.Null(_access.Renew(login));
    }

    [Fact]
    public void A_user_with_nopass_logs_in_by_name_until_it_needs_a_secret()
    {
        User ada = UserWords.Apply(new User("ada"), ["on", "nopass"]).User!;
        var closed = new User(User.DefaultName) { IsOn = true, Secrets = [Secret("one")] };
        Set(ada);
        Assert.Equal("ada", LogIn("ada", "any", Here)?.User.Name);
        Assert.Null(LogIn("ada", "any", There));

        Set(ada, new User(User.DefaultName) { IsOn = false, NeedsNoSecret = true });
        Assert.Null(LogIn("ada", "any", There));

        Set(ada, closed);
        Assert.Null(LogIn(null, "any"));
        Assert.Null(LogIn("default", "any"));
        Login login = LogIn("ada", "one")!;
        Assert.Equal("ada", _access.Renew(login)?.User.Name);

        foreach (string rule in new[] { "off", "resetpass" })
        {
            Set(UserWords.Apply(ada, [rule]).User!, closed);
            Assert.Null(_access.Renew(login));
            Assert.Null(LogIn("ada", "any"));
        }
    }

    [Fact]
    public void A_certificate_is_a_login_for_users_that_say_so()
    {
        Set(new User("ada") { IsOn = true }, new User("bob") { IsOn = true, TakesCertificate = true });
        Assert.Equal("bob", _access.Begin(There with { CertificateNames = ["spiffe://x/bob", "ada", "bob"] }).User.Name);
        Assert.True(_access.Begin(There with { CertificateNames = ["ada"] }).IsNobody);
    }

    [Fact]
    public void The_same_refusal_again_and_again_is_told_once_and_counted()
    {
        Login login = _access.Begin(Here);
        for (int i = 0; i < 5; i++)
        {
            _access.Refused(login, "key", "secret/x");
        }

        Assert.Equal(5, Assert.Single(_access.Refusals.Newest).Count);
        Assert.Single(_told, happened => happened.Event == "refusal");
    }

    private static Secret Secret(string text) => new(text, SecretText.Hash(text), 0, 0);

    private Login? LogIn(string? name, string secret, Caller? caller = null) => _access.LogIn(name, Encoding.UTF8.GetBytes(secret), caller ?? There);

    private void Set(params User[] users) => _users = new UserDirectory(_users.Version + 1, users, default);
}
