using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Holdfast.Cli.Bundles;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Server;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Commands;

public sealed class DebugBundleTests : IDisposable
{
    private const string Secret = "canary-secret-0123456789abcdefghijklmnop";

    private readonly TemporaryDirectory _directory = new();
    private readonly CliRun _cli = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task The_bundle_of_a_used_node_is_complete_and_has_no_keys_values_or_secrets()
    {
        // A file is in the place of the backup folder, so a problem and an event quote its path.
        await using var node = new HostedNode(options => options with
        {
            Backups = Path.Combine(_directory.Write("canary-backups", ""), "folder"),
            ClusterSecretFile = _directory.Write("canary-file", Secret),
            AuditLog = _directory.PathOf("canary-audit"),
            Users = [new ConfiguredUser("default", ["resetpass", ">" + Secret])],
            RedisSettings = [("slowlog-log-slower-than", "0")],
        });
        HoldfastClientOptions login = ServedNode.ClientOptionsFor(node.Endpoint) with { Secret = Secret };
        await using var client = new HoldfastClient(login);
        await UntilAsync(async () => await IsReadyAsync(node.Endpoint)
            && (await client.GetClusterAsync()).FeatureLevel is { } level && level.Active == level.Newest);
        await using RedisLink link = await RedisLink.OpenAsync(login, CancellationToken.None);
        string[] commands =
        [
            "SET canary-key canary-value", "HSET canary-hash canary-field canary-value", "CLIENT SETNAME canary-client",
            "PUBLISH canary-channel canary-message", $"ACL SETUSER canary-user on >{Secret}2 ~canary-allowed* +get",
            "AUTH canary-mistyped canary-password", $"AUTH canary-user {Secret}2", "GET canary-denied",
        ];
        foreach (string command in commands)
        {
            await link.CallAsync([.. command.Split(' ').Select(word => (RedisWord)word)], CancellationToken.None);
        }

        _cli.Variables["HOLDFAST_SECRET"] = Secret;
        var real = new CliRun { HasNodes = true, Variables = { ["HOLDFAST_SECRET"] = Secret } };
        Assert.Equal(0, await real.RunAsync("clear", "canary-k", "--endpoint", $"{node.Endpoint}", "--timeout", "60s"));
        await UntilAsync(async () =>
        {
            string seen = string.Concat((await client.GetEventsAsync(null, 100, null)).Events.Select(happened => happened.What))
                + string.Concat((await client.GetClusterAsync()).Problems.Select(problem => problem.What));
            return Array.TrueForAll(["'canary-k'", "canary-denied", "canary-mistyped", "canary-backups"], seen.Contains);
        });

        Dictionary<string, string> files = await BundleAsync($"{node.Endpoint}");

        Assert.All(files, file => Assert.DoesNotContain("canary", file.Value, StringComparison.OrdinalIgnoreCase));
        Assert.Equal(["manifest.json", .. BundlePart.All.Select(part => $"node-0/{part.File}")], files.Keys.ToList());
        Assert.Contains("1 complete, 0 incomplete, 0 missing", _cli.Error, StringComparison.Ordinal);
        Assert.Superset(
            new HashSet<string?> { "formed", "clear", "user", "login-refused", "request-refused" },
            JsonNode.Parse(files["node-0/events.json"])!["events"]!.AsArray().Select(happened => (string?)happened!["code"]).ToHashSet());
        Assert.Contains("backup-failing", files["node-0/status.json"], StringComparison.Ordinal);
        Assert.Contains("duration_us", files["node-0/slow.json"], StringComparison.Ordinal);
        Assert.Contains("holdfast_request_duration_seconds_bucket{", files["node-0/metrics.txt"], StringComparison.Ordinal);
        JsonNode settings = JsonNode.Parse(files["node-0/settings.json"])!;
        Assert.Equal("0", (string?)settings["runtime"]!["slowlog-log-slower-than"]);
        Assert.Equal(SettingsReport.Of(new ServerOptions { Data = "" }).Count, settings["startup"]!.AsObject().Count);

        _cli.Variables["HOLDFAST_SECRET"] = "wrong";
        Assert.Equal(3, await _cli.RunAsync("debug", "bundle", _directory.PathOf("denied.zip"), "--endpoint", $"{node.Endpoint}"));
        Assert.Contains("the login is missing or wrong", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unknown_fields_are_left_out_and_the_manifest_lists_what_is_missing()
    {
        using var node = new UserServer();
        string down = $"127.0.0.1:{PortRange.Default.FindFree()}";
        node.Answer("GET /v1/cluster/nodes", $$"""{"nodes":[{"id":0,"address":"{{node.Address}}"},{"id":1,"address":"{{down}}"}]}""");
        node.Answer("GET /health/ready", """{"code":"starting","waiting_for":"the system group","detail":"canary"}""", 503);
        node.Answer("GET /v1/slow", """{"requests":[{"operation":"put","key":"canary"}],"canary":1}""");
        node.Answer("GET /v1/events?limit=1000", """{"events":[{"code":"node-down","node":1,"what":"canary","user":"canary"}]}""");
        node.Answer("GET /metrics", "holdfast_ready 1\nholdfast_hot{key=\"canary\"} 1\nholdfast_hot{kind=\"a\",prefix=\"canary\"} 1\n");
        node.Answer("GET /v1/cluster", "<html>canary");
        node.Answer("GET /v1/cluster/moves", """{"detail":"canary"}""", 500);

        Dictionary<string, string> files = await BundleAsync(node.Address);

        Assert.All(files, file => Assert.DoesNotContain("canary", file.Value, StringComparison.Ordinal));
        Assert.Equal("holdfast_ready 1\n", files["node-0/metrics.txt"]);
        Assert.Contains("node-down", files["node-0/events.json"], StringComparison.Ordinal);
        Assert.Contains("the system group", files["node-0/ready.json"], StringComparison.Ordinal);
        JsonNode nodes = JsonNode.Parse(files["manifest.json"])!["nodes"]!;
        Assert.Equal("the response is malformed", (string?)nodes[0]!["missing"]!["status.json"]);
        Assert.Equal("HTTP 500", (string?)nodes[0]!["missing"]!["moves.json"]);
        Assert.Equal(BundlePart.All.Count, nodes[1]!["missing"]!.AsObject().Count);
        Assert.Contains($"node 1 ({down}): missing all files: can't connect", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_never_answers_times_out_and_an_empty_bundle_is_not_written()
    {
        using var paused = new TcpListener(IPAddress.Loopback, 0);
        paused.Start();

        Assert.Equal(3, await _cli.RunAsync(
            "debug", "bundle", _directory.PathOf("b.zip"), "--endpoint", $"{paused.LocalEndpoint}", "--timeout", "200ms"));

        Assert.Contains("missing all files: no response within 0.2 s", _cli.Error, StringComparison.Ordinal);
        Assert.Empty(_directory.Names);
    }

    private static async Task<bool> IsReadyAsync(Endpoint node) =>
        await new CliRun().RunAsync("health", "--ready", "--endpoint", $"{node}") == 0;

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!await condition())
        {
            await poll.WaitForNextTickAsync(timeout.Token);
        }
    }

    private async Task<Dictionary<string, string>> BundleAsync(string endpoint)
    {
        string path = _directory.PathOf("bundle.zip");
        Assert.True(await _cli.RunAsync("debug", "bundle", path, "--endpoint", endpoint, "--timeout", "60s") == 0, _cli.Error);
        await using ZipArchive zip = await ZipFile.OpenReadAsync(path);
        Dictionary<string, string> files = [];
        foreach (ZipArchiveEntry entry in zip.Entries)
        {
            using var reader = new StreamReader(await entry.OpenAsync());
            files[entry.FullName] = await reader.ReadToEndAsync();
        }

        return files;
    }
}
