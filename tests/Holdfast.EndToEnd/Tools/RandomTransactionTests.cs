using System.Net.Sockets;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tools;

/// <summary>The same random commands and transactions to a Redis and to three nodes, by clients that come between each other: all replies are the same.</summary>
[Collection(SteadyCluster.Name)]
[Trait("Tier", "Extended")]
public sealed class RandomTransactionTests(SteadyCluster steady, ITestOutputHelper output)
{
    private const int Steps = 400;
    private const string Marker = "ECHO the-end\r\n";
    private const string MarkerReply = "$7\r\nthe-end\r\n";

    /// <summary>How errors begin that tell of a leader that changed: nothing is to be compared then.</summary>
    private static readonly string[] Interruptions = ["-TRYAGAIN", "-CLUSTERDOWN", "-UNKNOWN"];

    [RedisTheory]
    [InlineData(1)]
    [LongRunData(2)]
    [LongRunData(3)]
    public async Task Replies_are_those_of_redis_wherever_the_keys_are(int seed)
    {
        int run = 0;
        await Patience.UntilAsync("a run in which no leader changes", () => Task.FromResult(Compare(seed, $"random/{seed}/{run++}/")));
        output.WriteLine($"{run} runs");
    }

    private bool Compare(int seed, string prefix)
    {
        var commands = new RandomCommands(new Random(seed), prefix);
        using var redis = new RedisServer();
        Socket[] expecting = [.. steady.Nodes.Ids.Select(_ => redis.Connect())];
        Socket[] asking = [.. steady.Nodes.Ids.Select(id => Connect(steady.Nodes.PortOf(id)))];
        try
        {
            for (int step = 0; step < Steps; step++)
            {
                (int client, string lines) = step == 0 ? (0, commands.First) : commands.Next(asking.Length);
                string expected = RedisServer.Exchange(expecting[client], lines + Marker, MarkerReply);
                string actual = RedisServer.Exchange(asking[client], lines + Marker, MarkerReply);
                if (Interruptions.Any(start => actual.Contains(start, StringComparison.Ordinal)))
                {
                    return false;
                }

                Assert.True(expected == actual, $"step {step}, client {client}:\n{lines}\nredis: {expected}\nours:  {actual}");
            }
        }
        finally
        {
            Array.ForEach([.. expecting, .. asking], socket => socket.Dispose());
        }

        return true;
    }

    private static Socket Connect(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = (int)Patience.Bound.TotalMilliseconds };
        socket.Connect("127.0.0.1", port);
        return socket;
    }
}
