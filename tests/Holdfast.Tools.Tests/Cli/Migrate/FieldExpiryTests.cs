using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>The deadlines of hash fields on their way into and out of a cluster.</summary>
[Trait("Tier", "Extended")]
public sealed class FieldExpiryTests
{
    private static readonly string[] Hashes =
    [
        "HSET small a 1 b 2 c 3 d 4", "HEXPIRE small 9000 FIELDS 2 a b", "HEXPIRE small 5000 FIELDS 1 c", "EXPIRE small 99000",
        "HSET plain f v",
    ];

    [SourceFact(SourceKind.Redis8)]
    public Task Redis_8_is_followed_switched_and_mirrored_with_its_field_deadlines() => MigrateAsync(SourceKind.Redis8);

    [SourceFact(SourceKind.Valkey9)]
    public Task Valkey_9_is_followed_switched_and_mirrored_with_its_field_deadlines() => MigrateAsync(SourceKind.Valkey9);

    [SourceFact(SourceKind.Redis8)]
    public async Task Dumps_and_exports_keep_field_deadlines()
    {
        using var redis = new SourceServer(SourceKind.Redis8);
        using var directory = new TemporaryDirectory();
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await cluster.GiveAsync([.. Hashes, .. LongHash("long")]);
        await (await redis.OpenAsync()).DisposeAsync();
        foreach (string key in (string[])["small", "plain", "long"])
        {
            Assert.Equal("OK", await CopyAsync(node.Endpoint, redis.Endpoint, key));
        }

        await KeyspaceSnapshot.AssertSameAsync(redis.Endpoint, node.Endpoint);
        await RunAsync(node, "export", directory.PathOf("all.jsonl"));
        await cluster.GiveAsync("PERSIST small");
        await RunAsync(node, "export", directory.PathOf("all.resp"));

        await cluster.GiveAsync("FLUSHALL");
        await RunAsync(node, "import", directory.PathOf("all.resp"));
        await cluster.AskAsync("PEXPIREAT", "small", await AskAsync(redis, "PEXPIRETIME", "small"));
        await KeyspaceSnapshot.AssertSameAsync(redis.Endpoint, node.Endpoint);

        await cluster.GiveAsync("FLUSHALL");
        await RunAsync(node, "import", directory.PathOf("all.jsonl"));
        Assert.Matches(@"^(8\d{3}|9000) (4\d{3}|5000) -1$", await cluster.AskAsync("HTTL", "small", "FIELDS", "3", "a", "c", "d"));
        Assert.Matches(@"^-1 (6\d{3}|7000)$", await cluster.AskAsync("HTTL", "long", "FIELDS", "2", "f0", "f4999"));
    }

    [Fact]
    public async Task A_watch_reports_field_deadlines_only_on_request()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await cluster.GiveAsync("HSET h f v");
        var options = new WatchOptions { Edits = true, From = await WatchPosition.NowAsync(node.Client, default) };
        await cluster.GiveAsync("HEXPIREAT h 4102444800 FIELDS 1 f", "HPERSIST h FIELDS 1 f", "HSET h g w");
        async Task<WatchEdit[]> ReadAsync(WatchOptions wanted, int count) =>
            await node.Client.WatchAsync(wanted).SelectMany(change => change.Edits).Take(count).ToArrayAsync();

