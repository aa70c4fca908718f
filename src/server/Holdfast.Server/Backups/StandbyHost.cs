using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Standby;
using Holdfast.Backup.Standby.Link;
using Holdfast.Net.Tls;
using Holdfast.Runtime;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Backups;

/// <summary>Runs a node's <see cref="StandbyService"/> with its engine and its certificates.</summary>
internal sealed class StandbyHost : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(500);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TlsSettings? _tls;
    private Task _work = Task.CompletedTask;

    public StandbyHost(IBackupCluster cluster, IEngine engine, TlsSettings? tls, string scratchDirectory, ILogger log)
    {
        _tls = tls;
        Service = new StandbyService(cluster, new StandbyOptions
        {
            Clock = TimeProvider.System,
            Connect = Connect,
            DescribeSelf = () => new SiteAddress(EndpointsOf(cluster.View), tls is not null, tls?.Identity.AuthoritiesPem),
            Log = log.Report,
            Publish = status => engine.Standby = status,
            ScratchDirectory = scratchDirectory,
        });

        // The service must not continue on the engine's thread.
        engine.OnSiteChanged = () => ThreadPool.QueueUserWorkItem(_ => Service.OnRoleChanged());
    }

    public StandbyService Service { get; }

    public void Start() => _work = Task.Run(() => Service.RunAsync(_stopping.Token));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();

        // Requests to an engine that has stopped get no reply.
        await _work.WaitAsync(StopTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private static string[] EndpointsOf(ClusterView view) =>
    [
        .. from node in view.Nodes.Where(static node => node.State != NodeState.Removed).Take(16)
           let address = Endpoint.Parse(node.Address)
           select (node.ClientPort == 0 ? address : address with { Port = node.ClientPort }).ToString(),
    ];

    // Sites that share their authorities trust each other, and accept each other's certificates.
    private HttpSiteLink Connect(SitePeer peer)
    {
        TlsIdentity? own = _tls?.Identity;
        string? authorities = peer.Address.Ca ?? own?.AuthoritiesPem;
        bool sharesAuthorities = own is { IsConfirmedByOwn: true } && authorities?.Trim() == own.AuthoritiesPem;
        return new HttpSiteLink(peer with { Address = peer.Address with { Ca = authorities } }, sharesAuthorities ? own!.Chain : null);
    }
}
