using System.Diagnostics;
using System.Globalization;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>A cluster follows a real Redis, and takes over from it.</summary>
[Trait("Tier", "Extended")]
public sealed class FollowTests : IDisposable
{
    private readonly int _port = PortRange.Default.FindFree();
    private RedisServer? _redis;

    public void Dispose() => _redis?.Dispose();

    [RedisFact]
    public async Task A_cluster_takes_over_all_keys_of_a_redis_that_is_written_to()
    {
        await using ServerKeys old = await StartRedisAsync();
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync(
            "SET text 1", "RPUSH list a b c", "HSET hash f v g w", "SADD set x y", "ZADD zset 1.5 ann 2 bob", "SET soon 1 EX 9000", "SET extended 1 PX 300", "SELECT 5", "SET far 1", "SET away 1", "SELECT 0");
        await old.GiveAsync(StreamSamples.Making);
        await old.AskAsync("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('one', function() return 1 end)");
        Task<int> follow = FollowAsync(node, out CliRun run);
        await SameAsync(cluster, old);

        // The copy had a deadline that is moved before it comes.
        await old.GiveAsync("PERSIST extended", "MULTI", "INCR text", "RPUSH list d", "EXEC", "HDEL hash f", "SPOP set", "ZINCRBY zset 2.25 ann", "SELECT 5", "FLUSHDB", "SET new 1 EX 5000", "SELECT 0");
        await old.GiveAsync(StreamSamples.Changing);
        await old.AskAsync("EVAL", "for i = 1, 500 do redis.call('rpush', 'long', i) end redis.call('expire', 'long', 5000)", "0");
        await old.GiveAsync($"SET {new string('k', Api.Limits.MaxKeyBytes + 1)} 1", $"DEL {new string('k', Api.Limits.MaxKeyBytes + 1)}");
        await SameAsync(cluster, old);
        Assert.Equal("1", await cluster.AskAsync("FCALL", "one", "0"));

        // A replica of Redis 7.0 would go on counting from the dump, and so overstate the group's lag.
        Assert.DoesNotContain("last-delivered-id 8-1 entries-read 4 ", await cluster.AskAsync("XINFO", "GROUPS", "jobs"), StringComparison.Ordinal);

        var other = new CliRun { HasNodes = true };
        Assert.True(await other.RunAsync("migrate", "switch", "--endpoint", $"{node.Endpoint}", "--accept-loss", "keys") == 0, other.Error);
        Assert.Equal(0, await follow);
        Assert.Contains("the cluster has taken over", run.Output, StringComparison.Ordinal);
        Assert.Contains("skipped 1 SET", run.Output, StringComparison.Ordinal);
        AssertSame(await old.ListAsync(), await cluster.ListAsync());

        await cluster.GiveAsync("SET text mine");
        Assert.Equal(1, await FollowAsync(node, out CliRun again));
        Assert.Contains("has already taken over from redis://", again.Error, StringComparison.Ordinal);
        Assert.Equal("mine", await cluster.AskAsync("GET", "text"));
    }

