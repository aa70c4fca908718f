using System.Text.RegularExpressions;
using Holdfast.Rest.Routing;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Routing;

public sealed partial class RightsTests : HostedTest
{
    private const string Pairs = """[{"key":{"encoding":"string","data":"a"},"value":{"encoding":"string","data":"1"}}]""";
    private const string Keys = """[{"encoding":"string","data":"a"}]""";

    /// <summary>From whom may do least to whom may do everything.</summary>
    private static readonly string[] Callers = ["anybody", "nothing", "reader", "writer", "admin"];

    /// <summary>Each verb of each path, who may do least of those that may use it, and a call of it.</summary>
    private static readonly (string Verb, string Least, string Target, string? Body)[] Calls =
    [
        ("GET /v1/kv/*", "reader", "/v1/kv/a", null),
        ("HEAD /v1/kv/*", "reader", "/v1/kv/a", null),
        ("PUT /v1/kv/*", "writer", "/v1/kv/a", "1"),
        ("POST /v1/kv/*", "writer", "/v1/kv/a?op=append", "1"),
        ("DELETE /v1/kv/*", "writer", "/v1/kv/a", null),
        ("GET /v1/kv", "reader", "/v1/kv", null),
        ("HEAD /v1/kv", "reader", "/v1/kv", null),
        ("PUT /v1/kv", "writer", "/v1/kv?key=a", "1"),
        ("POST /v1/kv", "writer", "/v1/kv?key=b&op=increment", null),
        ("DELETE /v1/kv", "writer", "/v1/kv?all=true", null),
        ("GET /v1/locks/*", "reader", "/v1/locks/a", null),
        ("HEAD /v1/locks/*", "reader", "/v1/locks/a", null),
        ("POST /v1/locks/*", "writer", "/v1/locks/a", null),
        ("PUT /v1/locks/*", "writer", "/v1/locks/a?token=1", null),
        ("DELETE /v1/locks/*", "writer", "/v1/locks/a?token=1", null),
        ("GET /v1/locks", "reader", "/v1/locks?key=a", null),
        ("HEAD /v1/locks", "reader", "/v1/locks?key=a", null),
        ("POST /v1/locks", "writer", "/v1/locks?key=a", null),
        ("PUT /v1/locks", "writer", "/v1/locks?key=a&token=1", null),
        ("DELETE /v1/locks", "writer", "/v1/locks?key=a&token=1", null),
        ("GET /get", "reader", "/get?key=a", null),
        ("HEAD /get", "reader", "/get?key=a", null),
        ("POST /put", "writer", "/put?key=a", "1"),
        ("POST /append", "writer", "/append?key=a", "1"),
        ("POST /v1/batch", "writer", "/v1/batch", """{"ops":[{"op":"put","key":"a","value":"1"}]}"""),
        ("POST /set", "writer", "/set", Pairs),
        ("PUT /set", "writer", "/set", Pairs),
        ("POST /fetch", "reader", "/fetch", Keys),
        ("POST /query", "reader", "/query", Keys),
        ("POST /v1/command", "nothing", "/v1/command", """["PING"]"""),
        ("POST /v1/command/pipeline", "nothing", "/v1/command/pipeline", """[["PING"]]"""),
        ("POST /v1/command/multi-exec", "nothing", "/v1/command/multi-exec", """[["PING"]]"""),
        ("GET /v1/subscribe", "reader", "/v1/subscribe?channel=a", null),
        ("GET /v1/monitor", "admin", "/v1/monitor", null),
        ("GET /v1/watch", "reader", "/v1/watch", null),
        ("GET /v1/cluster", "reader", "/v1/cluster", null),
        ("HEAD /v1/cluster", "reader", "/v1/cluster", null),
        ("PATCH /v1/cluster", "admin", "/v1/cluster", """{"name":"shop"}"""),
        ("GET /v1/settings", "reader", "/v1/settings", null),
        ("HEAD /v1/settings", "reader", "/v1/settings", null),
        ("GET /v1/events", "reader", "/v1/events", null),
        ("HEAD /v1/events", "reader", "/v1/events", null),
        ("GET /v1/slow", "reader", "/v1/slow", null),
        ("HEAD /v1/slow", "reader", "/v1/slow", null),
        ("GET /v1/traffic", "reader", "/v1/traffic?duration=100ms", null),
        ("GET /v1/hotkeys", "admin", "/v1/hotkeys?duration=100ms", null),
        ("GET /v1/memory", "reader", "/v1/memory", null),
        ("GET /v1/cluster/load", "reader", "/v1/cluster/load", null),
        ("HEAD /v1/cluster/load", "reader", "/v1/cluster/load", null),
        ("GET /v1/cluster/partitions", "reader", "/v1/cluster/partitions", null),
        ("HEAD /v1/cluster/partitions", "reader", "/v1/cluster/partitions", null),
        ("GET /v1/cluster/nodes", "reader", "/v1/cluster/nodes", null),
        ("HEAD /v1/cluster/nodes", "reader", "/v1/cluster/nodes", null),
        ("GET /v1/cluster/operations", "reader", "/v1/cluster/operations", null),
        ("HEAD /v1/cluster/operations", "reader", "/v1/cluster/operations", null),
        ("GET /v1/cluster/operations/*", "reader", "/v1/cluster/operations/17", null),
        ("HEAD /v1/cluster/operations/*", "reader", "/v1/cluster/operations/17", null),
        ("GET /v1/cluster/moves", "reader", "/v1/cluster/moves", null),
        ("HEAD /v1/cluster/moves", "reader", "/v1/cluster/moves", null),
        ("POST /v1/cluster/nodes", "admin", "/v1/cluster/nodes", """{"address":"d:8003"}"""),
        ("DELETE /v1/cluster/nodes/*", "admin", "/v1/cluster/nodes/3", null),
        ("PATCH /v1/cluster/nodes/*", "admin", "/v1/cluster/nodes/3", """{"weight":2}"""),
        ("POST /v1/cluster/nodes/*/drain", "admin", "/v1/cluster/nodes/3/drain", null),
        ("POST /v1/cluster/nodes/*/keep", "admin", "/v1/cluster/nodes/3/keep", null),
        ("POST /v1/cluster/nodes/*/replace", "admin", "/v1/cluster/nodes/3/replace", null),
        ("DELETE /v1/cluster/operations/*", "admin", "/v1/cluster/operations/17", null),
        ("POST /v1/cluster/moves/pause", "admin", "/v1/cluster/moves/pause", null),
        ("POST /v1/cluster/moves/resume", "admin", "/v1/cluster/moves/resume", null),
        ("POST /v1/cluster/partitions/*/leader", "admin", "/v1/cluster/partitions/0/leader?to=2", null),
        ("POST /v1/cluster/partitions/*/move", "admin", "/v1/cluster/partitions/0/move?from=1&to=2", null),
        ("GET /health/live", "anybody", "/health/live", null),
        ("HEAD /health/live", "anybody", "/health/live", null),
        ("GET /health/ready", "anybody", "/health/ready", null),
        ("HEAD /health/ready", "anybody", "/health/ready", null),
        ("GET /v1/users", "admin", "/v1/users", null),
        ("HEAD /v1/users", "admin", "/v1/users", null),
        ("POST /v1/users", "admin", "/v1/users", """{"name":"new"}"""),
        ("GET /v1/users/*", "admin", "/v1/users/reader", null),
        ("HEAD /v1/users/*", "admin", "/v1/users/reader", null),
        ("PATCH /v1/users/*", "admin", "/v1/users/new", """{"enabled":false}"""),
        ("POST /v1/users/*/secrets", "admin", "/v1/users/new/secrets", """{"name":"next"}"""),
        ("DELETE /v1/users/*/secrets/*", "admin", "/v1/users/new/secrets/next", null),
        ("DELETE /v1/users/*", "admin", "/v1/users/new", null),
        ("DELETE /v1/sessions", "admin", "/v1/sessions", null),
        ("GET /v1/session", "nothing", "/v1/session", null),
        ("POST /v1/session", "anybody", "/v1/session", "{}"),
        ("DELETE /v1/session", "anybody", "/v1/session", null),
        ("POST /v1/session/token", "nothing", "/v1/session/token", null),
        ("POST /v1/session/password", "nothing", "/v1/session/password", "{}"),
        ("GET /v1/backups", "admin", "/v1/backups", null),
        ("HEAD /v1/backups", "admin", "/v1/backups", null),
        ("POST /v1/backups", "admin", "/v1/backups", null),
        ("PATCH /v1/backups", "admin", "/v1/backups", """{"every":"30s"}"""),
        ("POST /v1/restore", "admin", "/v1/restore", "{}"),
        ("DELETE /v1/restore", "admin", "/v1/restore", null),
        ("GET /v1/standby", "reader", "/v1/standby", null),
        ("HEAD /v1/standby", "reader", "/v1/standby", null),
        ("PUT /v1/standby", "admin", "/v1/standby", "{}"),
        ("POST /v1/standby/switchover", "admin", "/v1/standby/switchover", null),
        ("POST /v1/standby/promote", "admin", "/v1/standby/promote", "{}"),
        ("GET /v1/standby/link", "admin", "/v1/standby/link", null),
        ("HEAD /v1/standby/link", "admin", "/v1/standby/link", null),
        ("POST /v1/standby/link/changes", "admin", "/v1/standby/link/changes", "{}"),
        ("POST /v1/standby/link/yield", "admin", "/v1/standby/link/yield", "{}"),
        ("GET /v1/etcd", "reader", "/v1/etcd", null),
        ("HEAD /v1/etcd", "reader", "/v1/etcd", null),
        ("GET /v1/etcd/*/access", "admin", "/v1/etcd/default/access", null),
        ("PATCH /v1/etcd/*/access", "admin", "/v1/etcd/default/access", """{"private":false}"""),
        ("DELETE /v1/etcd/*", "admin", "/v1/etcd/default", null),
        ("POST /v1/etcd/*/bump", "admin", "/v1/etcd/default/bump", null),
        ("POST /v1/etcd/*/import", "admin", "/v1/etcd/default/import", "{}"),
        ("GET /metrics", "reader", "/metrics", null),
        ("HEAD /metrics", "reader", "/metrics", null),
        ("GET /metrics/partitions", "reader", "/metrics/partitions", null),
        ("HEAD /metrics/partitions", "reader", "/metrics/partitions", null),
        ("GET /openapi/v1.json", "reader", "/openapi/v1.json", null),
        ("HEAD /openapi/v1.json", "reader", "/openapi/v1.json", null),
    ];

