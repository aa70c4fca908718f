using System.Diagnostics;
using System.Globalization;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Files;

/// <summary><c>redis-cli --rdb</c> against a node, and the file in a real server.</summary>
[Trait("Tier", "Extended")]
public sealed class RdbTransferTests
{
    private const string Library = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

    [SourceFact(SourceKind.Redis7)]
    public Task Redis_7_loads_all_types_and_databases() => TransferAsync(SourceKind.Redis7, "redis-cli");

    [SourceFact(SourceKind.Redis8)]
    public Task Redis_8_also_loads_field_deadlines() => TransferAsync(
        SourceKind.Redis8, Path.Combine(Path.GetDirectoryName(RedisServer.Redis8Program)!, "redis-cli"),
        "HEXPIRE hash 9000 FIELDS 1 g", "HEXPIRE long:hash 9000 FIELDS 1 2999");

    [SourceFact(SourceKind.Valkey9)]
    public Task Valkey_9_loads_all_types_and_databases() =>
        TransferAsync(SourceKind.Valkey9, Path.Combine(Path.GetDirectoryName(RedisServer.ValkeyProgram)!, "valkey-cli"));

    [Fact]
    public async Task A_replica_is_refused_with_the_alternatives()
    {
        await using var node = new HostedNode();
        await using ServerKeys replica = await ServerKeys.OpenAsync(node.Endpoint);
        await replica.GiveAsync("REPLCONF listening-port 6380", "REPLCONF capa eof capa psync2");
        Assert.Contains("can't have Redis replicas", await replica.AskAsync("PSYNC", "?", "-1"), StringComparison.Ordinal);
        Assert.Contains("can't have Redis replicas", await replica.AskAsync("SYNC"), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Long(string command, Func<int, string> element) =>
        Enumerable.Range(0, 3000).Chunk(500).Select(some => $"{command} {string.Join(' ', some.Select(element))}");

    private static async Task TransferAsync(SourceKind kind, string client, params string[] more)
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await cluster.AskAsync("FUNCTION", "LOAD", Library);
        await cluster.GiveAsync(
        [
            "SET text hello", "SET number 17", "RPUSH list a 1", "SADD set a b", "HSET hash f v g w", "ZADD zset 1.5 a inf b",
            .. StreamSamples.Making, .. Long("MSET", i => $"key:{i} {i}"), .. Long("RPUSH long:list", i => $"{i:D900}"),
            .. Long("SADD long:set", i => $"{i:D900}"), .. Long("HSET long:hash", i => $"{i} {i:D900}"),
            .. Long("ZADD long:zset", i => $"{i} {i:D900}"), .. Enumerable.Range(1, 301).Select(i => $"XADD long:stream {i}-0 f {i:D9000}"),
            "XGROUP CREATE long:stream g 0", "XREADGROUP GROUP g c COUNT 5 STREAMS long:stream >", .. more,
            "SELECT 15", "SET text other", "SET short 1 EX 9000",
        ]);

        using var directory = new TemporaryDirectory();
        var start = new ProcessStartInfo(client, ["-p", $"{node.Endpoint.Port}", "--rdb", directory.PathOf("dump.rdb")])
        {
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        using (Process process = Process.Start(start)!)
        {
            string output = await process.StandardError.ReadToEndAsync().WaitAsync(ServedNode.Patience);
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, output);
        }

        using var server = new SourceServer(kind, "--dir", directory.PathOf(""), "--sanitize-dump-payload", "yes");
        await using ServerKeys loaded = await server.OpenAsync();

        // A listing has TTLs, so a key's deadline can move by the time that a page takes to arrive.
        await loaded.GiveAsync("SELECT 15");
        Assert.InRange(long.Parse(await loaded.AskAsync("TTL", "short"), CultureInfo.InvariantCulture), 8000, 9060);
        await loaded.GiveAsync("PERSIST short");
        await cluster.GiveAsync("PERSIST short");
        await KeyspaceSnapshot.AssertSameAsync(server.Endpoint, node.Endpoint);
    }
}
