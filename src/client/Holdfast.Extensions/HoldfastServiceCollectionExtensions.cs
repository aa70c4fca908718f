using Holdfast.Client;
using Holdfast.Extensions;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds Holdfast to a host's services.</summary>
public static class HoldfastServiceCollectionExtensions
{
    /// <summary>Adds an <see cref="IHoldfastClient"/> for the whole process, of the cluster at one address or several, separated by commas.</summary>
    /// <exception cref="FormatException">One is no address; the message says which and why.</exception>
    public static IServiceCollection AddHoldfastClient(this IServiceCollection services, string endpoints) =>
        services.AddHoldfastClient(new HoldfastClientOptions { Endpoints = Endpoint.ParseList(endpoints) });

    /// <summary>Adds an <see cref="IHoldfastClient"/> for the whole process.</summary>
    public static IServiceCollection AddHoldfastClient(this IServiceCollection services, HoldfastClientOptions options) =>
        services.AddHoldfastClient(_ => options);

    /// <summary>
    /// Adds an <see cref="IHoldfastClient"/> for the whole process, as a section of the configuration says when the client is first asked for:
    /// <c>Endpoints</c>, and if wanted <c>User</c>, <c>Secret</c>, <c>UseTls</c>, <c>AuthorityFile</c>, and <c>Timeout</c>, <c>AttemptTimeout</c>,
    /// <c>ConnectTimeout</c> and <c>UnreachableTimeout</c>, such as <c>00:00:05</c>. The section may also be a connection string.
    /// </summary>
    public static IServiceCollection AddHoldfastClient(this IServiceCollection services, IConfiguration section) =>
        services.AddHoldfastClient(_ => ClientConfiguration.Read(section));

    /// <summary>Adds an <see cref="IHoldfastClient"/> for the whole process, with options that are made when it is first asked for.</summary>
    public static IServiceCollection AddHoldfastClient(this IServiceCollection services, Func<IServiceProvider, HoldfastClientOptions> options)
    {
        services.AddSingleton<IHoldfastClient>(provider => new HoldfastClient(options(provider)));
        return services;
    }

    /// <summary>
    /// Adds a <see cref="HoldfastCache"/> as the host's <see cref="IDistributedCache"/>, over the client that <c>AddHoldfastClient</c> adds.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="keyPrefix">What the keys of its entries begin with, which keeps them apart from others.</param>
    public static IServiceCollection AddHoldfastCache(this IServiceCollection services, string keyPrefix = HoldfastCache.DefaultKeyPrefix)
    {
        services.AddSingleton<IDistributedCache>(provider => new HoldfastCache(
            provider.GetRequiredService<IHoldfastClient>(), keyPrefix, provider.GetService<TimeProvider>()));
        return services;
    }

    /// <summary>Adds a <see cref="HoldfastHealthCheck"/> over the client that <c>AddHoldfastClient</c> adds.</summary>
    /// <param name="builder">The host's health checks.</param>
    /// <param name="name">What it is called.</param>
    /// <param name="failureStatus">The status while the cluster doesn't serve; null is unhealthy.</param>
    /// <param name="tags">By what checks are chosen.</param>
    public static IHealthChecksBuilder AddHoldfast(
        this IHealthChecksBuilder builder, string name = "holdfast", HealthStatus? failureStatus = null, IEnumerable<string>? tags = null) =>
        builder.Add(new HealthCheckRegistration(name, static provider => new HoldfastHealthCheck(provider.GetRequiredService<IHoldfastClient>()), failureStatus, tags));
}
