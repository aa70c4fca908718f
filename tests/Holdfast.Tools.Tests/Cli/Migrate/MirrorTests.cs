using System.Diagnostics;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Server;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>What clients write to a cluster, as a real Redis gets it back.</summary>
[Trait("Tier", "Extended")]
public sealed class MirrorTests : IDisposable
{
    private readonly int _port = PortRange.Default.FindFree();
    private RedisServer? _redis;

    public void Dispose() => _redis?.Dispose();

    [RedisFact]
    public async Task The_old_server_gets_each_change_of_all_types_and_databases()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await StartRedisAsync();
        string[] both = ["SET same 1", "RPUSH queue a b c d e", "HSET user name Ada", "ZADD board 1 ann 2 bob", "SADD tags x y", "SET short 1 EX 9000", .. StreamSamples.Making];
        await cluster.GiveAsync(both);
        await old.GiveAsync([.. both, "SET stray 1"]);
        await SwitchAsync(node.Client);

        await cluster.GiveAsync(
            "INCR same", "LPUSH queue 0", "RPOP queue", "LREM queue 1 b", "LINSERT queue BEFORE c new", "LSET queue 0 first", "HSET user mail a@b c 2", "HDEL user name", "ZINCRBY board 5.25 ann",
            "ZPOPMIN board", "SREM tags x", "SADD tags z", "EXPIRE user 5000", "PERSIST short", "SADD new 1 2 3", "SUNIONSTORE union tags new", "RENAME same other", "SELECT 5", "HSET far f v",
            "SELECT 0", "SET gone 1 PX 1", "RPUSH passing 1", "LPOP passing");
        await cluster.GiveAsync(StreamSamples.Changing);

        Assert.Contains("has all writes that the cluster acknowledged", await MirrorAsync(node, () => SameAsync(cluster, old, "0 stray string 1")), StringComparison.Ordinal);
        Assert.Contains("max-deleted-entry-id 6-1 entries-added 9", await old.AskAsync("XINFO", "STREAM", "twin"), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Copies_whose_elements_the_history_lacks_are_mirrored_whole()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await StartRedisAsync();
        await SwitchAsync(node.Client);

        await cluster.GiveAsync(
            $"RPUSH {{l}}a {string.Join(' ', Enumerable.Range(0, 2_000))}", "RENAME {l}a {l}b", "LPOP {l}b", "COPY {l}b {l}c",
            "MULTI", "RENAME {l}c {l}d", "RPUSH {l}d last", "MOVE {l}b 1", "EXEC");

        await MirrorAsync(node, () => SameAsync(cluster, old));
        Assert.Equal("2000", await old.AskAsync("LLEN", "{l}d"));
    }

    [RedisFact]
    public async Task Libraries_of_functions_are_mirrored_or_the_mirror_fails()
    {
        static string Library(string name, int result) =>
            $"#!lua name={name}\nredis.register_function('{name}', function() return {result} end)";
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await StartRedisAsync();
        await SwitchAsync(node.Client);
        await old.AskAsync("FUNCTION", "LOAD", Library("changed", 1));
        await old.AskAsync("FUNCTION", "LOAD", Library("deleted", 1));
        await MirrorAsync(node, async () =>
        {
            await cluster.AskAsync("FUNCTION", "LOAD", Library("changed", 2));
            await cluster.GiveAsync("SET a 1");
            await SameAsync(cluster, old);
            await cluster.AskAsync("FUNCTION", "LOAD", Library("added", 3));
        });
        Assert.Equal(("2", "3"), (await old.AskAsync("FCALL", "changed", "0"), await old.AskAsync("FCALL", "added", "0")));
        Assert.Equal("ERR Function not found", await old.AskAsync("FCALL", "deleted", "0"));

        await old.GiveAsync("ACL SETUSER default -function");
        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };
        Task<int> mirror = run.RunAsync("migrate", "mirror", $"redis://127.0.0.1:{_port}", "--endpoint", node.Endpoint.ToString());
        await cluster.GiveAsync("SET b 1");
        await SameAsync(cluster, old);
        await interrupt.CancelAsync();
        Assert.Equal(1, await mirror);
        Assert.Contains("can't mirror the function libraries: NOPERM", run.Error, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Lost_connections_restarts_and_deadlines_that_pass_meanwhile_change_nothing()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await StartRedisAsync();
        await SwitchAsync(node.Client);
        var random = new Random(7);
        for (int run = 0; run < 3; run++)
        {
            await MirrorAsync(node, async () =>
            {
                for (int round = 0; round < 15; round++)
                {
                    await cluster.GiveAsync(Enumerable.Range(0, 200).Select(_ => AnyCommand(random)));
                    if (round % 5 == 4)
                    {
                        await old.AskAsync("CLIENT", "KILL", "TYPE", "normal");
                    }
                }
            });

            // Nobody mirrors these until the next run.
            await cluster.GiveAsync(Enumerable.Range(0, 500).Select(_ => AnyCommand(random)));
            await cluster.PassAsync(100);
            await cluster.GiveAsync(Enumerable.Range(0, 500).Select(_ => AnyCommand(random)));
        }

        await MirrorAsync(node, () => SameAsync(cluster, old));
    }

