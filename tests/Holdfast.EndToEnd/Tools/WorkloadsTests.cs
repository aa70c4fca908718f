using System.Globalization;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Tools;

/// <summary>The smoke form of bench/workloads: that it works, not how fast anything is.</summary>
[Trait("Tier", "Extended")]
public sealed class WorkloadsTests
{
    private static readonly string Workloads = Path.Combine(Repository.Root, "bench", "workloads");

    [FactNeeding("python3", "redis-server", "redis-benchmark", "node", "npm")]
    public async Task A_short_run_prints_a_row_for_each_kind_of_client_and_removes_its_data()
    {
        string[] names = ["limiter-hot", "streams", "sidekiq", "pubsub", "bullmq-tag-3", "setbit"];
        using var folder = new TemporaryFolder();
        string[] arguments =
        [
            Workloads, "--only", string.Join(',', names), "--seconds", "0.2", "--warm", "0.1", "--pairs", "1", "--nodes", "2",
            "--program", Repository.ShellCommand, "--peer", Tool.Find("redis-server")!,
            "--port", FreePorts.Take(3).ToString(CultureInfo.InvariantCulture), "--directory", folder.Path,
        ];
        Ended ended = (await Tool.RunAsync("python3", arguments, null, null, TimeSpan.FromMinutes(4))).Succeeded();

        string[][] rows = [.. ended.Lines.Where(line => line.StartsWith('|')).Skip(2).Select(line => line.Trim('|', ' ').Split(" | "))];
        Assert.Equal(names, rows.Select(cells => cells[0]));
        Assert.All(rows, cells => Assert.True(double.Parse(cells[1], CultureInfo.InvariantCulture) > 0, $"{cells[0]} did some work"));
        Assert.Contains("**Hardware.**", ended.Out, StringComparison.Ordinal);
        Assert.Contains("The geometric mean of the ratios is", ended.Out, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(folder.Path));
    }

    [FactNeeding("python3")]
    public async Task A_peer_that_is_not_installed_is_named_before_anything_starts()
    {
        Ended ended = await Tool.RunAsync("python3", [Workloads, "--peer", "no-such-server"]);
        Assert.Equal(2, ended.Status);
        Assert.Contains("no-such-server was not found", ended.Error, StringComparison.Ordinal);
    }
}
