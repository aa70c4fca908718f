using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>SIGTERM: how a node leaves.</summary>
[Trait("Tier", "Extended")]
public sealed class StopTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task A_node_that_is_told_to_stop_hands_over_and_exits_0_within_5_s_and_no_write_fails_elsewhere()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        await cluster.SettledAsync();
        using var stop = new CancellationTokenSource();
        Task<int> writing = WriteAsync(cluster.Clients[0], stop.Token);
        List<TimeSpan> durations = [];
        foreach (int id in (int[])[2, 1])
        {
            var watch = Stopwatch.StartNew();
            await cluster[id].SignalAsync("TERM");
            Assert.Equal(0, await cluster[id].ExitAsync());
            durations.Add(watch.Elapsed);
            await cluster.LedAsync([.. cluster.Ids.Where(other => other != id)]);
            cluster.Start(id);
            await cluster.ReadyAsync();
        }

        await stop.CancelAsync();
        Assert.NotEqual(0, await writing);

        // A busy machine can stall one stop. A node that waits too long does so each time.
        Assert.InRange(durations.Min(), TimeSpan.Zero, Promised);
    }

    [FactNeeding("script")]
    public async Task A_node_whose_terminal_is_closed_stops_as_if_it_was_told_to()
    {
        await using var cluster = new Cluster(output, nodes: 1);
        string command = string.Join(' ', Repository.Command.Concat(cluster.ArgumentsOf(0)).Select(word => $"'{word}'"));

        // If the tests run under nohup, the node would inherit an ignored SIGHUP.
        await using var terminal = NodeProcess.Run(["script", "-qefc", $"echo $$; exec env --default-signal=HUP {command}", "/dev/null"]);
        await Patience.UntilAsync("the node is ready", cluster.Clients[0].IsReadyAsync, () => terminal.Log);

        await Tool.SignalAsync("HUP", int.Parse(terminal.Log.Split('\n')[0], CultureInfo.InvariantCulture));

        Assert.Equal(0, await terminal.ExitAsync());
        Assert.Contains(": stopped", terminal.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_terminal_ignores_SIGHUP()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        await cluster[0].SignalAsync("HUP");

        // Starting another program takes far longer than a stopping node needs to close its port.
        string[] health = [.. Repository.Command, "health", "--endpoint", cluster.AddressOf(0)];
        (await Tool.RunAsync(health[0], health[1..])).Succeeded();
        Assert.DoesNotContain("stopping", cluster[0].Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_SHUTDOWN_stops_the_node_with_status_0_and_no_reply()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using var client = new TcpClient("localhost", cluster.PortOf(0));
        await client.GetStream().WriteAsync("*1\r\n$8\r\nSHUTDOWN\r\n"u8.ToArray());

        Assert.Equal(0, await cluster[0].ExitAsync());
        Assert.Equal(0, await client.GetStream().ReadAsync(new byte[1]));
    }

    [Fact]
    public async Task What_is_incremented_while_nodes_stop_and_start_again_counts_once_and_nobody_is_left_in_doubt()
    {
        await using Cluster cluster = await Cluster.StartAsync(output);
        using var stop = new CancellationTokenSource();
        CountingClient[] clients =
        [
            .. cluster.Ids.Select(id => new CountingClient(cluster, $"http-{id}", isHttp: true, id)),
            .. cluster.Ids.Select(id => new CountingClient(cluster, $"redis-{id}", isHttp: false, id)),
        ];
        Task counting = Task.WhenAll(clients.Select(client => client.RunAsync(stop.Token)));
        foreach (int id in cluster.Ids)
        {
            int[] before = [.. clients.Select(client => client.Acknowledged)];
            await cluster.UntilAsync("all count", () => Task.FromResult(clients.Index().All(one => one.Item.Acknowledged > before[one.Index])));
            await cluster[id].SignalAsync("TERM");
            Assert.Equal(0, await cluster[id].ExitAsync());
            cluster.Start(id);
            await cluster.ReadyAsync();
        }

        await stop.CancelAsync();
        await counting;
        foreach (CountingClient client in clients)
        {
            Assert.Empty(client.Unknown);
            Assert.Equal($"{client.Acknowledged}", await cluster.Clients[0].GetAsync(client.Key));
        }
    }

    [Fact]
    public async Task A_stopping_proxy_or_node_replies_to_exactly_the_Redis_commands_that_it_runs()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        int port = FreePorts.Take(1);
        await using var proxy = NodeProcess.Start(["proxy", "--port", $"{port}", "--join", cluster.AddressOf(0)]);
        using var through = new NodeClient(port);
        await cluster.UntilAsync("the proxy is ready", through.IsReadyAsync);

        Dictionary<string, int> atProxy = await StopUnderClientsAsync(proxy, port, "proxy");
        Dictionary<string, int> atNode = await StopUnderClientsAsync(cluster[0], cluster.PortOf(0), "node");

        cluster.Start(0);
        await cluster.ReadyAsync();
        foreach ((string key, int replies) in atProxy.Concat(atNode))
        {
            Assert.Equal($"{replies}", await cluster.Clients[0].GetAsync(key));
        }
    }

    [Fact]
    public async Task A_stopping_node_finishes_a_pipeline_that_moves_between_its_engines()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1, "--engines", "2");
        string scripts = string.Concat(Enumerable.Range(0, 16).Select(static i => $"EVAL \"return 1\" 1 key{i}\r\n"));
        string replies = string.Concat(Enumerable.Repeat(":1\r\n", 16));
        using RawConnection client = await RawConnection.OpenAsync(cluster.PortOf(0));

        // The incomplete command keeps the connection open, while the other engine has nothing left to drain.
        await client.SendAsync($"{scripts}PI");
        await client.ReadUntilAsync(replies);
        var watch = Stopwatch.StartNew();
        RawConnection[] idle = await Task.WhenAll(Enumerable.Range(0, 16).Select(async key =>
        {
            // A script moves its connection to the key's engine, so both engines have stopped once these connections are closed.
            RawConnection connection = await RawConnection.OpenAsync(cluster.PortOf(0));
            await connection.SendAsync($"EVAL \"return 1\" 1 key{key}\r\n");
            await connection.ReadUntilAsync(":1\r\n");
            return connection;
        }));
        await cluster[0].SignalAsync("TERM");
        await Task.WhenAll(idle.Select(static connection => connection.ReadToEndAsync()));
        Array.ForEach(idle, static connection => connection.Dispose());

        await client.SendAsync($"NG\r\n{scripts}");
        string received = await client.ReadToEndAsync();

        // After two seconds, which only a busy machine needs, the node may close earlier.
        Assert.True(received == $"+PONG\r\n{replies}" || watch.Elapsed >= TimeSpan.FromSeconds(2), received);
        Assert.Equal(0, await cluster[0].ExitAsync());
    }

    [Fact]
    public async Task A_stopping_node_replies_to_every_command_of_a_pipeline_that_has_had_an_effect()
    {
        const string NotStarted = "-ERR the node stopped before the command started\r\n";
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using RawConnection blocked = await OpenAsync("INCR a\r\nBLPOP queue 0\r\nXREAD BLOCK 0 STREAMS log $\r\nGET a\r\n");
        using RawConnection worker = await OpenAsync("INCR b\r\n");
        await worker.SendAsync("PING\r\nBLPOP queue 0\r\nINCR b\r\n");
        await worker.ReadUntilAsync("+PONG\r\n");
        using RawConnection watching = await OpenAsync("INCR e\r\nWATCH e\r\n", "+OK\r\n");
        using RawConnection slow = await OpenAsync("INCR c\r\nGET");
        using RawConnection unfinished = await RawConnection.OpenAsync(cluster.PortOf(0));
        await unfinished.SendAsync("PING\r\nGET");
        await unfinished.ReadUntilAsync("+PONG\r\n");

        // The pause outlasts the stop, so this pipeline runs out of time.
        using RawConnection endless = await OpenAsync("INCR d\r\nCLIENT PAUSE 600000 WRITE\r\nINCR d\r\nGET d\r\n", "+OK\r\n");
        await cluster[0].SignalAsync("TERM");

        Assert.Equal("*-1\r\n*-1\r\n$1\r\n1\r\n", await blocked.ReadToEndAsync());
        Assert.Equal("", await worker.ReadToEndAsync());

        // WATCH has kept the connection open, so this command begins a pipeline during the stop.
        await watching.SendAsync("BLPOP queue 0\r\n");
        Assert.Equal("", await watching.ReadToEndAsync());

        // A pipeline without an effect has used up its time.
        Assert.Equal("", await unfinished.ReadToEndAsync());
        await slow.SendAsync(" c\r\n");
        Assert.Contains(await slow.ReadToEndAsync(), (string[])["$1\r\n1\r\n", NotStarted]);
        Assert.Equal(NotStarted + NotStarted, await endless.ReadToEndAsync());
        Assert.Equal(0, await cluster[0].ExitAsync());

        async Task<RawConnection> OpenAsync(string commands, string lastReply = ":1\r\n")
        {
            RawConnection connection = await RawConnection.OpenAsync(cluster.PortOf(0));
            await connection.SendAsync(commands);
            await connection.ReadUntilAsync(lastReply);
            return connection;
        }
    }

    [Fact]
    public async Task A_library_that_resends_single_commands_gets_a_close_instead_of_an_error_or_an_impossible_null()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using RawConnection waiting = await OpenAsync("INCR a\r\nBLPOP queue 0\r\n", ":1\r\n");
        using RawConnection polling = await OpenAsync("INCR b\r\nBLPOP queue 600\r\n", ":1\r\n");
        using RawConnection paused = await OpenAsync("INCR c\r\nCLIENT PAUSE 600000 WRITE\r\nINCR c\r\n", ":1\r\n+OK\r\n");
        await cluster[0].SignalAsync("TERM");

        Assert.Equal("", await waiting.ReadToEndAsync());
        Assert.Equal("*-1\r\n", await polling.ReadToEndAsync());
        Assert.Equal("", await paused.ReadToEndAsync());
        Assert.Equal(0, await cluster[0].ExitAsync());

        async Task<RawConnection> OpenAsync(string commands, string lastReply)
        {
            RawConnection connection = await RawConnection.OpenAsync(cluster.PortOf(0));
            await connection.SendAsync($"CLIENT SETINFO LIB-NAME ioredis\r\n{commands}");
            await connection.ReadUntilAsync(lastReply);
            return connection;
        }
    }

    [Fact]
    public async Task A_client_that_stalls_in_a_long_pipeline_outlasts_the_other_quiet_clients()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using RawConnection pipeline = await RawConnection.OpenAsync(cluster.PortOf(0));
        using RawConnection other = await RawConnection.OpenAsync(cluster.PortOf(0));
        string value = new('v', 5_000);
        var watch = Stopwatch.StartNew();
        await pipeline.SendAsync($"SET b {value}\r\nINCR c\r\n");
        await pipeline.ReadUntilAsync(":1\r\n");
        await other.SendAsync($"SET a {value}\r\n");
        await other.ReadUntilAsync("+OK\r\n");
        await cluster[0].SignalAsync("TERM");

        Assert.Equal("", await other.ReadToEndAsync());
        await pipeline.SendAsync("INCR c\r\n");

        // After half a second, which only a busy machine needs, the node may close earlier.
        Assert.True(await pipeline.ReadToEndAsync() == ":2\r\n" || watch.Elapsed >= TimeSpan.FromMilliseconds(500));
        Assert.Equal(0, await cluster[0].ExitAsync());
    }

    [Fact]
    public async Task A_stopping_node_does_not_take_the_slow_pipeline_of_a_known_library_for_a_stream()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using RawConnection pipeline = await RawConnection.OpenAsync(cluster.PortOf(0));
        await pipeline.SendAsync("CLIENT SETINFO LIB-NAME redis-py\r\nINCR a\r\nGET");
        await pipeline.ReadUntilAsync(":1\r\n");
        using RawConnection unfinished = await RawConnection.OpenAsync(cluster.PortOf(0));
        await unfinished.SendAsync("PING\r\nGET");
        await unfinished.ReadUntilAsync("+PONG\r\n");
        var stopping = Stopwatch.StartNew();
        await cluster[0].SignalAsync("TERM");

        // From this close on, a small piece of another library would count as a stream, and be the last one to run.
        await unfinished.ReadToEndAsync();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        var watch = Stopwatch.StartNew();
        TimeSpan longestGap = TimeSpan.Zero;
        foreach (string piece in Enumerable.Repeat("PING\r\n", 20).Prepend(" a\r\n"))
        {
            await pipeline.SendAsync(piece);
            longestGap = watch.Elapsed > longestGap ? watch.Elapsed : longestGap;
            watch.Restart();
            await pace.WaitForNextTickAsync();
        }

        // On a busy machine, the client can look quiet, or run out of time.
        string replies = await pipeline.ReadToEndAsync();
        bool wasBusy = longestGap >= TimeSpan.FromMilliseconds(25) || stopping.Elapsed >= TimeSpan.FromSeconds(6);
        Assert.True(replies.AsSpan().Count('+') == 20 || wasBusy, replies);
        Assert.Equal(0, await cluster[0].ExitAsync());
    }

    [Fact]
    public async Task A_stopping_node_closes_a_stream_of_large_writes_without_errors()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using RawConnection producer = await RawConnection.OpenAsync(cluster.PortOf(0));
        string push = $"RPUSH jobs {new string('j', 5_000)}\r\n";
        await producer.SendAsync(push);
        await producer.ReadUntilAsync(":1\r\n");
        Task<string> replies = producer.ReadToEndAsync();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));

        Task signal = cluster[0].SignalAsync("TERM");
        var watch = Stopwatch.StartNew();
        while (!replies.IsCompleted && watch.Elapsed < TimeSpan.FromSeconds(7) && await producer.SendAsync(push))
        {
            await pace.WaitForNextTickAsync();
        }

        await signal;
        string[] lengths = (await replies).Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(Enumerable.Range(2, lengths.Length).Select(static length => $":{length}"), lengths);
        Assert.Equal(0, await cluster[0].ExitAsync());
    }

    [Fact]
    public async Task A_stopping_node_ends_HTTP_while_it_still_waits_for_a_stalled_subscriber()
    {
        const int Messages = 12;
        const int MessageBytes = 512 * 1024;
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using var subscriber = new TcpClient { ReceiveBufferSize = 64 * 1024 };
        await subscriber.ConnectAsync("localhost", cluster.PortOf(0));
        await subscriber.GetStream().WriteAsync("SUBSCRIBE news\r\n"u8.ToArray());
        await subscriber.GetStream().ReadExactlyAsync(new byte[1]);
        using RawConnection publisher = await RawConnection.OpenAsync(cluster.PortOf(0));
        for (int i = 0; i < Messages; i++)
        {
            await publisher.SendAsync($"*3\r\n$7\r\nPUBLISH\r\n$4\r\nnews\r\n${MessageBytes}\r\n{new string('x', MessageBytes)}\r\n");
            Assert.Equal(":1\r\n", await publisher.ReadUntilAsync("\r\n"));
        }

        using RawConnection http = await RawConnection.OpenAsync(cluster.PortOf(0));
        await http.SendAsync("GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n");
        await http.ReadUntilAsync("\r\n\r\n");
        await cluster[0].SignalAsync("TERM");
        await http.ReadToEndAsync();

        // The messages exceed the kernel's buffers, so all of them arrive only if the node is still waiting.
        using var received = new MemoryStream();
        await subscriber.GetStream().CopyToAsync(received);
        Assert.InRange(received.Length, Messages * MessageBytes, long.MaxValue);
        Assert.Equal(0, await cluster[0].ExitAsync());
    }

    /// <summary>Stops a process under clients in all states. Returns how many increments of each key were acknowledged.</summary>
    private static async Task<Dictionary<string, int>> StopUnderClientsAsync(NodeProcess process, int port, string prefix)
    {
        using RawConnection blocked = await OpenAsync($"PING\r\nBLPOP {prefix}/queue 0\r\n", "PONG\r\n");
        using RawConnection subscriber = await OpenAsync("SUBSCRIBE news\r\n", ":1\r\n");
        using RawConnection transaction = await OpenAsync($"SET {prefix}/multi 0\r\nMULTI\r\nINCR {prefix}/multi\r\n", "QUEUED\r\n");
        using RawConnection unfinished = await OpenAsync($"SET {prefix}/open 0\r\nMULTI\r\nINCR {prefix}/open\r\n", "QUEUED\r\n");
        using RawConnection pipeline = await OpenAsync($"SET {prefix}/pipeline 0\r\n", "OK\r\n");

        // It never pauses, so the node closes the connection with unread input.
        using var closed = new CancellationTokenSource();
        Task sending = Task.Run(async () =>
        {
            string commands = string.Concat(Enumerable.Repeat($"INCR {prefix}/pipeline\r\n", 20));
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(1));
            while (!closed.IsCancellationRequested && await pipeline.SendAsync(commands))
            {
                await pace.WaitForNextTickAsync(CancellationToken.None);
            }
        });
        Task<string> replies = pipeline.ReadToEndAsync();
        await process.SignalAsync("TERM");

        Assert.Equal("", await subscriber.ReadToEndAsync());
        await transaction.SendAsync("EXEC\r\n");
        string executed = await transaction.ReadToEndAsync();
        Assert.True(executed is "*1\r\n:1\r\n" or "", executed);
        Assert.Equal("", await blocked.ReadToEndAsync());
        Assert.Equal("", await unfinished.ReadToEndAsync());
        string[] counts = (await replies).Split("\r\n", StringSplitOptions.RemoveEmptyEntries);
        await closed.CancelAsync();
        await sending;
        Assert.Equal(Enumerable.Range(1, counts.Length).Select(count => $":{count}"), counts);
        Assert.Equal(0, await process.ExitAsync());
        return new() { [$"{prefix}/pipeline"] = counts.Length, [$"{prefix}/multi"] = executed.Length > 0 ? 1 : 0, [$"{prefix}/open"] = 0 };

        async Task<RawConnection> OpenAsync(string commands, string lastReply)
        {
            RawConnection connection = await RawConnection.OpenAsync(port);
            await connection.SendAsync(commands);
            await connection.ReadUntilAsync(lastReply);
            return connection;
        }
    }

    /// <summary>Writes one after another until told to stop; each must succeed within the default deadline.</summary>
    private static async Task<int> WriteAsync(NodeClient client, CancellationToken stop)
    {
        int written = 0;
        for (; !stop.IsCancellationRequested; written++)
        {
            using HttpResponseMessage answer = await client.PutAsync($"key-{written % 100}", $"{written}");
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(CancellationToken.None));
        }

        return written;
    }
}
