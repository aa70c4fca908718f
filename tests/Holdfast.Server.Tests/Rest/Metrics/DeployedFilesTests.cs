using System.Text.Json;
using System.Text.RegularExpressions;
using Holdfast.Rest.Tests.Hosting;
using Holdfast.Rest.Tests.Reference;

namespace Holdfast.Rest.Tests.Metrics;

/// <summary>The rules and dashboards in <c>deploy/</c> name nothing that a node doesn't serve, and link to what to do.</summary>
public sealed partial class DeployedFilesTests : HostedTest
{
    protected override RestOptions Options { get; } = new() { CertificateEnd = static () => DateTimeOffset.UnixEpoch };

    [Fact]
    public async Task Every_metric_and_label_that_they_name_is_served()
    {
        Host.Cluster.Current = SampleViews.WithEverything;
        string served = (await Host.SendAsync("GET", "/metrics")).Text + (await Host.SendAsync("GET", "/metrics/partitions")).Text;
        string[] codes = [.. new ManualSection("docs/reference/errors.md", "Cluster problem codes").Keys];
        int seen = 0;
        foreach ((string file, string expression) in Expressions())
        {
            foreach (Match use in Use().Matches(expression))
            {
                string name = use.Groups["name"].Value;
                Assert.True(served.Contains($"\n{name}{{", StringComparison.Ordinal) || served.Contains($"\n{name} ", StringComparison.Ordinal), $"{file} names {name}");
                foreach (Match label in Label().Matches(use.Groups["labels"].Value).Where(static label => label.Groups["label"].Value != "job"))
                {
                    foreach (string value in label.Groups["value"].Value.Split('|'))
                    {
                        bool isServed = name == "holdfast_problems"
                            ? codes.Contains(value)
                            : served.Split('\n').Any(line => line.StartsWith(name + "{", StringComparison.Ordinal) && line.Contains($"{label.Groups["label"].Value}=\"{value}\"", StringComparison.Ordinal));
                        Assert.True(isServed, $"{file} names {name} with {label.Value}");
                    }
                }

                seen++;
            }
        }

        Assert.True(seen > 50, $"{seen} uses of metrics were found");
    }

    [Fact]
    public void Every_alert_has_a_section_that_says_what_to_do()
    {
        string rules = File.ReadAllText(Repository.PathOf("deploy/prometheus/alerts.yml"));
        string[] alerts = [.. Alert().Matches(rules).Select(static alert => alert.Groups["name"].Value)];
        string[] page = File.ReadAllLines(Repository.PathOf("docs/operations/alerts.md"));
        string[] anchors = [.. page.Where(static line => line.StartsWith("## ", StringComparison.Ordinal)).Select(static line => line[3..])];
        Assert.Equal(alerts, anchors);
        Assert.Equal(alerts.Select(static alert => $"docs/operations/alerts.md#{alert.ToLowerInvariant()}"), Runbook().Matches(rules).Select(static link => link.Groups["link"].Value));
        Assert.All(["severity: ", "summary: ", "description: "], part => Assert.Equal(alerts.Length, rules.Split(part).Length - 1));
    }

    private static IEnumerable<(string File, string Expression)> Expressions()
    {
        yield return ("alerts.yml", File.ReadAllText(Repository.PathOf("deploy/prometheus/alerts.yml")));
        foreach (string file in Directory.GetFiles(Repository.PathOf("deploy/grafana"), "*.json"))
        {
            using JsonDocument dashboard = JsonDocument.Parse(File.ReadAllText(file));
            foreach (JsonElement panel in dashboard.RootElement.GetProperty("panels").EnumerateArray())
            {
                foreach (JsonElement target in panel.GetProperty("targets").EnumerateArray())
                {
                    yield return (Path.GetFileName(file), target.GetProperty("expr").GetString()!);
                }
            }
        }
    }

    [GeneratedRegex("""\b(?<name>(holdfast|process)_[a-z_]+)(\{(?<labels>[^}]*)\})?""",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Use();

    [GeneratedRegex("""(?<label>\w+)=~?"(?<value>[^"]*)"?""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Label();

    [GeneratedRegex(@"- alert: (?<name>\w+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Alert();

    [GeneratedRegex(@"runbook_url: (?<link>\S+)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Runbook();
}