    [Fact]
    public void Every_verb_of_every_path_is_tried_here() => Assert.Equal(
        Host.Routes.All.SelectMany(route => route.Resource.Verbs.Select(verb => $"{verb.Method} {Segment().Replace(route.Path, "*")}")).Order(),
        Calls.Select(call => call.Verb).Order());

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Each_may_do_what_its_rules_let_it_do_and_nothing_else()
    {
        Users.CloseDefault();
        Users.Set("nothing", "on ~* &*");
        Array.ForEach(Callers[2..], role => Users.SetRole(role, role));
        foreach ((string verb, string least, string target, string? body) in Calls)
        {
            foreach (string caller in Callers)
            {
                int status = await StatusAsync(verb.Split(' ')[0], target, body, caller);
                int refused = caller == "anybody" ? 401 : 403;
                bool isAllowed = Array.IndexOf(Callers, caller) >= Array.IndexOf(Callers, least);
                Assert.True(isAllowed ? status is not (401 or 403) : status == refused, $"{verb} is {status} for {caller}");
            }
        }
    }

    [Fact]
    public async Task The_standby_role_may_use_only_the_routes_of_the_link()
    {
        Users.SetRole("link", "standby");
        foreach ((string verb, _, string target, string? body) in Calls.Where(static call => call.Least is not ("anybody" or "nothing")))
        {
            int status = await StatusAsync(verb.Split(' ')[0], target, body, "link");
            Assert.True(target.StartsWith("/v1/standby/link", StringComparison.Ordinal) == (status != 403), $"{verb} is {status}");
        }
    }

