using System.Globalization;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Metrics;

public sealed partial class MetricsTests : HostedTest
{
    protected override RestOptions Options { get; } = new()
    {
        Clients = static () => (3, 900),
        MemoryParts = static () => [new("history", 7)],
    };

    [Fact]
    public async Task Every_sample_stands_under_the_help_and_type_of_its_family()
    {
        Know();
        foreach (string target in (string[])["/metrics", "/metrics/partitions"])
        {
            Answer answer = await Host.SendAsync("GET", target);
            Assert.Equal((200, "text/plain; version=0.0.4; charset=utf-8"), (answer.Status, answer.Header("Content-Type")));
            Assert.EndsWith("\n", answer.Text, StringComparison.Ordinal);
            string[] lines = answer.Text.TrimEnd('\n').Split('\n');
            HashSet<string> families = [];
            string family = "";
            for (int i = 0; i < lines.Length; i++)
            {
                if (lines[i].StartsWith("# HELP ", StringComparison.Ordinal))
                {
                    family = lines[i].Split(' ')[2];
                    Assert.True(families.Add(family), family);
                    Assert.Matches($"^# TYPE {family} (counter|gauge|histogram|summary)$", lines[++i]);
                    Assert.Equal(lines[i].EndsWith(" counter", StringComparison.Ordinal), family.EndsWith("_total", StringComparison.Ordinal));
                }
                else
                {
                    Match sample = Sample().Match(lines[i]);
                    Assert.True(sample.Success, lines[i]);
                    Assert.Contains(sample.Groups["name"].Value, (string[])[family, family + "_bucket", family + "_sum", family + "_count"]);
                    Assert.True(double.TryParse(sample.Groups["value"].Value, CultureInfo.InvariantCulture, out _), lines[i]);
                }
            }
        }
    }

    [Fact]
    public async Task A_standby_has_a_state_and_has_a_lag_only_with_a_complete_copy()
    {
        async Task<string> ScrapeAsync(StandbyView? standby)
        {
            Host.Cluster.Current = SampleViews.WithEverything with { Standby = standby };
            return (await Host.SendAsync("GET", "/metrics")).Text;
        }

        string primary = await ScrapeAsync(null);
        Has(primary, "holdfast_standby 0");
        Assert.DoesNotContain("holdfast_standby_", primary, StringComparison.Ordinal);

        string copying = await ScrapeAsync(new(StandbyState.Copying, "a:8000"));
        Has(copying, "holdfast_standby 1");
        Has(copying, "holdfast_standby_state{state=\"copying\"} 1");
        Assert.DoesNotContain("holdfast_standby_lag_seconds", copying, StringComparison.Ordinal);

        string takingOver = await ScrapeAsync(new(StandbyState.TakingOver, "a:8000") { LagMs = 1_500 });
        Has(takingOver, "holdfast_standby_state{state=\"copying\"} 0");
        Has(takingOver, "holdfast_standby_state{state=\"taking-over\"} 1");
        Has(takingOver, "holdfast_standby_lag_seconds 1.5");
    }

    [Fact]
    public async Task The_resident_memory_is_labelled_by_part() =>
        Has((await Host.SendAsync("GET", "/metrics")).Text, "holdfast_resident_memory_bytes{part=\"history\"} 7");

    [Fact]
    public async Task Requests_are_counted_by_strategy_and_one_on_a_single_key_is_direct()
    {
        Host.Requests.Add(Operation.Get, FaultCode.None, Outcome.Done, 5);
        Host.Requests.Add(RequestStrategy.Direct);
        Host.Requests.Add(RequestStrategy.Computed);
        string text = (await Host.SendAsync("GET", "/metrics")).Text;

        Has(text, "holdfast_strategy_requests_total{strategy=\"direct\"} 2");
        Has(text, "holdfast_strategy_requests_total{strategy=\"read\"} 0");
        Has(text, "holdfast_strategy_requests_total{strategy=\"computed\"} 1");
    }

