using System.Net.Sockets;
using System.Text.Json;
using Holdfast.Cli.Tests.Support;
using Holdfast.Transfer.Migrate.Checking;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>The check as it sees a real Redis.</summary>
public sealed class CheckCommandTests : IDisposable
{
    private readonly int _port = PortRange.Default.FindFree();
    private RedisServer? _redis;

    public void Dispose() => _redis?.Dispose();

    [Fact]
    public void A_type_of_a_module_is_unknown_but_streams_and_documents_are_not()
    {
        var sample = new KeySample();
        foreach (string type in (string[])["stream", "ReJSON-RL", "MBbloom--", "MBbloom--"])
        {
            sample.Add(new SampledKey(0, [(byte)'k'], type, Length: 1, Bytes: 1, LeftMs: -1));
        }

        Assert.Equal([("MBbloom--", 2L)], sample.UnknownTypes.Select(unknown => (unknown.Type, unknown.Count)));
    }

    [RedisFact]
    public async Task What_programs_use_and_Holdfast_lacks_is_named_and_what_will_differ()
    {
        Start("--maxmemory", "200mb", "--maxmemory-policy", "allkeys-lru", "--databases", "20", "--notify-keyspace-events", "KEA");

        // Redis accepts SCRIPT DEBUG only as the first command of a pipeline.
        Give("SCRIPT DEBUG NO");
        Give("SCRIPT DEBUG NO");
        Give(
            "XADD events:1 * a 1", "XADD events:2 * a 1", "SET user:17:name Ada EX 8500", "RPUSH queue a b c",
            "SWAPDB 3 4", "REPLICAOF NO ONE", "SLAVEOF NO ONE", "ACL SETUSER shop on",
            "SELECT 17", "SET far 1", "SELECT 5", "HSET near f v", "FUNCTION LOAD \"#!lua name=shop\\nredis.register_function('buy', function() return 1 end)\"");

        using Socket shop = _redis!.Connect();
        RedisServer.Exchange(shop, "CLIENT SETNAME shop\r\n", "+OK\r\n");
        var run = new CliRun();
        Assert.Equal(1, await run.RunAsync("migrate", "check", $"redis://localhost:{_port}"));

        foreach (string line in (string[])
            [
                "missing 1 command SCRIPT DEBUG (2×)",
                "missing database 17 it has 1 key, but Holdfast's highest database number is 15",
                "differs SWAPDB works by renaming every key",
                "differs maxmemory-policy allkeys-lru no key was evicted so far. "
                + "Holdfast evicts only if all nodes are started with --maxmemory-policy allkeys-lru "
                + "and a --max-memory limit, such as 200MiB",
                "differs 2 admin commands ",
                "differs keyspace notifications in Holdfast, notifications are in order for each key",
                "differs 1 user shop: they are not migrated, nor are",
                "fine 1 function library shop: they are copied by 'migrate follow' and by importing append-only files",
                "fine 1 connection shop at ",
                "user:*:name 17% string 3 B 3 B - all within 3 hours",
                "events:* 33% stream",
                "Holdfast lacks 2 features that applications use on this server.",
            ])
        {
            Assert.Contains(line, Plain(run), StringComparison.Ordinal);
        }

        Assert.Empty(run.Error);
        Assert.Empty(run.Client.Lists);
    }

    [RedisFact]
    public async Task Where_nothing_is_missing_the_status_is_0_and_the_answer_may_be_JSON()
    {
        Start();
        Give([.. Enumerable.Range(0, 1200).Select(i => $"SET key:{i} {i}"), "HSET h f v"]);

        var run = new CliRun();
        Assert.Equal(0, await run.RunAsync("migrate", "check", $"localhost:{_port}", "--json", "--sample", "700"));

        JsonElement report = JsonElement.Parse(run.Output);
        Assert.Equal((true, 1201), (report.GetProperty("complete").GetBoolean(), report.GetProperty("keys").GetInt64()));
        Assert.InRange(report.GetProperty("sampled_keys").GetInt64(), 700, 1200);
        Assert.Contains(report.GetProperty("commands").EnumerateArray(), command => command.GetProperty("name").GetString() == "SET" && command.GetProperty("calls").GetInt64() == 1200);
        Assert.DoesNotContain(report.GetProperty("findings").EnumerateArray(), finding => finding.GetProperty("kind").GetString() is "missing" or "unseen");
    }

    [RedisFact]
    public async Task What_the_old_server_does_not_show_is_told()
    {
        Start("--rename-command", "CONFIG", "", "--rename-command", "PSYNC", "");
        Give("ACL SETUSER checker on >secret ~cart:* +@all -info -memory", "ACL SETUSER other on >secret ~* +@all -scan", "SADD cart:1 a b", "SADD cart:2 a b");
        var run = new CliRun { Variables = { ["REDISCLI_AUTH"] = "secret" } };

        Assert.Equal(1, await run.RunAsync("migrate", "check", $"redis://checker@localhost:{_port}"));
        Assert.Contains("unseen the commands in use INFO was refused: NOPERM", Plain(run), StringComparison.Ordinal);
        Assert.Contains("differs the largest values their sizes are not known: MEMORY USAGE was refused: NOPERM", Plain(run), StringComparison.Ordinal);
        Assert.Contains("cart:* 100% set", Plain(run), StringComparison.Ordinal);
        Assert.Contains("differs migrate follow PSYNC is disabled or renamed on the server", Plain(run), StringComparison.Ordinal);
        Assert.Contains("keyspace notifications they may be in use (CONFIG GET was refused)", Plain(run), StringComparison.Ordinal);
        Assert.Contains("No missing features were found, but some checks could not run.", Plain(run), StringComparison.Ordinal);

        Assert.Equal(1, await run.RunAsync("migrate", "check", $"redis://other@localhost:{_port}"));
        Assert.Contains("unseen some of the keys SCAN was refused: NOPERM", Plain(run), StringComparison.Ordinal);

        run.Variables.Clear();
        Assert.Equal(3, await run.RunAsync("migrate", "check", $"redis://other:wrong@localhost:{_port}"));
        Assert.Contains("rejected the login", run.Error, StringComparison.Ordinal);
    }

    private static string Plain(CliRun run) => string.Join(' ', run.Output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private void Start(params string[] settings) => _redis = new RedisServer(["--port", $"{_port}", "--bind", "127.0.0.1", .. settings]);

    private void Give(params string[] commands)
    {
        using Socket socket = _redis!.Connect();
        string replies = RedisServer.Exchange(socket, string.Concat(commands.Append("ECHO end").Select(command => $"{command}\r\n")), "$3\r\nend\r\n");
        Assert.DoesNotContain("-ERR", replies, StringComparison.Ordinal);
    }
}
