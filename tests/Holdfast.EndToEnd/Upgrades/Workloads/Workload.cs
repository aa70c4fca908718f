using System.Globalization;
using System.Net;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

/// <summary>Clients that use one feature while nodes restart, and a check of the data against the replies that they got.</summary>
internal abstract class Workload(Cluster cluster, string name)
{
    private readonly List<(RoamingClient Client, Func<RoamingClient, Task<bool>> Step)> _clients = [];

    public IEnumerable<RoamingClient> Clients => _clients.Select(entry => entry.Client);

    protected Cluster Cluster => cluster;

    protected string Name => name;

    protected WriteLedger Writes { get; } = new(name);

    public static Workload[] CreateAll(Cluster cluster) =>
    [
        new AtomicWorkload(cluster, isScript: false, spansPartitions: false),
        new AtomicWorkload(cluster, isScript: false, spansPartitions: true),
        new AtomicWorkload(cluster, isScript: true, spansPartitions: false),
        new AtomicWorkload(cluster, isScript: true, spansPartitions: true),
        new QueueWorkload(cluster, moves: false),
        new QueueWorkload(cluster, moves: true),
        new StreamWorkload(cluster),
        new EtcdWorkload(cluster),
    ];

    /// <summary>Releases up to 0.3.0 reply 421 if a connection's first request arrives after their HTTP server has stopped.</summary>
    public static bool IsCausedByRestart(HttpStatusCode status) =>
        status is HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout or HttpStatusCode.MisdirectedRequest;

    /// <summary>Runs before the clients start, while all nodes are up.</summary>
    public abstract Task PrepareAsync();

    /// <summary>Runs after the clients have stopped, while all nodes are up.</summary>
    public abstract Task CheckAsync();

    public IEnumerable<Task> Start(CancellationToken stop) => _clients.Select(entry => entry.Client.RunAsync(entry.Step, stop));

    public override string ToString() => Writes.ToString();

    /// <summary>Adds a client that repeats a step. The step returns whether it made progress.</summary>
    protected void AddClient(string role, Func<RoamingClient, Task<bool>> step) =>
        _clients.Add((new RoamingClient(cluster, $"the {role} of {name}", _clients.Count % cluster.Count), step));

    /// <summary>Returns two keys of this workload that are in different partitions.</summary>
    protected async Task<(string First, string Second)> FindKeysInTwoPartitionsAsync()
    {
        int first = await PartitionOfAsync(KeyOf(0));
        int other = 1;
        while (await PartitionOfAsync(KeyOf(other)) == first)
        {
            other++;
        }

        return (KeyOf(0), KeyOf(other));

        string KeyOf(int number) => string.Create(CultureInfo.InvariantCulture, $"{name}:key{number}");
    }

    private async Task<int> PartitionOfAsync(string key)
    {
        // The hash tag gives the probe the partition of the key.
        await cluster.PutAsync(0, $"{{{key}}}probe", "");
        using HttpResponseMessage response = await cluster.Clients[0].AskAsync($"{{{key}}}probe");
        return response.Partition();
    }
}
