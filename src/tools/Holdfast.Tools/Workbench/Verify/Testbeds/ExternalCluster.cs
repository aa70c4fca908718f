using Holdfast.Client;
using Holdfast.Workbench.Verify.Faults;

namespace Holdfast.Workbench.Verify.Testbeds;

/// <summary>The user's own test cluster, which is running before and after the verification.</summary>
/// <param name="host">The surrounding program.</param>
/// <param name="clients">How clients connect to it.</param>
/// <param name="hook">The command that starts and ends faults; null if there is none.</param>
internal sealed class ExternalCluster(VerifyHost host, HoldfastClientOptions clients, string? hook) : ITestbed
{
    private readonly IHoldfastClient _operator = host.Connect(clients);

    public string Description => $"the cluster at {string.Join(',', clients.Endpoints)}";

    public HoldfastClientOptions Clients => clients;

    public HealthProbe Health { get; } = new([host.Connect(clients)]);

    public string? Folder => null;

    public Task StartAsync() => Task.CompletedTask;

    public IFaults EnableFaults() => new HookFaults(hook, new LeadershipTransfer(_operator));

    public string? FindExited() => null;

    public async ValueTask DisposeAsync()
    {
        await Health.DisposeAsync();
        await _operator.DisposeAsync();
    }
}
