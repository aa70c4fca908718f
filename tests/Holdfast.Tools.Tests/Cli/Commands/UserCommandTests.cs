using System.Text.Json;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

public sealed class UserCommandTests : IDisposable
{
    private const string Ada = """
        {"name":"ada","enabled":true,"rules":["on","%R~app1/*","%R~shared/*","&app1/*","-@all","+@read","+@connection","-@admin"],"has_password":false,
        "secrets":[{"name":"main","made":"2030-01-02T03:04:05Z","ends":"2030-04-02T03:04:05Z","last_used":"2030-02-03T04:05:06Z"},{"name":"ci","made":null,"ends":null,"last_used":null}],
        "limits":{"requests":100,"bytes":0,"connections":0}}
        """;

    private const string Default = """
        {"name":"default","enabled":true,"rules":["on","nopass","~*","&*","+@all"],"secrets":[],"has_password":false,"limits":{"requests":0,"bytes":0,"connections":0}}
        """;

    private readonly UserServer _server = new();
    private readonly CliRun _cli = new();

    public UserCommandTests()
    {
        _server.Answer("GET /v1/users", $$"""{"users":[{{Ada}},{{Default}}]}""");
        _server.Answer("GET /v1/users/ada", Ada);
    }

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task The_list_has_a_line_a_secret_with_what_its_user_may_do()
    {
        Assert.Equal(0, await RunAsync("list"));

        string[] lines = _cli.Output.TrimEnd().Split('\n');
        Assert.Equal(4, lines.Length);
        Assert.Matches("^user +state +permissions +keys +secret +expires +last used", lines[0]);
        Assert.Matches(@"^ada +on +read +app1/\*, shared/\* +main +2030-04-02 +2030-02-03", lines[1]);
        Assert.Matches("^ +ci +never +never", lines[2]);
        Assert.Matches("^default +on +read, write, administer +all +not required", lines[3]);
    }

