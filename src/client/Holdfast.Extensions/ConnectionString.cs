using Holdfast.Client;

namespace Holdfast.Extensions;

/// <summary>
/// Reads a client's options from one text, as StackExchange.Redis writes them, so that clients of both kinds share it:
/// <c>HOST:PORT[,HOST:PORT...][,user=NAME][,password=SECRET][,ssl=true]</c>.
/// </summary>
internal static class ConnectionString
{
    /// <exception cref="InvalidOperationException">It names no endpoints, or something that is no setting. The message has the place of the text.</exception>
    public static HoldfastClientOptions Read(string text, string place)
    {
        var options = new HoldfastClientOptions { Endpoints = [] };
        foreach (string part in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            int equals = part.IndexOf('=', StringComparison.Ordinal);
            string value = part[(equals + 1)..].Trim();
            options = equals < 0 ? options with { Endpoints = [.. options.Endpoints, EndpointOf(part, place)] } : part[..equals].Trim().ToUpperInvariant() switch
            {
                "USER" => options with { User = value },
                "PASSWORD" => options with { Secret = value },
                "SSL" => options with { UseTls = bool.TryParse(value, out bool encrypted) ? encrypted
                    : throw new InvalidOperationException($"{place}: ssl must be true or false") },
                _ => throw new InvalidOperationException(
                    $"{place}: '{part[..equals]}' is not a Holdfast client setting: use user, password or ssl"),
            };
        }

        return options.Endpoints.Count > 0 ? options : throw new InvalidOperationException(
            $"{place} has no address for the Holdfast client; add one such as localhost:8000");
    }

    private static Endpoint EndpointOf(string text, string place)
    {
        try
        {
            return Endpoint.Parse(text);
        }
        catch (FormatException exception)
        {
            throw new InvalidOperationException($"{place}: {exception.Message}", exception);
        }
    }
}
