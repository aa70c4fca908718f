using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cli.Hosting;
using Holdfast.Client;

namespace Holdfast.Cli.Settings;

/// <summary>How the program speaks TLS to a cluster. The names are those of the servers' settings.</summary>
internal static class ClientTls
{
    private static readonly Setting<bool> Use = new(
        "tls", "Speak TLS to the nodes", false,
        (string text, out bool value) => Parsers.Word(text, out value, ("true", true), ("false", false), ("off", false), ("allow", true), ("require", true)),
        "true or false", isSwitch: true);

    private static readonly Setting<string?> AuthorityFile = new(
        "tls-ca", "The file with the authorities that confirm the nodes' certificates (PEM; those that the system trusts)", null, Parsers.Text!, "a file");

    private static readonly Setting<string?> CertificateFile = new(
        "tls-cert", "The file with this client's own certificate (PEM; none)", null, Parsers.Text!, "a file");

    private static readonly Setting<string?> KeyFile = new(
        "tls-key", "The file with its private key (that of --tls-cert)", null, Parsers.Text!, "a file");

    private static readonly Setting<string?> SourceAuthorityFile = new(
        "source-tls-ca", "The file with the authorities of the old server's certificate (that of --tls-ca)", null, Parsers.Text!, "a file");

    private static readonly Setting<string?> SourceCertificateFile = new(
        "source-tls-cert", "The file with the client certificate for the old server (that of --tls-cert)", null, Parsers.Text!, "a file");

    private static readonly Setting<string?> SourceKeyFile = new(
        "source-tls-key", "The file with its private key (that of --source-tls-cert)", null, Parsers.Text!, "a file");

    public static IReadOnlyList<Setting> All { get; } = [Use, AuthorityFile, CertificateFile, KeyFile];

    /// <summary>The settings for the old server of a migration. They don't turn on TLS to the cluster.</summary>
    public static IReadOnlyList<Setting> OfSource { get; } = [SourceAuthorityFile, SourceCertificateFile, SourceKeyFile];

    /// <summary>Whether a setting for the old server is given.</summary>
    public static bool NamesSource(SettingSources sources) => OfSource.Any(setting => sources.Find(setting) is not null);

    /// <summary>The files for the old server: its own, or else the cluster's, even if TLS to the cluster is off.</summary>
    /// <exception cref="UsageException">A setting or a file can't be read.</exception>
    public static (string? AuthorityFile, X509Certificate2Collection? Certificates) ForSource(SettingSources sources) => (
        SourceAuthorityFile.In(sources) ?? AuthorityFile.In(sources),
        SourceCertificateFile.In(sources) is { } own ? Read(own, SourceKeyFile.In(sources))
        : CertificateFile.In(sources) is { } shared ? Read(shared, KeyFile.In(sources))
        : null);

    /// <summary>Adds to a client's options what the settings say. Who names a file means TLS.</summary>
    /// <exception cref="UsageException">A setting or a file can't be read.</exception>
    public static HoldfastClientOptions Add(HoldfastClientOptions options, SettingSources sources)
    {
        string? authorities = AuthorityFile.In(sources);
        string? certificate = CertificateFile.In(sources);
        bool isSaid = sources.Find(Use) is not null;
        return (isSaid ? Use.In(sources) : authorities is not null || certificate is not null)
            ? options with { UseTls = true, AuthorityFile = authorities, ClientCertificates = certificate is null ? null : Read(certificate, KeyFile.In(sources)) }
            : options;
    }

    private static X509Certificate2Collection Read(string certificateFile, string? keyFile)
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(certificateFile);
            chain.RemoveAt(0);
            chain.Insert(0, X509Certificate2.CreateFromPemFile(certificateFile, keyFile));
            return chain;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new UsageException($"can't use the certificate in {certificateFile}{(keyFile is null ? string.Empty : $" with the key in {keyFile}")}: {failure.Message}");
        }
    }
}
