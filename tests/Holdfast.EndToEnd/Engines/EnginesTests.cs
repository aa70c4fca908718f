using System.Globalization;
using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Engines;

/// <summary>A node with several engines is one node to its clients, its operators and the other nodes.</summary>
[Trait("Tier", "Extended")]
public sealed class EnginesTests(ITestOutputHelper output)
{
    private const int Engines = 4;

    [Fact]
    public async Task Nodes_with_different_engines_work_together_and_keep_all_when_they_are_killed_and_started_with_others()
    {
        await using var cluster = new Cluster(output);
        await StartAsync(cluster, [4, 2, 1]);
        foreach (int id in cluster.Ids)
        {
            await cluster.FillAsync(id, $"of{id}", commands: 20, keysEach: 10);
        }

        SortedDictionary<string, string> written = await cluster.ExportAsync(0);
        Assert.Equal(600, written.Count);
        await Task.WhenAll(cluster.Ids.Select(id => cluster[id].KillAsync()));
        await StartAsync(cluster, [1, 3, 3]);
        Assert.Equal(written, await cluster.ExportAsync(1));

        await cluster[1].SignalAsync("TERM");
        Assert.Equal(0, await cluster[1].ExitAsync());
        await cluster.PutAnywhereAsync("after", "the stop");
        Assert.Equal("the stop", await cluster.Clients[2].GetAsync("after"));
    }

