using System.Net;
using System.Text;
using Holdfast.EndToEnd.EtcdApi;
using Holdfast.EndToEnd.Harness;
using StackExchange.Redis;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Input;

/// <summary>Nodes that have the heap limit of the image in a container of 256 MiB.</summary>
[Trait("Tier", "Extended")]
public sealed class SmallNodeTests
{
    private const int Clients = 48;
    private const int Rounds = 4;
    private const string BudgetSetting = "--max-buffer-memory";

    [Fact]
    public async Task Large_values_from_many_clients_are_all_written_and_read()
    {
        await using Cluster cluster = await SmallNodes.StartAsync(nodes: 3);
        await cluster.PutAsync(0, "unread", ValueOf(0, 0));
        using RawConnection stalled = await RawConnection.OpenAsync(cluster.PortOf(0));
        await stalled.SendAsync(string.Concat(Enumerable.Repeat("GET unread\r\n", 200)));

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(client =>
            client % 2 == 0 ? RunRedisClientAsync(cluster, client) : RunHttpClientAsync(cluster, client)));

        Assert.All(cluster.Ids, id => Assert.False(cluster[id].HasExited, cluster[id].Log));
        Assert.DoesNotContain(nameof(OutOfMemoryException), cluster.Story(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_can_never_fit_is_refused_over_every_protocol()
    {
        await using Cluster cluster = await SmallNodes.StartAsync(nodes: 1);
        string value = new('x', 12 << 20);
        using var http = new HttpClient();

        using RawConnection redis = await RawConnection.OpenAsync(cluster.PortOf(0));
        await redis.SendAsync($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${value.Length}\r\n{value}\r\n");
        Assert.Contains(BudgetSetting, await redis.ReadUntilAsync("\r\n"), StringComparison.Ordinal);

        using HttpResponseMessage put = await cluster.Clients[0].PutAsync("k", value);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, put.StatusCode);
        Assert.Contains(BudgetSetting, await put.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        GatewayError error = await new GatewayClient(http, cluster.PortOf(0)).FailAsync("kv/put", new { key = Utf8("k"), value });
        Assert.Contains(BudgetSetting, error.Message, StringComparison.Ordinal);

        using var call = new GrpcCall(http, cluster.PortOf(0), "KV/Put", [Proto.Of((1, "k"), (2, value))]);
        Assert.Contains(BudgetSetting, (await call.ReadStatusAsync()).Message, StringComparison.Ordinal);

        Assert.Null(await cluster.Clients[0].GetAsync("k"));
        string metrics = await http.GetStringAsync($"http://{cluster.AddressOf(0)}/metrics");
        Assert.Contains($"holdfast_buffer_limit_bytes{{share=\"requests\"}} {(21 << 20) / 8}\n", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_etcd_value_reaches_many_watchers_and_readers()
    {
        const int Readers = 120;
        await using Cluster cluster = await SmallNodes.StartAsync(nodes: 1);
        using var http = new HttpClient();
        byte[] key = Proto.Of((1, "k"));
        string value = new('x', 1_000_000);
        GrpcCall Call(string method, byte[] request) => new(http, cluster.PortOf(0), method, [request]);
        Task ReadByAllAsync(Func<int, GrpcCall> open, Func<Proto, Proto> itemOf) => Task.WhenAll(Enumerable.Range(0, Readers).Select(
            async reader =>
            {
                using GrpcCall call = open(reader);
                Assert.Equal(value.Length, itemOf(await call.ReadAsync()).Bytes(5).Length);
            }));

        GrpcCall[] watches = [.. Enumerable.Range(0, Readers).Select(_ => Call("Watch/Watch", Proto.Of((1, key))))];
        await Task.WhenAll(watches.Select(static watch => watch.ReadAsync()));
        Task watching = ReadByAllAsync(reader => watches[reader], static response => response[11][2]);
        await new GatewayClient(http, cluster.PortOf(0)).PutAsync("k", value);
        await watching;
        await ReadByAllAsync(_ => Call("KV/Range", key), static response => response[2]);
        await ReadByAllAsync(_ => Call("KV/RangeStream", key), static response => response[1][2]);

        Assert.DoesNotContain(nameof(OutOfMemoryException), cluster.Story(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Etcd_transactions_return_very_many_small_keys()
    {
        const int Keys = 200_000;
        await using Cluster cluster = await SmallNodes.StartAsync(nodes: 1);
        using var http = new HttpClient();
        async Task<Proto> RunAsync(params IEnumerable<byte[]> operations)
        {
            byte[] request = [.. operations.SelectMany(static operation => Proto.Of((2, operation)))];
            using var call = new GrpcCall(http, cluster.PortOf(0), "KV/Txn", [request]);
            return await call.ReadAsync();
        }

        foreach (int[] keys in Enumerable.Range(0, Keys).Chunk(2000))
        {
            await RunAsync(keys.Select(static key => Proto.Of((2, Proto.Of((1, $"k{key:000000}"))))));
        }

        Proto[] results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RunAsync(Proto.Of((1, Proto.Of((1, "k"), (2, "l")))))));

        Assert.All(results, static result => Assert.Equal(
            Enumerable.Range(0, Keys).Select(static key => $"k{key:000000}"), result[3][1].All(2).Select(static item => item.Text(1))));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public async Task A_queue_script_moves_and_returns_as_many_due_jobs_as_fit_into_a_request(int nodes)
    {
        const int Due = 2_400;
        const string Promote = """
            local due = redis.call('zrangebyscore', KEYS[1], '-inf', ARGV[1])
            redis.call('zremrangebyscore', KEYS[1], '-inf', ARGV[1])
            for i = 1, #due, 100 do redis.call('rpush', KEYS[2], unpack(due, i, math.min(i + 99, #due))) end
            return due
            """;
        await using Cluster cluster = await SmallNodes.StartAsync(nodes);
        string options = $"{cluster.AddressOf(0)},asyncTimeout=120000,connectTimeout=60000";
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(options);
        IDatabase database = connection.GetDatabase();
        static string JobOf(int number) => $"{number}".PadRight(1_000, 'x');
        foreach (int[] jobs in Enumerable.Range(1, 2 * Due).Chunk(500))
        {
            await database.SortedSetAddAsync("delayed", [.. jobs.Select(static job => new SortedSetEntry(JobOf(job), job))]);
        }

        RedisResult moved = await database.ScriptEvaluateAsync(Promote, ["delayed", "ready"], [Due]);

        Assert.Equal(Due, moved.Length);
        Assert.Equal(Enumerable.Range(1, Due).Select(JobOf), (await database.ListRangeAsync("ready")).ToStringArray());
        Assert.Equal(Enumerable.Range(Due + 1, Due).Select(JobOf), (await database.SortedSetRangeByRankAsync("delayed")).ToStringArray());
    }

    private static string ValueOf(int client, int round) => $"{client}/{round}".PadRight(1_000_000, 'x');

    private static async Task RunHttpClientAsync(Cluster cluster, int client)
    {
        (int id, string key) = (client % cluster.Count, $"client/{client}");
        for (int round = 0; round < Rounds; round++)
        {
            string value = ValueOf(client, round);
            await cluster.PutAsync(id, key, value);
            string read = await Patience.ForAsync($"{key} is read", () => cluster.Clients[id].GetAsync(key), cluster.Story);
            Assert.True(read == value, $"{key} starts with {read[..10]} in round {round}");
        }
    }

    private static async Task RunRedisClientAsync(Cluster cluster, int client)
    {
        string options = $"{cluster.AddressOf(client % cluster.Count)},asyncTimeout=60000,connectTimeout=60000";
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(options);
        IDatabase database = connection.GetDatabase();
        string key = $"client/{client}";
        for (int round = 0; round < Rounds; round++)
        {
            byte[] value = Encoding.ASCII.GetBytes(ValueOf(client, round));
            byte[]? read = null;
            await cluster.UntilAsync($"{key} is written and read", async () =>
            {
                try
                {
                    await database.StringSetAsync(key, value);
                    read = await database.StringGetAsync(key);
                    return true;
                }
                catch (RedisException)
                {
                    // A busy machine can cause an election.
                    return false;
                }
            });
            Assert.True(value.AsSpan().SequenceEqual(read), $"{key} differs in round {round}");
        }
    }
}
