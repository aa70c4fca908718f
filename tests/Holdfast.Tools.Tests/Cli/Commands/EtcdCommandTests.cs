using System.IO.Compression;
using System.Text.Json.Nodes;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Commands;

public sealed class EtcdCommandTests(ServedNode node) : IClassFixture<ServedNode>
{
    private const string Dump = """
        {"header":{"cluster_id":14841639068965178418,"revision":9},"kvs":[
        {"key":"YQ==","create_revision":2,"mod_revision":5,"version":2,"value":"c2VjcmV0"},
        {"key":"Yg==","create_revision":5,"mod_revision":5,"version":1,"lease":7587869753155634951}],"count":2}
        """;

    private string? _secret;

    [Fact]
    public async Task An_import_reads_a_running_etcd_in_pages_and_can_be_repeated_after_it_failed()
    {
        await using var etcd = new MockEtcd { Compacts = true };
        string[] import = ["etcd", "import", "--from", etcd.Url, "--keyspace", "live", "--source-user", "root"];
        Assert.Contains("log in with --source-user", (await RunAsync(3, import[..^2])).Error, StringComparison.Ordinal);
        Assert.Contains("Import it as an administrator", (await RunAsync(3, import)).Error, StringComparison.Ordinal);
        _secret = (await RunAsync(0, ["user", "add", "ops", "--role", "admin"])).Output.Trim();
        Assert.Contains("has been compacted", (await RunAsync(3, import)).Error, StringComparison.Ordinal);

        (etcd.Compacts, etcd.IsBusy) = (false, true);
        CliRun cli = await RunAsync(0, import);
        Assert.Equal(
            "imported 100 keys and 2 leases as of revision 500; the etcd keyspace 'live' continues at revision 501, "
            + "and is private because the source needs a login\n",
            cli.Output);
        Assert.Contains("etcd changed during the import", cli.Error, StringComparison.Ordinal);
        JsonNode listed = await FindAsync("live");
        Assert.Equal((501, 100, 2), ((int)listed["revision"]!, (int)listed["keys"]!, (int)listed["leases"]!));
        Assert.Matches(@"live +\d+ +\d+ +501 +501 +100 +100 +2 ", (await RunAsync(0, ["etcd", "list"])).Output);

        Assert.Contains("is not empty", (await RunAsync(1, import)).Error, StringComparison.Ordinal);
        etcd.IsBusy = false;
        await RunAsync(0, ["etcd", "remove", "live", "--yes"]);
        Assert.Empty((await RunAsync(0, import)).Error);
    }

    [Theory]
    [InlineData("\"count\":2}", "", "not a complete JSON response")]
    [InlineData("\"count\":2", "\"count\":3,\"more\":true", "only 2 of 3 keys")]
    [InlineData("YQ==", "a", "the form that etcd gives it")]
    [InlineData("\"revision\":9", "\"term\":9", "a revision in its header")]
    public async Task An_incomplete_or_malformed_file_imports_nothing(string part, string replacement, string cause)
    {
        CliRun cli = await ImportAsync(1, "bad", Dump.Replace(part, replacement, StringComparison.Ordinal));
        Assert.Contains(cause, cli.Error, StringComparison.Ordinal);
        await RunAsync(1, ["etcd", "remove", "bad", "--yes"]);
    }

