using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Telemetry;

/// <summary>
/// Where and how metrics are exported, by the OpenTelemetry specification ("OpenTelemetry Protocol Exporter"). The SDK's exporter for
/// metrics reads only the general variables, so those for metrics are resolved here.
/// </summary>
/// <param name="Endpoint">The URL to export to, complete for HTTP.</param>
/// <param name="Overrides">Values that the SDK gets in place of the general variables.</param>
internal sealed record OtlpSettings(Uri Endpoint, IReadOnlyDictionary<string, string?> Overrides)
{
    private const string General = "OTEL_EXPORTER_OTLP_";
    private const string OfMetrics = "OTEL_EXPORTER_OTLP_METRICS_";
    private const string Http = "http/protobuf";
    private const string Grpc = "grpc";
    private const string MetricsPath = "/v1/metrics";

    private static readonly string[] Options = ["HEADERS", "TIMEOUT", "COMPRESSION", "CERTIFICATE", "CLIENT_CERTIFICATE", "CLIENT_KEY"];

    /// <summary>The settings; null if nothing is to be exported.</summary>
    /// <param name="flag">The value of <c>--otlp-endpoint</c>, which comes before the variables.</param>
    /// <param name="environment">Reads a variable.</param>
    /// <param name="log">Is told of values that can't be used.</param>
    public static OtlpSettings? Read(Uri? flag, Func<string, string?> environment, ILogger log)
    {
        // An empty variable counts as unset, and enumerated values ignore case.
        string? Get(string name) => environment(name)?.Trim() is { Length: > 0 } value ? value : null;
        string NameOf(string option) => (Get(OfMetrics + option) is null ? General : OfMetrics) + option;
        bool Is(string name, string value) => string.Equals(Get(name), value, StringComparison.OrdinalIgnoreCase);

        string source = NameOf("ENDPOINT");
        if (flag is null && (Get(source) is null || Is("OTEL_METRICS_EXPORTER", "none")))
        {
            return null;
        }

        Uri? endpoint = flag;
        if (endpoint is null && !(Uri.TryCreate(Get(source), UriKind.Absolute, out endpoint) && endpoint.Scheme is "http" or "https"))
        {
            log.OtlpEndpointInvalid(source);
            return null;
        }

        string protocol = NameOf("PROTOCOL");
        bool isGrpc = Is(protocol, Grpc);
        if (!isGrpc && Get(protocol) is { } unknown && !Is(protocol, Http))
        {
            log.OtlpProtocolUnknown(protocol, unknown);
        }

        if (!isGrpc && (flag is null ? !source.StartsWith(OfMetrics, StringComparison.Ordinal) : flag.AbsolutePath == "/"))
        {
            endpoint = new UriBuilder(endpoint) { Path = endpoint.AbsolutePath.TrimEnd('/') + MetricsPath }.Uri;
        }

        Dictionary<string, string?> overrides = Options.ToDictionary(option => General + option, option => Get(NameOf(option)));
        overrides[General + "PROTOCOL"] = isGrpc ? Grpc : Http;
        return new OtlpSettings(endpoint, overrides);
    }
}
