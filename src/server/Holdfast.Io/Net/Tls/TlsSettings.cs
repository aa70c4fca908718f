using Holdfast.Primitives;

namespace Holdfast.Net.Tls;

/// <summary>How a process speaks TLS. Thread-safe.</summary>
/// <param name="mode">Whether it does; not <see cref="TlsMode.Off"/>.</param>
/// <param name="identity">What it shows and whom it believes.</param>
public sealed class TlsSettings(TlsMode mode, TlsIdentity identity)
{
    private TlsIdentity _identity = identity;

    /// <summary>Whether clear text is taken too.</summary>
    public TlsMode Mode => mode;

    /// <summary>The name in the certificates of the cluster's nodes and proxies; null where these need none.</summary>
    public string? PeerCertificate { get; init; }

    /// <summary>For connections made from now on. May be replaced at any time.</summary>
    public TlsIdentity Identity
    {
        get => Volatile.Read(ref _identity);
        set => Volatile.Write(ref _identity, value);
    }
}
