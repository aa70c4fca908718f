using System.Diagnostics;
using System.Diagnostics.Metrics;
using Holdfast.Api;

namespace Holdfast.Client.Calls;

/// <summary>Measures and traces calls for whoever listens; it costs nothing while nobody does.</summary>
internal static class Telemetry
{
    private const string System = "holdfast";

    private static readonly ActivitySource Source = new(HoldfastDiagnostics.Name);
    private static readonly Meter Meter = new(HoldfastDiagnostics.Name);

    /// <summary>The buckets are those that OpenTelemetry advises.</summary>
    private static readonly Histogram<double> Duration = Meter.CreateHistogram(
        "db.client.operation.duration",
        "s",
        "Duration of database client operations.",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10] });

    /// <summary>Whether somebody listens. What waits by intent is no operation.</summary>
    public static bool Hears(Operation operation) => (Duration.Enabled || Source.HasListeners()) && operation is not (Operation.Changes or Operation.AwaitAbsence);

    /// <summary>Carries a call out, and tells of it.</summary>
    /// <param name="operation">What it asks.</param>
    /// <param name="carryOut">Carries it out.</param>
    /// <param name="findEndpoint">Finds who answered; null when nobody was reached.</param>
    public static async Task<Answer> MeasureAsync(Operation operation, Func<Task<Answer>> carryOut, Func<Endpoint?> findEndpoint)
    {
        string name = operation.Row().Name;
        using Activity? activity = Source.StartActivity(name, ActivityKind.Client);
        long began = Stopwatch.GetTimestamp();
        string? error = null;
        try
        {
            return await carryOut().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            error = failure is HoldfastException refused ? refused.Fault.Code.Name() : failure.GetType().FullName;
            activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            throw;
        }
        finally
        {
            var tags = new TagList { { "db.system.name", System }, { "db.operation.name", name } };
            if (findEndpoint() is { } endpoint)
            {
                tags.Add("server.address", endpoint.Host);
                tags.Add("server.port", endpoint.Port);
            }

            if (error is not null)
            {
                tags.Add("error.type", error);
            }

            Duration.Record(Stopwatch.GetElapsedTime(began).TotalSeconds, tags);
            foreach ((string key, object? value) in activity is null ? default : tags)
            {
                activity!.SetTag(key, value);
            }
        }
    }
}
