using System.Net.Http.Headers;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Whether a node serves, and lets in who has its secret: a new one makes its user a moment after it is ready.</summary>
internal sealed class HoldfastHealthCheck(HoldfastResource node) : IHealthCheck
{
    // The host's own factory would write a line to the log for each check.
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.FromMinutes(1) });

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (!node.PrimaryEndpoint.IsAllocated)
        {
            return HealthCheckResult.Unhealthy("the node has no address yet");
        }

        try
        {
            string? secret = node.SecretParameter is { } parameter ? await parameter.GetValueAsync(cancellationToken).ConfigureAwait(false) : null;
            return await AskAsync("/health/ready", null, cancellationToken).ConfigureAwait(false)
                ?? (secret is null ? null : await AskAsync("/v1/cluster", secret, cancellationToken).ConfigureAwait(false))
                ?? HealthCheckResult.Healthy();
        }
        catch (HttpRequestException failure)
        {
            return HealthCheckResult.Unhealthy(failure.Message, failure);
        }
    }

    /// <summary>What is wrong; null when nothing is.</summary>
    private async Task<HealthCheckResult?> AskAsync(string path, string? secret, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, node.PrimaryEndpoint.Url + path);
        request.Headers.Authorization = secret is null ? null : new AuthenticationHeaderValue("Bearer", secret);
        using HttpResponseMessage response = await Http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return response.IsSuccessStatusCode
            ? null
            : HealthCheckResult.Unhealthy(
                $"{path} returned {(int)response.StatusCode}: "
                + $"{await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false)}");
    }
}
