using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Telemetry;

namespace Holdfast.Cli.Tests.Servers;

public sealed class OtlpSettingsTests
{
    private const string Prefix = "OTEL_EXPORTER_OTLP_";

    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData(null, "ENDPOINT=http://a:4318", "http://a:4318/v1/metrics")]
    [InlineData(null, "ENDPOINT=https://a/base/", "https://a/base/v1/metrics")]
    [InlineData(null, "ENDPOINT=http://a/base METRICS_ENDPOINT=", "http://a/base/v1/metrics")]
    [InlineData(null, "ENDPOINT=http://a METRICS_ENDPOINT=http://b:1", "http://b:1/")]
    [InlineData(null, "METRICS_ENDPOINT=http://b/v1/metrics/", "http://b/v1/metrics/")]
    [InlineData(null, "ENDPOINT=http://a:4317 METRICS_PROTOCOL=GRPC", "http://a:4317/")]
    [InlineData(null, "ENDPOINT=http://a PROTOCOL=grpc METRICS_PROTOCOL=http/protobuf", "http://a/v1/metrics")]
    [InlineData(null, "TRACES_ENDPOINT=http://a", null)]
    [InlineData(null, "ENDPOINT=http://a OTEL_METRICS_EXPORTER=none", null)]
    [InlineData("http://flag", "METRICS_ENDPOINT=http://b", "http://flag/v1/metrics")]
    [InlineData("http://flag/own", "", "http://flag/own")]
    public void The_endpoint_follows_the_specification(string? flag, string variables, string? endpoint)
    {
        Assert.Equal(endpoint, Read(variables, flag)?.Endpoint.ToString());
        Assert.Empty(_warnings);
    }

    [Theory]
    [InlineData("HEADERS")]
    [InlineData("TIMEOUT")]
    [InlineData("COMPRESSION")]
    [InlineData("CERTIFICATE")]
    [InlineData("CLIENT_CERTIFICATE")]
    [InlineData("CLIENT_KEY")]
    public void A_variable_for_metrics_replaces_the_general_one_unless_it_is_empty(string option)
    {
        Assert.Equal("own", Read($"ENDPOINT=http://a {option}=general METRICS_{option}=own")!.Overrides[Prefix + option]);
        Assert.Equal("general", Read($"ENDPOINT=http://a {option}=general METRICS_{option}=")!.Overrides[Prefix + option]);
    }

    [Theory]
    [InlineData("ENDPOINT=http://a METRICS_ENDPOINT=collector:4318", "METRICS_ENDPOINT", false)]
    [InlineData("ENDPOINT=http://a PROTOCOL=http/json", "PROTOCOL", true)]
    public void A_value_that_cannot_be_used_is_reported_by_its_name(string variables, string name, bool exports)
    {
        Assert.Equal(exports, Read(variables) is not null);
        Assert.Contains(Prefix + name, Assert.Single(_warnings), StringComparison.Ordinal);
    }

    private OtlpSettings? Read(string variables, string? flag = null)
    {
        Dictionary<string, string> environment = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(variable => variable.Split('=', 2))
            .ToDictionary(pair => pair[0].StartsWith("OTEL", StringComparison.Ordinal) ? pair[0] : Prefix + pair[0], pair => pair[1]);
        return OtlpSettings.Read(flag is null ? null : new Uri(flag), environment.GetValueOrDefault, TestLog.To(_warnings.Add));
    }
}
