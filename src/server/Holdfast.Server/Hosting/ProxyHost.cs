using Holdfast.Net.Listening;
using Holdfast.Net.Peers;
using Holdfast.Runtime;
using Holdfast.Server.Auditing;
using Holdfast.Server.Logging;
using Holdfast.Server.Tls;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>One proxy, whole: a node's front ends, and the way to the nodes.</summary>
internal sealed class ProxyHost : IHost
{
    private readonly Endpoint _address;
    private readonly ProxyLink _link;
    private readonly AuditLog? _audit;
    private readonly FrontEnds _front;
    private readonly TlsKeeper? _tls;

    private ProxyHost(ProxyOptions options, Endpoint address, ClusterSecret? secret, TlsKeeper? tls, ClientLimit clients, NodeLog log)
    {
        _tls = tls;
        _address = address;
        _link = new ProxyLink(options, address, secret, tls?.Settings, log);
        _audit = AuditLog.Open(options.AuditLog, log);
        _front = new FrontEnds(
            options, address, [_link.Running], secret, tls?.Settings, clients, _link.Budget, _audit, files: null, log);
    }

    /// <inheritdoc/>
    public ClusterViewSource View => _link.Engine.View;

    /// <inheritdoc/>
    public string Address => _address.ToString();

    /// <inheritdoc/>
    public Task<Exception> Failed => _link.Failed;

    /// <summary>Opens a proxy and starts it.</summary>
    /// <exception cref="NodeStoppedException">It doesn't have the cluster's secret.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">Its port can't be bound.</exception>
    public static async Task<ProxyHost> StartAsync(ProxyOptions options, ClientLimit clients, NodeLog log)
    {
        ClusterSecret? secret = SecretFile.Read(options, makes: false, log);
        TlsKeeper? tls = TlsKeeper.Start(options.Tls, log);
        var host = new ProxyHost(options, await OwnAddress.OfAsync(options), secret, tls, clients, log);
        await host._front.StartAsync();
        host._link.Loop.Start();
        return host;
    }

    /// <inheritdoc/>
    public void ReleaseBuffers() => _front.ReleaseBuffers();

    /// <inheritdoc/>
    public Task StopAsync() => _front.StopAsync(() => _link.Failed.IsCompleted);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _tls?.Dispose();
        await _front.DisposeAsync();
        _audit?.Dispose();
        _link.Dispose();
    }
}
