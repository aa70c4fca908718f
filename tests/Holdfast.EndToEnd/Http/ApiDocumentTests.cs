using System.Text;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Http;

/// <summary>A node answers as its description says.</summary>
[Trait("Tier", "Extended")]
public sealed class ApiDocumentTests
{
    private const string Pairs = """[{"key":{"encoding":"string","data":"a"},"value":{"encoding":"binary","data":"AP8="}}]""";
    private const string Keys = """[{"encoding":"string","data":"a"},{"encoding":"string","data":"absent"}]""";
    private const string Import = """{"revision":5,"keys":[{"key":"YQ==","value":"Yg==","create_revision":2,"mod_revision":3,"version":2}]}""";
    private const string Batch = """{"ops":[{"op":"put","key":"b1","value":"1"},{"op":"append","key":"b2","value":"x"},{"op":"increment","key":"b1"},{"op":"get","key":"b1"},{"op":"get","key":"none"},{"op":"check","key":"none","revision":0},{"op":"delete","key":"b2"}]}""";

    /// <summary>Each call at least once, in an order in which they succeed, with the status that it has then.</summary>
    private static readonly (string Call, string Target, string? Body, int Status, string? Header)[] Calls =
    [
        ("PUT /v1/kv/{key}", "/v1/kv/a?ttl=1h", "1", 201, null),
        ("PUT /v1/kv/{key}", "/v1/kv/a", "1", 200, null),
        ("PUT /v1/kv/{key}", "/v1/kv/a", "1", 412, "If-None-Match: *"),
        ("PUT /v1/kv/{key}", "/v1/kv/a?ttl=x", "1", 400, null),
        ("GET /v1/kv/{key}", "/v1/kv/a", null, 200, null),
        ("GET /v1/kv/{key}", "/v1/kv/a", null, 200, "Accept: application/json"),
        ("GET /v1/kv/{key}", "/v1/kv/a", null, 206, "Range: bytes=0-0"),
        ("GET /v1/kv/{key}", "/v1/kv/a", null, 416, "Range: bytes=9-"),
        ("GET /v1/kv/{key}", "/v1/kv/a", null, 304, "If-None-Match: *"),
        ("GET /v1/kv/{key}", "/v1/kv/absent", null, 404, null),
        ("POST /v1/kv/{key}", "/v1/kv/a?op=append", "2", 200, null),
        ("POST /v1/kv/{key}", "/v1/kv/a?op=increment&by=3", null, 200, null),
        ("PUT /v1/kv", "/v1/kv?key=%FF", "text", 201, null),
        ("POST /v1/kv", "/v1/kv?key=%FF&op=increment", null, 409, null),
        ("GET /v1/kv", "/v1/kv", null, 200, null),
        ("GET /v1/kv", "/v1/kv?preview=1&limit=1", null, 200, null),
        ("GET /v1/kv", "/v1/kv?keys_only=true&delimiter=a", null, 200, null),
        ("GET /v1/kv", "/v1/kv", null, 200, "Accept: application/x-ndjson"),
        ("GET /v1/kv", "/v1/kv?count=10", null, 200, null),
        ("GET /v1/kv", "/v1/kv?key=a", null, 200, null),
        ("GET /get", "/get?key=a", null, 200, null),
        ("POST /put", "/put?key=c", "1", 201, null),
        ("POST /append", "/append?key=c&value=2", null, 200, null),
        ("POST /v1/batch", "/v1/batch", Batch, 200, null),
        ("POST /v1/batch", "/v1/batch", """{"ops":[{"op":"check","key":"a","revision":0}]}""", 412, null),
        ("POST /v1/command", "/v1/command", """["LRANGE","list",0,-1]""", 200, null),
        ("POST /v1/command", "/v1/command?database=1", """["GET",{"base64":"AP8="}]""", 200, null),
        ("POST /v1/command", "/v1/command", """["SET","bytes"]""", 400, null),
        ("POST /v1/command", "/v1/command", """["LPUSH","a","1"]""", 409, null),
        ("POST /v1/command/pipeline", "/v1/command/pipeline", """[["SET","e","x"],["INCR","e"],["MGET","e"]]""", 200, null),
        ("POST /v1/command/multi-exec", "/v1/command/multi-exec", """[["SET","e",1],["INCR","e"]]""", 200, null),
        ("POST /set", "/set", Pairs, 200, null),
        ("PUT /set", "/set", Pairs, 200, "Idempotency-Key: once"),
        ("PUT /set", "/set", """[{"key":{"encoding":"string","data":"a"},"value":{"encoding":"string","data":"2"}}]""", 422, "Idempotency-Key: once"),
        ("POST /fetch", "/fetch", Keys, 200, null),
        ("POST /query", "/query?atomic=true", Keys, 200, null),
        ("GET /v1/watch", "/v1/watch", null, 200, null),
        ("GET /v1/subscribe", "/v1/subscribe?channel=a&pattern=b*", null, 200, null),
        ("GET /v1/subscribe", "/v1/subscribe", null, 400, null),
        ("GET /v1/monitor", "/v1/monitor", null, 200, null),
        ("DELETE /v1/kv/{key}", "/v1/kv/a", null, 200, null),
        ("DELETE /v1/kv", "/v1/kv?key=a", null, 200, null),
        ("DELETE /v1/kv", "/v1/kv?all=true", null, 200, null),
        ("GET /v1/cluster", "/v1/cluster", null, 200, null),
        ("PATCH /v1/cluster", "/v1/cluster", """{"name":"shop"}""", 200, null),
        ("GET /v1/cluster/partitions", "/v1/cluster/partitions", null, 200, null),
        ("GET /v1/cluster/load", "/v1/cluster/load", null, 200, null),
        ("GET /v1/cluster/nodes", "/v1/cluster/nodes", null, 200, null),
        ("PATCH /v1/cluster/nodes/{node}", "/v1/cluster/nodes/0", """{"weight":2}""", 202, null),
        ("POST /v1/cluster/nodes", "/v1/cluster/nodes?dry_run=true", """{"address":"SELF"}""", 200, null),
        ("POST /v1/cluster/nodes/{node}/drain", "/v1/cluster/nodes/0/drain", null, 409, null),
        ("POST /v1/cluster/nodes/{node}/keep", "/v1/cluster/nodes/0/keep", null, 200, null),
        ("POST /v1/cluster/nodes/{node}/replace", "/v1/cluster/nodes/7/replace", null, 404, null),
        ("DELETE /v1/cluster/nodes/{node}", "/v1/cluster/nodes/0", null, 409, null),
        ("POST /v1/cluster/moves/pause", "/v1/cluster/moves/pause", null, 202, null),
        ("POST /v1/cluster/moves/resume", "/v1/cluster/moves/resume", null, 202, null),
        ("GET /v1/cluster/moves", "/v1/cluster/moves", null, 200, null),
        ("GET /v1/cluster/operations", "/v1/cluster/operations", null, 200, null),
        ("GET /v1/cluster/operations/{operation}", "LOCATION", null, 200, null),
        ("DELETE /v1/cluster/operations/{operation}", "LOCATION", null, 409, null),
        ("POST /v1/cluster/partitions/{partition}/leader", "/v1/cluster/partitions/0/leader?to=0", null, 202, null),
        ("POST /v1/cluster/partitions/{partition}/move", "/v1/cluster/partitions/0/move?from=0", null, 400, null),
        ("POST /v1/users", "/v1/users?dry_run=true", """{"name":"ada"}""", 200, null),
        ("POST /v1/users", "/v1/users", """{"name":"ada","role":"reader","secret":{"ttl":"90d"}}""", 201, null),
        ("GET /v1/users", "/v1/users", null, 200, null),
        ("GET /v1/users/{user}", "/v1/users/ada", null, 200, null),
        ("PATCH /v1/users/{user}", "/v1/users/ada", """{"enabled":false}""", 200, null),
        ("POST /v1/users/{user}/secrets", "/v1/users/ada/secrets", """{"name":"next"}""", 201, null),
        ("DELETE /v1/users/{user}/secrets/{secret}", "/v1/users/ada/secrets/next", null, 200, null),
        ("DELETE /v1/users/{user}", "/v1/users/ada", null, 200, null),
        ("POST /v1/locks/{key}", "/v1/locks/lock?owner=ada", null, 200, null),
        ("POST /v1/locks", "/v1/locks?key=lock", null, 409, null),
        ("GET /v1/locks/{key}", "/v1/locks/lock", null, 200, null),
        ("GET /v1/locks", "/v1/locks?key=other", null, 404, null),
        ("PUT /v1/locks/{key}", "/v1/locks/lock?token=1", null, 200, null),
        ("PUT /v1/locks", "/v1/locks?key=other&token=1", null, 409, null),
        ("DELETE /v1/locks/{key}", "/v1/locks/lock?token=1", null, 200, null),
        ("DELETE /v1/locks", "/v1/locks?key=other&token=1", null, 200, null),
        ("POST /v1/etcd/{keyspace}/import", "/v1/etcd/events/import", Import, 200, null),
        ("POST /v1/etcd/{keyspace}/import", "/v1/etcd/events/import", Import, 409, null),
        ("POST /v1/etcd/{keyspace}/bump", "/v1/etcd/events/bump", null, 200, null),
        ("PATCH /v1/etcd/{keyspace}/access", "/v1/etcd/events/access", """{"private":false}""", 200, null),
        ("GET /v1/etcd/{keyspace}/access", "/v1/etcd/events/access", null, 200, null),
        ("GET /v1/etcd", "/v1/etcd", null, 200, null),
        ("DELETE /v1/etcd/{keyspace}", "/v1/etcd/events", null, 200, null),
        ("DELETE /v1/etcd/{keyspace}", "/v1/etcd/absent", null, 404, null),
        ("GET /v1/settings", "/v1/settings", null, 200, null),
        ("GET /v1/events", "/v1/events", null, 200, null),
        ("GET /v1/slow", "/v1/slow", null, 200, null),
        ("GET /v1/traffic", "/v1/traffic?duration=100ms", null, 200, null),
        ("GET /v1/hotkeys", "/v1/hotkeys?duration=100ms", null, 200, null),
        ("GET /v1/memory", "/v1/memory", null, 200, null),
        ("GET /v1/memory", "/v1/memory?progress=true", null, 200, null),
        ("GET /v1/session", "/v1/session", null, 200, null),
        ("POST /v1/session", "/v1/session", """{"secret":"wrong"}""", 401, null),
        ("DELETE /v1/session", "/v1/session", null, 200, null),
        ("POST /v1/session/token", "/v1/session/token", null, 200, null),
        ("POST /v1/session/password", "/v1/session/password", """{"current_password":"a","new_password":"0123456789"}""", 403, null),
        ("DELETE /v1/sessions", "/v1/sessions", null, 200, null),
        ("GET /health/live", "/health/live", null, 200, null),
        ("GET /health/ready", "/health/ready", null, 200, null),
        ("GET /metrics", "/metrics", null, 200, null),
        ("GET /metrics/partitions", "/metrics/partitions", null, 200, null),
        ("GET /openapi/v1.json", "/openapi/v1.json", null, 200, null),
        ("GET /v1/backups", "/v1/backups", null, 200, null),
        ("PATCH /v1/backups", "/v1/backups", """{"every":"30s"}""", 200, null),
        ("POST /v1/backups", "/v1/backups", null, 200, null),
        ("POST /v1/restore", "/v1/restore", """{"missing":true,"etcd":false}""", 200, null),
        ("POST /v1/restore", "/v1/restore", """{"prefix":"none"}""", 404, null),
        ("POST /v1/restore", "/v1/restore", """{"cluster":"none"}""", 404, null),
        ("DELETE /v1/restore", "/v1/restore", null, 404, null),
        ("GET /v1/standby", "/v1/standby", null, 200, null),
        ("PUT /v1/standby", "/v1/standby", """{"primary":["SELF"]}""", 400, null),
        ("POST /v1/standby/switchover", "/v1/standby/switchover", null, 412, null),
        ("POST /v1/standby/promote", "/v1/standby/promote", "{}", 412, null),
        ("GET /v1/standby/link", "/v1/standby/link", null, 200, null),
        ("POST /v1/standby/link/changes", "/v1/standby/link/changes", """{"primary":"a","standby":"b"}""", 200, null),
        ("POST /v1/standby/link/yield", "/v1/standby/link/yield", "{}", 400, null),
    ];

