using System.Text.Json.Nodes;
using Holdfast.Api;
using Holdfast.Resp;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Commands;

public sealed class CommandTests : HostedTest
{
    private const string One = "/v1/command";
    private const string Pipeline = "/v1/command/pipeline";
    private const string Transaction = "/v1/command/multi-exec";

    private readonly Lazy<RespCalls> _calls;

    public CommandTests()
    {
        _calls = new Lazy<RespCalls>(() => new RespCalls(
            new RespOptions().ForCalls(),
            new RespServer(Gate, Host.Cluster, new StoppedClock(), new RespIdentity { RunId = "", Port = 8000 }) { Access = Users.Access, Routes = Gate },
            "127.0.0.1:8000",
            Gate.Post));
        Options = new RestOptions
        {
            Commands = (login, commands, database, isTransaction, timeoutMs, cancellation) =>
                _calls.Value.CarryOutAsync(login, commands, database, isTransaction, timeoutMs, cancellation),
        };
    }

    protected override RestOptions Options { get; }

    [Theory]
    [InlineData("""["HSET","cart:17","apples","3"]""", """{"result":1}""")]
    [InlineData("""["set","a",1.50]""", """{"result":"OK"}""")]
    [InlineData("""["GET","none"]""", """{"result":null}""")]
    [InlineData("""["MGET","none","number"]""", """{"result":[null,"41"]}""")]
    [InlineData("""["INCR","number"]""", """{"result":42}""")]
    [InlineData("""["INCRBY","number","9007199254740950"]""", """{"result":9007199254740991}""")]
    [InlineData("""["INCRBY","number","9007199254740951"]""", """{"result":"9007199254740992"}""")]
    [InlineData("""["INCRBYFLOAT","number",1e-1]""", """{"result":"41.1"}""")]
    [InlineData("""["ECHO",{"base64":"AP8="}]""", """{"result":"AP8=","encoding":"base64"}""")]
    [InlineData("""["MGET",{"base64":"bnVtYmVy"},{"base64":"bm9uZQ=="},"number"]""", """{"result":["41",null,"41"]}""")]
    [InlineData("""["ECHO",true]""", """{"result":"true"}""")]
    [InlineData("""["ECHO","\u00e9\n\"\ud83d\ude00"]""", "{\"result\":\"é\\n\\\"\\uD83D\\uDE00\"}")]
    [InlineData("""["MGET","bytes","number"]""", """{"result":["AP8=","NDE="],"encoding":"base64"}""")]
    public async Task A_command_answers_with_its_reply(string command, string answer)
    {
        Gate.Seed(Bytes("number"), Bytes("41"));
        Gate.Seed(Bytes("bytes"), [0, 255]);
        Answer given = await PostAsync(One, command);
        Assert.Equal((200, "application/json", answer), (given.Status, given.ContentType, given.Text));
    }

    [Theory]
    [InlineData(One, """["PING"]""", "+PONG\r\n")]
    [InlineData(Pipeline, """[["ECHO","OK"],["GET"]]""", "$2\r\nOK\r\n-ERR wrong number of arguments for 'get' command\r\n")]
    [InlineData(Transaction, """[["SET","a","1"],["INCR","a"]]""", "*2\r\n+OK\r\n:2\r\n")]
    public async Task Clients_that_accept_RESP_get_the_replies_unchanged(string route, string body, string replies)
    {
        Answer answer = await PostAsync(route, body, "Accept: application/x-resp");
        Assert.Equal((200, "application/x-resp", replies), (answer.Status, answer.ContentType, answer.Text));
    }

    [Fact]
    public async Task Clients_that_ask_for_base64_get_all_strings_in_it_but_ok()
    {
        Answer answer = await PostAsync(Pipeline, """[["SET","a","OK"],["GET","a"],["MGET","a","b"],["STRLEN","a"],["PING"],["INCR","a"]]""", "Upstash-Encoding: base64");
        Assert.Equal(
            """[{"result":"OK"},{"result":"T0s="},{"result":["T0s=",null]},{"result":2},{"result":"UE9ORw=="},{"error":"ERR value is not an integer or out of range"}]""",
            answer.Text);
    }

