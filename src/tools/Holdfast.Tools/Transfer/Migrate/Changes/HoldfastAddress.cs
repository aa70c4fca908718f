using Holdfast.Client;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Another cluster, as commands name it: <c>holdfast://[[USER]:SECRET@]HOST:PORT[,HOST:PORT...]</c>.</summary>
internal static class HoldfastAddress
{
    private const string Scheme = "holdfast://";

    /// <summary>Whether a text is such an address, if it is one at all.</summary>
    public static bool Is(string text) => text.Trim().StartsWith(Scheme, StringComparison.OrdinalIgnoreCase);

    /// <summary>A client's options for it.</summary>
    /// <param name="text">The address.</param>
    /// <param name="secret">The secret, where the address has none.</param>
    /// <param name="options">What else holds, as for the cluster that takes over.</param>
    /// <exception cref="FormatException">It is none; the message says why, without the secret.</exception>
    public static HoldfastClientOptions Parse(string text, string? secret, HoldfastClientOptions options)
    {
        string rest = text.Trim()[Scheme.Length..].TrimEnd('/');
        int at = rest.LastIndexOf('@');
        string[] login = rest[..Math.Max(at, 0)].Split(':', 2);
        return options with
        {
            Endpoints = Endpoint.ParseList(rest[(at + 1)..]),
            User = login[0].Length > 0 ? Uri.UnescapeDataString(login[0]) : null,
            Secret = login.Length > 1 ? Uri.UnescapeDataString(login[1]) : secret,
        };
    }
}
