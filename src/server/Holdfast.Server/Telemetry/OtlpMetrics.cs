using System.Diagnostics.Metrics;
using Holdfast.Rest.Metrics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Holdfast.Server.Telemetry;

/// <summary>
/// The families of <see cref="NodeMetrics"/> as observable instruments with the same names, and their way to a collector. A family gets its instrument once the node
/// has it: what is told of the cluster comes when that has formed.
/// </summary>
internal sealed class OtlpMetrics : IDisposable
{
    private const string Name = "Holdfast.Server";
    private const int StopPatienceMs = 500;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly NodeMetrics _metrics;
    private readonly Meter _meter = new(Name);
    private readonly MeterProvider _provider;
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);
    private readonly Timer _timer;
    private IReadOnlyList<MetricFamily> _latest = [];

    /// <summary>Begins to send, as often as <c>OTEL_METRIC_EXPORT_INTERVAL</c> says: each minute without it.</summary>
    public OtlpMetrics(OtlpSettings settings, string instance, NodeMetrics metrics)
    {
        _metrics = metrics;
        IConfiguration variables = new ConfigurationBuilder().AddEnvironmentVariables().AddInMemoryCollection(settings.Overrides).Build();
        _provider = Sdk.CreateMeterProviderBuilder()
            .ConfigureServices(services => services.AddSingleton(variables))
            .AddMeter(Name)
            .ConfigureResource(resource => resource.AddService("holdfast", serviceInstanceId: instance).AddEnvironmentVariableDetector())
            .AddOtlpExporter(options => options.Endpoint = settings.Endpoint)
            .Build();
        Look();
        _timer = new Timer(static push => ((OtlpMetrics)push!).Look(), this, LookPeriod, LookPeriod);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();

        // A collector that doesn't answer must not keep the node from ending.
        _provider.Shutdown(StopPatienceMs);
        _provider.Dispose();
        _meter.Dispose();
    }

    /// <summary>Reads the figures, and makes instruments for what is new. An export takes the latest, so that all of it is of one moment.</summary>
    private void Look()
    {
        IReadOnlyList<MetricFamily> latest = _metrics.ReadNode();
        Volatile.Write(ref _latest, latest);
        foreach (MetricFamily family in latest)
        {
            foreach (string suffix in family.Samples.Select(static sample => sample.Suffix).Distinct())
            {
                if (_known.Add(family.Name + suffix))
                {
                    Observe(family, suffix);
                }
            }
        }
    }

    private void Observe(MetricFamily family, string suffix)
    {
        IEnumerable<Measurement<double>> Read() =>
            from latest in Volatile.Read(ref _latest)
            where latest.Name == family.Name
            from sample in latest.Samples
            where sample.Suffix == suffix
            select new Measurement<double>(sample.Value, sample.Labels);
        if (family.Type == "counter" || suffix.Length > 0)
        {
            _meter.CreateObservableCounter(family.Name + suffix, Read, description: family.Help);
        }
        else
        {
            _meter.CreateObservableGauge(family.Name, Read, description: family.Help);
        }
    }
}
