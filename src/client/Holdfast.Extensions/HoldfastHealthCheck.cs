using Holdfast.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Holdfast.Extensions;

/// <summary>
/// Whether the cluster serves this application: healthy, degraded while something is wrong that <c>holdfast status</c> names, and else what the registration says, which is
/// unhealthy unless it was given another status. The user needs the rule <c>info</c>, which every role has.
/// </summary>
public sealed class HoldfastHealthCheck(IHoldfastClient client) : IHealthCheck
{
    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        HealthStatus failed = context.Registration.FailureStatus;
        try
        {
            ClusterInfo cluster = await client.GetClusterAsync(cancellationToken).ConfigureAwait(false);
            string problems = string.Join("; ", cluster.Problems.Select(static problem => problem.What));
            return cluster.Health switch
            {
                "ok" => HealthCheckResult.Healthy(),
                "unavailable" => new HealthCheckResult(failed, problems.Length > 0 ? problems : "no partition has a leader"),
                _ => HealthCheckResult.Degraded(problems),
            };
        }
        catch (HoldfastException failure)
        {
            return new HealthCheckResult(failed, failure.Message, failure);
        }
    }
}
