using System.Globalization;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>The switch from a Redis, and the mirror that follows it.</summary>
[Trait("Tier", "Extended")]
public sealed class SwitchTests
{
    private const string Library = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

    [SourceFact(SourceKind.Redis7)]
    public Task Redis_7_refuses_writes_from_the_switch_to_the_rollback() => RefusesWritesAsync(SourceKind.Redis7);

    [SourceFact(SourceKind.Redis8)]
    public Task Redis_8_refuses_writes_from_the_switch_to_the_rollback() => RefusesWritesAsync(SourceKind.Redis8);

    [SourceFact(SourceKind.Valkey9)]
    public Task Valkey_refuses_writes_from_the_switch_to_the_rollback() => RefusesWritesAsync(SourceKind.Valkey9);

    [SourceFact(SourceKind.Redis7)]
    public async Task A_switch_that_cannot_stop_later_writes_needs_the_operator_s_consent()
    {
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7, ["ACL SETUSER default -config"]);

        Assert.Matches("can't set min-replicas-to-write.*--accept-loss keys", await pair.SwitchAsync(1));
        Assert.Equal("OK", await pair.Old.AskAsync("SET", "later", "1"));
        Assert.Contains("acknowledges writes that never", await pair.SwitchAsync(0, "--accept-loss", "keys"), StringComparison.Ordinal);
        Assert.Equal("1", await pair.Cluster.AskAsync("GET", "later"));
    }

    [SourceFact(SourceKind.Redis8)]
    public async Task Keys_that_were_left_out_stop_a_switch_and_survive_a_mirror()
    {
        string longKey = new('k', Api.Limits.MaxKeyBytes + 1);
        await using Pair pair = await Pair.FollowAsync(
            SourceKind.Redis8, ["ARSET seats 0 Ada", "SET plain 1", $"SET {longKey} 1", "SELECT 20", "SET far 1", "SELECT 0"],
            "--databases", "32");

        Assert.Matches("seats of database 0.*kkk.*far of database 20.*--accept-loss keys", await pair.SwitchAsync(1));
        Assert.Equal("OK", await pair.Old.AskAsync("SET", "later", "1"));
        await pair.SwitchAsync(0, "--accept-loss", "keys");

        string said = await pair.MirrorAsync(1, async () =>
        {
            await SampleNode.UntilAsync(async () => await pair.Old.AskAsync("EXISTS", "holdfast:mirror") == "1");
            await pair.Cluster.GiveAsync("FLUSHALL", "SET seats mine");
        });
        Assert.Matches("never migrated.*seats.*--accept-loss keys", said);
        Assert.Equal(("Ada", "1"), (await pair.Old.AskAsync("ARGET", "seats", "0"), await pair.Old.AskAsync("EXISTS", longKey, "plain")));
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_mirror_names_what_an_older_server_cannot_store()
    {
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7, []);
        await pair.SwitchAsync(0);
        await pair.Cluster.GiveAsync("HSETEX h EX 9000 FIELDS 1 f v", "JSON.SET doc $ 1", "XADD s IDMP p i * a b", "SET last 1");

        string said = await pair.MirrorAsync(1);
        Assert.Matches("(?s)incomplete.*JSON documents .first: the key doc.*--accept-loss keys,deadlines", said);
        Assert.Contains("idempotent producers", said, StringComparison.Ordinal);
        Assert.Equal("3", await pair.Old.AskAsync("EXISTS", "h", "doc", "s", "last"));

        Assert.Matches("the field .f. never expires on the old server", await pair.CompareAsync(1));

        // A later mirror still knows.
        using var http = new HttpClient();
        using var put = new StringContent("""{"key":"aw==","value":"dg=="}""");
        (await http.PostAsync(new Uri($"http://{pair.Node.Endpoint}/v3/kv/put"), put)).EnsureSuccessStatusCode().Dispose();
        Assert.Contains("loss deadlines,etcd", await pair.MirrorAsync(1, work: null, "--accept-loss", "keys"), StringComparison.Ordinal);
        await pair.MirrorAsync(0, work: null, "--accept-loss", "keys,deadlines,etcd");
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_mirror_writes_no_key_to_another_database_than_its_own()
    {
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7, []);
        await pair.SwitchAsync(0);
        await pair.Cluster.GiveAsync("SELECT 9", "SET far 1", "SELECT 0", "SET near 1");
        using var small = new SourceServer(SourceKind.Redis7, "--databases", "4");
        pair.MirrorAddress = small.Address;

        await using RedisLink link = await SourceServer.ConnectAsync(small.Address);
        Assert.Contains("databases that the server lacks", await pair.MirrorAsync(1), StringComparison.Ordinal);
        Assert.Equal(1, (await link.CallAsync(["EXISTS", "far", "near"], default)).Number);
    }

    [SourceFact(SourceKind.Redis8)]
    public async Task A_mirror_keeps_idempotent_producers_and_released_entries()
    {
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis8, []);
        await pair.SwitchAsync(0);
        string id = await pair.Cluster.AskAsync("XADD", "s", "IDMP", "p", "i", "*", "a", "b");
        await pair.Cluster.GiveAsync("XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", $"XNACK s g FAIL IDS 1 {id}");
        await pair.MirrorAsync(0);

        Assert.Equal(id, await pair.Old.AskAsync("XADD", "s", "IDMP", "p", "i", "*", "a", "b"));
        Assert.Equal($"{id}  -1 1", await pair.Old.AskAsync("XPENDING", "s", "g", "-", "+", "9"));
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task The_old_server_never_shows_half_a_transaction()
    {
        string[] accounts = [.. Enumerable.Range(0, 10).Select(static i => $"account{i}")];
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7, [.. accounts.Select(static key => $"SET {key} 100")]);
        await pair.SwitchAsync(0);

        // The history has no elements for the copy of a large set, so the mirror must read it.
        await pair.Cluster.GiveAsync(
            $"SADD set {string.Join(' ', Enumerable.Range(0, 1_200).Select(static i => $"{i:D1000}"))}", "SET round 0");
        const string Check = "return {redis.call('GET', 'round') or '0', redis.call('SCARD', 'copy'), redis.call('MGET', unpack(ARGV))}";
        const int Rounds = 40;
        await pair.MirrorAsync(0, async () =>
        {
            Task writing = WriteAsync();
            long[] seen;
            do
            {
                seen = [.. (await pair.Old.AskAsync(["EVAL", Check, "0", .. accounts])).Split(' ').Select(long.Parse)];
                Assert.Equal((seen[0] == 0 ? 0 : 1_200 + seen[0], 1_000), (seen[1], seen[2..].Sum()));
            }
            while (seen[0] < Rounds && !writing.IsFaulted);
            await writing;
        });

        async Task WriteAsync()
        {
            for (int round = 1; round <= Rounds; round++)
            {
                await pair.Cluster.GiveAsync(Enumerable.Range(round, 10).SelectMany(i =>
                    (string[])["MULTI", $"DECRBY {accounts[i % 10]} {i}", $"INCRBY {accounts[(i + 3) % 10]} {i}", "EXEC"]));
                await pair.Cluster.GiveAsync($"SADD set {round}", "MULTI", "COPY set copy REPLACE", "INCR round", "EXEC");
            }
        }
    }

    [SourceTheory(SourceKind.Redis7)]
    [InlineData("FLUSHALL", 0)]
    [InlineData("FLUSHDB", 3)]
    public async Task The_old_server_never_shows_half_a_flush(string flush, int kept)
    {
        // In some partitions FLUSHDB deletes everything, and in those with other keys it takes several steps.
        const int Keys = 20_000;
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7,
        [
            "SET {a}x 1", "SET {a}y 1", "SET {a}z 1", "SELECT 5",
            .. Enumerable.Range(0, Keys).Chunk(1_000).Select(static keys => $"MSET {string.Join(' ', keys.Select(static i => $"k{i} v"))}"),
            "SELECT 0",
        ]);
        await pair.SwitchAsync(0);
        string said = await pair.MirrorAsync(0, async () =>
        {
            await SampleNode.UntilAsync(async () => await pair.Old.AskAsync("EXISTS", "holdfast:mirror") == "1");
            await pair.Cluster.GiveAsync("SELECT 5", "RPUSH early a", flush, "SELECT 0");
            await pair.Old.GiveAsync("SELECT 5");
            long seen;
            do
            {
                seen = long.Parse(await pair.Old.AskAsync("DBSIZE"), CultureInfo.InvariantCulture);
                Assert.True(seen is 0 or >= Keys, $"{seen} keys");
            }
            while (seen > 0);
            await pair.Old.GiveAsync("SELECT 0");
        });

        Assert.DoesNotContain("comparing all keys", said, StringComparison.Ordinal);
        Assert.Equal($"{kept}", await pair.Old.AskAsync("EXISTS", "{a}x", "{a}y", "{a}z"));
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_large_transaction_is_one_write_or_else_a_loss()
    {
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7, []);
        await pair.SwitchAsync(0);
        string[] keys = [.. Enumerable.Range(0, 20).Select(static i => $"large{i}")];
        string value = new('x', 1_000_000);
        Task WriteAsync() => pair.Cluster.GiveAsync(["MULTI", .. keys.Select(key => $"SET {key} {value}"), "EXEC"]);
        string said = await pair.MirrorAsync(0, async () =>
        {
            await WriteAsync();
            string seen;
            do
            {
                seen = await pair.Old.AskAsync(["EXISTS", .. keys]);
            }
            while (seen == "0");
            Assert.Equal("20", seen);
        });
        Assert.DoesNotContain("too large", said, StringComparison.Ordinal);

        await pair.Old.GiveAsync("CONFIG SET maxmemory 120mb");
        Assert.Contains("add --accept-loss transactions", await pair.MirrorAsync(1, WriteAsync), StringComparison.Ordinal);
        said = await pair.MirrorAsync(0, WriteAsync, "--accept-loss", "transactions");
        Assert.Contains("accepted loss: a transaction", said, StringComparison.Ordinal);
        await pair.MirrorAsync(0);
    }

    [SourceTheory(SourceKind.Redis7)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_mirror_refills_a_restarted_server_and_reports_the_writes_that_it_accepted(bool writes)
    {
        await using Pair pair = await Pair.FollowAsync(SourceKind.Redis7, ["SET before 1"]);
        Assert.Contains("accepts them again after a restart", await pair.SwitchAsync(0), StringComparison.Ordinal);
        await pair.Source.StopAsync("NOSAVE");
        pair.Source.Start();
        await using ServerKeys old = await pair.Source.OpenAsync();
        await old.GiveAsync(writes ? "SET foreign 1" : "GET foreign");

        // The second run finds the fence down too, and still knows.
        for (int run = 0; run < 2; run++)
        {
            string said = await pair.MirrorAsync(writes ? 1 : 0);
            Assert.Equal(writes, said.Contains("may have accepted writes from other clients", StringComparison.Ordinal));
            Assert.Equal(writes ? "2" : "1", await old.AskAsync("EXISTS", "before", "foreign"));
        }
    }

    [SourceFact(SourceKind.Redis8)]
    public Task Redis_8_saves_the_fence_in_its_configuration_file() => SavesFenceAsync(SourceKind.Redis8);

    [SourceFact(SourceKind.Valkey9)]
    public Task Valkey_saves_the_fence_in_its_configuration_file() => SavesFenceAsync(SourceKind.Valkey9);

    [SourceFact(SourceKind.Redis7)]
    public async Task A_configuration_file_is_not_rewritten_if_that_could_define_a_user_twice()
    {
        await using Pair pair = await Pair.FollowAsync(new SourceServer(SourceKind.Redis7, hasConfigFile: true, "--user", "ada"), []);
        Assert.Contains("accepts them again after a restart", await pair.SwitchAsync(0), StringComparison.Ordinal);
        Assert.Equal("", await File.ReadAllTextAsync(pair.Source.PathOf("redis.conf")));
    }

    [SourceFact(SourceKind.Redis7)]
    public async Task A_write_that_gets_past_the_lowered_fence_is_noticed()
    {
        using var source = new SourceServer(SourceKind.Redis7);
        await using RedisLink link = await SourceServer.ConnectAsync(source.Address);
        await using ServerKeys other = await source.OpenAsync();
        WriteFence fence = (await WriteFence.RaiseAsync(link, default))!;
        int noticed = 0;
        fence.OnForeignWrite = () => noticed++;
        Assert.Null(await WriteFence.WriteAsync(link, fence, ["FUNCTION", "LOAD", Library], default));
        Assert.Equal(0, noticed);

        // A command that scripts refuse gets the server's own reply.
        string? refusal = await WriteFence.WriteAsync(link, fence, ["FT.CREATE"], default);
        Assert.StartsWith("ERR unknown command", refusal, StringComparison.Ordinal);

        // The blocked pop keeps the fence down until the other client has written.
        Task<string?> lowered = WriteFence.WriteAloneAsync(link, fence, ["BLPOP", "list", 0], default);
        await SampleNode.UntilAsync(async () => await other.AskAsync("RPUSH", "list", "a") == "1");
        Assert.Null(await lowered);
        Assert.Equal(1, noticed);
        Assert.StartsWith("NOREPLICAS", await other.AskAsync("SET", "late", "1"), StringComparison.Ordinal);
    }

    private static async Task SavesFenceAsync(SourceKind kind)
    {
        await using Pair pair = await Pair.FollowAsync(new SourceServer(kind, hasConfigFile: true), []);
        Assert.Contains("also in its configuration file", await pair.SwitchAsync(0), StringComparison.Ordinal);
        async Task<string> RestartAndWriteAsync()
        {
            await pair.Source.StopAsync("SAVE");
            pair.Source.Start();
            await using ServerKeys old = await pair.Source.OpenAsync();
            return await old.AskAsync("SET", "late", "1");
        }

        Assert.StartsWith("NOREPLICAS", await RestartAndWriteAsync(), StringComparison.Ordinal);
        await pair.MirrorAsync(0);
        Assert.Equal("OK", await RestartAndWriteAsync());
    }

    private static async Task RefusesWritesAsync(SourceKind kind)
    {
        await using Pair pair = await Pair.FollowAsync(kind, ["SET kept 1"], "--min-replicas-max-lag", "0");
        await using ServerKeys worker = await pair.Source.OpenAsync();
        Task<string> pop = worker.AskAsync("BLPOP", "jobs", "0");
        await SampleNode.UntilAsync(async () => (await pair.Old.AskAsync("CLIENT", "LIST")).Contains("=blpop", StringComparison.Ordinal));
        await pair.SwitchAsync(0);
        await Assert.ThrowsAnyAsync<IOException>(() => pop);
        Assert.StartsWith("NOREPLICAS", await pair.Old.AskAsync("SET", "late", "1"), StringComparison.Ordinal);

        // No script can take the words of this entry.
        await pair.Cluster.AskAsync("FUNCTION", "LOAD", Library);
        await pair.Cluster.GiveAsync($"XADD wide 1-1 {string.Join(' ', Enumerable.Range(0, 8_000))}");
        await pair.MirrorAsync(0, async () =>
        {
            await SampleNode.UntilAsync(async () => await pair.Old.AskAsync("XLEN", "wide") == "1"
                && (await pair.Old.AskAsync("FUNCTION", "LIST")).Contains("shop", StringComparison.Ordinal));
            await pair.Cluster.GiveAsync($"SET large {new string('x', 1 << 20)}", "SELECT 3", "SET far 1", "SELECT 0", "RPUSH jobs a");
            do
            {
                Assert.StartsWith("NOREPLICAS", await pair.Old.AskAsync("SET", "late", "1"), StringComparison.Ordinal);
            }
            while (await pair.Old.AskAsync("EXISTS", "jobs", "large") != "2");
        });

        Assert.Equal(await pair.Cluster.ListAsync(), await pair.Old.ListAsync());
        Assert.Equal("OK", await pair.Old.AskAsync("SET", "late", "1"));
    }

    /// <summary>A Redis, and a cluster that follows it.</summary>
    private sealed class Pair(SourceServer source, ServerKeys old, HostedNode node, ServerKeys cluster) : IAsyncDisposable
    {
        private readonly RunningFollower _follower = new(source.Address, node);

        public SourceServer Source => source;

        public HostedNode Node => node;

        public ServerKeys Old => old;

        public ServerKeys Cluster => cluster;

        public string? MirrorAddress { get; set; }

        public static Task<Pair> FollowAsync(SourceKind kind, string[] commands, params string[] settings) =>
            FollowAsync(new SourceServer(kind, settings), commands);

        public static async Task<Pair> FollowAsync(SourceServer source, string[] commands)
        {
            ServerKeys old = await source.OpenAsync();
            await old.GiveAsync(commands);
            var node = new HostedNode(static options => options with { Partitions = 4 });
            var pair = new Pair(source, old, node, await ServerKeys.OpenAsync(node.Endpoint));
            await pair._follower.SaysAsync("now follows");
            return pair;
        }

        public Task<string> SwitchAsync(int status, params string[] flags) =>
            RunAsync(new() { HasNodes = true }, status, ["switch", .. flags]);

        public Task<string> CompareAsync(int status) => RunAsync(new() { HasNodes = true }, status, ["compare", source.Address]);

        /// <summary>Mirrors until the work is done and all earlier changes have arrived.</summary>
        public async Task<string> MirrorAsync(int status, Func<Task>? work = null, params string[] flags)
        {
            using var interrupt = new CancellationTokenSource();
            string address = MirrorAddress ?? source.Address;
            Task<string> mirror = RunAsync(new() { HasNodes = true, Interrupt = interrupt.Token }, status, ["mirror", address, .. flags]);
            await using RedisLink target = await SourceServer.ConnectAsync(address);
            string mark = Guid.NewGuid().ToString();
            try
            {
                await (await Task.WhenAny(work?.Invoke() ?? Task.CompletedTask, mirror));
                await cluster.GiveAsync($"SET mark {mark}");
                await SampleNode.UntilAsync(async () => mirror.IsCompleted
                    || (await target.CallAsync(["GET", "mark"], default)).Text == mark);
            }
            finally
            {
                await interrupt.CancelAsync();
            }

            return await mirror;
        }

        public async ValueTask DisposeAsync()
        {
            await _follower.DisposeAsync();
            await cluster.DisposeAsync();
            await old.DisposeAsync();
            await node.DisposeAsync();
            source.Dispose();
        }

        private async Task<string> RunAsync(CliRun run, int expected, string[] arguments)
        {
            int status = await run.RunAsync(["migrate", .. arguments, "--endpoint", node.Endpoint.ToString(), "--timeout", "60s"]);
            Assert.True(status == expected, $"status {status}: {run.Output}{run.Error}");
            return run.Output + run.Error;
        }
    }
}
