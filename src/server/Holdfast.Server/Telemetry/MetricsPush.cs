using System.Runtime.CompilerServices;
using Holdfast.Rest.Metrics;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Telemetry;

/// <summary>Sends the node's metrics to a collector that speaks OTLP, where somebody asks for it. Else nothing of OpenTelemetry is loaded.</summary>
internal static class MetricsPush
{
    /// <summary>Starts exporting; null if no collector is configured, or its settings can't be used.</summary>
    /// <param name="endpoint">The collector, as <c>--otlp-endpoint</c> names it; null leaves it to the variables.</param>
    /// <param name="instance">The node's address, which tells it from others.</param>
    /// <param name="metrics">What is sent.</param>
    /// <param name="log">Is told of settings that can't be used.</param>
    public static IDisposable? Start(Uri? endpoint, string instance, NodeMetrics metrics, ILogger log)
    {
        if (OtlpSettings.Read(endpoint, Environment.GetEnvironmentVariable, log) is not { } settings)
        {
            return null;
        }

        try
        {
            return Open(settings, instance, metrics);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The SDK throws many types of exceptions for malformed headers and unreadable certificates.
            log.OtlpSettingInvalid(failure.Message);
            return null;
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static OtlpMetrics Open(OtlpSettings settings, string instance, NodeMetrics metrics) => new(settings, instance, metrics);
}
