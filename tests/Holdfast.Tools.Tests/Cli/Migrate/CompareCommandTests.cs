using System.Text.Json;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>A real Redis and a cluster that are compared.</summary>
public sealed class CompareCommandTests : IAsyncLifetime, IDisposable
{
    private static readonly string[] Alike =
    [
        "SELECT 0", "SET text hello", "SET number 17", "SET bytes \u0001\u00ff", "SET later 1 EXAT 4102444800", "PFADD visits a b c", "RPUSH list a 1 b", "SADD numbers 3 1 2", "SADD words b a",
        "HSET hash f v n 5", "ZADD scores 0.1 a 2 b inf c -0 d", $"RPUSH long {Many("e")}", $"SADD many {Many("m")}", $"HSET wide {Many("f")}", $"ZADD board {string.Join(' ', Enumerable.Range(0, 2500).Select(i => $"{i / 7.0} p{i}"))}",
        "SELECT 3", "SET text other", "SET three 3",
    ];

    private readonly int _port = PortRange.Default.FindFree();
    private RedisServer? _redis;
    private HostedNode? _node;
    private RedisLink? _there;
    private RedisLink? _here;

    public async Task InitializeAsync()
    {
        if (RedisServer.Program is null)
        {
            return;
        }

        _redis = new RedisServer("--port", $"{_port}", "--bind", "127.0.0.1");
        _node = new HostedNode();
        _redis.Connect().Dispose();
        await _node.Client.CountAsync();
        var options = new HoldfastClientOptions { Endpoints = [_node.Endpoint], Timeout = TimeSpan.FromSeconds(60) };
        _there = await RedisLink.OpenAsync(RedisAddress.Parse($"localhost:{_port}"), options, default);
        _here = await RedisLink.OpenAsync(options, default);

        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));

        // A cluster that has just formed has one database.
        while ((await _here.CallAsync(["SELECT", 3], default)).IsError || (await _here.CallAsync(["EXISTS", "a"], default)).IsError)
        {
            await timer.WaitForNextTickAsync();
        }

        await GiveAsync(_there, Alike);
        await GiveAsync(_here, Alike);
    }

    public async Task DisposeAsync()
    {
        if (_redis is not null)
        {
            await _there!.DisposeAsync();
            await _here!.DisposeAsync();
            await _node!.DisposeAsync();
        }
    }

    public void Dispose() => _redis?.Dispose();

    [RedisFact]
    public async Task Counts_that_differ_during_the_first_copy_are_a_difference_although_the_keys_arrive()
    {
        await _node!.Client.PutAsync(Migration.Key, new Migration("redis://old", MigrationState.Copying, "").ToBytes());
        await GiveAsync(_there!, "SET late 1");

        CliRun run = await CompareAsync(1, () => GiveAsync(_here!, "SET late 1"));
        Assert.Contains("3 3 2 The key counts differ.", Plain(run), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task Keys_are_the_same_whatever_each_side_keeps_them_in()
    {
        await GiveAsync(_there!, "SELECT 0", "PFCOUNT visits", "SADD numbers x", "SREM numbers x", "PEXPIREAT later 4102444798000", $"SET {System.Text.Encoding.UTF8.GetString(Migration.MirrorKey)} 1");
        await GiveAsync(_here!, "SELECT 0", $"SET {System.Text.Encoding.UTF8.GetString(Migration.Key)} {{\"from\":\"a\",\"state\":\"following\",\"place\":\"\"}}");

        CliRun run = await CompareAsync(0, () => Task.CompletedTask);
        Assert.Contains("0 14 14 3 2 2 Nothing differs; 16 keys were compared.", Plain(run), StringComparison.Ordinal);
        Assert.Contains("Nothing differs; ", Plain(await CompareAsync(0, () => Task.CompletedTask, "--sample", "5")), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task While_a_cluster_follows_its_keys_expire_later()
    {
        long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        const long Later = 86_400_000;
        await GiveAsync(_there!, "SELECT 0", $"SET soon 1 PXAT {now + 60_000}", $"SET other 1 PXAT {now + 60_000}");
        await GiveAsync(
            _here!, "SELECT 0", $"SET {System.Text.Encoding.UTF8.GetString(Migration.Key)} {{\"from\":\"a\",\"state\":\"following\",\"place\":\"\",\"laterMs\":{Later}}}",
            $"PEXPIREAT later {4_102_444_800_000 + Later}", $"SET soon 1 PXAT {now + 60_000 + Later}", $"SET other 1 PXAT {now + 90_000 + Later}", $"SET expired 1 PXAT {now - 1000 + Later}", $"SET alive 1 PXAT {now + 600_000 + Later}");

        CliRun run = await CompareAsync(1, () => Task.CompletedTask);
        Assert.Contains("differs database key how deadline 0 other expires", Plain(run), StringComparison.Ordinal);
        Assert.Contains("missing on old server 0 alive 2 keys differ", Plain(run), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task What_differs_is_listed_with_how_it_does()
    {
        await GiveAsync(
            _there!, "SELECT 0", "SET only-there 1", "XADD stream * a 1", "SET text hallo", "LSET long 2400 x", "SREM many m7", "SADD many other", "HSET wide f2 x", "ZADD board 1 p2400", "HDEL hash n", "SELECT 3", "DEL three", "EXPIREAT text 4102444800");
        await GiveAsync(_here!, "SELECT 0", "DEL list", "SET list 1", "DEL number", "RPUSH number 1", "SELECT 3", "SET only-here 1");

        CliRun run = await CompareAsync(1, () => Task.CompletedTask);
        foreach (string line in (string[])
            [
                "missing in cluster 0 only-there",
                "missing in cluster 0 stream",
                "missing on old server 3 only-here",
                "missing on old server 3 three",
                "type 0 list a list on the old server, another type in the cluster",
                "type 0 number a string on the old server, another type in the cluster",
                "value 0 text first difference at byte 1 of 5",
                "value 0 long element 2400 differs",
                "value 0 many \"other\" is missing in the cluster",
                "value 0 wide the field \"f2\" has a different value",
                "value 0 board \"p2400\" has the score 1 on the old server, 342.85714285714283 in the cluster",
                "value 0 hash 1 element on the old server, 2 in the cluster",
                "deadline 3 text expires 2100-01-01 00:00:00 on the old server, never expires in the cluster",
                "13 keys differ",
            ])
        {
            Assert.Contains(line, Plain(run), StringComparison.Ordinal);
        }

        JsonElement report = JsonElement.Parse((await CompareAsync(1, () => Task.CompletedTask, "--json", "--limit", "2")).Output);
        Assert.Equal((13, 2, false), (report.GetProperty("different").GetInt32(), report.GetProperty("differences").GetArrayLength(), report.GetProperty("same").GetBoolean()));
    }

    [RedisFact]
    public async Task Streams_are_compared_by_their_entries_groups_and_pending_entries()
    {
        (string Key, string There, string Here, string How)[] streams =
        [
            ("same", "XLEN k", "XREADGROUP GROUP g c STREAMS k 0", ""),
            ("last", "XSETID k 900-0", "XLEN k", "the last ID is 900-0 on the old server, 600-0 in the cluster"),
            ("fields", "XADD k 601-0 a 1", "XADD k 601-0 a 2", "the entry 601-0 has different fields"),
            ("holes", "XDEL k 590-0", "XDEL k 591-0", "the entry 591-0 is missing in the cluster"),
            ("groups", "XLEN k", "XGROUP CREATE k h 0", "the group \"h\" is missing on the old server"),
            ("idle", "XGROUP CREATECONSUMER k g d", "XLEN k", "the consumer \"d\" of the group \"g\" is missing in the cluster"),
            ("extra", "XLEN k", "XGROUP CREATECONSUMER k g d", "the consumer \"d\" of the group \"g\" is missing on the old server"),
            ("moved", "XGROUP SETID k g 7-0", "XLEN k", "the group \"g\" is at 7-0 on the old server, at 550-0 in the cluster"),
            ("owner", "XCLAIM k g d 0 540-0", "XLEN k", "the entry 540-0 of the group \"g\" is pending for \"d\" on the old server, pending for \"c\" in the cluster"),
        ];
        string[] making = ["SELECT 0", .. Enumerable.Range(1, 600).Select(i => $"XADD k {i}-0 a 1"), "XGROUP CREATE k g 0", "XREADGROUP GROUP g c COUNT 550 STREAMS k >"];
        await GiveAsync(_there!, [.. making, .. streams.SelectMany(stream => (string[])[$"COPY k {stream.Key}", stream.There.Replace(" k", $" {stream.Key}", StringComparison.Ordinal)])]);
        await GiveAsync(_here!, [.. making, .. streams.SelectMany(stream => (string[])[$"COPY k {stream.Key}", stream.Here.Replace(" k", $" {stream.Key}", StringComparison.Ordinal)])]);

        string said = Plain(await CompareAsync(1, () => Task.CompletedTask));
        Assert.All(streams.Skip(1), stream => Assert.Contains($"value 0 {stream.Key} {stream.How}", said, StringComparison.Ordinal));
        Assert.Contains("8 keys differ", said, StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task While_a_cluster_follows_it_may_lack_a_consumer_that_redis_does_not_replicate()
    {
        string record = $"SET {System.Text.Encoding.UTF8.GetString(Migration.Key)} "
            + """{"from":"a","state":"following","place":"","laterMs":1}""";
        await GiveAsync(_there!, "SELECT 0", "XGROUP CREATE k g 0 MKSTREAM", "XREADGROUP GROUP g polling STREAMS k 0");
        await GiveAsync(_here!, "SELECT 0", "XGROUP CREATE k g 0 MKSTREAM");
        await CompareAsync(1, () => Task.CompletedTask);

        await GiveAsync(_here!, record);
        await CompareAsync(0, () => Task.CompletedTask);
    }

    [RedisFact]
    public async Task What_is_on_its_way_or_written_all_the_time_does_not_count()
    {
        await GiveAsync(_there!, "SELECT 0", "SET late 1", "DEL text", "INCR hot");
        await GiveAsync(_here!, "SELECT 0", "SET hot 0");

        int pauses = 0;
        CliRun run = await CompareAsync(0, async () =>
        {
            await GiveAsync(_there!, "INCR hot");
            if (++pauses == 2)
            {
                await GiveAsync(_here!, "SET late 1", "DEL text");
            }
        });

        Assert.Equal(3, pauses);
        Assert.Contains("1 key was modified too often to be compared", Plain(run), StringComparison.Ordinal);
        Assert.Contains("Nothing differs", Plain(run), StringComparison.Ordinal);
    }

    private static string Many(string prefix) => string.Join(' ', Enumerable.Range(0, 2500).Select(i => $"{prefix}{i}"));

    private static string Plain(CliRun run) => string.Join(' ', run.Output.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static async Task GiveAsync(RedisLink server, params string[] commands)
    {
        foreach (string command in commands)
        {
            (await server.CallAsync([.. command.Split(' ').Select(word => (RedisWord)word)], default)).OrThrow();
        }
    }

    private async Task<CliRun> CompareAsync(int status, Func<Task> meanwhile, params string[] flags)
    {
        var run = new CliRun { Clock = new PauseClock(meanwhile) };
        int ended = await run.RunAsync(["migrate", "compare", $"redis://localhost:{_port}", "--endpoint", $"{_node!.Endpoint}", "--timeout", "60s", .. flags]);
        Assert.True(ended == status, $"{ended}: {run.Output}{run.Error}");
        return run;
    }
}