    [Fact]
    public async Task Every_route_needs_commands_that_rules_can_deny()
    {
        string[] withoutCommands = ["/health/live", "/health/ready", "/v1/session", "/v1/session/token", "/v1/session/password"];
        foreach ((string path, Resource resource) in Host.Routes.All)
        {
            // The Redis front end checks each command that is sent over HTTP.
            bool isExempt = withoutCommands.Contains(path) || path.StartsWith(Paths.Commands, StringComparison.Ordinal);
            foreach (Verb verb in isExempt ? [] : resource.Verbs)
            {
                string rules = string.Concat(verb.Needs.Commands.Select(command => " -" + command));
                Assert.True(verb.Needs.Commands.All(Holdfast.Access.CommandNames.Contains), $"{verb.Method} {path} needs{rules}");
                Users.Set("ada", "on ~* +@all" + rules);
                int status = await StatusAsync(verb.Method, Segment().Replace(path, "3"), null, "ada");
                Assert.True(status == 403, $"{verb.Method} {path} is {status} with{rules}");
            }
        }
    }

    [Theory]
    [InlineData("+@all -@dangerous", "DELETE /v1/kv?all=true", false)]
    [InlineData("+@all -flushall", "DELETE /v1/kv?all=true", false)]
    [InlineData("+flushall", "DELETE /v1/kv?all=true", true)]
    [InlineData("+@all -@dangerous", "DELETE /v1/kv?prefix=a", true)]
    [InlineData("+@all -del", "DELETE /v1/kv?prefix=a", false)]
    [InlineData("+clear", "DELETE /v1/kv?prefix=a", true)]
    [InlineData("+@read -@string", "GET /v1/kv", false)]
    [InlineData("+@read -@string", "GET /v1/kv?preview=9", false)]
    [InlineData("+@read -@string", "GET /v1/kv?keys_only=true", true)]
    [InlineData("+@read -@string", "GET /v1/watch", false)]
    [InlineData("+@read -@keyspace", "GET /v1/kv?keys_only=true", false)]
    [InlineData("+@read -scan", "GET /v1/kv?count=9", false)]
    [InlineData("+@read -scan", "GET /v1/memory", false)]
    [InlineData("+list", "GET /v1/kv?snapshot=true", true)]
    [InlineData("+changes", "GET /v1/watch", true)]
    [InlineData("+@all -@string", "POST /v1/locks/a", false)]
    [InlineData("+@all -acl|deluser", "DELETE /v1/users/ada", false)]
    [InlineData("+@all -@write", "POST /v1/restore", false)]
    [InlineData("+@all -@admin", "GET /v1/standby/link", false)]
    [InlineData("+move", "POST /v1/cluster/partitions/0/move?from=1&to=2", false)]
    public async Task A_request_needs_the_Redis_commands_that_it_equals(string rules, string request, bool allowed)
    {
        Users.Set("ada", "on ~* " + rules);
        Assert.Equal(allowed ? 200 : 403, await StatusAsync(request.Split(' ')[0], request.Split(' ')[1], null, "ada"));
    }

    [GeneratedRegex(@"\{\w+\}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Segment();

    private async Task<int> StatusAsync(string method, string target, string? body, string caller)
    {
        string[] headers = caller == "anybody" ? [] : [FakeUsers.As(caller)];
        using HttpResponseMessage response = await Host.OpenWithBodyAsync(method, target, body, headers);
        return (int)response.StatusCode;
    }
}
