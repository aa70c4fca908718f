using System.Globalization;
using System.Net.Sockets;
using Holdfast.Client;
using Holdfast.Disk;
using Holdfast.Net.Listening;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Holdfast.Server.Tls;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server;

/// <summary>Runs a cluster in one process, to try Holdfast with one command.</summary>
public static class DevProgram
{
    /// <summary>How often the heap is checked if nothing else needs a timer. Each check wakes the thread pool.</summary>
    private const int TrimSeconds = 5;

    private static readonly TimeSpan ReadyPoll = TimeSpan.FromMilliseconds(20);

    /// <summary>Runs the nodes until told to stop. Gives the exit status: 0 stopped as asked, 1 failed.</summary>
    public static async Task<int> RunAsync(DevOptions options, CancellationToken cancellationToken)
    {
        using var output = new ProcessLog("dev", options.Log);
        return await RunAsync(options, output, cancellationToken);
    }

    internal static async Task<int> RunAsync(DevOptions options, ProcessLog output, CancellationToken cancellationToken)
    {
        if (!options.IsTemporary)
        {
            return await RunNodesAsync(options, [.. Enumerable.Range(options.Port, options.Nodes)], output, cancellationToken);
        }

        using var cluster = new TemporaryCluster(cancellationToken);
        options = options with { Data = cluster.Data, RespClusterPort = options.RespClusterPort ?? 0 };
        return await RunNodesAsync(options, TemporaryCluster.FindFreePorts(options.Nodes), output, cluster.Stopping);
    }

    private static async Task<int> RunNodesAsync(DevOptions options, int[] ports, ProcessLog output, CancellationToken cancellationToken)
    {
        PrivateFiles.CreateFolder(options.Data);
        string? authority = options.Tls.AuthorityFile;
        if (options.Tls is { Mode: not TlsMode.Off, CertificateFile: null })
        {
            options = options with { Tls = DevCertificates.Use(options.Data, options.Tls) };
            authority = DevCertificates.AuthorityIn(options.Data);
        }

        // SHUTDOWN stops all nodes, because one that has stopped alone can't be started again in this process.
        using var stop = new ProcessStop(cancellationToken);
        ServerOptions[] nodes =
            [.. Enumerable.Range(0, options.Nodes).Select(id => OptionsOf(options, ports, id) with { RequestStop = stop.Request })];
        NodeLog[] logs = [.. nodes.Select((_, id) => output.For($"node {id}"))];
        List<NodeHost> hosts = [];
        var logOf = new Dictionary<NodeHost, NodeLog>();
        try
        {
            ClientLimit clients = DescriptorBudget.ClientsOf(nodes);
            for (int id = 0; id < nodes.Length; id++)
            {
                if (await StartAsync(id, nodes[id], clients, output, logs[id]) is { } host)
                {
                    hosts.Add(host);
                    logOf.Add(host, logs[id]);
                }
            }
        }
        catch (Exception failure) when (failure is NodeStoppedException or DiskException or SocketException)
        {
            output.For("dev").StartFailed(failure.Message);
            foreach (NodeHost host in hosts)
            {
                await host.DisposeAsync();
            }

            return 1;
        }

        if (!options.IsTemporary)
        {
            SayWhere(options, hosts);
        }

        // Several nodes that each report the same changes would bury the instructions, so they do so only on request.
        Dictionary<NodeHost, ClusterStory> stories = hosts.Where(host => logOf[host].IsEnabled(LogLevel.Debug))
            .ToDictionary(host => host, host => new ClusterStory(logOf[host]));
        var trimmer = new HeapTrimmer(hosts);
        await using var monitor = new StatusMonitor(seconds: stories.Count == 0 ? TrimSeconds : 1, check: now =>
        {
            trimmer.Check();
            foreach ((NodeHost host, ClusterStory story) in stories)
            {
                story.Look(host.View.Latest, now);
            }
        });
        Task<int[]> stopped = Task.WhenAll(hosts.Select(host => RunNodeAsync(host, output, logOf[host], stop.Token)));
        if (await IsReadyBeforeAsync(stopped, hosts))
        {
            if (options.IsTemporary)
            {
                // Tests read this first line as their connection string.
                Console.WriteLine(string.Join(',', hosts.Select(static host => host.Address)));
            }

            Console.WriteLine($"Console: {hosts[0].MakeConsoleLink()}");
            SayWhatToTry(options, ports, authority);
        }

        return (await stopped).Max();
    }

