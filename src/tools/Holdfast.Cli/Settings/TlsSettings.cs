using Holdfast.Cli.Hosting;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Settings;

/// <summary>How <c>server</c>, <c>proxy</c> and <c>dev</c> speak TLS.</summary>
internal static class TlsSettings
{
    private static readonly Setting<TlsMode?> Mode = new(
        "tls",
        new(
            Subject.Security, "mode",
            "TLS mode: off, allow (TLS and plaintext) or require. --tls alone means allow.",
            "allow if a certificate is given, otherwise off"),
        null,
        Parsers.Optional<TlsMode>((string text, out TlsMode value) => Parsers.Word(
            text, out value, ("off", TlsMode.Off), ("allow", TlsMode.Allow), ("require", TlsMode.Require), ("true", TlsMode.Allow), ("false", TlsMode.Off))),
        "'off', 'allow' or 'require'", isSwitch: true);

    private static readonly Setting<string?> CertificateFile = new(
        "tls-cert",
        new(Subject.Security, "file", "Certificate, followed by any intermediate certificates (PEM). Reloaded when the file changes."),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> KeyFile = new(
        "tls-key", new(Subject.Security, "file", "Private key of the certificate (PEM)", "the --tls-cert file"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> AuthorityFile = new(
        "tls-ca", new(Subject.Security, "file", "CA certificates (PEM) for verifying the certificates of clients and nodes"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> PeerCertificate = new(
        "peer-certificate",
        new(
            Subject.Security, "name",
            "Require other nodes and proxies to present a certificate that has this name and is signed by a CA in --tls-ca"),
        null, Parsers.Text!, "a name");

    public static IReadOnlyList<Setting> All { get; } = [Mode, CertificateFile, KeyFile, AuthorityFile, PeerCertificate];

    /// <param name="sources">The settings.</param>
    /// <param name="makesOwn">Whether a certificate is made where none is given.</param>
    /// <exception cref="UsageException">A setting can't be read, or does nothing without another.</exception>
    public static TlsOptions Options(SettingSources sources, bool makesOwn = false)
    {
        string? certificate = CertificateFile.In(sources);
        var options = new TlsOptions
        {
            Mode = Mode.In(sources) ?? (certificate is null ? TlsMode.Off : TlsMode.Allow),
            CertificateFile = certificate,
            KeyFile = KeyFile.In(sources),
            AuthorityFile = AuthorityFile.In(sources),
            PeerCertificate = PeerCertificate.In(sources),
        };
        bool hasOwn = certificate is not null || makesOwn;
        return options switch
        {
            { Mode: not TlsMode.Off } when !hasOwn => throw new UsageException("--tls needs a certificate: add --tls-cert FILE and --tls-key FILE"),
            { KeyFile: not null, CertificateFile: null } => throw new UsageException("--tls-key needs a certificate: add --tls-cert FILE"),
            { AuthorityFile: not null } when !hasOwn => throw new UsageException("--tls-ca needs TLS: add --tls-cert FILE and --tls-key FILE"),
            { PeerCertificate: not null, AuthorityFile: null } => throw new UsageException(
                "--peer-certificate needs a CA to verify certificates: add --tls-ca FILE"),
            _ => options,
        };
    }
}