    [Fact]
    public async Task The_list_in_json_has_the_words_of_the_http_api()
    {
        Assert.Equal(0, await RunAsync("list", "--json"));

        using var list = JsonDocument.Parse(_cli.Output);
        JsonElement ada = list.RootElement.GetProperty("users")[0];
        string[] fields = ["name", "enabled", "rules", "secrets", "has_password", "limits"];
        Assert.Equal(fields, ada.EnumerateObject().Select(static field => field.Name));
        Assert.Equal(100, ada.GetProperty("limits").GetProperty("requests").GetInt32());
        Assert.Equal(new DateTime(2030, 2, 3, 4, 5, 6, DateTimeKind.Utc), ada.GetProperty("secrets")[0].GetProperty("last_used").GetDateTime().ToUniversalTime());
        Assert.Contains("""["on","nopass","~*","&*","+@all"]""", _cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_is_shown_whole()
    {
        Assert.Equal(0, await RunAsync("show", "ada"));

        Assert.Equal(
            """
            name: ada
            state: on
            permissions: read
            keys: app1/*, shared/*
            rules: on %R~app1/* %R~shared/* &app1/* -@all +@read +@connection -@admin
            secret: main, created 2030-01-02 03:04 UTC, expires 2030-04-02 03:04 UTC, last used 2030-02-03 04:05 UTC
            secret: ci, created at an unknown time, expires never, last used never
            console password: no
            limit per node: 100 requests per second

            """,
            _cli.Output);
    }

    [Fact]
    public async Task A_new_users_secret_is_all_that_a_script_gets()
    {
        _server.Answer("POST /v1/users", $$"""{"user":{{Ada}},"secret":"hf_user_1"}""", 201);

        Assert.Equal(0, await RunAsync("add", "ada", "--role", "reader", "--prefix", "app1/", "--prefix", "shared/", "--ttl", "90d", "--max-bytes", "1MiB"));

        Assert.Equal("hf_user_1\n", _cli.Output);
        Assert.Contains("shown only once", Assert.Single(_cli.Error.TrimEnd().Split('\n')), StringComparison.Ordinal);
        Assert.Equal(
            """POST /v1/users {"name":"ada","secret":{"name":"main","ttl":"7776000000ms"},"no_secret":false,"role":"reader","prefixes":["app1/","shared/"],"limits":{"requests":0,"bytes":1048576,"connections":0}}""",
            Assert.Single(_server.Changes));
    }

    [Fact]
    public async Task A_user_may_be_made_by_rules_and_one_without_a_secret_prints_none()
    {
        _server.Answer("POST /v1/users", $$"""{"user":{{Ada}},"secret":null}""", 201);

        Assert.Equal(0, await RunAsync("add", "ada", "--rule", "~a*", "--rule", "-@write", "--no-secret"));

        Assert.Equal("", _cli.Output);
        Assert.Equal("created user 'ada'\n", _cli.Error);
        Assert.Contains("\"no_secret\":true,\"rules\":[\"~a*\",\"-@write\"]", Assert.Single(_server.Changes), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(409, "already-exists", "created user 'ada'", 1)]
    [InlineData(403, "forbidden", "no right to acl|setuser", 3)]
    [InlineData(401, "login-required", "log in first", 3)]
    [InlineData(400, "bad-request", "'x' is no rule", 3)]
    public async Task What_the_cluster_refuses_is_told_in_its_words(int status, string code, string detail, int exit)
    {
        _server.Answer("POST /v1/users", $$"""{"code":"{{code}}","detail":"{{detail}}","outcome":"not-applied"}""", status);

        Assert.Equal(exit, await RunAsync("add", "ada", "--role", "reader"));

        Assert.StartsWith($"holdfast: {code}: {detail}; ", _cli.Error, StringComparison.Ordinal);
        Assert.Equal("", _cli.Output);
        Assert.Single(_server.Changes);
    }

    [Fact]
    public async Task A_cluster_that_can_not_do_it_yet_is_asked_again_and_one_that_may_have_done_it_is_not()
    {
        _server.Answer("DELETE /v1/users/ada", """{"code":"no-leader","detail":"no leader","outcome":"not-applied"}""", 503);
        _server.Answer("DELETE /v1/users/ada", """{"deleted":1}""");
        Assert.Equal(0, await RunAsync("remove", "ada"));
        Assert.Equal(2, _server.Changes.Count);

        _server.Answer("PATCH /v1/users/ada", """{"code":"timeout","detail":"too late","outcome":"unknown"}""", 504);
        Assert.Equal(3, await RunAsync("set", "ada", "--on"));
        Assert.Equal(3, _server.Changes.Count);
        Assert.Contains("the outcome is unknown", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_names_what_changes_and_keeps_the_limits_that_it_does_not_name()
    {
        _server.Answer("PATCH /v1/users/ada", Ada);

        Assert.Equal(0, await RunAsync("set", "ada", "--off"));
        Assert.Equal(0, await RunAsync("set", "ada", "--on", "--role", "writer"));
        Assert.Equal(0, await RunAsync("set", "ada", "--max-connections", "5"));

        Assert.Equal(
            [
                """PATCH /v1/users/ada {"enabled":false}""",
                """PATCH /v1/users/ada {"enabled":true,"role":"writer"}""",
                """PATCH /v1/users/ada {"limits":{"requests":100,"bytes":0,"connections":5}}""",
            ],
            _server.Changes);
        Assert.Equal("updated user 'ada'\nupdated user 'ada'\nupdated user 'ada'\n", _cli.Output);
    }

    [Theory]
    [InlineData("set", "default", "--off")]
    [InlineData("set", "default", "--role", "writer")]
    [InlineData("set", "default", "--rule", "-@admin", "--rule", "-@dangerous", "--rule", "-@slow")]
    [InlineData("set", "default", "--rule", "resetpass")]
    public async Task The_last_user_that_can_manage_users_is_not_shut_out_by_accident(params string[] arguments)
    {
        _server.Answer("PATCH /v1/users/default?force=true", Default);

        Assert.Equal(2, await RunAsync(arguments));
        Assert.Contains("'default' is the last user that can manage users and nodes: add --yes", _cli.Error, StringComparison.Ordinal);
        var no = new CliRun { Terminal = new FakeTerminal("n") };
        Assert.Equal(1, await no.RunAsync(["user", .. arguments, "--endpoint", _server.Address]));
        Assert.Empty(_server.Changes);

        var yes = new CliRun { Terminal = new FakeTerminal("y") };
        Assert.Equal(0, await yes.RunAsync(["user", .. arguments, "--endpoint", _server.Address]));
        Assert.Equal(0, await RunAsync([.. arguments, "--yes"]));
        Assert.Equal(2, _server.Changes.Count);
    }

    [Fact]
    public async Task A_lockout_that_only_the_node_sees_is_reported_and_not_forced()
    {
        _server.Answer("DELETE /v1/users/ada", $$"""{"code":"bad-request","detail":"{{Api.UserChange.LockoutWarning}}"}""", 400);

        Assert.NotEqual(0, await RunAsync("remove", "ada"));
        Assert.Contains(Api.UserChange.LockoutWarning, _cli.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(_server.Changes, change => change.Contains("force", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Who_is_not_the_last_that_can_manage_users_goes_unasked()
    {
        string eve = Default.Replace("default", "eve", StringComparison.Ordinal);
        _server.Answers.Clear();
        _server.Answer("GET /v1/users", $$"""{"users":[{{Default}},{{eve}}]}""");
        _server.Answer("DELETE /v1/users/eve", """{"deleted":1}""");

        Assert.Equal(0, await RunAsync("remove", "eve"));
        Assert.Equal("removed user 'eve'\n", _cli.Output);
    }

    [Fact]
    public async Task Another_secret_takes_no_others_place()
    {
        _server.Answer("POST /v1/users/ada/secrets", """{"name":"main-2","secret":"hf_user_2","ends":null}""", 201);

        Assert.Equal(0, await RunAsync("secret", "add", "ada"));
        Assert.Equal("hf_user_2\n", _cli.Output);
        Assert.Equal("""POST /v1/users/ada/secrets {"name":"main-2"}""", Assert.Single(_server.Changes));

        Assert.Equal(1, await RunAsync("secret", "add", "ada", "--name", "ci"));
        Assert.Contains("'ada' already has a secret named 'ci'", _cli.Error, StringComparison.Ordinal);
        Assert.Single(_server.Changes);
    }

    [Fact]
    public async Task Names_may_have_any_characters()
    {
        _server.Answer("DELETE /v1/users/a%2Fb%3F/secrets/c%20i", """{"deleted":1}""");

        Assert.Equal(0, await RunAsync("secret", "remove", "a/b?", "c i"));
        Assert.Equal("revoked secret 'c i' of user 'a/b?'\n", _cli.Output);
    }

    [Fact]
    public async Task A_password_is_typed_twice_unseen_or_piped()
    {
        _server.Answer("PATCH /v1/users/ada", Ada);
        var terminal = new FakeTerminal("correct horsf", ConsoleKey.Backspace, "e\r", "correct horse\r");
        var typing = new CliRun { Terminal = terminal };
        Assert.Equal(0, await typing.RunAsync("user", "password", "ada", "--endpoint", _server.Address));
        Assert.Equal("New password for 'ada': \nAgain: \n", terminal.Written);

        var piping = new CliRun { Input = "battery staple\nrest" };
        Assert.Equal(0, await piping.RunAsync("user", "password", "ada", "--endpoint", _server.Address));
        Assert.Equal(0, await RunAsync("password", "ada", "--remove"));

        Assert.Equal(
            [
                """PATCH /v1/users/ada {"password":"correct horse"}""",
                """PATCH /v1/users/ada {"password":"battery staple"}""",
                """PATCH /v1/users/ada {"password":""}""",
            ],
            _server.Changes);
    }

    [Theory]
    [InlineData(1, "the passwords do not match", "one password\r", "another\r")]
    [InlineData(1, "interrupted; nothing was changed", "one pass\u0003")]
    [InlineData(2, "the password is empty", "\r", "\r")]
    public async Task A_password_that_was_mistyped_changes_nothing(int exit, string what, params object[] strokes)
    {
        var typing = new CliRun { Terminal = new FakeTerminal(strokes) };

        Assert.Equal(exit, await typing.RunAsync("user", "password", "ada", "--endpoint", _server.Address));
        Assert.Contains(what, typing.Error, StringComparison.Ordinal);
        Assert.Empty(_server.Changes);
    }

    [Fact]
    public async Task A_piped_password_that_is_not_UTF_8_is_refused()
    {
        var piping = new CliRun { InputStream = new MemoryStream([.. "correct h"u8, 0xF6, .. "rse\r\n"u8]) };

        Assert.Equal(2, await piping.RunAsync("user", "password", "ada", "--endpoint", _server.Address));
        Assert.Contains("line 1: the text is not UTF-8", piping.Error, StringComparison.Ordinal);
        Assert.Empty(_server.Changes);
    }

    [Fact]
    public async Task The_first_endpoint_that_takes_a_connection_is_asked_by_the_user_that_is_set()
    {
        _cli.Variables["HOLDFAST_SECRET"] = "s3cret";
        string nobody = $"127.0.0.1:{PortRange.Default.FindFree()}";

        Assert.Equal(0, await _cli.RunAsync("user", "list", "--endpoint", $"{nobody},{_server.Address}"));
        Assert.Equal("Bearer s3cret", _server.Authorization);

        Assert.Equal(3, await _cli.RunAsync("user", "list", "--endpoint", nobody));
        Assert.Contains($"no node could be reached: {nobody}: Connection refused", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reset_works_on_a_directory_and_asks_no_node()
    {
        Assert.Equal(0, await _cli.RunAsync("user", "reset", "--data", "d"));
        Assert.Equal("d admin\n", _cli.Output);
        Assert.Empty(_cli.Connected);
    }

    private Task<int> RunAsync(params string[] arguments) => _cli.RunAsync(["user", .. arguments, "--endpoint", _server.Address]);
}
