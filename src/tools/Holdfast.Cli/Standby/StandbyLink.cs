using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Rest.Standby;

namespace Holdfast.Cli.Standby;

/// <summary>Builds the request that makes a cluster a standby.</summary>
internal static class StandbyLink
{
    /// <summary>The link with the endpoints, the login and the authorities of <paramref name="primary"/>.</summary>
    /// <exception cref="UsageException">The file of the authorities can't be read.</exception>
    public static FollowBody To(HoldfastClientOptions primary) => new(
        [.. primary.Endpoints.Select(static endpoint => endpoint.ToString())], primary.User, primary.Secret, Tls: null,
        primary.AuthorityFile is { } file ? ReadCertificates(file) : null, Self: null, Replace: null, Users: null);

    // The file may also hold a private key, which must not be sent.
    private static string ReadCertificates(string file)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPemFile(file);
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new UsageException($"can't read the CA certificates in {file}: {failure.Message}");
        }

        return certificates.Count > 0 ? certificates.ExportCertificatePems() : throw new UsageException($"{file} has no PEM certificate");
    }
}