    [Theory]
    [InlineData("""["GET"]""", 400, "invalid-argument", "ERR wrong number of arguments for 'get' command")]
    [InlineData("""["INCR","text"]""", 409, "not-an-integer", "ERR value is not an integer or out of range")]
    [InlineData("""["LPUSH","text","1"]""", 409, "wrong-type", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("""["SUBSCRIBE","a"]""", 400, "invalid-argument", null)]
    [InlineData("""["WATCH","a"]""", 400, "invalid-argument", "ERR 'watch' requires a Redis protocol connection")]
    [InlineData("""["GET",null]""", 400, "bad-request", null)]
    [InlineData("""["GET",{}]""", 400, "bad-request", null)]
    [InlineData("""["GET",{"base64":"?"}]""", 400, "bad-request", null)]
    [InlineData("""["GET",{"base64":1}]""", 400, "bad-request", null)]
    [InlineData("""["GET",{"base64":"YQ==","a":1}]""", 400, "bad-request", null)]
    [InlineData("""["GET",{"a":1}]""", 400, "bad-request", null)]
    [InlineData("""["GET","\ud800"]""", 400, "bad-request", null)]
    [InlineData("""[["GET","a"]]""", 400, "bad-request", """The body must be one command, such as ["GET","a"]. Send lists of commands to 'pipeline' or 'multi-exec'.""")]
    [InlineData("""{"GET":"a"}""", 400, "bad-request", null)]
    [InlineData("[]", 400, "bad-request", null)]
    [InlineData("", 400, "bad-request", null)]
    public async Task What_fails_is_a_problem_that_clients_of_redis_understand(string command, int status, string code, string? error)
    {
        Gate.Seed(Bytes("text"), Bytes("x"));
        Answer answer = await PostAsync(One, command);
        JsonNode problem = JsonNode.Parse(answer.Text)!;
        Assert.Equal((status, code, "not-applied"), (answer.Status, (string?)problem["code"], (string?)problem["outcome"]));
        Assert.Equal(error ?? (string?)problem["detail"], (string?)problem["error"]);
    }

    [Theory]
    [InlineData(FaultCode.Overloaded, Outcome.NotApplied, 503, "overloaded", "not-applied")]
    [InlineData(FaultCode.DiskFull, Outcome.NotApplied, 507, "disk-full", "not-applied")]
    [InlineData(FaultCode.Unsupported, Outcome.NotApplied, 501, "unsupported", "not-applied")]
    [InlineData(FaultCode.Timeout, Outcome.Unknown, 504, "timeout", "unknown")]
    public async Task What_the_store_refuses_has_the_status_that_it_has_elsewhere(FaultCode fault, Outcome outcome, int status, string code, string told)
    {
        Gate.Fails = _ => new Fault(fault, outcome, "as it is");
        Answer answer = await PostAsync(One, """["SET","a","1"]""");
        JsonNode problem = JsonNode.Parse(answer.Text)!;
        Assert.Equal((status, code, told), (answer.Status, (string?)problem["code"], (string?)problem["outcome"]));
        Assert.Equal(status == 503 ? "1" : null, answer.Header("Retry-After"));
    }

    [Fact]
    public async Task A_transaction_is_done_whole_or_names_the_command_that_is_refused()
    {
        Answer done = await PostAsync(Transaction, """[["SET","a",1],["INCR","a"],["LPUSH","a","x"],["MGET","a","b"]]""");
        Assert.Equal(
            """[{"result":"OK"},{"result":2},{"error":"WRONGTYPE Operation against a key holding the wrong kind of value"},{"result":["2",null]}]""", done.Text);
        Answer refused = await PostAsync(Transaction, """[["SET","a",7],["EXEC"]]""");
        Assert.Equal(
            (400, "[1]: ERR 'exec' requires a Redis protocol connection", 1),
            (refused.Status, (string?)JsonNode.Parse(refused.Text)!["error"], (int?)JsonNode.Parse(refused.Text)!["index"]));
        Assert.Equal("""{"result":"2"}""", (await PostAsync(One, """["GET","a"]""")).Text);
    }

    [Fact]
    public async Task A_client_needs_no_more_than_the_address_of_a_node()
    {
        Assert.Equal("""{"result":"PONG"}""", (await PostAsync("/", """["PING"]""")).Text);
        Assert.Equal("""[{"result":"PONG"}]""", (await PostAsync("/pipeline", """[["PING"]]""")).Text);
        Assert.Equal("""[{"result":"PONG"}]""", (await PostAsync("/multi-exec", """[["PING"]]""")).Text);
        Assert.Equal(404, (await Host.SendAsync("GET", "/pipeline")).Status);
        Assert.Equal("There is nothing at this path.", (string?)JsonNode.Parse((await PostAsync("/subscribe/a", "[]")).Text)!["error"]);
    }

    [Fact]
    public async Task The_rules_of_the_caller_hold()
    {
        Users.CloseDefault();
        Users.Set("ada", "on ~app/* +get +set");
        Answer unknown = await PostAsync(One, """["PING"]""");
        Assert.Equal((401, "Log in first: send 'Authorization: Bearer SECRET'."), (unknown.Status, (string?)JsonNode.Parse(unknown.Text)!["error"]));
        Assert.Equal(200, (await PostAsync(One, """["SET","app/a","1"]""", FakeUsers.As("ada"))).Status);
        Assert.Equal(403, (await PostAsync(One, """["SET","b","1"]""", FakeUsers.As("ada"))).Status);
        Assert.Equal(403, (await PostAsync(One, """["DEL","app/a"]""", FakeUsers.As("ada"))).Status);
        Assert.Equal(2, Users.Access.Refusals.Newest.Count(refusal => refusal.Reason is "key" or "command"));
    }

    [Theory]
    [InlineData(One, """["INCR","a"]""", """{"result":1}""", ":1\r\n")]
    [InlineData(Pipeline, """[["INCR","a"]]""", """[{"result":1}]""", ":1\r\n")]
    [InlineData(Transaction, """[["INCR","a"]]""", """[{"result":1}]""", "*1\r\n:1\r\n")]
    public async Task Commands_run_in_the_database_that_the_request_names(string route, string body, string json, string resp)
    {
        Assert.Equal(json, (await PostAsync($"{route}?database=3", body)).Text);
        Assert.Equal(resp, (await PostAsync($"{route}?database=15", body, "Accept: application/x-resp")).Text);
        Assert.Equal(
            """[{"result":null},{"result":"OK"},{"result":"1"}]""",
            (await PostAsync(Pipeline, """[["GET","a"],["SELECT",3],["GET","a"]]""")).Text);
    }

    [Theory]
    [InlineData(One, """["SET","a","1"]""")]
    [InlineData(Pipeline, """[["SET","a","1"],["SET","b","1"]]""")]
    [InlineData(Transaction, """[["SET","a","1"]]""")]
    public async Task No_command_runs_if_the_database_cannot_be_selected(string route, string body)
    {
        async Task RefusedAsync(string database, int status, string cause)
        {
            Answer answer = await PostAsync($"{route}?database={database}", body, FakeUsers.As("ada"));
            JsonNode problem = JsonNode.Parse(answer.Text)!;
            Assert.Equal((status, "not-applied"), (answer.Status, (string?)problem["outcome"]));
            Assert.Contains(cause, (string?)problem["error"], StringComparison.Ordinal);
            Assert.Empty(Gate.Seen);
        }

        Users.Set("ada", "on ~* +@all");
        foreach (string invalid in (string[])["16", "-1", "", "1.0", "x", "99999999999"])
        {
            await RefusedAsync(invalid, 400, "'database' must be an integer from 0 to 15");
        }

        Users.Set("ada", "on ~* +@all -select");
        await RefusedAsync("3", 403, "'select'");
        Assert.Equal(200, (await PostAsync($"{route}?database=0", body, FakeUsers.As("ada"))).Status);
    }

    [Fact]
    public async Task A_pipeline_continues_after_its_own_SELECT_fails() =>
        Assert.Equal(
            """[{"error":"ERR DB index is out of range"},{"result":1}]""",
            (await PostAsync(Pipeline, """[["SELECT",16],["INCR","a"]]""")).Text);

    [Theory]
    [InlineData("Idempotency-Key: once")]
    [InlineData("If-Match: *")]
    [InlineData("Holdfast-Timeout: soon")]
    public async Task Headers_that_commands_can_t_keep_are_refused(string header)
    {
        Assert.Equal(400, (await PostAsync(One, """["SET","a","1"]""", header)).Status);
        Assert.Empty(Gate.Seen);
    }

    [Fact]
    public async Task There_are_as_many_commands_as_a_batch_has_operations()
    {
        string Commands(int count) => $"[{string.Join(',', Enumerable.Repeat("""["PING"]""", count))}]";
        Assert.Equal(200, (await PostAsync(Pipeline, Commands(Limits.MaxJsonItems))).Status);
        Assert.Equal(400, (await PostAsync(Pipeline, Commands(Limits.MaxJsonItems + 1))).Status);
    }

    private Task<Answer> PostAsync(string target, string body, params string[] headers) => Host.SendAsync("POST", target, Bytes(body), headers);
}