    [RedisFact]
    public async Task What_the_cluster_does_not_tell_any_more_is_compared_and_put_right()
    {
        await using var node = new HostedNode(options =>
            options with { Partitions = 3, WatchHistory = new WatchHistory(13 << 10, TimeSpan.FromMinutes(10)) });
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using ServerKeys old = await StartRedisAsync();
        string[] both = [.. Enumerable.Range(0, 600).Select(i => $"SET key{i} {i}"), "SELECT 3", "RPUSH list a b", "SELECT 0"];
        await cluster.GiveAsync(both);
        await old.GiveAsync([.. both, "XADD stream * a 1"]);
        await SwitchAsync(node.Client);

        string value = new('x', 500);
        await cluster.GiveAsync(Enumerable.Range(0, 600).Select(i => i % 3 == 0 ? $"DEL key{i}" : $"APPEND key{i} {value}"));
        string said = await MirrorAsync(node, () => SameAsync(cluster, old));
        Assert.Contains("comparing all keys", said, StringComparison.Ordinal);
        Assert.Contains("all keys are in sync", said, StringComparison.Ordinal);

        // More than an event can hold, and than a page has.
        await cluster.GiveAsync(Enumerable.Range(0, 120).Select(i => $"SADD long {string.Join(' ', Enumerable.Range(0, 100).Select(j => $"{i}-{j}-{value[..100]}"))}"));
        await MirrorAsync(node, async () =>
        {
            await SameAsync(cluster, old);
            await cluster.GiveAsync("SUNIONSTORE copy long", "SADD copy more", "SADD long more");
            await SameAsync(cluster, old);
            await cluster.GiveAsync("FLUSHALL", "RPUSH key1 anew", "SELECT 3", "RPUSH list c", "SELECT 0");
            await SameAsync(cluster, old);
        });
    }

    private static string AnyCommand(Random random)
    {
        (int key, int element) = (random.Next(6), random.Next(30));
        return random.Next(30) switch
        {
            0 => $"SET s{key} {element}",
            1 => $"INCR s{key}",
            2 => $"SET s{key} {element} PX {random.Next(1, 200)}",
            3 or 4 => $"RPUSH l{key} {element} {random.Next(30)}",
            5 => $"LPUSH l{key} {element} {random.Next(30)}",
            6 => $"LPOP l{key}",
            7 => $"RPOP l{key} 3",
            8 => $"LREM l{key} 0 {element}",
            9 => $"LINSERT l{key} AFTER {element} new",
            10 => $"LTRIM l{key} 1 20",
            11 or 12 => $"HSET h{key} f{element} {random.Next()}",
            13 => $"HDEL h{key} f{element}",
            14 or 15 => $"SADD t{key} {element}",
            16 => $"SPOP t{key}",
            17 or 18 => $"ZADD z{key} {random.Next(100) / 7.0:R} m{element}",
            19 => $"ZPOPMIN z{key} 2",
            20 => $"ZREMRANGEBYRANK z{key} -3 -2",
            21 => $"PEXPIRE {"slhtzx"[random.Next(6)]}{key} {random.Next(1, 200)}",
            22 => $"PERSIST {"slhtzx"[random.Next(6)]}{key}",
            23 => $"DEL {"slhtzx"[random.Next(6)]}{key}",
            24 => $"COPY {"slhtzx"[random.Next(6)]}{key} {"slhtzx"[random.Next(6)]}{random.Next(6, 9)} REPLACE",
            25 or 26 => $"XADD x{key} * f {element}",
            27 => $"XADD x{key} MAXLEN {element} * f 1",
            28 => $"XGROUP CREATE x{key} g{random.Next()} $ MKSTREAM",
            _ => $"EXPIRE {"slhtzx"[random.Next(6)]}{key} 10000",
        };
    }

    private static async Task SwitchAsync(IHoldfastClient client) => await client.PutAsync(
        Migration.Key, new Migration("redis://old", MigrationState.Switched, "") { Since = await WatchPosition.NowAsync(client, CancellationToken.None) }.ToBytes());

    /// <summary>Waits until the Redis has what the cluster has, and what else it had before.</summary>
    private static async Task SameAsync(ServerKeys cluster, ServerKeys old, params string[] more)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var waited = Stopwatch.StartNew();
        while (true)
        {
            string wanted = string.Join('\n', (await cluster.ListAsync()).Split('\n').Concat(more).Where(line => line.Length > 0).Order(StringComparer.Ordinal));
            string found = await old.ListAsync();
            if (wanted == found)
            {
                return;
            }

            if (waited.Elapsed > TimeSpan.FromSeconds(30))
            {
                Assert.Equal(wanted, found);
            }

            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Mirrors for as long as something takes; gives what it said.</summary>
    private async Task<string> MirrorAsync(HostedNode node, Func<Task> work)
    {
        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };
        Task<int> mirror = run.RunAsync("migrate", "mirror", $"redis://127.0.0.1:{_port}", "--endpoint", node.Endpoint.ToString());
        try
        {
            await Task.WhenAny(work(), mirror).Unwrap();
        }
        finally
        {
            await interrupt.CancelAsync();
            int status = await mirror;
            Assert.True(status == 0, run.Error);
        }

        return run.Output;
    }

    private Task<ServerKeys> StartRedisAsync(params string[] settings)
    {
        _redis = new RedisServer(["--port", $"{_port}", "--bind", "127.0.0.1", .. settings]);
        return ServerKeys.OpenAsync(new Endpoint("127.0.0.1", _port));
    }
}
