using System.Net;
using Holdfast.Api;
using Holdfast.Net.Loop;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Hosting;

/// <summary>Tells the node's log of its connections: of many that go the same way the first, and then how many there were.</summary>
internal sealed class NodeReporter(ILogger log, Action<Exception> fatal) : INetworkObserver
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>What is wrong with TLS differs from client to client, and whoever mends one waits for it.</summary>
    private static readonly TimeSpan TlsInterval = TimeSpan.FromSeconds(5);

    private readonly ThrottledLog _log = new(log, TimeProvider.System);
    private Incidents _incidents = new();

    /// <summary>Gets the host of each peer that was refused for its secret. Set before the loop runs.</summary>
    public Action<string>? OnOtherSecret { get; set; }

    /// <summary>Logs the engine's incidents, and counts those of the loop with them. Called before the loop runs.</summary>
    public void Attach(Incidents incidents)
    {
        _incidents = incidents;
        incidents.Log ??= new IncidentLog(_log);
    }

    /// <inheritdoc/>
    public void OnFatal(Exception failure) => fatal(failure);

    /// <inheritdoc/>
    public void OnHandlerFailed(IPEndPoint? remote, Exception failure) => _incidents.InternalError("a connection", failure);

    /// <inheritdoc/>
    public void OnRefused(IPEndPoint? remote, RefusalReason reason)
    {
        if (reason == RefusalReason.SecretUnknown)
        {
            OnOtherSecret?.Invoke(remote?.Address.ToString() ?? NameOf(remote));
        }

        DisconnectReason? disconnect = reason switch
        {
            RefusalReason.Silent => DisconnectReason.Silent,
            RefusalReason.MalformedFrame => DisconnectReason.ProtocolError,
            RefusalReason.Stopping => DisconnectReason.Shutdown,
            _ => null,
        };
        if (disconnect is { } why)
        {
            _incidents.Disconnect(why, remote?.ToString());
        }
        else
        {
            _log.Admit($"refused {reason}", Interval)?.ConnectionRefused(NameOf(remote), TextOf(reason));
        }
    }

    /// <inheritdoc/>
    public void OnHttpAborted(EndPoint? remote, string why) => _incidents.Disconnect(DisconnectReason.HttpAborted, remote?.ToString(), why);

    /// <inheritdoc/>
    public void OnTlsFailed(IPEndPoint? remote, string why) => _log.Admit("TLS", TlsInterval)?.TlsHandshakeFailed(NameOf(remote), why);

    /// <inheritdoc/>
    public void OnAcceptFailed(int errno) => _log.Admit($"accept {errno}", Interval)?.AcceptFailed(errno);

    private static string TextOf(RefusalReason reason) => reason switch
    {
        RefusalReason.TlsNotSupported => "it uses TLS, but this node has no certificate; start this node with --tls-cert",
        RefusalReason.TooManyConnections =>
            "the node has reached its connection limit; close some connections, or raise the open file limit (ulimit -n)",
        RefusalReason.TlsRequired => "it uses plaintext, but this node accepts only TLS (--tls require)",
        RefusalReason.ProtocolNotServed => "it uses a protocol that this port does not serve",
        RefusalReason.PeerCertificateUnknown =>
            "that node or proxy needs a certificate that is signed by a CA in --tls-ca "
            + "and has the name given in --peer-certificate",
        RefusalReason.SecretUnknown =>
            "that node or proxy doesn't know the cluster's secret; start it with a copy of this node's --cluster-secret-file",
        RefusalReason.SecretNotSet =>
            "that node or proxy has a cluster secret, but this node has none; "
            + "start both with the same --cluster-secret-file",
        _ => "its certificate is not signed by a trusted CA",
    };

    private static string NameOf(IPEndPoint? remote) => remote?.ToString() ?? "an unknown address";
}
