using Holdfast.Primitives;

namespace Holdfast.Server;

/// <summary>How a node or a proxy speaks TLS. Files are PEM.</summary>
public sealed record TlsOptions
{
    /// <summary>Whether it does. Anything but <see cref="TlsMode.Off"/> needs a certificate.</summary>
    public TlsMode Mode { get; init; }

    /// <summary>The file with the certificate, and then those that lead to its authority; null is none.</summary>
    public string? CertificateFile { get; init; }

    /// <summary>The file with the private key; null is <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; init; }

    /// <summary>The file with the authorities that confirm certificates of clients and nodes; null asks for none.</summary>
    public string? AuthorityFile { get; init; }

    /// <summary>The name in the certificates by which nodes and proxies prove who they are; null where they need none.</summary>
    public string? PeerCertificate { get; init; }

    /// <summary>An additional port that accepts only TLS; null is none.</summary>
    public int? Port { get; init; }

    /// <summary>Whether every TLS client must present a certificate that a CA in <see cref="AuthorityFile"/> has signed.</summary>
    public bool RequiresClientCertificate { get; init; }
}
