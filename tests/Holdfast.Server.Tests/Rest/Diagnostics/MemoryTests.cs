using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Diagnostics;
using Holdfast.Rest.Json;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Diagnostics;

public sealed class MemoryTests : HostedTest
{
    [Fact]
    public async Task A_small_keyspace_is_measured_exactly_by_database_prefix_and_type()
    {
        Gate.Seed(Bytes("a:1"), new byte[1000]);
        Gate.Seed(Bytes("a:2"), new byte[2000], timeToLiveMs: 60_000);
        Gate.Seed(KeyDatabase.KeyOf(3, [0xFE]), new byte[500]);
        Gate.SeedList(Bytes("jobs"), Bytes("x"), Bytes("y"));
        MemoryReportBody report = await AnalyzeAsync("");

        Assert.Equal((true, true, 4L, 4L), (report.Complete, report.Exact, report.MeasuredKeys, report.TotalKeys));
        Assert.Equal(
            [new(0, ""), new(0, "a:"), new(0, "a:2"), new(0, "a:1"), new(0, "jobs"), new(3, ""), new KeyNameBody(3, "/g==", "base64")],
            report.Prefixes.Select(static row => row.Prefix));
        Assert.Equal(new UsageBody(2, 1065 + 2065, 0, 1, 1065, 2), report.Prefixes[1].Usage);
        Assert.Equal([("string", 3L), ("list", 1L)], report.Types.Select(static row => (row.Type, row.Usage.Keys)));
        Assert.Equal([false, true, true, true], report.Largest.Select(static key => key.TtlMs is null));
        Assert.Equal(("list", 2L), (report.Largest[^1].Type, report.Largest[^1].Elements));
    }

