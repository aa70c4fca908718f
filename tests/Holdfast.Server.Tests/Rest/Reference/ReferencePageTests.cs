using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Tests.Hosting;
using Holdfast.Rest.Tests.Metrics;

namespace Holdfast.Rest.Tests.Reference;

/// <summary>The reference pages for metrics and errors match the code. <c>HOLDFAST_REWRITE=1</c> updates their generated tables.</summary>
public sealed partial class ReferencePageTests : HostedTest
{
    private const string MetricsPage = "docs/reference/metrics.md";
    private const string ErrorsPage = "docs/reference/errors.md";

    protected override RestOptions Options { get; } = new()
    {
        CertificateEnd = static () => DateTimeOffset.UnixEpoch,
        MemoryParts = static () => [new("keys", 1)],
        Etcd = static () => new([("Put", 1, 0)], 0, 0, 0, 0, 0),
    };

    [Theory]
    [InlineData("/metrics")]
    [InlineData("/metrics/partitions")]
    public async Task The_metrics_page_lists_every_metric_that_is_served(string path)
    {
        Host.Cluster.Current = SampleViews.WithEverything;
        string served = (await Host.SendAsync("GET", path)).Text;
        string[] rows = [.. MetricFamily().Matches(served).Select(DescribeMetric).Order(StringComparer.Ordinal)];

        Assert.Equal(served.Split("# TYPE ").Length - 1, rows.Length);
        new ManualSection(MetricsPage, $"`GET {path}`").AssertRowsOrRewrite(rows);
    }

    [Fact]
    public void The_errors_page_lists_every_fault()
    {
        var section = new ManualSection(ErrorsPage, "Request errors");
        section.AssertRowsOrRewrite(
            from code in Enum.GetValues<FaultCode>()
            where code != FaultCode.None
            let row = code.Row()
            let prefix = row.RedisText?.Split(' ')[0] ?? "ERR"
            select $"| `{row.Name}` | {row.HttpStatus} | `{prefix}` | {(row.IsPassing ? "Yes" : "No")} | {section.MeaningOf(row.Name)} |");
    }

    [Fact]
    public void The_errors_page_lists_every_code_that_only_HTTP_has()
    {
        var section = new ManualSection(ErrorsPage, "HTTP-only errors");
        section.AssertRowsOrRewrite(
            from kind in Problem.Kinds.ExceptBy(Enum.GetValues<FaultCode>().Select(static code => code.Name()), static kind => kind.Code)
            select $"| `{kind.Code}` | {kind.Status} | {section.MeaningOf(kind.Code)} |");
    }

    // Cluster problems have no table in the code: each code is a literal at the place that detects the problem.
    [Fact]
    public void The_errors_page_lists_exactly_the_cluster_problems_in_the_source()
    {
        IEnumerable<string> codes = ReadSources("core/Holdfast.Runtime").Concat(ReadSources("server/Holdfast.Server"))
            .Where(static text => text.Contains("NodeProblem", StringComparison.Ordinal)
                || text.Contains("HostProblem", StringComparison.Ordinal)
                || text.Contains("ProblemView", StringComparison.Ordinal))
            .SelectMany(static text => ProblemCode().Matches(text))
            .Select(static match => match.Groups["code"].Value);

        Assert.Equal(
            codes.Distinct().Order(StringComparer.Ordinal),
            new ManualSection(ErrorsPage, "Cluster problem codes").Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_errors_page_lists_exactly_the_exit_statuses_in_the_source()
    {
        string source = Assert.Single(ReadSources("tools/Holdfast.Cli"), static text => ExitStatusClass().IsMatch(text));
        IEnumerable<string> statuses = ExitStatus().Matches(source).Select(static match => match.Groups["status"].Value);

        Assert.Equal(statuses, new ManualSection(ErrorsPage, "Exit statuses").Keys);
    }

    private static string DescribeMetric(Match family)
    {
        string[] labels = [.. Label().Matches(family.Groups["samples"].Value).Select(static label => label.Value).Distinct()];
        string name = family.Groups["name"].Value + (labels.Length > 0 ? $"{{{string.Join(',', labels)}}}" : "");
        return $"| `{name}` | {family.Groups["type"].Value} | {family.Groups["help"].Value} |";
    }

    private static IEnumerable<string> ReadSources(string project) =>
        Directory.EnumerateFiles(Repository.PathOf($"src/{project}"), "*.cs", SearchOption.AllDirectories).Select(File.ReadAllText);

    [GeneratedRegex(@"# HELP (?<name>\S+) (?<help>.+)\n# TYPE \S+ (?<type>\w+)\n(?<samples>[^#]*)", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex MetricFamily();

    [GeneratedRegex("""(?<=[{,])\w+(?==")""", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Label();

    [GeneratedRegex("""(\bCode = |new (ProblemView|HostProblem)\(\s*|\sAdd\(\s*)"(?<code>[a-z-]+)",""",
        RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex ProblemCode();

    [GeneratedRegex(@"\bclass ExitStatus\b", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex ExitStatusClass();

    [GeneratedRegex(@"const int \w+ = (?<status>\d+);", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex ExitStatus();
}
