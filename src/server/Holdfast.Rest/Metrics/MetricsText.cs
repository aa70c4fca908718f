using System.Globalization;
using System.Text;

namespace Holdfast.Rest.Metrics;

/// <summary>Writes Prometheus' text format: families of samples, each under its help and type.</summary>
public static class MetricsText
{
    /// <summary>The media type.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>The text of some families.</summary>
    public static byte[] Of(IReadOnlyList<MetricFamily> families)
    {
        var text = new StringBuilder();
        foreach (MetricFamily family in families)
        {
            text.Append("# HELP ").Append(family.Name).Append(' ').Append(family.Help).Append('\n');
            text.Append("# TYPE ").Append(family.Name).Append(' ').Append(family.Type).Append('\n');
            foreach (MetricSample sample in family.Samples)
            {
                text.Append(family.Name).Append(sample.Suffix);
                char before = '{';
                foreach ((string name, object? label) in sample.Labels)
                {
                    text.Append(before).Append(name).Append("=\"").Append(Escape((string)label!)).Append('"');
                    before = ',';
                }

                text.Append(sample.Labels.Count == 0 ? " " : "} ").Append(sample.Value.ToString(CultureInfo.InvariantCulture)).Append('\n');
            }
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }

    private static string Escape(string label) =>
        label.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
}
