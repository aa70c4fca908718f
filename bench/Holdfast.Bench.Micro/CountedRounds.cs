using System.Runtime.InteropServices;
using Holdfast.Bench.Micro.Fakes;

namespace Holdfast.Bench.Micro;

/// <summary>
/// The process that <c>bench/run instructions</c> observes. It sends SET and GET to one of three in-memory nodes. In each round, all
/// clients send their commands and wait for the replies. The clock is simulated, so every run does the same work.
/// </summary>
internal static partial class CountedRounds
{
    private const int Clients = 64;
    private const int PipeliningClients = 16;
    private const int RoundsPerTick = 4;

    /// <summary>Covers the tasks that run every 50 and 100 ms equally often.</summary>
    private const int CountedTicks = 10;

    /// <summary>Enough to fill the logs in memory, and to reach the tasks that run once a second.</summary>
    private const int WarmUpTicks = 30;

    private static readonly Load[] Loads =
    [
        new("SET", Clients, Depth: 1, static (client, number) => client.SendSet(number % MemoryClient.Keys)),
        new("GET", Clients, Depth: 1, static (client, number) => client.SendGet(number % MemoryClient.Keys)),
        new("pipelined SET", PipeliningClients, MemoryClient.Keys, static (client, _) => client.SendAllSets()),
        new("pipelined GET", PipeliningClients, MemoryClient.Keys, static (client, _) => client.SendAllGets()),
    ];

    /// <summary>Warms up, waits for a line of input, and runs each load between two markers. Prints the numbers of requests.</summary>
    public static void Run()
    {
        using var cluster = new MemoryCluster(nodes: 3, partitions: 16, stepMicros: 1);
        cluster.Form();
        MemoryClient[] clients = [.. Enumerable.Range(0, Clients).Select(_ => new MemoryClient(cluster, node: 0))];
        Array.ForEach(Loads, load => RunTicks(cluster, clients, load, WarmUpTicks));
        Console.WriteLine("ready");
        Console.ReadLine();
        foreach (Load load in Loads)
        {
            RunTicks(cluster, clients, load, ticks: 2);
            _ = Mark();
            RunTicks(cluster, clients, load, CountedTicks);
            _ = Mark();
            Console.WriteLine($"{load.Name}\t{CountedTicks * RoundsPerTick * load.Clients * load.Depth}");
        }

        Array.ForEach(clients, static client => client.Dispose());
    }

    private static void RunTicks(MemoryCluster cluster, MemoryClient[] clients, Load load, int ticks)
    {
        for (int round = 1; round <= ticks * RoundsPerTick; round++)
        {
            for (int number = 0; number < load.Clients; number++)
            {
                load.Send(clients[number], number);
            }

            for (int number = 0; number < load.Clients; number++)
            {
                clients[number].AwaitReplies();
            }

            if (round % RoundsPerTick == 0)
            {
                cluster.StepToNextTick();
            }
        }
    }

    // Any native function will do that nothing else calls.
    [LibraryImport("libc", EntryPoint = "getppid")]
    private static partial int Mark();

    private sealed record Load(string Name, int Clients, int Depth, Action<MemoryClient, int> Send);
}
