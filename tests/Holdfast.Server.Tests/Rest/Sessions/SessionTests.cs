using System.Net;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Sessions;

public sealed class SessionTests : HostedTest
{
    private const string Password = "correct horse";
    private static readonly PasswordHash Hash = PasswordHash.Make(Password, new byte[PasswordHash.SaltBytes]);

    [Fact]
    public async Task A_person_logs_in_with_a_password_and_goes_on_with_a_cookie()
    {
        AddAda();
        Answer begun = await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}""");
        string cookie = CookieOf(begun);

        Answer shown = await Host.SendAsync("GET", "/v1/session", cookie);
        Assert.Equal("""{"user":"ada","rules":["on","~*","-@all","+@read"],"may":["read","watch"],"logged_in":true}""", shown.Text);
        Assert.Equal((200, shown.Text[..^1]), (begun.Status, begun.Text[..(shown.Text.Length - 1)]));
        Assert.EndsWith("; max-age=43200; path=/; samesite=strict; httponly", begun.Header("Set-Cookie"));
        Assert.Equal((404, 403), ((await Host.SendAsync("GET", "/v1/kv/a", cookie)).Status, (await Host.PutAsync("/v1/kv/a", "1", cookie)).Status));
        Assert.Equal([("login", "ada", LoginKind.Session, "done")], Users.Told.Where(told => told.Event == "login").Select(told => (told.Event, told.User, told.By, told.Outcome)));
    }

    [Fact]
    public async Task A_page_is_told_who_may_take_backups()
    {
        Users.Set("ada", "on +save", static user => user with { Password = Hash });
        Answer begun = await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}""");

        Assert.Contains(""","may":["backups"],""", begun.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"user":"ada","password":"battery staple"}""", 401)]
    [InlineData("""{"user":"eve","password":"correct horse"}""", 401)]
    [InlineData("""{"user":"off","password":"correct horse"}""", 401)]
    [InlineData("""{"secret":"hf_user_no"}""", 401)]
    [InlineData("""{"link":"no"}""", 401)]
    [InlineData("""{"user":"ada"}""", 400)]
    [InlineData("""{"user":"ada","password":"correct horse","link":"no"}""", 400)]
    [InlineData("{}", 400)]
    [Trait("Tier", "Extended")]
    public async Task Whatever_is_wrong_begins_no_session(string body, int status)
    {
        AddAda();
        Users.Set("off", "off ~* +@all", static user => user with { Password = Hash });
        Answer answer = await BeginAsync(body);

        Assert.Equal((status, null), (answer.Status, answer.Header("Set-Cookie")));
        Assert.Equal(status == 401 ? 1 : 0, Users.Told.Count(told => told is { Event: "login", Outcome: "refused" }));
        Assert.DoesNotContain(Users.Told, told => told.ToString().Contains("horse", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_session_of_a_secret_ends_with_it()
    {
        Users.Set("ada", "on ~* +@all", user => user with { Secrets = [user.Secrets[0] with { EndsMs = Users.UnixMs + 60_000 }] });
        Answer begun = await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}""");

        Assert.Contains("; max-age=60; ", begun.Header("Set-Cookie"));
        await AssertEndsAsync(CookieOf(begun), () => Users.UnixMs += 60_000);
    }

    [Fact]
    public async Task A_session_outlives_a_rotation_but_the_old_key_signs_nothing_for_long()
    {
        AddAda();
        string cookie = CookieOf(await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}"""));
        string forged = "Cookie: holdfast_session="
            + new BrowserSession("ada", Users.UnixMs, long.MaxValue).Sign(Users.Access.Users.SessionKeys.Current.Span);
        Users.Change(
            new UserChange { Kind = UserChangeKind.RotateSessionKey, Name = "", AskedMs = Users.UnixMs, SessionKey = new byte[32] });
        Users.UnixMs += 11 * 3_600_000;
        string later = CookieOf(await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}"""));

        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/session", cookie)).Status);
        await AssertEndsAsync(forged, () => Users.UnixMs += 2 * 3_600_000);
        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/session", later)).Status);
    }

    [Fact]
    public async Task Ending_all_sessions_ends_cookies_tokens_and_links_at_once()
    {
        string link = CookieOf(await BeginAsync($$"""{"link":"{{Host.Links.Make()}}"}"""));
        AddAda();
        Answer begun = await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}""");
        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/session", link)).Status);

        // The connection that ends them is itself logged in by the cookie.
        Users.SetRole("ada", "admin");
        Assert.Equal("""{"ended":true}""", (await Host.SendAsync("DELETE", "/v1/sessions", CookieOf(begun))).Text);
        foreach (string login in (string[])[CookieOf(begun), BearerOf(begun), link])
        {
            Assert.Equal(401, (await Host.SendAsync("GET", "/v1/session", login)).Status);
        }

        string again = CookieOf(await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}"""));
        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/session", again)).Status);
    }

    [Fact]
    public async Task A_session_lasts_half_a_day()
    {
        AddAda();
        await AssertEndsAsync(CookieOf(await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}""")), () => Users.UnixMs += 12 * 3_600_000);
    }

    [Theory]
    [InlineData("""{"enabled":false}""")]
    [InlineData("""{"password":"battery staple"}""")]
    [InlineData(null)]
    [Trait("Tier", "Extended")]
    public async Task A_session_ends_once_its_login_would_be_refused(string? change)
    {
        AddAda();
        string cookie = CookieOf(await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}"""));
        Users.UnixMs += 1;
        await AssertEndsAsync(cookie, () => Assert.Equal(200, Host.SendAsync(change is null ? "DELETE" : "PATCH", "/v1/users/ada", change is null ? null : Bytes(change)).Result.Status));
    }

    [Fact]
    public async Task A_session_does_not_become_that_of_another_user_with_the_name()
    {
        AddAda();
        string cookie = CookieOf(await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}"""));
        Users.UnixMs += 1;
        await Host.SendAsync("DELETE", "/v1/users/ada");

        await AssertEndsAsync(cookie, () => Assert.Equal(201, Host.SendAsync("POST", "/v1/users", Bytes("""{"name":"ada","role":"admin"}""")).Result.Status), isBegun: false);
    }

    [Fact]
    public async Task A_cookie_that_was_changed_is_none_and_the_browser_is_told_to_forget_it()
    {
        AddAda();
        string cookie = CookieOf(await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}"""));
        foreach (string forged in (string[])["Cookie: holdfast_session=x", cookie + "0", cookie.Replace("=1", "=2", StringComparison.Ordinal), cookie.Replace(".", "", StringComparison.Ordinal)])
        {
            Answer answer = await Host.SendAsync("GET", "/v1/session", forged);
            Assert.Equal(401, answer.Status);
            Assert.StartsWith("holdfast_session=; expires=Thu, 01 Jan 1970 00:00:00 GMT; path=/", answer.Header("Set-Cookie"));
        }
    }

    [Fact]
    public async Task Whoever_logs_out_has_no_cookie_any_more()
    {
        AddAda();
        string cookie = CookieOf(await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}"""));
        Answer ended = await Host.SendAsync("DELETE", "/v1/session", cookie);

        Assert.Equal((200, """{"deleted":1}"""), (ended.Status, ended.Text));
        Assert.StartsWith("holdfast_session=; expires=Thu, 01 Jan 1970", ended.Header("Set-Cookie"));
        Assert.Equal("""{"deleted":0}""", (await Host.SendAsync("DELETE", "/v1/session")).Text);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_logout_ends_copies_of_the_cookie_and_its_tokens_but_no_other_session(bool byToken)
    {
        AddAda();
        async Task<string> LogInAsync()
        {
            Users.UnixMs++;
            return CookieOf(await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}"""));
        }

        (string older, string cookie, string newer) = (await LogInAsync(), await LogInAsync(), await LogInAsync());
        string bearer = BearerOf(await Host.SendAsync("POST", "/v1/session/token", cookie));
        Assert.Equal("""{"deleted":1}""", (await Host.SendAsync("DELETE", "/v1/session", byToken ? bearer : cookie)).Text);

        foreach ((string credentials, int status) in new[] { (cookie, 401), (bearer, 401), (older, 200), (newer, 200) })
        {
            Assert.Equal(status, (await Host.SendAsync("GET", "/v1/session", credentials)).Status);
        }
    }

    [Fact]
    public async Task A_token_says_for_ten_minutes_at_any_node_who_asks()
    {
        AddAda();
        Answer begun = await BeginAsync($$"""{"user":"ada","password":"{{Password}}"}""");
        string bearer = BearerOf(await Host.SendAsync("POST", "/v1/session/token", CookieOf(begun)));

        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a", BearerOf(begun))).Status);
        Assert.Equal((404, 403), ((await Host.SendAsync("GET", "/v1/kv/a", bearer)).Status, (await Host.PutAsync("/v1/kv/a", "1", bearer)).Status));
        Assert.Equal(401, (await Host.SendAsync("GET", "/v1/kv/a", bearer + "0")).Status);
        Users.UnixMs += 600_000;
        Assert.Equal(401, (await Host.SendAsync("GET", "/v1/kv/a", bearer)).Status);
    }

    [Fact]
    public async Task Nobody_needs_a_token_before_there_are_users() =>
        Assert.Equal("""{"token":null}""", (await Host.SendAsync("POST", "/v1/session/token")).Text);

    [Fact]
    public async Task A_link_is_good_once_while_the_default_user_needs_no_secret()
    {
        Host.Remote = (IPAddress.Parse("10.0.0.9"), null);
        string link = $$"""{"link":"{{Host.Links.Make()}}"}""";
        string cookie = CookieOf(await BeginAsync(link));

        Assert.Equal(201, (await Host.PutAsync("/v1/kv/a", "1", cookie)).Status);
        Assert.Equal(401, (await BeginAsync(link)).Status);
        Assert.Equal(401, (await Host.PutAsync("/v1/kv/a", "1")).Status);
        string late = Host.Links.Make();
        Users.UnixMs += 600_000;
        Assert.Equal(401, (await BeginAsync($$"""{"link":"{{late}}"}""")).Status);

        AddAda();
        Assert.Equal(200, (await Host.PutAsync("/v1/kv/a", "1", cookie)).Status);
        Users.CloseDefault();
        Assert.Equal(401, (await BeginAsync($$"""{"link":"{{Host.Links.Make()}}"}""")).Status);
        Assert.Equal(401, (await Host.PutAsync("/v1/kv/a", "1", cookie)).Status);
    }

    /// <summary>Browsers bring it, since a cookie is for all ports of a machine.</summary>
    [Theory]
    [InlineData("127.0.0.1", 201)]
    [InlineData("10.0.0.9", 401)]
    public async Task What_another_node_signed_before_there_were_users_counts_for_nothing(string from, int status)
    {
        Host.Remote = (IPAddress.Parse(from), null);
        string signed = new BrowserSession(User.DefaultName, Users.UnixMs, Users.UnixMs + 60_000).Sign("the key of another node"u8);
        Answer put = await Host.PutAsync("/v1/kv/a", "1", $"Cookie: holdfast_session={signed}");
        Assert.Equal((status, null), (put.Status, put.Header("Set-Cookie")));

        AddAda();
        Assert.Equal(401, (await Host.PutAsync("/v1/kv/a", "1", $"Cookie: holdfast_session={signed}")).Status);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Many_passwords_at_once_are_refused_and_nobody_else_waits()
    {
        AddAda();
        Task<Answer>[] guesses = [.. Enumerable.Range(0, 60).Select(i => BeginAsync($$"""{"user":"ada","password":"guess {{i}} of many"}"""))];
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/kv/a")).Status);
        int[] statuses = [.. (await Task.WhenAll(guesses)).Select(answer => answer.Status)];

        Assert.Contains(401, statuses);
        Assert.Contains(429, statuses);
        Assert.All(statuses, status => Assert.True(status is 401 or 429));
    }

    [Fact]
    public async Task Users_change_their_own_password_which_ends_their_sessions_and_changes_nothing_else()
    {
        AddAda();
        User before = Users.Access.Users.Find("ada")!;
        string cookie = CookieOf(await BeginAsync($$"""{"secret":"{{FakeUsers.SecretOf("ada")}}"}"""));
        Users.UnixMs += 1000;

        Answer changed = await ChangePasswordAsync($$"""{"current_password":"{{Password}}","new_password":"battery staple"}""", cookie);

        User after = Users.Access.Users.Find("ada")!;
        Assert.Equal((200, """{"changed":true}""", null), (changed.Status, changed.Text, changed.Header("Set-Cookie")));
        Assert.True(after.Password!.IsOf("battery staple"));
        Assert.Equal(before.Words, after.Words);
        Assert.Equal(401, (await Host.SendAsync("GET", "/v1/session", cookie)).Status);
        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/session", FakeUsers.As("ada"))).Status);
        Assert.Contains(Users.Told, told => told is { Event: "user", User: "ada", What: "Update ada", Outcome: "done" });
    }

    [Theory]
    [InlineData("ada", """{"current_password":"wrong","new_password":"battery staple"}""", 403)]
    [InlineData("bot", """{"current_password":"","new_password":"battery staple"}""", 403)]
    [InlineData("ada", """{"new_password":"battery staple"}""", 400)]
    [InlineData("ada", """{"current_password":null,"new_password":"battery staple"}""", 400)]
    [InlineData("ada", """{"current_password":"correct horse","new_password":""}""", 400)]
    [InlineData("ada", """{"current_password":"correct horse","new_password":"battery staple","role":"admin"}""", 400)]
    [InlineData("ada", """{"current_password":"correct horse","new_password":"battery staple","user":"bot"}""", 400)]
    public async Task A_password_change_takes_only_the_current_password_and_a_valid_new_one(string user, string body, int status)
    {
        AddAda();
        Users.Set("bot", "on ~* +@read");
        ulong version = Users.Access.Users.Version;

        Assert.Equal(status, (await ChangePasswordAsync(body, FakeUsers.As(user))).Status);
        Assert.Equal(version, Users.Access.Users.Version);
    }

    private Task<Answer> ChangePasswordAsync(string body, string credentials) =>
        Host.SendAsync("POST", "/v1/session/password", Bytes(body), credentials);

    private static string CookieOf(Answer answer) => "Cookie: " + answer.Header("Set-Cookie")!.Split(';')[0];

    private static string BearerOf(Answer answer) => $"Authorization: Bearer {JsonElement.Parse(answer.Text).GetProperty("token").GetString()}";

    private void AddAda() => Users.Set("ada", "on ~* +@read", static user => user with { Password = Hash });

    private Task<Answer> BeginAsync(string body) => Host.SendAsync("POST", "/v1/session", Bytes(body));

    private async Task AssertEndsAsync(string cookie, Action end, bool isBegun = true)
    {
        Assert.Equal(isBegun ? 200 : 401, (await Host.SendAsync("GET", "/v1/session", cookie)).Status);
        end();
        Assert.Equal(401, (await Host.SendAsync("GET", "/v1/session", cookie)).Status);
    }
}
