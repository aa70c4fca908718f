using System.Diagnostics.CodeAnalysis;
using System.Globalization;

// Released in the client's namespace. It is defined here so that the server needs no reference to the client.
namespace Holdfast.Client;

/// <summary>The address of a node: a host name or IP address, and a port.</summary>
/// <param name="Host">The host name or address; an IPv6 address stands without brackets.</param>
/// <param name="Port">The port, 1 to 65535.</param>
public sealed record Endpoint(string Host, int Port)
{
    private const string Scheme = "http://";

    /// <summary>Where a node listens unless told otherwise.</summary>
    public static Endpoint Default { get; } = new("localhost", 8000);

    /// <summary>
    /// Reads <c>HOST:PORT</c>, <c>[IPV6]:PORT</c>, or either after <c>http://</c>; without a port it is 8000. Blanks around it, and a slash
    /// behind it, don't matter.
    /// </summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out Endpoint? endpoint) => Read(text, out endpoint) is null;

    /// <summary>Reads what <see cref="TryParse"/> does.</summary>
    /// <exception cref="FormatException">It is no address; the message says why.</exception>
    public static Endpoint Parse(string text) =>
        Read(text, out Endpoint? endpoint) is { } problem ? throw new FormatException(
            $"'{text}' is not a valid node address: {problem}") : endpoint!;

    /// <summary>Reads one address or several, separated by commas.</summary>
    /// <exception cref="FormatException">One is no address, or there is none; the message says which and why.</exception>
    public static IReadOnlyList<Endpoint> ParseList(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        string[] parts = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return parts.Length > 0 ? [.. parts.Select(Parse)] : throw new FormatException(
            "no address was given; expected HOST:PORT[,HOST:PORT...]");
    }

    /// <summary>The form that <see cref="TryParse"/> reads.</summary>
    public override string ToString() => Host.Contains(':')
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    /// <summary>Why the text is no address; null when it is one.</summary>
    private static string? Read(string text, out Endpoint? endpoint)
    {
        endpoint = null;
        string address = text.Trim();
        int scheme = address.IndexOf("://", StringComparison.Ordinal);
        if (scheme >= 0)
        {
            if (!address.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase))
            {
                return address.StartsWith("https://", StringComparison.OrdinalIgnoreCase)
                    ? "use HOST:PORT without a scheme, and enable TLS "
                        + "(UseTls or --tls)" : $"use HOST:PORT without {address[..(scheme + 3)]}";
            }

            address = address[Scheme.Length..];
        }

        address = address is [.., '/'] ? address[..^1] : address;

        // The colons of an IPv6 address stand before its closing bracket.
        int colon = address.IndexOf(':', Math.Max(0, address.LastIndexOf(']')));
        string host = colon < 0 ? address : address[..colon];
        int port = Default.Port;
        if (colon >= 0 && (!int.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port)
            || port is < 1 or > ushort.MaxValue))
        {
            return address.AsSpan(colon + 1).Contains(':')
                ? "an IPv6 address must be in brackets, such as [::1]:8000"
                : "the port must be a number from 1 to 65535";
        }

        bool bracketed = host is ['[', _, .., ']'];
        host = bracketed ? host[1..^1] : host;
        UriHostNameType kind = Uri.CheckHostName(host);
        if (kind == UriHostNameType.Unknown || (kind == UriHostNameType.IPv6) != bracketed)
        {
            return "expected HOST:PORT";
        }

        endpoint = new Endpoint(host, port);
        return null;
    }
}