    [Fact]
    public async Task A_request_is_in_all_buckets_that_are_long_enough_for_it()
    {
        Host.Requests.Add(Operation.Get, FaultCode.None, Outcome.Done, 1_000);
        Host.Requests.Add(Operation.Get, FaultCode.None, Outcome.Done, 5);
        Host.Requests.Add(Operation.List, FaultCode.Overloaded, Outcome.NotApplied, 80_000_000);
        string text = (await Host.SendAsync("GET", "/metrics")).Text;

        Has(text, "holdfast_requests_total{operation=\"get\",outcome=\"done\"} 2");
        Has(text, "holdfast_requests_total{operation=\"get\",outcome=\"unknown\"} 0");
        Has(text, "holdfast_requests_total{operation=\"list\",outcome=\"refused\"} 1");
        Has(text, "holdfast_request_duration_seconds_bucket{kind=\"read\",le=\"0.000016\"} 1");
        Has(text, "holdfast_request_duration_seconds_bucket{kind=\"read\",le=\"0.000512\"} 1");
        Has(text, "holdfast_request_duration_seconds_bucket{kind=\"read\",le=\"0.001024\"} 2");
        Has(text, "holdfast_request_duration_seconds_bucket{kind=\"read\",le=\"33.554432\"} 2");
        Has(text, "holdfast_request_duration_seconds_bucket{kind=\"read\",le=\"+Inf\"} 3");
        Has(text, "holdfast_request_duration_seconds_count{kind=\"read\"} 3");
        Has(text, "holdfast_request_duration_seconds_count{kind=\"write\"} 0");
    }

    [Fact]
    public async Task A_node_tells_of_itself_and_how_many_of_the_cluster_are_in_which_state()
    {
        Know();
        string text = (await Host.SendAsync("GET", "/metrics")).Text;

        foreach (string line in (string[])
        [
            "holdfast_build_info{version=\"0.1.0\"} 1",
            "holdfast_ready 1",
            "holdfast_connections 3",
            "holdfast_connections_limit 900",
            "holdfast_memory_bytes 4096",
            "holdfast_memory_limit_bytes 0",
            "holdfast_memory_evicts 0",
            "holdfast_evicted_keys_total 0",
            "holdfast_disk_free_bytes 1000",
            "holdfast_disk_size_bytes 4000",
            "holdfast_log_sync_seconds{quantile=\"0.99\"} 0.00025",
            "holdfast_log_sync_seconds_sum 1.5",
            "holdfast_log_sync_seconds_count 7",
            "holdfast_replication_lag_entries 12",
            "holdfast_nodes{state=\"up\"} 1",
            "holdfast_nodes{state=\"down\"} 1",
            "holdfast_nodes{state=\"joining\"} 0",
            "holdfast_partitions{state=\"ok\"} 2",
            "holdfast_partitions{state=\"no-leader\"} 1",
            "holdfast_problems{code=\"node-down\"} 1",
            "holdfast_partitions_at_risk 1",
            "holdfast_clock_offset_seconds -0.25",
            "holdfast_leaderships_total 5",
            "holdfast_elections_total 2",
            "holdfast_moves{state=\"running\"} 1",
            "holdfast_moves{state=\"waiting\"} 1",
            "holdfast_moves_progress_ratio 0.43",
        ])
        {
            Has(text, line);
        }

        Assert.DoesNotContain("partition=", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_partition_is_told_by_the_node_that_leads_it()
    {
        Know();
        string text = (await Host.SendAsync("GET", "/metrics/partitions")).Text;

        Has(text, "holdfast_partition_keys{partition=\"1\"} 10");
        Has(text, "holdfast_partition_replication_lag_entries{partition=\"1\",peer=\"1\"} 12");
        Assert.DoesNotContain("partition=\"0\"", text, StringComparison.Ordinal);
        Assert.DoesNotContain("partition=\"2\"", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_proxy_has_no_disk_to_tell_of()
    {
        Know();
        Host.Cluster.Current = Host.Cluster.Current with { Self = 9 };
        string text = (await Host.SendAsync("GET", "/metrics")).Text;

        Assert.DoesNotContain("holdfast_disk", text, StringComparison.Ordinal);
        Has(text, "holdfast_nodes{state=\"up\"} 1");
    }

    [GeneratedRegex("""^(?<name>[a-z_]+)(\{[a-z]+="[^"\\]*"(,[a-z]+="[^"\\]*")*\})? (?<value>\S+)$""",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Sample();

    private static void Has(string text, string line) => Assert.Contains(line + "\n", text, StringComparison.Ordinal);

    private void Know() => Host.Cluster.Current = SampleViews.WithEverything;
}
