using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Client;

namespace Holdfast.RedisClient;

/// <summary>The address and credentials of a Redis: <c>redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE]</c>, or <c>rediss://</c> for TLS.</summary>
public sealed record RedisAddress(Endpoint Endpoint, bool UseTls, string? User, string? Secret, int Database)
{
    private const int DefaultPort = 6379;

    /// <summary>The file with the authorities of its certificate; null for those that the system trusts.</summary>
    public string? AuthorityFile { get; init; }

    /// <summary>The client certificate with its chain; null for none.</summary>
    public X509Certificate2Collection? ClientCertificates { get; init; }

    /// <summary>Reads such an address; <c>HOST:PORT</c> is one too.</summary>
    /// <exception cref="FormatException">It is none; the message says why, without the password.</exception>
    public static RedisAddress Parse(string text)
    {
        string address = text.Trim();
        if (!Uri.TryCreate(address.Contains("://", StringComparison.Ordinal) ? address : $"redis://{address}", UriKind.Absolute, out Uri? uri) || uri.Host.Length == 0)
        {
            throw new FormatException("invalid Redis address; expected redis://HOST:PORT");
        }

        if (uri.Scheme is not ("redis" or "rediss"))
        {
            throw new FormatException($"'{uri.Scheme}://' is not a Redis address scheme; use redis://HOST:PORT, or rediss:// for TLS");
        }

        string[] login = uri.UserInfo.Split(':', 2);
        string database = uri.AbsolutePath.Trim('/');
        int number = 0;
        return database.Length > 0 && !int.TryParse(database, NumberStyles.None, CultureInfo.InvariantCulture, out number)
            ? throw new FormatException($"'{database}' is not a valid database number")
            : new RedisAddress(
                new Endpoint(uri.Host.Trim('[', ']'), uri.Port > 0 ? uri.Port : DefaultPort),
                uri.Scheme == "rediss",
                login[0].Length > 0 ? Uri.UnescapeDataString(login[0]) : null,
                login.Length > 1 ? Uri.UnescapeDataString(login[1]) : null,
                number);
    }

    /// <summary>The address without the credentials.</summary>
    public override string ToString() => $"{(UseTls ? "rediss" : "redis")}://{Endpoint}";
}
