using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Rest.Metrics;

/// <summary>Gathers families of samples.</summary>
public sealed class MetricsList
{
    private readonly List<MetricFamily> _families = [];
    private List<MetricSample> _samples = [];

    /// <summary>All that were gathered.</summary>
    public IReadOnlyList<MetricFamily> Families => _families;

    /// <summary>Begins a family: its samples follow.</summary>
    public MetricsList Begin(string name, string type, string help)
    {
        _families.Add(new MetricFamily(name, type, help, _samples = []));
        return this;
    }

    /// <summary>A family that is one number, which may fall.</summary>
    public void Gauge(string name, string help, double value) => Begin(name, "gauge", help).Add(value);

    /// <summary>A family that is one number, which only grows.</summary>
    public void Counter(string name, string help, double value) => Begin(name, "counter", help).Add(value);

    /// <summary>A sample of the family.</summary>
    public void Add(double value, params ReadOnlySpan<(string Name, string Value)> labels) => Add("", value, labels);

    /// <summary>A sample whose name goes on after the family's.</summary>
    public void Add(string suffix, double value, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        var pairs = new KeyValuePair<string, object?>[labels.Length];
        for (int i = 0; i < pairs.Length; i++)
        {
            pairs[i] = new(labels[i].Name, labels[i].Value);
        }

        _samples.Add(new MetricSample(suffix, value, pairs));
    }

    /// <summary>A histogram of the family. Its buckets hold each what those before hold, too.</summary>
    public void Add(LatencyCounts latencies, params ReadOnlySpan<(string Name, string Value)> labels)
    {
        // One read of each number: what is counted meanwhile must not make a bucket larger than the next.
        long count = 0;
        for (int i = 0; i < latencies.Counts.Length; i++)
        {
            count += latencies.Counts[i];
            long end = LatencyCounts.Buckets.HighestOf(i) + 1;
            if (long.IsPow2(end) && end is >= 16 and < LatencyCounts.LongestMicros)
            {
                Add("_bucket", count, [.. labels, ("le", (end / 1e6m).ToString(CultureInfo.InvariantCulture))]);
            }
        }

        Add("_bucket", count, [.. labels, ("le", "+Inf")]);
        Add("_sum", latencies.SumMicros / 1e6, labels);
        Add("_count", count, labels);
    }
}