    [Fact]
    public async Task Every_call_answers_as_the_document_says()
    {
        using var folder = new TemporaryFolder();
        await using Cluster cluster = await Cluster.StartAsync(null, 1, "--cluster-secret-file", folder["secret"], "--backups", folder["backups"]);
        using var http = new HttpClient { BaseAddress = new Uri($"http://{cluster.AddressOf(0)}") };
        var schemas = new ApiSchemas(await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative)));
        Assert.Equal(schemas.Calls.Where(static call => !call.StartsWith("HEAD ", StringComparison.Ordinal)).Order(), Calls.Select(static call => call.Call).Distinct().Order());

        List<string> differences = [];
        string location = "";
        foreach ((string call, string target, string? body, int status, string? header) in Calls)
        {
            string method = call.Split(' ')[0];
            foreach (string way in method == "GET" && schemas.Calls.Contains("HEAD" + call[3..]) ? ["GET", "HEAD"] : (string[])[method])
            {
                using var request = new HttpRequestMessage(new HttpMethod(way), target == "LOCATION" ? location : target);
                request.Content = body is null ? null : new ByteArrayContent(Encoding.UTF8.GetBytes(body.Replace("SELF", cluster.AddressOf(0), StringComparison.Ordinal)));
                request.Headers.TryAddWithoutValidation(header?.Split(": ")[0] ?? "Accept", header?.Split(": ")[1] ?? "*/*");
                using HttpResponseMessage answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                location = answer.Headers.Location?.ToString() is { } given && given.Contains("/operations/", StringComparison.Ordinal) ? given : location;
                string? difference = way == "GET" || way == method ? $"{(int)answer.StatusCode}" == $"{status}" ? null : $"the status {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}" : null;
                difference ??= await schemas.FindDifferenceAsync(way + call[method.Length..], answer, hasBody: way != "HEAD");
                if (difference is not null)
                {
                    differences.Add($"{way} {target}: {difference}");
                }
            }
        }

        Assert.True(differences.Count == 0, string.Join("\n\n", differences));
    }

    [Fact]
    public async Task Watch_events_match_the_document()
    {
        const string Commands = """
            [["SET","s","1","EX",100],["DEL","s"],["MSET","a","1","b","2"],["RPUSH","l","a","b"],["LSET","l",0,"c"],["LPOP","l"],
             ["HSET","h","f","v"],["ZADD","z","inf","m",1.5,"n"],["ZREM","z","m"],["SADD","t","m"],["XADD","x","1-1","f","v"],
             ["XADD","x","1-2","f","v"],["XGROUP","CREATE","x","g","0"],["XREADGROUP","GROUP","g","c","STREAMS","x",">"],
             ["XACK","x","g","1-1"],["XTRIM","x","MAXLEN",1],["XDEL","x","1-2"],["FLUSHALL"]]
            """;
        await using Cluster cluster = await Cluster.StartAsync(null, 1, "--partitions", "1");
        using var http = new HttpClient { BaseAddress = new Uri($"http://{cluster.AddressOf(0)}") };
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var schemas = new ApiSchemas(await http.GetStringAsync(new Uri("/openapi/v1.json", UriKind.Relative)));
        using var events = new StreamReader(await http.GetStreamAsync(new Uri("/v1/watch?edits=true", UriKind.Relative)));
        using var body = new StringContent(Commands);
        using HttpResponseMessage reply = await http.PostAsync(new Uri("/v1/command/pipeline", UriKind.Relative), body);
        Assert.DoesNotContain("error", await reply.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        // With one partition, the flush is the last event.
        List<string> names = [];
        while (!names.Contains("event: flush"))
        {
            string name = await ReadLineAsync("event: ");
            Assert.Null(schemas.FindDifferenceInEvent((await ReadLineAsync("data: "))["data: ".Length..]));
            names.Add(name);
        }

        Assert.Empty(((string[])["event: put", "event: delete", "event: edit"]).Except(names));

        async Task<string> ReadLineAsync(string prefix)
        {
            while (await events.ReadLineAsync(deadline.Token) is { } line)
            {
                if (line.StartsWith(prefix, StringComparison.Ordinal))
                {
                    return line;
                }
            }

            throw new EndOfStreamException("The watch ended.");
        }
    }
}