    [RedisFact]
    public async Task Each_change_takes_effect_once_though_connections_and_followers_end()
    {
        await using ServerKeys old = await StartRedisAsync("--repl-backlog-size", "100mb");
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        for (int start = 0; start < 2; start++)
        {
            using var interrupt = new CancellationTokenSource();
            Task<int> follow = FollowAsync(node, out CliRun run, interrupt.Token);
            await SameAsync(cluster, old);
            for (int round = 0; round < 10; round++)
            {
                await old.GiveAsync(Enumerable.Range(0, 300).SelectMany(i => new[] { $"INCR count{i % 7}", $"RPUSH list{i % 5} {i}", $"APPEND text{i % 3} x" }));
                if (round % 4 == 1)
                {
                    await old.AskAsync("CLIENT", "KILL", "TYPE", "replica");
                }

                if (round % 4 == 3)
                {
                    await cluster.AskAsync("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
                }
            }

            // Its life is made longer while nobody follows, after which the cluster would have let it go.
            await old.GiveAsync("SET fleeting 1 PX 3000");
            await Task.WhenAny(SameAsync(cluster, old), follow).Unwrap();
            Assert.False(follow.IsCompleted, run.Error);
            await interrupt.CancelAsync();
            await follow;
            Assert.DoesNotMatch("skipped|ignored", run.Output);
            await old.AskAsync("PERSIST", "fleeting");
            await old.PassAsync(3000);
        }

        using var end = new CancellationTokenSource();
        Task<int> last = FollowAsync(node, out CliRun lastRun, end.Token);
        await SameAsync(cluster, old);
        await end.CancelAsync();
        await last;
        Assert.Contains("resuming from where it stopped", lastRun.Output, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task A_cluster_with_keys_of_its_own_is_left_alone_and_a_lost_server_can_be_given_up()
    {
        await using ServerKeys old = await StartRedisAsync();
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync("SET theirs 1 EX 5000");
        await cluster.GiveAsync("SET mine 1");
        Assert.Equal(1, await FollowAsync(node, out CliRun refused));
        Assert.Contains("the cluster already has 1 key:", refused.Error, StringComparison.Ordinal);
        Assert.Equal("1", await cluster.AskAsync("GET", "mine"));

        Task<int> follow = FollowAsync(node, out _, default, "--replace");
        await SameAsync(cluster, old);
        string had = await old.ListAsync();

        // It comes back without its keys, as one does that keeps them in memory alone.
        _redis!.Dispose();
        await using ServerKeys empty = await StartRedisAsync();
        var other = new CliRun { HasNodes = true };
        Assert.Equal(1, await other.RunAsync("migrate", "switch", "--endpoint", node.Endpoint.ToString()));
        Assert.Contains("--lost", other.Error, StringComparison.Ordinal);
        Assert.True(await other.RunAsync("migrate", "switch", "--lost", "--endpoint", node.Endpoint.ToString()) == 0, other.Error);
        Assert.Equal(0, await follow);
        AssertSame(had, await cluster.ListAsync());
    }

    /// <summary>The switch sets deadlines by the time that is left, so they move by as long as its requests take. While following they are a day later.</summary>
    private static void AssertSame(string wanted, string found)
    {
        static (string Key, long End)[] Read(string keys) =>
            [.. keys.Split('\n').Select(line => line.Split(" until ")).Select(parts => (parts[0], parts is [_, var end] ? long.Parse(end, CultureInfo.InvariantCulture) : 0))];
        Assert.Equal(Read(wanted), Read(found), (left, right) => left.Key == right.Key && Math.Abs(left.End - right.End) <= 60);
    }

    /// <summary>Waits until both have the same; deadlines are another matter as long as one follows.</summary>
    private static async Task SameAsync(ServerKeys cluster, ServerKeys old)
    {
        static string WithoutDeadlines(string keys) => string.Join('\n', keys.Split('\n').Select(line => line.Split(" until ")[0]));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        var waited = Stopwatch.StartNew();
        while (true)
        {
            string wanted = WithoutDeadlines(await old.ListAsync());
            string found = WithoutDeadlines(await cluster.ListAsync());
            if (wanted == found)
            {
                return;
            }

            if (waited.Elapsed > TimeSpan.FromSeconds(60))
            {
                Assert.Equal(wanted, found);
            }

            await timer.WaitForNextTickAsync();
        }
    }

    private Task<int> FollowAsync(HostedNode node, out CliRun run, CancellationToken interrupt = default, params string[] more)
    {
        run = new CliRun { HasNodes = true, Interrupt = interrupt };
        return run.RunAsync(["migrate", "follow", $"redis://127.0.0.1:{_port}", "--endpoint", node.Endpoint.ToString(), .. more]);
    }

    private Task<ServerKeys> StartRedisAsync(params string[] settings)
    {
        _redis = new RedisServer(["--port", $"{_port}", "--bind", "127.0.0.1", .. settings]);
        return ServerKeys.OpenAsync(new Endpoint("127.0.0.1", _port));
    }
}
