using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Users;

public sealed class UserTests : HostedTest
{
    private const string Ada = """{"name":"ada","role":"reader","prefixes":["app1/","a*"],"rules":["-info"],"secret":{"name":"laptop","ttl":"90d"},"limits":{"requests":100}}""";

    private const string AdaShown =
        """{"name":"ada","enabled":true,"role":null,"prefixes":null,"rules":["on","%R~app1/*","%R~a\\**","&app1/*","&a\\**","-@all","+@read","+@pubsub","-publish","-spublish","+eval_ro","+evalsha_ro","+fcall_ro","+function|list","+script","-script|flush","+@connection","+@transaction","+time","+cluster","+acl|whoami","-@admin","-info"],"""
        + """ "secrets":[{"name":"laptop","made":"2023-11-14T22:13:20Z","ends":"2024-02-12T22:13:20Z","last_used":null}],"has_password":false,"limits":{"requests":100,"bytes":0,"connections":0}}""";

    [Fact]
    public async Task A_user_is_made_with_a_secret_that_is_shown_once()
    {
        Answer made = await SendAsync("POST", "", Ada);
        string secret = Json(made).GetProperty("secret").GetString()!;

        Assert.Equal((201, "/v1/users/ada"), (made.Status, made.Header("Location")));
        Assert.Matches("^hf_user_[0-9a-f]{64}$", secret);
        Assert.Equal(AdaShown.Replace(" ", "", StringComparison.Ordinal), Json(made).GetProperty("user").GetRawText());
        Assert.Equal(200, (await Host.SendAsync("GET", "/v1/kv?prefix=app1/", $"Authorization: Bearer {secret}")).Status);

        Answer shown = await SendAsync("GET", "/ada");
        Assert.Contains("\"last_used\":\"2023-11-14T22:13:20Z\"", shown.Text);
        Assert.DoesNotContain("hf_user_", shown.Text);
        Assert.Equal(["ada", "default"], Json(await SendAsync("GET", "")).GetProperty("users").EnumerateArray().Select(user => user.GetProperty("name").GetString()));
    }

    [Fact]
    public async Task A_user_that_nothing_is_said_of_is_on_and_may_do_nothing_but_log_in()
    {
        Answer made = await SendAsync("POST", "", """{"name":"ada"}""");

        Assert.Equal(["on", "-@all"], Strings(Json(made).GetProperty("user").GetProperty("rules")));
        Assert.Equal("main", Json(made).GetProperty("user").GetProperty("secrets")[0].GetProperty("name").GetString());
        string secret = $"Authorization: Bearer {Json(made).GetProperty("secret").GetString()}";
        Assert.Equal("""{"user":"ada","rules":["on","-@all"],"may":[],"logged_in":false}""", (await Host.SendAsync("GET", "/v1/session", secret)).Text);
        Assert.Equal(403, (await Host.SendAsync("GET", "/v1/kv/a", secret)).Status);
    }

    [Theory]
    [InlineData(".")]
    [InlineData("..")]
    public async Task A_name_that_clients_would_resolve_is_written_with_a_trailing_space(string name)
    {
        Answer made = await SendAsync("POST", "", $$$"""{"name":"{{{name}}}","secret":{"name":"{{{name}}}"}}""");

        Assert.Equal($"/v1/users/{name}%20", made.Header("Location"));
        Assert.Equal(200, (await SendAsync("DELETE", $"/{name}%20/secrets/{name}%20")).Status);
        Assert.Equal(200, (await SendAsync("DELETE", $"/{name}%20")).Status);
        Assert.Null(Users.Access.Users.Find(name));
    }

    [Fact]
    public async Task A_user_may_do_without_a_secret()
    {
        Answer made = await SendAsync("POST", "", """{"name":"spiffe://x/ada","rules":["cert","~*","+get"],"no_secret":true}""");

        Assert.Equal((201, JsonValueKind.Null), (made.Status, Json(made).GetProperty("secret").ValueKind));
        Assert.Equal("/v1/users/spiffe%3A%2F%2Fx%2Fada", made.Header("Location"));
        Assert.Equal(["on", "cert", "~*", "-@all", "+get"], Strings(Json(await SendAsync("GET", "/spiffe%3A%2F%2Fx%2Fada")).GetProperty("rules")));
    }