    private static async Task<int> RunNodeAsync(NodeHost host, ProcessLog output, NodeLog log, CancellationToken cancellationToken)
    {
        int status = await ServerProgram.RunAsync(host, output, log, log.Stopping, cancellationToken);
        log.Stopped();
        return status;
    }

    /// <summary>Starts a node, unless it was removed from the cluster.</summary>
    private static async Task<NodeHost?> StartAsync(int id, ServerOptions options, ClientLimit clients, ProcessLog output, NodeLog log)
    {
        try
        {
            return await NodeHost.StartAsync(
                new NodeId((uint)id), options, clients, log, failure => ServerProgram.Exit(output, log, failure));
        }
        catch (NodeStoppedException removed) when (removed.IsRemoved)
        {
            log.Removed(removed.Message);
            return null;
        }
    }

    /// <summary>Whoever does at once what we say to try, as a script does, must not meet a cluster that is still forming.</summary>
    private static async Task<bool> IsReadyBeforeAsync(Task stopped, List<NodeHost> hosts)
    {
        while (!stopped.IsCompleted && hosts.Exists(host => host.View.Current.WaitingFor is not null))
        {
            await stopped.WaitAsync(ReadyPoll).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return !stopped.IsCompleted;
    }

    private static ServerOptions OptionsOf(DevOptions options, int[] ports, int id) => new()
    {
        Port = ports[id],
        RespClusterPort = options.RespClusterPort is > 0 and int first ? first + id : options.RespClusterPort,
        Peers = [.. ports.Where(port => port != ports[id]).Select(static port => new Endpoint("localhost", port))],
        Data = Path.Combine(options.Data, string.Create(CultureInfo.InvariantCulture, $"node-{id}")),
        Backups = options.Backups,
        Engines = 1,
        NodesInProcess = options.Nodes,
        ClusterSecretFile = options.ClusterSecretFile ?? Path.Combine(options.Data, "cluster-secret"),
        SecretWaitsForUsers = options is { ClusterSecretFile: null, AdminSecret: null },
        AdminSecret = options.AdminSecret,
        Tls = options.Tls,
        Log = options.Log,
        Partitions = options.Partitions,
        PartitionBy = options.PartitionBy,
        Timing = options.Timing,

        // Whoever tries what happens without a node wants it back, not replaced.
        DeadAfter = null,
    };

    private static void SayWhere(DevOptions options, List<NodeHost> hosts)
    {
        Console.WriteLine(
            $"Holdfast is running {Plural.Of(hosts.Count, "node")} in this process, with all data in {Path.GetFullPath(options.Data)}:");
        foreach (NodeHost host in hosts)
        {
            Console.WriteLine(host.ClusterAddress is { } cluster ? $"  {host.Address}, for cluster-aware Redis clients {cluster}" : $"  {host.Address}");
        }
    }

    /// <param name="options">The security settings.</param>
    /// <param name="ports">The nodes' ports.</param>
    /// <param name="authority">The file with the authority that clients trust the nodes by; null where it isn't known.</param>
    private static void SayWhatToTry(DevOptions options, int[] ports, string? authority)
    {
        bool usesTls = options.Tls.Mode != TlsMode.Off;
        string file = authority is null ? "CA-FILE" : authority.Contains(' ', StringComparison.Ordinal) ? $"\"{authority}\"" : authority;
        string curl = usesTls ? $"curl --cacert {file} -X PUT https://localhost" : "curl -X PUT localhost";
        if (options.AdminSecret is not null)
        {
            Console.WriteLine("Clients must log in as 'admin', with the secret in HOLDFAST_ADMIN_SECRET.");
            return;
        }

        Console.WriteLine("Try, in another terminal:");
        Console.WriteLine($"  {curl}:{ports[0]}/v1/kv/greeting -d hello");
        Console.WriteLine($"  redis-cli {(usesTls ? $"--tls --cacert {file} " : string.Empty)}-p {ports[^1]} GET greeting");
        Console.WriteLine($"  {ProgramName.Typed} status --endpoint localhost:{ports[0]}{(usesTls ? $" --tls-ca {file}" : string.Empty)}");
    }
}
