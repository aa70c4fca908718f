using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Net.Tls;

/// <summary>What this side shows and whom it believes. Made once, from files that were checked, and used by many connections at once.</summary>
public sealed class TlsIdentity
{
    private const SslProtocols Versions = SslProtocols.Tls12 | SslProtocols.Tls13;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>
    /// What nodes name as their protocol (ALPN, RFC 7301), which stands in their first message as it is. It gives them no rights, only an earlier turn.
    /// </summary>
    private static readonly byte[] PeerProtocol = "holdfast-peer"u8.ToArray();

    /// <summary>Windows can name the accepted authorities in a handshake only if they are in one of the machine's stores.</summary>
    private static readonly bool SendsAuthorities = !OperatingSystem.IsWindows();

    private readonly SslServerAuthenticationOptions _server;
    private readonly SslStreamCertificateContext _shown;
    private readonly X509ChainPolicy _authorities;

    /// <summary>An identity.</summary>
    /// <param name="certificate">The certificate, with its private key.</param>
    /// <param name="intermediates">What leads from it to its authority.</param>
    /// <param name="authorities">The authorities that confirm certificates of clients and nodes; null when none is asked for.</param>
    public TlsIdentity(X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection? authorities)
    {
        Certificate = certificate;
        Hash = SHA256.HashData(certificate.RawData);
        HasAuthorities = authorities is not null;
        _authorities = PolicyOf(authorities ?? []);

        // Offline: nothing is fetched from the network, neither now nor in a handshake.
        _shown = SslStreamCertificateContext.Create(
            WithUsableKey(certificate),
            intermediates,
            offline: true,
            authorities is null ? null : SslCertificateTrust.CreateForX509Collection(authorities, sendTrustInHandshake: SendsAuthorities));
        _server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = _shown,
            ClientCertificateRequired = HasAuthorities,
            CertificateChainPolicy = _authorities,
            ApplicationProtocols = [SslApplicationProtocol.Http2, SslApplicationProtocol.Http11, new SslApplicationProtocol(PeerProtocol)],
            EnabledSslProtocols = Versions,
            AllowRenegotiation = false,

            // A resumed session would bring a client's certificate without those that lead to its authority, and outlive a change of authorities.
            AllowTlsResume = !HasAuthorities,
        };
        IsConfirmedByOwn = HasAuthorities && IsConfirmed(certificate, intermediates);
    }

    /// <summary>The certificate that clients see.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>The certificate with its chain, for a connection to another site.</summary>
    public SslStreamCertificateContext Chain => _shown;

    /// <summary>The authorities in PEM; null if there are none.</summary>
    public string? AuthoritiesPem => HasAuthorities ? _authorities.CustomTrustStore.ExportCertificatePems() : null;

    internal byte[] Hash { get; }

    internal bool HasAuthorities { get; }

    /// <summary>Whether this side's own authorities confirm its certificate as that of a client: then other nodes, which have the same, are shown it.</summary>
    public bool IsConfirmedByOwn { get; }

    /// <summary>Whether the certificate's extended key usage, if it has one, allows a server to use it.</summary>
    public bool IsForServers => Certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
        .All(static extension => extension.EnhancedKeyUsages.Cast<Oid>().Any(static usage => usage.Value == ServerAuthentication));

    /// <summary>Why no client could complete a handshake with this identity; null if one can.</summary>
    public string? FindHandshakeProblem() => TrialHandshake.FindProblem(
        new SslServerAuthenticationOptions { ServerCertificateContext = _shown, EnabledSslProtocols = Versions, AllowTlsResume = false },
        new SslClientAuthenticationOptions
        {
            TargetHost = "",
            CertificateChainPolicy = _authorities,
            RemoteCertificateValidationCallback = (_, shown, _, _) => Certificate.Equals(shown),
            EnabledSslProtocols = Versions,
            AllowTlsResume = false,
        });

    /// <param name="hello">What has come.</param>
    internal TlsChannel Accept(ReadOnlySpan<byte> hello) => new(this, isAccepting: true, isUrgent: hello.IndexOf(PeerProtocol) >= 0, ssl => ssl.AuthenticateAsServerAsync(_server));

    /// <param name="host">The name by which the other side is reached.</param>
    internal TlsChannel Dial(string host) => new(this, isAccepting: false, isUrgent: true, ssl => ssl.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
    {
        TargetHost = host,
        ApplicationProtocols = [new SslApplicationProtocol(PeerProtocol)],
        ClientCertificateContext = IsConfirmedByOwn ? _shown : null,
        CertificateChainPolicy = _authorities,
        EnabledSslProtocols = Versions,
        AllowRenegotiation = false,
        AllowTlsResume = false,
    }));

    /// <summary>Windows does handshakes in another process, which can't reach a key that exists only in this one's memory.</summary>
    private static X509Certificate2 WithUsableKey(X509Certificate2 certificate) => OperatingSystem.IsWindows()
        ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null)
        : certificate;

    private static X509ChainPolicy PolicyOf(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        foreach (X509Certificate2 authority in authorities)
        {
            bool isRoot = authority.SubjectName.RawData.AsSpan().SequenceEqual(authority.IssuerName.RawData);
            (isRoot ? policy.CustomTrustStore : policy.ExtraStore).Add(authority);
        }

        return policy;
    }

    private bool IsConfirmed(X509Certificate2 certificate, X509Certificate2Collection intermediates)
    {
        const string asClient = "1.3.6.1.5.5.7.3.2";
        using var chain = new X509Chain { ChainPolicy = _authorities.Clone() };
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(asClient));
        return chain.Build(certificate);
    }
}