    [Fact]
    public async Task A_change_takes_what_it_says_and_leaves_the_rest()
    {
        await SendAsync("POST", "", Ada);
        Assert.Equal(["off", "%R~app1/*"], Strings(Json(await SendAsync("PATCH", "/ada", """{"enabled":false}""")).GetProperty("rules")).Take(2));

        JsonElement changed = Json(await SendAsync("PATCH", "/ada", """{"role":"writer","prefixes":["b/"],"rules":["~c/*","-set"],"limits":{"bytes":5}}"""));
        Assert.Equal(
            ["off", "~b/*", "~c/*", "&b/*", "-@all", "+@read", "+@write", "+@pubsub", "+@scripting", "+@connection", "+@transaction", "+info", "+time", "+cluster", "+acl|whoami", "-@admin", "-set"],
            Strings(changed.GetProperty("rules")));
        Assert.Equal("""{"requests":0,"bytes":5,"connections":0}""", changed.GetProperty("limits").GetRawText());
        Assert.Equal("laptop", changed.GetProperty("secrets")[0].GetProperty("name").GetString());
        Assert.True(Json(await SendAsync("PATCH", "/ada", """{"enabled":true}""")).GetProperty("enabled").GetBoolean());
    }

    [Fact]
    public async Task A_secret_is_replaced_by_one_after_the_other()
    {
        string first = Json(await SendAsync("POST", "", """{"name":"ada","role":"reader"}""")).GetProperty("secret").GetString()!;
        Answer made = await SendAsync("POST", "/ada/secrets", """{"name":"next","ttl":"1h"}""");
        string second = Json(made).GetProperty("secret").GetString()!;

        Assert.Equal((201, $$"""{"name":"next","secret":"{{second}}","ends":"2023-11-14T23:13:20Z"}"""), (made.Status, made.Text));
        Assert.Equal((404, 404), (await StatusWithAsync(first), await StatusWithAsync(second)));
        Assert.Equal((200, """{"deleted":1}"""), await StatusAndTextAsync("DELETE", "/ada/secrets/main"));
        Assert.Equal((401, 404), (await StatusWithAsync(first), await StatusWithAsync(second)));
        Assert.Equal(404, (await SendAsync("DELETE", "/ada/secrets/main")).Status);
        Users.UnixMs += 3_600_000;
        Assert.Equal(401, await StatusWithAsync(second));
    }

    [Fact]
    public async Task A_user_that_goes_is_gone_with_its_secrets()
    {
        string secret = Json(await SendAsync("POST", "", """{"name":"ada","role":"reader"}""")).GetProperty("secret").GetString()!;
        Assert.Equal((200, """{"deleted":1}"""), await StatusAndTextAsync("DELETE", "/ada"));
        Assert.Equal(401, await StatusWithAsync(secret));
        Assert.Equal(404, (await SendAsync("GET", "/ada")).Status);
        Assert.Equal(404, (await SendAsync("DELETE", "/ada")).Status);
        Assert.Equal(404, (await SendAsync("PATCH", "/ada", """{"enabled":true}""")).Status);
        Assert.Equal(404, (await SendAsync("POST", "/ada/secrets", """{"name":"a"}""")).Status);
    }

    [Theory]
    [InlineData("""{"role":"reader"}""", 400, "Missing required field: 'name'")]
    [InlineData("""{"name":"a b"}""", 400, "no spaces")]
    [InlineData("""{"name":"ada","role":"king"}""", 400, "Unknown role 'king'. The valid roles are reader, writer, admin, standby.")]
    [InlineData("""{"name":"ada","prefixes":["a"]}""", 400, "'prefixes'")]
    [InlineData("""{"name":"ada","rules":["+@nothing"]}""", 400, "'+@nothing'")]
    [InlineData("""{"name":"ada","rules":[null]}""", 400, "An item is null")]
    [InlineData("""{"name":"ada","secret":{"ttl":"soon"}}""", 400, "invalid-ttl")]
    [InlineData("""{"name":"ada","secret":{"name":""}}""", 400, "A secret's name")]
    [InlineData("""{"name":"ada","password":"short"}""", 400, "at least 10 characters")]
    [InlineData("""{"name":"ada","limits":{"bytes":-1}}""", 400, "A limit must be")]
    [InlineData("""{"name":"ada","color":"red"}""", 400, "Unknown field 'color'")]
    [InlineData("""{"name":"default"}""", 409, "already-exists")]
    public async Task What_can_not_be_meant_makes_no_user(string body, int status, string why)
    {
        Answer answer = await SendAsync("POST", "", body);

        Assert.Equal(status, answer.Status);
        Assert.Contains(why, answer.Text, StringComparison.Ordinal);
        Assert.Contains("\"outcome\":\"not-applied\"", answer.Text, StringComparison.Ordinal);
        Assert.Equal("default", Assert.Single(Users.Access.Users.All).Name);
    }