        Assert.Equal(EditStep.Put, (await ReadAsync(options, 1))[0].Step);
        WatchEdit[] edits = await ReadAsync(options with { FieldExpiry = true }, 3);
        Assert.Equal([EditStep.Deadline, EditStep.Persist, EditStep.Put], edits.Select(edit => edit.Step));
        Assert.Equal<DateTimeOffset?>([DateTimeOffset.FromUnixTimeSeconds(4102444800), null, null], edits.Select(edit => edit.Deadline));
    }

    /// <summary>A hash of several parts, in which most fields expire.</summary>
    private static IEnumerable<string> LongHash(string key) => Enumerable.Range(0, 5000).Chunk(500).Select(some =>
        $"HSETEX {key} {(some[0] == 0 ? "" : "EX 7000 ")}FIELDS 500 {string.Join(' ', some.Select(i => $"f{i} {i:D500}"))}");

    private static async Task MigrateAsync(SourceKind kind)
    {
        using var source = new SourceServer(kind);
        await using ServerKeys old = await source.OpenAsync();
        await old.GiveAsync([.. Hashes, .. LongHash("long")]);
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using var follower = new RunningFollower(source.Address, node);
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint, KeyspaceSnapshot.Day, () => follower.Output);
        await ChangeAsync(old, "1");
        Assert.Equal("OK", await CopyAsync(source.Endpoint, source.Endpoint, "small", "restored"));
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint, KeyspaceSnapshot.Day, () => follower.Output);
        await RunAsync(node, "migrate", "compare", source.Address);

        await RunAsync(node, "migrate", "switch", "--hold", "100ms");
        Assert.Equal(0, await follower.Status);
        Assert.DoesNotContain("skipped", follower.Output, StringComparison.Ordinal);
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);

        await cluster.GiveAsync("HPERSIST long FIELDS 1 f4000");
        var compare = new CliRun { HasNodes = true };
        Assert.Equal(1, await compare.RunAsync("migrate", "compare", source.Address, "--endpoint", node.Endpoint.ToString()));
        Assert.Matches("the field .f4000. expires .* on the old server, never expires in the cluster", compare.Output);

        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };
        Task<int> mirror = run.RunAsync("migrate", "mirror", source.Address, "--endpoint", node.Endpoint.ToString());
        await cluster.GiveAsync([.. Hashes, .. LongHash("new")]);
        await ChangeAsync(cluster, "2");
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint, context: () => run.Error);
        await interrupt.CancelAsync();
        Assert.True(await mirror == 0, run.Error);
    }

    private static Task ChangeAsync(ServerKeys keys, string round) => keys.GiveAsync(
        "HEXPIRE small 7000 GT FIELDS 3 a c d", "HPERSIST small FIELDS 1 b", "HINCRBY small a 1", "HINCRBYFLOAT small c 0.5",
        $"HSETEX small{round} EX 800 FIELDS 3 x 1 y 2 z 3", $"HSETEX small{round} KEEPTTL FIELDS 1 x 5", $"HSET small{round} y 6",
        $"HGETEX small{round} EX 900 FIELDS 1 z", $"HPEXPIRE long 1 FIELDS 1 f{round}", $"HDEL long f60{round}",
        $"HSETEX gone{round} PX 1 FIELDS 1 f v", $"COPY small copy{round}");

    private static async Task<string> AskAsync(SourceServer server, params string[] words)
    {
        await using ServerKeys keys = await server.OpenAsync();
        return await keys.AskAsync(words);
    }

    private static async Task<string?> CopyAsync(Endpoint source, Endpoint target, string key, string? name = null)
    {
        var options = new HoldfastClientOptions { Endpoints = [source], Timeout = ServedNode.Patience };
        await using RedisLink from = await RedisLink.OpenAsync(options, default);
        await using RedisLink to = await RedisLink.OpenAsync(options with { Endpoints = [target] }, default);
        RedisReply dump = await from.CallAsync(["DUMP", key], default);
        long deadline = Math.Max(0, (await from.CallAsync(["PEXPIRETIME", key], default)).Number);
        return (await to.CallAsync(["RESTORE", name ?? key, deadline, dump.Bytes!, "REPLACE", "ABSTTL"], default)).Text;
    }

    private static async Task RunAsync(HostedNode node, params string[] arguments)
    {
        var run = new CliRun { HasNodes = true };
        Assert.True(await run.RunAsync([.. arguments, "--endpoint", node.Endpoint.ToString()]) == 0, run.Output + run.Error);
    }
}
