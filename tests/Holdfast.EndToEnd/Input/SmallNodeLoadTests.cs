using System.Net;
using System.Net.Sockets;
using System.Text;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Input;

/// <summary>Loads that are within the limits, but together need much more than a small node's heap.</summary>
[Trait("Tier", "Extended")]
public sealed class SmallNodeLoadTests
{
    private static readonly string Pipeline = string.Concat(Enumerable.Repeat("GET small\r\n", 1_000)) + "GETRANGE a 0 60000\r\n";

    [Fact]
    public Task Closed_connections_keep_no_memory() => RunAsync(clients: 4, async port =>
    {
        for (int i = 0; i < 500; i++)
        {
            using Socket client = await ConnectAsync(port);
            await SendAsync(client, Pipeline);
        }
    });

    [Fact]
    public Task Idle_connections_keep_little_memory() => RunAsync(clients: 1, async port =>
    {
        List<Socket> clients = [];
        try
        {
            while (clients.Count < 900)
            {
                clients.Add(await ConnectAsync(port));
                await SendAsync(clients[^1], Pipeline + Pipeline);
            }
        }
        finally
        {
            clients.ForEach(static client => client.Dispose());
        }
    });

    [Theory]
    [InlineData("MGET a b\r\n")]
    [InlineData("EVAL \"return redis.call('get', KEYS[1])\" 1 a\r\n")]
    public Task Many_clients_read_large_values_at_once(string command) => RunAsync(clients: 48, async port =>
    {
        using Socket client = await ConnectAsync(port);
        await SendAsync(client, command);
    });

    [Fact]
    public Task Many_clients_send_scripts_with_large_arguments_at_once() => RunAsync(clients: 48, async port =>
    {
        using Socket client = await ConnectAsync(port);
        await SendAsync(client, Encode("EVAL", "return redis.call('set', KEYS[1], ARGV[1])", "1", "a", new string('x', 2_400_000)));
    });

    [Fact]
    public Task Large_requests_of_different_kinds_fit_into_three_nodes_together()
    {
        string[] commands =
        [
            Encode("MGET", "a", "b"),
            Encode("DUMP", "a"),
            Encode("SET", "c", new string('c', 2_500_000)),
            Encode("MSET", "d", new string('d', 1_200_000), "e", new string('e', 1_200_000)),
            Encode("EVAL", "return redis.call('get', KEYS[1])", "1", "b"),
            Encode("MULTI") + Encode("GET", "a") + Encode("INCR", "n") + Encode("EXEC"),
        ];
        return RunAsync(clients: 12, nodes: 3, load: port => Task.WhenAll(commands.Select(async command =>
        {
            using Socket client = await ConnectAsync(port);
            await SendAsync(client, command);
            await SendAsync(client, command);
        })));
    }

    [Theory]
    [InlineData("EVAL", "0")]
    [InlineData("SCRIPT LOAD", "")]
    public Task Different_long_scripts_do_not_fill_the_heap(string command, string keys) => RunAsync(clients: 1, async port =>
    {
        using Socket client = await ConnectAsync(port);
        for (int i = 0; i < 150; i++)
        {
            string script = $"return {i} --".PadRight(1_000_000, 'x');
            await SendAsync(client, Encode([.. command.Split(' '), script, .. keys.Split(' ', StringSplitOptions.RemoveEmptyEntries)]));
        }
    });

    [Fact]
    public Task Connections_do_not_keep_outdated_users() => RunAsync(clients: 1, async port =>
    {
        string[] patterns = [.. Enumerable.Range(0, 20).Select(static i => $"~tenant:{i}:*")];
        List<Socket> clients = [];
        try
        {
            while (clients.Count < 700)
            {
                clients.Add(await ConnectAsync(port));
                await SendAsync(clients[^1], Encode(["ACL", "SETUSER", $"user{clients.Count}", "on", "+@all", .. patterns]));
            }
        }
        finally
        {
            clients.ForEach(static client => client.Dispose());
        }
    });

    private static async Task RunAsync(int clients, Func<int, Task> load, int nodes = 1)
    {
        await using Cluster cluster = await SmallNodes.StartAsync(nodes);
        await cluster.PutAsync(0, "small", "value");
        await cluster.PutAsync(0, "a", new string('a', 2_500_000));
        await cluster.PutAsync(0, "b", new string('b', 2_500_000));

        await Task.WhenAll(Enumerable.Range(0, clients).Select(client => load(cluster.PortOf(client % nodes))));

        Assert.All(Enumerable.Range(0, nodes), node => Assert.False(cluster[node].HasExited, cluster[node].Log));
        Assert.DoesNotContain("internal error", cluster.Story(), StringComparison.Ordinal);
    }

    private static string Encode(params string[] words) =>
        $"*{words.Length}\r\n" + string.Concat(words.Select(static word => $"${word.Length}\r\n{word}\r\n"));

    private static async Task<Socket> ConnectAsync(int port)
    {
        var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(IPAddress.Loopback, port);
        return client;
    }

    // Reads all replies, and keeps none.
    private static async Task SendAsync(Socket client, string commands)
    {
        const string LastReply = "+PONG\r\n";
        await client.SendAsync(Encoding.ASCII.GetBytes(commands + "PING\r\n"));
        byte[] buffer = new byte[64 << 10];
        for (string end = ""; !end.EndsWith(LastReply, StringComparison.Ordinal);)
        {
            int received = await client.ReceiveAsync(buffer);
            Assert.True(received > 0, "the node closed the connection");
            end += Encoding.ASCII.GetString(buffer.AsSpan(Math.Max(0, received - LastReply.Length)..received));
        }
    }
}