    [Fact]
    public async Task A_dry_run_shows_the_user_as_it_would_be_and_changes_nothing()
    {
        Answer made = await SendAsync("POST", "?dry_run=true", """{"name":"ada","role":"writer","prefixes":["b/"]}""");
        Assert.Equal((200, "writer", "b/"), (made.Status, Json(made).GetProperty("role").GetString(), Json(made).GetProperty("prefixes")[0].GetString()));
        Assert.DoesNotContain("hf_user_", made.Text);
        Assert.Equal(404, (await SendAsync("GET", "/ada")).Status);

        await SendAsync("POST", "?dry_run=false", """{"name":"ada","role":"writer"}""");
        Assert.False(Json(await SendAsync("PATCH", "/ada?dry_run=true", """{"enabled":false}""")).GetProperty("enabled").GetBoolean());
        Assert.True(Json(await SendAsync("GET", "/ada")).GetProperty("enabled").GetBoolean());
    }

    [Theory]
    [InlineData("POST", "", """{"name":"ada"}""", 409)]
    [InlineData("PATCH", "/bob", """{"enabled":false}""", 404)]
    [InlineData("PATCH", "/ada", """{"rules":["+@nothing"]}""", 400)]
    [InlineData("PATCH", "/ada", """{"password":"short"}""", 400)]
    [InlineData("DELETE", "/ada", null, 400)]
    public async Task A_dry_run_is_refused_as_the_change_would_be_and_there_is_none_of_a_removal(string method, string path, string? body, int status)
    {
        await SendAsync("POST", "", """{"name":"ada"}""");

        Assert.Equal(status, (await SendAsync(method, path + "?dry_run=true", body)).Status);
        Assert.Equal(200, (await SendAsync("GET", "/ada")).Status);
    }

    [Fact]
    public async Task A_change_that_changes_nothing_is_a_mistake()
    {
        await SendAsync("POST", "", Ada);
        Assert.Equal(400, (await SendAsync("PATCH", "/ada", "{}")).Status);
    }

    [Fact]
    public async Task Who_changed_which_user_is_on_record_and_nothing_that_is_secret()
    {
        await SendAsync("POST", "", """{"name":"ada","role":"reader","password":"correct horse"}""");
        await SendAsync("POST", "/ada/secrets", """{"name":"next"}""");
        await SendAsync("POST", "", """{"name":"ada"}""");
        await SendAsync("DELETE", "/ada");

        Assert.Equal(
            [("Add ada", "done"), ("Update ada", "done"), ("Add ada", "already-exists"), ("Remove ada", "done")],
            Users.Told.Where(told => told.Event == "user").Select(told => (told.What, told.Outcome)));
        Assert.DoesNotContain(Users.Told, told => told.ToString().Contains("hf_user_", StringComparison.Ordinal) || told.ToString().Contains("horse", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_password_is_kept_as_a_hash_and_goes_when_it_is_empty()
    {
        Assert.True(Json(await SendAsync("POST", "", """{"name":"ada","password":"correct horse"}""")).GetProperty("user").GetProperty("has_password").GetBoolean());
        PasswordHash hash = Users.Access.Users.Find("ada")!.Password!;
        Assert.Equal((true, false), (hash.IsOf("correct horse"), hash.IsOf("battery staple")));
        Assert.False(Json(await SendAsync("PATCH", "/ada", """{"password":""}""")).GetProperty("has_password").GetBoolean());
    }

    private static JsonElement Json(Answer answer) => JsonElement.Parse(answer.Text);

    private static IEnumerable<string?> Strings(JsonElement array) => array.EnumerateArray().Select(item => item.GetString());

    [Theory]
    [InlineData("DELETE", "/ops?", null)]
    [InlineData("DELETE", "/ops/secrets/main?", null)]
    [InlineData("PATCH", "/ops?", """{"role":"writer"}""")]
    [InlineData("PATCH", "/ops?dry_run=true&", """{"enabled":false}""")]
    public async Task The_last_administrator_is_lost_only_by_force(string method, string path, string? body)
    {
        Users.SetRole("ops", "admin");
        Users.CloseDefault();
        Task<Answer> TryAsync(string force) =>
            Host.SendAsync(method, $"/v1/users{path}force={force}", body is null ? null : Bytes(body), Fakes.FakeUsers.As("ops"));

        Answer refused = await TryAsync("false");
        Assert.Equal(400, refused.Status);
        Assert.Contains(Api.UserChange.LockoutWarning, refused.Text, StringComparison.Ordinal);
        Assert.Equal(200, (await TryAsync("true")).Status);
    }

    private Task<Answer> SendAsync(string method, string path, string? body = null) => Host.SendAsync(method, "/v1/users" + path, body is null ? null : Bytes(body));

    private async Task<(int Status, string Text)> StatusAndTextAsync(string method, string path)
    {
        Answer answer = await SendAsync(method, path);
        return (answer.Status, answer.Text);
    }

    private async Task<int> StatusWithAsync(string secret) => (await Host.SendAsync("GET", "/v1/kv/a", $"Authorization: Bearer {secret}")).Status;
}
