using System.Text.Json;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Client.Connections;

namespace Holdfast.Cli.Http;

/// <summary>Finds the user of a secret. HTTP accepts a secret alone, but AUTH would take it for the default user's.</summary>
internal static class SecretOwner
{
    /// <summary>Returns options that log in as the same user over every protocol.</summary>
    public static async Task<HoldfastClientOptions> AddToAsync(HoldfastClientOptions options, CancellationToken cancellationToken) =>
        options is { User: null, Secret: not null } && await FindAsync(options, cancellationToken) is { } owner and not "default"
            ? options with { User = owner }
            : options;

    private static async Task<string?> FindAsync(HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        using HttpClient http = NodeHttp.Open(options);
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        bound.CancelAfter(options.Timeout);
        try
        {
            using HttpResponseMessage? response =
                await FirstNode.SendAsync(http, options, HttpMethod.Get, "/v1/session", [], new FailureLog(), bound.Token);
            if (response is not { IsSuccessStatusCode: true })
            {
                return null;
            }

            using JsonDocument session = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(bound.Token));
            return session.RootElement.TryGetProperty("user", out JsonElement user) ? user.GetString() : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
