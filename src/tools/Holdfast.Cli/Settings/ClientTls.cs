using System.CommandLine;
using System.CommandLine.Parsing;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cli.Hosting;
using Holdfast.Client;

namespace Holdfast.Cli.Settings;

/// <summary>How the program speaks TLS to a cluster. The names are those of the servers' settings.</summary>
internal static class ClientTls
{
    private static readonly Setting<bool> Use = new(
        "tls", new(Subject.Connection, null, "Connect with TLS. Implied by --tls-ca and --tls-cert."),
        false, ParseSwitch, "true or false", isSwitch: true);

    private static readonly Setting<string?> AuthorityFile = new(
        "tls-ca", new(Subject.Connection, "file", "CA certificates (PEM) for verifying the nodes", "the system's trusted CAs"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> CertificateFile = new(
        "tls-cert", new(Subject.Connection, "file", "Client certificate (PEM)"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> KeyFile = new(
        "tls-key", new(Subject.Connection, "file", "Private key of the client certificate (PEM)", "the --tls-cert file"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> SourceAuthorityFile = new(
        "source-tls-ca", new(Subject.Migration, "file", "CA certificates (PEM) for verifying the old server", "the --tls-ca file"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> SourceCertificateFile = new(
        "source-tls-cert", new(Subject.Migration, "file", "Client certificate (PEM) for the old server", "the --tls-cert file"),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> SourceKeyFile = new(
        "source-tls-key",
        new(Subject.Migration, "file", "Private key of the client certificate for the old server (PEM)", "the --source-tls-cert file"),
        null, Parsers.Text!, "a file");

    public static IReadOnlyList<Setting> All { get; } = [Use, AuthorityFile, CertificateFile, KeyFile];

    /// <summary>The settings for the old server of a migration. They don't turn on TLS to the cluster.</summary>
    public static IReadOnlyList<Setting> OfSource { get; } = [SourceAuthorityFile, SourceCertificateFile, SourceKeyFile];

    /// <summary>The name of the TLS switch if the parser gave it a word that is not one of its values; otherwise null.</summary>
    public static string? SwitchWithStrayValue(ParseResult parsed) =>
        parsed.CommandResult.Children.OfType<OptionResult>().Any(result =>
            result is { Option: ISettingFlag flag, Tokens: [{ Value: var word }] } && flag.Setting == Use && !ParseSwitch(word, out _))
            ? Use.FlagName
            : null;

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

    /// <summary>A client certificate with its key and its chain.</summary>
    /// <exception cref="UsageException">A file can't be read.</exception>
    public static X509Certificate2Collection Read(string certificateFile, string? keyFile)
    {
        try
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(certificateFile);
            chain.RemoveAt(0);
            chain.Insert(0, WithUsableKey(X509Certificate2.CreateFromPemFile(certificateFile, keyFile)));
            return chain;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new UsageException($"can't use the certificate in {certificateFile}{(keyFile is null ? string.Empty : $" with the key in {keyFile}")}: {failure.Message}");
        }
    }

    /// <summary>Windows can't use a key that exists only in memory. Importing stores it, until the certificate is disposed.</summary>
    private static X509Certificate2 WithUsableKey(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows())
        {
            return certificate;
        }

        using X509Certificate2 inMemory = certificate;
        X509Certificate2 stored = X509CertificateLoader.LoadPkcs12(inMemory.Export(X509ContentType.Pkcs12), password: null);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => stored.Dispose();
        return stored;
    }

    private static bool ParseSwitch(string text, out bool value) =>
        Parsers.Word(text, out value, ("true", true), ("false", false), ("off", false), ("allow", true), ("require", true));
}
