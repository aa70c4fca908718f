using System.Text.Json;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Output;

public sealed class MemoryTextTests
{
    private const long MiB = 1024 * 1024;

    [Theory]
    [InlineData(100, 1L, null)]
    [InlineData(140, null, "missed")]
    [InlineData(104, null, "missed")]
    [InlineData(60, 50L, "overrated")]
    public async Task A_sample_that_disagrees_with_the_counters_gets_a_warning(long actualMiB, long? marginMiB, string? verdict)
    {
        string text = await PrintAsync(actualMiB, marginMiB, measuredKeys: 100);

        Assert.Equal(verdict is null, text.Contains("95% confidence", StringComparison.Ordinal));
        Assert.Equal(marginMiB is not null, text.Contains('±', StringComparison.Ordinal));
        Assert.Equal(verdict is not null, text.Contains($"It has probably {verdict}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_estimate_from_two_keys_is_marked()
    {
        string text = await PrintAsync(actualMiB: 100, marginMiB: 1, measuredKeys: 2);
        Assert.Contains("MiB (from only 2 keys)", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Search_indexes_are_listed_with_their_sizes() => Assert.Matches(
        @"search index\s+3(\.0)? MiB\s+40\s+2(\.0)? MiB\s+notes", await PrintAsync(actualMiB: 100, marginMiB: 1, measuredKeys: 500));

    /// <summary>Prints a report that estimates 100 MiB.</summary>
    private static async Task<string> PrintAsync(long actualMiB, long? marginMiB, int measuredKeys)
    {
        using var node = new UserServer();
        var usage = new { keys = 1_000, bytes = 100 * MiB, margin_bytes = marginMiB * MiB, measured_keys = measuredKeys };
        node.Answer("GET /v1/memory?progress=true&sample=100000", $$"""
            {"complete":true,"total_keys":1000,"total_bytes":{{actualMiB * MiB}},"prefixes":[],"largest":[],
            "indexes":[{"name":{"database":0,"name":"notes"},"keys":40,"bytes":{{3 * MiB}},"vector_bytes":{{2 * MiB}} }],
            "types":[{"type":"hash","usage":{{JsonSerializer.Serialize(usage)}} }]}
            """.ReplaceLineEndings(""));
        var cli = new CliRun();
        Assert.True(await cli.RunAsync("memory", "--endpoint", node.Address, "--timeout", "60s") == 0, cli.Error);
        return cli.Output;
    }
}
