using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Client;

/// <summary>How a client reaches its cluster.</summary>
public sealed record HoldfastClientOptions
{
    /// <summary>The nodes or proxies to connect to, in the order to try them. Any of them answers any call, so one is enough.</summary>
    public IReadOnlyList<Endpoint> Endpoints { get; init; } = [Endpoint.Default];

    /// <summary>How long a call may take in all, retries included, unless the call says otherwise.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long one attempt of a call that may be repeated waits for its answer before another endpoint is tried; a call that must
    /// not be repeated waits for its whole timeout.
    /// </summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long to try to connect to one endpoint; its handshake of TLS may take <see cref="AttemptTimeout"/> more. The next one is tried beside it well before
    /// that.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a call goes on trying while every endpoint refuses connections, within its own timeout: a node may be starting again.
    /// <see cref="System.Threading.Timeout.InfiniteTimeSpan"/> leaves it to the call's timeout.
    /// </summary>
    public TimeSpan UnreachableTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Whether a call goes on trying while no endpoint takes a connection: set to true, until its deadline; to false, not at all. Sets
    /// <see cref="UnreachableTimeout"/>.
    /// </summary>
    public bool RetryUnreachable
    {
        get => UnreachableTimeout != TimeSpan.Zero;
        init => UnreachableTimeout = value ? System.Threading.Timeout.InfiniteTimeSpan : TimeSpan.Zero;
    }

    /// <summary>The user to log in as; null is the one whose <see cref="Secret"/> it is.</summary>
    public string? User { get; init; }

    /// <summary>The secret to log in with; null asks for the user that needs none.</summary>
    public string? Secret { get; init; }

    /// <summary>Whether to speak TLS. Nodes with a certificate take it on the port that they have.</summary>
    public bool UseTls { get; init; }

    /// <summary>
    /// A PEM file with the authorities that confirm the nodes' certificates; null are those that the system trusts. It is read for each connection, so it may
    /// be replaced.
    /// </summary>
    public string? AuthorityFile { get; init; }

    /// <summary>The certificate that shows the nodes who this client is, with its private key, and then those that lead to its authority; null is none.</summary>
    public X509Certificate2Collection? ClientCertificates { get; init; }

    /// <summary>Decides whether a node's certificate is trusted; null trusts one for the node's name by an authority that is trusted.</summary>
    public RemoteCertificateValidationCallback? CertificateValidation { get; init; }

    /// <summary>How long until a connection is there that calls can go over.</summary>
    internal TimeSpan ConnectPatience =>
        !UseTls ? ConnectTimeout
        : ConnectTimeout == System.Threading.Timeout.InfiniteTimeSpan || AttemptTimeout == System.Threading.Timeout.InfiniteTimeSpan ? System.Threading.Timeout.InfiniteTimeSpan
        : ConnectTimeout + AttemptTimeout;

    /// <summary>How long a login, or a request that may have to connect first, waits for one endpoint.</summary>
    internal TimeSpan FirstReplyTimeout => ConnectTimeout > AttemptTimeout ? ConnectTimeout : AttemptTimeout;

    /// <summary>How long a connection to one address is waited for before the next is tried beside it; RFC 8305 recommends this.</summary>
    internal TimeSpan HeadStart { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Time, for deadlines and delays.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Where the options lead, and as whom; never the secret.</summary>
    public override string ToString() =>
        $"{nameof(HoldfastClientOptions)} {{ Endpoints = {string.Join(',', Endpoints)}, User = {User}, UseTls = {UseTls}, Timeout = {Timeout} }}";
}
