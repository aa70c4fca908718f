using System.Net;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server;

/// <summary>
/// How a health check reaches a node or a proxy on its own machine. The check can't see the server's flags or redis.conf, so the server
/// writes this to a file in a directory that both know.
/// </summary>
/// <param name="Address">An address that the server listens on.</param>
/// <param name="RequiresTls">Whether that port refuses plaintext.</param>
/// <param name="CertificateFile">The server's own certificate, if clients must present one; otherwise null.</param>
/// <param name="KeyFile">The key of that certificate; null if it is in the same file.</param>
public sealed record LocalEndpoint(Endpoint Address, bool RequiresTls, string? CertificateFile, string? KeyFile)
{
    private const string FileName = "endpoint";

    /// <summary>What the last server wrote to a directory; null if there is nothing readable.</summary>
    public static LocalEndpoint? Read(string directory)
    {
        try
        {
            return File.ReadAllLines(Path.Combine(directory, FileName)) is [var text, var mode, var certificate, var key]
                && Endpoint.TryParse(text, out Endpoint? address)
                ? new(address, mode == "tls", certificate.Length > 0 ? certificate : null, key.Length > 0 ? key : null)
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Writes the file of a server that has opened its ports, if the options name a directory for it.</summary>
    internal static void Write(FrontOptions options, ILogger log)
    {
        if (options.EndpointDirectory is not { } directory)
        {
            return;
        }

        bool requiresTls = options.Tls.Mode == TlsMode.Require;
        bool needsCertificate = requiresTls && options.Tls.RequiresClientCertificate;
        string PathOf(string? file) => needsCertificate && file is not null ? Path.GetFullPath(file) : "";
        var address = new Endpoint(HostOf(options.Bind), options.Port);
        string[] lines = [$"{address}", requiresTls ? "tls" : "plain", PathOf(options.Tls.CertificateFile), PathOf(options.Tls.KeyFile)];
        string path = Path.Combine(directory, FileName);
        try
        {
            // Rewriting an unchanged file could lose it on a full disk.
            if (!File.Exists(path) || !File.ReadAllLines(path).SequenceEqual(lines))
            {
                Directory.CreateDirectory(directory);
                File.WriteAllLines(path, lines);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.ConfigurationWarning($"'holdfast health' may need --endpoint {address}, because writing {path} failed: {failure.Message}");
        }
    }

    private static string HostOf(IReadOnlyList<IPAddress> bind) =>
        bind.Count == 0 || bind.Contains(IPAddress.Any) || bind.Contains(IPAddress.IPv6Any)
            ? Endpoint.Default.Host
            : (bind.FirstOrDefault(IPAddress.IsLoopback) ?? bind[0]).ToString();
}