    [Fact]
    public async Task A_sample_is_marked_as_an_estimate_and_read_in_small_steps()
    {
        for (int i = 0; i < 4_000; i++)
        {
            Gate.Seed(Bytes($"{(i < 3_000 ? "a" : "z")}:{{tag}}{i}"), new byte[100]);
        }

        MemoryReportBody report = await AnalyzeAsync("?sample=1000");
        Assert.Equal((true, false, 4_000L), (report.Complete, report.Exact, report.Prefixes[0].Usage.Keys));
        Assert.InRange(report.MeasuredKeys, 300, 1_500);
        UsageBody last = report.Prefixes.Single(static row => row.Prefix.Name == "z:").Usage;
        Assert.InRange(last.Keys, 500, 1_500);

        // The fake cluster's counters report no bytes, which contradicts the sample.
        Assert.Null(last.MarginBytes);
        Assert.All(Gate.Seen.Where(static seen => seen.Operation == Operation.Scan),
            static scan => Assert.InRange((int)scan.Revision.Value, 1, KeySampler.MaxPageKeys));
        Assert.Equal(4_000, (await AnalyzeAsync("?sample=all")).MeasuredKeys);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task The_sample_of_a_restricted_user_is_drawn_from_the_keys_that_it_may_read()
    {
        for (int i = 0; i < 4_000; i++)
        {
            Gate.Seed(KeyDatabase.KeyOf(i % 2, Bytes($"many:{i}")), new byte[100]);
        }

        for (int i = 0; i < 600; i++)
        {
            Gate.SeedList(Bytes("many:queue"), Bytes("x"), Bytes("y"));
        }

        Gate.Seed(Bytes("few:1"), new byte[10]);
        Gate.Seed(KeyDatabase.KeyOf(12, "few:2"u8), new byte[10]);
        Gate.Seed(Bytes("z:open"), new byte[10]);
        Users.Set("ada", "on ~few:* ~few:1* ~z*n +@read +select");
        Users.Set("bob", "on ~*:open +@read");
        Users.Set("eve", "on ~many:* +@read +select");

        MemoryReportBody few = await AnalyzeAsync("?sample=1000", FakeUsers.As("ada"));
        Assert.Equal((true, 3L), (few.Exact, few.MeasuredKeys));
        Assert.Equal("z:open", Assert.Single((await AnalyzeAsync("?sample=1000", FakeUsers.As("bob"))).Largest).Key.Name);

        MemoryReportBody many = await AnalyzeAsync("?sample=1000", FakeUsers.As("eve"));
        Assert.False(many.Exact);
        Assert.InRange(many.MeasuredKeys, 800, 1_200);
        UsageBody strings = many.Types.Single(static row => row.Type == "string").Usage;
        Assert.InRange(strings.Keys, 3_990, 4_010);
        Assert.InRange(strings.MarginBytes!.Value, 1, strings.Bytes / 2);
        Assert.Contains(many.Largest, static key => key.Key.Name == "many:queue");
    }

    [Theory]
    [InlineData(1_005_000, true)]
    [InlineData(1_090_000, false)]
    [InlineData(41_000_000, false)]
    public void Margins_are_left_out_if_the_counters_show_that_the_sample_missed_large_keys(long counted, bool hasMargins)
    {
        var analysis = new MemoryAnalysis(counted);
        for (int i = 0; i < 5_000; i++)
        {
            var key = new SampledKey(Bytes($"a:{i}"), KeyType.String, 0, 0, Weight: 2);
            analysis.Cover(key);
            analysis.Add(key, 100);
        }

        Assert.All(analysis.Report(10_000, isComplete: true).Prefixes, row => Assert.Equal(hasMargins, row.Usage.MarginBytes > 0));
    }

    [Fact]
    public async Task A_user_learns_nothing_about_keys_that_it_may_not_read()
    {
        Gate.Seed(Bytes("app:1"), new byte[10]);
        Gate.Seed(KeyDatabase.KeyOf(2, "app:2"u8), new byte[10]);
        Gate.Seed(Bytes("secret:1"), new byte[9000]);
        Users.SetRole("ada", "reader", "app:");
        Users.Set("bob", "on ~app:* +@read");
        Users.Set("eve", "on %W~* +@read");
        Users.Set("max", "on ~* +@read -scan");

        Answer answer = await Host.SendAsync("GET", "/v1/memory", FakeUsers.As("ada"));
        Assert.DoesNotContain("secret", answer.Text, StringComparison.Ordinal);
        Assert.Equal((2L, null, null), (Read(answer.Text).MeasuredKeys, Read(answer.Text).TotalKeys, Read(answer.Text).TotalBytes));
        Assert.Empty((await AnalyzeAsync("", FakeUsers.As("eve"))).Prefixes);
        Assert.Equal(403, (await Host.SendAsync("GET", "/v1/memory", FakeUsers.As("max"))).Status);

        // Without SELECT, the other databases are out of reach.
        Assert.Equal("app:1", Assert.Single((await AnalyzeAsync("", FakeUsers.As("bob"))).Largest).Key.Name);
    }

    [Fact]
    public async Task An_analysis_ends_when_its_user_loses_rights()
    {
        Gate.Seed(Bytes("secret:1"), new byte[10]);
        Users.SetRole("ada", "reader");
        Gate.Holds = static seen => seen.Operation == Operation.Scan;
        Task<Answer> answer = Host.SendAsync("GET", "/v1/memory", FakeUsers.As("ada"));
        await Eventually.HoldsAsync(() => Gate.HeldCount == 1);
        Users.SetRole("ada", "reader", "app:");
        Gate.Release();
        Assert.Equal(403, (await answer).Status);
    }

    [Fact]
    public async Task A_third_analysis_is_refused_until_a_client_disconnects()
    {
        Gate.Holds = static seen => seen.Operation == Operation.Scan;
        Task<Answer> first = Host.SendAsync("GET", "/v1/memory");
        using (System.Net.Sockets.TcpClient second = await Host.ConnectAsync())
        {
            await second.GetStream().WriteAsync(Bytes("GET /v1/memory HTTP/1.1\r\nHost: localhost\r\n\r\n"));
            await Eventually.HoldsAsync(() => Gate.HeldCount == 2);
            Assert.Equal(429, (await Host.SendAsync("GET", "/v1/memory")).Status);
        }

        // An abandoned request closes its session.
        await Eventually.HoldsAsync(() => Gate.OpenSessions == 1);
        Gate.Release();
        Assert.Equal(200, (await first).Status);
        Assert.Equal(Gate.PartitionCount + 1, Gate.Seen.Count(static seen => seen.Operation == Operation.Scan));
        Assert.True((await AnalyzeAsync("")).Complete);
    }

    [Fact]
    public async Task A_partition_that_fails_gives_an_error_instead_of_a_partial_report()
    {
        Gate.Fails = static seen => seen is { Operation: Operation.Scan, Partition: 9 }
            ? new Fault(FaultCode.NoLeader, Outcome.NotApplied, "no leader") : null;
        Assert.Equal(503, (await Host.SendAsync("GET", "/v1/memory")).Status);
    }

    [Fact]
    public void An_interim_report_is_extrapolated_and_has_no_margins()
    {
        var analysis = new MemoryAnalysis(totalBytes: 1_000);
        var key = new SampledKey(Bytes("a:1"), KeyType.String, 0, 0, Weight: 25);
        analysis.Cover(key);
        analysis.Add(key, 10);
        MemoryReportBody report = analysis.Report(totalKeys: 100, isComplete: false);
        Assert.Equal((false, 0.25), (report.Exact, report.Progress));
        Assert.Equal(new UsageBody(100, 1_000, null, 100, 1_000, 1), report.Types[0].Usage);
        Assert.Equal(10, Assert.Single(report.Largest).Bytes);
    }

    [Theory]
    [InlineData("sample=999")]
    [InlineData("sample=many")]
    [InlineData("progress=maybe")]
    public async Task Invalid_parameters_are_refused(string query) =>
        Assert.Equal(400, (await Host.SendAsync("GET", $"/v1/memory?{query}")).Status);

    private static MemoryReportBody Read(string json) => JsonSerializer.Deserialize(json, RestJson.Default.MemoryReportBody)!;

    private async Task<MemoryReportBody> AnalyzeAsync(string query, params string[] headers)
    {
        Answer answer = await Host.SendAsync("GET", "/v1/memory" + query, headers);
        Assert.True(answer.Status == 200, answer.Text);
        return Read(answer.Text);
    }
}
