using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Workbench.Processes;
using Holdfast.Workbench.Verify.Faults;
using Holdfast.Workbench.Verify.Links;

namespace Holdfast.Workbench.Verify.Testbeds;

/// <summary>A cluster that the verification starts on this machine. Its members are the founding nodes, spare nodes and a proxy.</summary>
internal sealed class LocalCluster : ITestbed
{
    private static readonly string[] NoClusterPort = ["--resp-cluster-port", "off"];

    private readonly ProcessCommand _program;
    private readonly ProcessCluster _processes;
    private readonly RelayNetwork? _network;
    private readonly LocalNode[] _founders;

    public LocalCluster(VerifyHost host, LocalClusterOptions options, string folder)
    {
        (_program, Folder) = (host.Program, folder);
        int members = options.Nodes + options.SpareNodes + 1;
        int relays = options.SpareNodes == 0 ? options.Nodes : 0;
        int firstPort = PortRange.Default.FindFree(members + relays);
        _processes = new ProcessCluster(members, firstPort, folder) { LogsToFiles = true };
        _network = relays == 0 ? null : new RelayNetwork(relays, firstPort, firstPort + members, host.Clock);
        _founders = [.. Enumerable.Range(0, options.Nodes).Select(id => CreateFounder(id, options))];

        Clients = new HoldfastClientOptions { Endpoints = [.. Enumerable.Range(0, ProxyId).Select(EndpointOf)], RetryUnreachable = true };
        Operator = host.Connect(Clients);
        var probe = new HoldfastClientOptions { Timeout = TimeSpan.FromSeconds(2) };
        Health = new HealthProbe([.. _founders.Select(node => host.Connect(probe with { Endpoints = [EndpointOf(node.Id)] }))]);
    }

    public string Description => $"{Founders} {(Founders == 1 ? "node" : "nodes")} on this machine, with all data in {Folder}";

    /// <summary>Lists all nodes by id, including spare ones that don't run yet.</summary>
    public HoldfastClientOptions Clients { get; }

    public HealthProbe Health { get; }

    public string Folder { get; }

    /// <summary>A client for administrative requests.</summary>
    public IHoldfastClient Operator { get; }

    /// <summary>The number of nodes that form the cluster.</summary>
    public int Founders => _founders.Length;

    private int ProxyId => _processes.Ids.Last();

    private string RunningNodes =>
        string.Join(',', _processes.Ids.Where(id => id != ProxyId && _processes[id] is not null).Select(_processes.AddressOf));

    public Task StartAsync() => Task.WhenAll(_founders.Select(node => node.StartAsync()));

    public IFaults EnableFaults()
    {
        RelayNetwork network = _network ?? throw Invariant.Unreachable("a cluster with spare nodes has no faults");
        Array.ForEach(_founders, node => node.SetDiskFault(LocalFaults.Volatile, isOn: true));
        return new LocalFaults(_founders, network, new LeadershipTransfer(Operator));
    }

    public string? FindExited() => _processes.FindExited() is var (id, process)
        ? $"{(id == ProxyId ? "the proxy" : $"node {id}")} exited unexpectedly with status {process.ExitCode}: {process.LastLines(1)}"
        : null;

    /// <summary>Starts a spare node, which joins the cluster.</summary>
    public void Join(int id) => _processes.Start(id, _program.Append(
        ["server", "--port", $"{_processes.PortOf(id)}", "--data", _processes.DataOf(id), "--join", RunningNodes, .. NoClusterPort]));

    /// <summary>Starts the proxy, and returns its address.</summary>
    public Endpoint StartProxy()
    {
        _processes.Start(ProxyId, _program.Append("proxy", "--port", $"{_processes.PortOf(ProxyId)}", "--join", RunningNodes));
        return EndpointOf(ProxyId);
    }

    /// <summary>Waits for a node that was asked to leave, and returns its exit status.</summary>
    public async Task<int> WaitForExitAsync(int id, CancellationToken cancellationToken)
    {
        int status = await _processes[id]!.WaitForExitAsync(cancellationToken);
        await _processes.RemoveAsync(id);
        return status;
    }

    public async ValueTask DisposeAsync()
    {
        await Health.DisposeAsync();
        await Operator.DisposeAsync();
        await _processes.DisposeAsync();
        await (_network?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private Endpoint EndpointOf(int id) => new(Endpoint.Default.Host, _processes.PortOf(id));

    private LocalNode CreateFounder(int id, LocalClusterOptions options)
    {
        string diskFaults = Path.Combine(Folder, $"disk-{id}");
        IReadOnlyList<string> founders = _network?.Addresses ?? [.. _processes.Ids.Take(options.Nodes).Select(_processes.AddressOf)];
        string[] faults = _network is null ? [] : ["--advertise", founders[id], "--disk-faults", diskFaults];

        // With the default of one partition, no transaction would span partitions.
        bool hasCount = options.NodeFlags.Any(static flag => flag.StartsWith("--partitions", StringComparison.Ordinal));
        string[] partitions = hasCount ? [] : ["--partitions", "16"];
        string[] arguments =
            [.. _processes.ServerArguments(id, founders), .. NoClusterPort, .. faults, .. partitions, .. options.NodeFlags];
        return new LocalNode(_processes, id, _program.Append(arguments), diskFaults);
    }
}
