using System.Globalization;
using Holdfast.Client;
using Microsoft.Extensions.Configuration;

namespace Holdfast.Extensions;

/// <summary>Reads a client's options from a section of a host's configuration.</summary>
internal static class ClientConfiguration
{
    /// <summary>Reads the settings under a section, or where there are none its own value as a connection string.</summary>
    /// <exception cref="InvalidOperationException">The section names no endpoints, or something that is no setting.</exception>
    public static HoldfastClientOptions Read(IConfiguration section)
    {
        if (section is IConfigurationSection { Value.Length: > 0 } text && !text.GetChildren().Any())
        {
            return ConnectionString.Read(text.Value, text.Path);
        }

        var options = new HoldfastClientOptions { Endpoints = [] };
        foreach (IConfigurationSection setting in section.GetChildren())
        {
            options = setting.Key.ToUpperInvariant() switch
            {
                "ENDPOINTS" => options with { Endpoints = EndpointsOf(setting) },
                "TIMEOUT" => options with { Timeout = TimeOf(setting) },
                "ATTEMPTTIMEOUT" => options with { AttemptTimeout = TimeOf(setting) },
                "CONNECTTIMEOUT" => options with { ConnectTimeout = TimeOf(setting) },
                "UNREACHABLETIMEOUT" => options with { UnreachableTimeout = TimeOf(setting) },
                "USER" => options with { User = setting.Value },
                "SECRET" => options with { Secret = setting.Value },
                "USETLS" => options with { UseTls = SwitchOf(setting) },
                "AUTHORITYFILE" => options with { AuthorityFile = setting.Value },
                _ => throw new InvalidOperationException(
                    $"{setting.Path} is not a Holdfast client setting: use Endpoints, Timeout, AttemptTimeout, ConnectTimeout, "
                    + $"UnreachableTimeout, User, Secret, UseTls or AuthorityFile"),
            };
        }

        return options.Endpoints.Count > 0 ? options : throw new InvalidOperationException(
            $"{(section as IConfigurationSection)?.Path ?? "the configuration"} has no Endpoints for the Holdfast client; "
                + "add an address such as localhost:8000");
    }

    /// <summary>A text with commas, or an array.</summary>
    private static IReadOnlyList<Endpoint> EndpointsOf(IConfigurationSection setting)
    {
        string text = setting.Value ?? string.Join(',', setting.GetChildren().Select(item => item.Value));
        try
        {
            return Endpoint.ParseList(text);
        }
        catch (FormatException exception)
        {
            throw new InvalidOperationException($"{setting.Path}: {exception.Message}", exception);
        }
    }

    private static bool SwitchOf(IConfigurationSection setting) =>
        bool.TryParse(setting.Value, out bool value) ? value : throw new InvalidOperationException($"{setting.Path} is '{setting.Value}', which is neither true nor false");

    private static TimeSpan TimeOf(IConfigurationSection setting) =>
        TimeSpan.TryParse(setting.Value, CultureInfo.InvariantCulture, out TimeSpan time) && time > TimeSpan.Zero
            ? time
            : throw new InvalidOperationException($"{setting.Path} is '{setting.Value}', which is not a positive duration such as "
                + $"00:00:05");
}