    [Fact]
    public async Task A_snapshot_replaces_a_keyspace_only_on_request_and_only_if_it_is_whole()
    {
        await using Stream packed = typeof(EtcdCommandTests).Assembly.GetManifestResourceStream("etcd-3.5.16.bin")!;
        string[] import = ["etcd", "import", "--from", "-", "--keyspace", "saved"];
        CliRun cli = await RunAsync(0, import, new CliRun { InputStream = packed });
        Assert.Equal(
            "imported 202 keys and 2 leases as of revision 306; the etcd keyspace 'saved' continues at revision 307\n", cli.Output);
        Assert.Contains("etcd's 1 user and 1 role were not imported", cli.Error, StringComparison.Ordinal);

        await using var gzip = new GZipStream(
            typeof(EtcdCommandTests).Assembly.GetManifestResourceStream("etcd-3.5.16.bin")!, CompressionMode.Decompress);
        using var unpacked = new MemoryStream();
        await gzip.CopyToAsync(unpacked);
        byte[] snapshot = unpacked.ToArray();
        async Task<string> ErrorAsync(int status, byte[] file, params string[] flags) =>
            (await RunAsync(status, [.. import, .. flags], new CliRun { InputStream = new MemoryStream(file) })).Error;
        string[] replace = ["--replace", "--yes"];

        Assert.Contains("is not empty", await ErrorAsync(1, snapshot), StringComparison.Ordinal);
        Assert.Contains("add --yes", await ErrorAsync(2, snapshot, "--replace"), StringComparison.Ordinal);
        Assert.Contains("it is truncated", await ErrorAsync(1, snapshot[..20_000], replace), StringComparison.Ordinal);
        Assert.Contains("does not match", await ErrorAsync(1, [.. snapshot[..^1], (byte)~snapshot[^1]], replace), StringComparison.Ordinal);
        Assert.Contains("is not a snapshot", await ErrorAsync(1, "BZh91AY"u8.ToArray(), replace), StringComparison.Ordinal);
        Assert.Contains("has no checksum", await ErrorAsync(0, snapshot[..^32], replace), StringComparison.Ordinal);
        Assert.Contains("revision 2000000307", (await RunAsync(0, ["etcd", "bump", "saved"])).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_removal_needs_a_confirmation()
    {
        await ImportAsync(0, "doomed", Dump);
        await RunAsync(2, ["etcd", "remove", "doomed"]);
        await RunAsync(1, ["etcd", "remove", "doomed"], new CliRun { Terminal = new FakeTerminal("n") });
        Assert.Contains("revision 1000000010", (await RunAsync(0, ["etcd", "bump", "doomed"])).Output, StringComparison.Ordinal);
        await RunAsync(0, ["etcd", "remove", "doomed"], new CliRun { Terminal = new FakeTerminal("y") });
        await RunAsync(1, ["etcd", "remove", "doomed", "--yes"]);
    }

    [Fact]
    public async Task Redis_commands_scripts_and_exports_neither_see_nor_change_a_keyspace()
    {
        await ImportAsync(0, "default", Dump);
        byte[] key = SpaceName.Default.Key.ToArray();
        await using RedisLink link = await RedisLink.OpenAsync(new HoldfastClientOptions { Endpoints = [node.Endpoint] }, default);
        await link.CallAsync(["SET", "plain", "1"], default);
        RedisWord[][] writes =
        [
            ["SET", key, "1"], ["DEL", key], ["PEXPIRE", key, "1"], ["RENAME", "plain", key], ["COPY", "plain", key, "REPLACE"],
            ["MSET", "a", "1", "b", "2", key, "3"], ["SUNIONSTORE", key, "a", "b"], ["LPUSH", key, "1"],
            ["EVAL", "redis.call('SET', 'a', '1') return redis.call('SET', KEYS[1], '1')", "1", key],
        ];
        foreach (RedisWord[] write in writes)
        {
            Assert.Contains("reserved for etcd", (await link.CallAsync(write, default)).Text, StringComparison.Ordinal);
        }

        Assert.Equal("none", (await link.CallAsync(["TYPE", key], default)).Text);
        Assert.Null((await link.CallAsync(["DUMP", key], default)).Text);
        Assert.Equal(0, (await link.CallAsync(["EVAL", "return redis.call('EXISTS', KEYS[1])", "1", key], default)).Number);
        Assert.Equal("OK", await node.AskAsync("SWAPDB 0 1"));
        Assert.Equal("OK", await node.AskAsync("FLUSHALL"));
        Assert.Equal(0, (await link.CallAsync(["DBSIZE"], default)).Number);
        Assert.Equal(("", "(null)"), ((await node.AskAsync("KEYS *")).Replace("(null)", ""), await node.AskAsync("RANDOMKEY")));
        Assert.DoesNotContain("db0", await node.AskAsync("INFO keyspace"), StringComparison.Ordinal);
        Assert.Empty((await RunAsync(0, ["export", "-", "--prefix", ""])).Output);
        Assert.Contains("is not empty", (await ImportAsync(1, "default", Dump)).Error, StringComparison.Ordinal);
    }

    private Task<CliRun> ImportAsync(int status, string keyspace, string file) =>
        RunAsync(status, ["etcd", "import", "--from", "-", "--keyspace", keyspace], new CliRun { Input = file });

    // The list comes from the node's view, which is refreshed periodically.
    private async Task<JsonNode> FindAsync(string keyspace)
    {
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (true)
        {
            JsonArray all = JsonNode.Parse((await RunAsync(0, ["etcd", "list", "--json"])).Output)!["keyspaces"]!.AsArray();
            if (all.FirstOrDefault(one => string.Equals((string?)one!["name"], keyspace, StringComparison.Ordinal)) is { } found)
            {
                return found;
            }

            await poll.WaitForNextTickAsync(timeout.Token);
        }
    }

    private async Task<CliRun> RunAsync(int status, string[] arguments, CliRun? cli = null)
    {
        cli ??= new CliRun { HasNodes = true };
        cli.Variables["ETCDCTL_PASSWORD"] = "secret";
        if (_secret is not null)
        {
            cli.Variables["HOLDFAST_SECRET"] = _secret;
        }

        int actual = await cli.RunAsync([.. arguments, .. node.Flags]);
        Assert.True(actual == status, $"exit status {actual}: {cli.Error}");
        return cli;
    }
}