    [Fact]
    public async Task Clients_of_Redis_see_one_server_on_whichever_engine_they_are()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1, "--engines", $"{Engines}");

        // Connections are dealt out in turn, so these are on all engines.
        var clients = new RawConnection[Engines];
        long[] ids = new long[Engines];
        for (int i = 0; i < Engines; i++)
        {
            clients[i] = await RawConnection.OpenAsync(cluster.PortOf(0));
            ids[i] = long.Parse((await AskAsync(clients[i], "CLIENT ID"))[1..], CultureInfo.InvariantCulture);
        }

        try
        {
            await CountsAreOfAllAsync(clients);
            await WhoWaitsIsServedInOrderAsync(clients, cluster.PortOf(0));
            await ScriptsRunForKeysOfAllEnginesAsync(clients);
            await OthersAreReachedAsync(clients, ids);
            await MemoryIsTheNodesAsync(clients[3], clients[2]);
        }
        finally
        {
            Array.ForEach(clients, client => client.Dispose());
        }
    }

    [Fact]
    public async Task A_single_partition_has_the_whole_budget_and_all_engines_serve_its_clients()
    {
        await using Cluster cluster = await Cluster.StartAsync(
            output, nodes: 1, "--engines", $"{Engines}", "--partitions", "1", "--max-buffer-memory", "64MiB");
        for (int i = 1; i <= Engines; i++)
        {
            using RawConnection client = await RawConnection.OpenAsync(cluster.PortOf(0));
            Assert.Equal($":{i}\r\n:500001", await AskAsync(client, "INCR count\r\nSETRANGE large 500000 x"));
        }

        // The results of idempotency keys may take half of the budget. These 20 MB would exceed one engine's part of that.
        using var http = new HttpClient();
        for (int i = 0; i < 40; i++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{cluster.PortOf(0)}/v1/batch")
            {
                Headers = { { "Idempotency-Key", $"token{i}" } },
                Content = new StringContent(
                    """{"ops":[{"op":"increment","key":"count"},{"op":"get","key":"large"}]}""", null, "application/json"),
            };
            using HttpResponseMessage response = await http.SendAsync(request);
            Assert.True(response.IsSuccessStatusCode, $"request {i}: {response.StatusCode}");
        }
    }

    private static async Task CountsAreOfAllAsync(RawConnection[] clients)
    {
        foreach (RawConnection client in clients)
        {
            // A pipeline whose keys are everywhere keeps its order, and each read sees the write before it.
            Assert.Equal(
                string.Join("\r\n", Enumerable.Range(0, 50).Select(i => $"+OK\r\n:{i + 1}")),
                await AskAsync(client, string.Join("\r\n", Enumerable.Range(0, 50).Select(i => $"SET key{i % 20} {i}\r\nINCR key{i % 20}"))));
        }

        string info = await AskAsync(clients[2], "INFO everything");
        Assert.Contains($"cmdstat_incr:calls={50 * Engines},", info, StringComparison.Ordinal);
        Assert.Contains($"connected_clients:{Engines}\r\n", info, StringComparison.Ordinal);
    }

    private static async Task WhoWaitsIsServedInOrderAsync(RawConnection[] clients, int port)
    {
        using RawConnection pusher = await RawConnection.OpenAsync(port);
        for (int queue = 0; queue < 8; queue++)
        {
            for (int i = 0; i < Engines; i++)
            {
                await clients[i].SendAsync($"BLPOP queue{queue} 0\r\n");
                await Patience.UntilAsync("the client waits", async () => (await AskAsync(pusher, "INFO clients")).Contains($"blocked_clients:{i + 1}\r", StringComparison.Ordinal));
            }

            await AskAsync(pusher, $"RPUSH queue{queue} job0! job1! job2! job3!");
            for (int i = 0; i < Engines; i++)
            {
                Assert.EndsWith($"job{i}!\r\n", await clients[i].ReadUntilAsync("!\r\n"), StringComparison.Ordinal);
            }
        }
    }

    private static async Task ScriptsRunForKeysOfAllEnginesAsync(RawConnection[] clients)
    {
        string hash = (await AskAsync(clients[0], "SCRIPT LOAD \"redis.call('INCR', 'sum') return redis.call('INCR', KEYS[1])\"")).Split("\r\n")[1];
        await Task.WhenAll(clients.Select(client => AskAsync(client, string.Join("\r\n", Enumerable.Range(0, 20).Select(i => $"EVALSHA {hash} 1 counter{i}")))));
        Assert.Equal($"*3\r\n$2\r\n{20 * Engines}\r\n$1\r\n{Engines}\r\n$1\r\n{Engines}", await AskAsync(clients[1], "MGET sum counter0 counter19"));
    }

    private static async Task OthersAreReachedAsync(RawConnection[] clients, long[] ids)
    {
        // The scripts have gathered all at the engine of their last key. This one sends the receiver to that of another.
        await AskAsync(clients[1], "HELLO 3\r\nEVAL \"return 1\" 1 a");
        Assert.Equal("+OK\r\n$-1", await AskAsync(clients[0], $"CLIENT TRACKING ON REDIRECT {ids[1]}\r\nGET cached"));
        await AskAsync(clients[3], "SET cached 1");
        Assert.Contains("invalidate", await clients[1].ReadUntilAsync("cached\r\n"), StringComparison.Ordinal);

        await AskAsync(clients[1], "SET before 1\r\nSUBSCRIBE news");
        Assert.Equal(":1", await AskAsync(clients[3], "PUBLISH news today"));
        Assert.Contains("message", await clients[1].ReadUntilAsync("today\r\n"), StringComparison.Ordinal);

        await clients[2].SendAsync("BLPOP nothing 0\r\n");
        await Patience.UntilAsync("the client waits, and is unblocked", async () => await AskAsync(clients[0], $"CLIENT UNBLOCK {ids[2]} ERROR") == ":1");
        Assert.StartsWith("-UNBLOCKED", await clients[2].ReadUntilAsync("\r\n"), StringComparison.Ordinal);

        Assert.Equal(":1", await AskAsync(clients[3], $"CLIENT KILL ID {ids[1]}"));
        Assert.Empty(await clients[1].ReadToEndAsync());
    }

    private static async Task MemoryIsTheNodesAsync(RawConnection setter, RawConnection writer)
    {
        const int limit = 4 << 20;
        Assert.Equal("+OK", await AskAsync(setter, $"CONFIG SET maxmemory {limit}"));
        int written = 0;
        await Patience.UntilAsync("memory is full", async () =>
            (await AskAsync(writer, string.Join("\r\n", Enumerable.Range(0, 8).Select(_ => $"SETRANGE large{written++} 30000 x")))).Contains("-OOM", StringComparison.Ordinal));

        // With a limit for each engine it would be four times as much.
        long used = long.Parse((await AskAsync(writer, "INFO memory")).Split("used_memory:")[1].Split('\r')[0], CultureInfo.InvariantCulture);
        Assert.InRange(used, limit * 3 / 4, 2 * limit);
    }

    private static async Task StartAsync(Cluster cluster, int[] engines)
    {
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, Repository.Program, "--engines", $"{engines[id]}");
        }

        await cluster.ReadyAsync([.. cluster.Ids]);
        await cluster.UntilAsync("each node is shown with its engines and all replicas", async () =>
        {
            JsonElement[] nodes = [.. (await cluster.Clients[0].JsonAsync("/v1/cluster/nodes")).GetProperty("nodes").EnumerateArray()];
            return nodes.Select(node => node.TryGetProperty("engines", out JsonElement several) ? several.GetInt32() : 1).SequenceEqual(engines)
                && nodes.All(node => node.GetProperty("replicas").GetInt32() == 16)
                && nodes.Sum(node => node.GetProperty("leaders").GetInt32()) == 16;
        });
    }

    /// <summary>The replies to some inline commands.</summary>
    private static async Task<string> AskAsync(RawConnection client, string commands)
    {
        const string end = "\r\n$3\r\nend\r\n";
        await client.SendAsync($"{commands}\r\nECHO end\r\n");
        return (await client.ReadUntilAsync(end))[..^end.Length];
    }
}
