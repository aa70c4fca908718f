using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Holdfast.EndToEnd.Etcd;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Tools;

/// <summary>Checks that each subcommand of bench/run works, and not how fast anything is.</summary>
[Trait("Tier", "Extended")]
public sealed partial class BenchCommandTests : IDisposable
{
    private const string ShortRounds = "--rounds 2 --seconds 0.05 --warm 0.05 --nodes 1";

    // An election can fail a benchmark of several nodes, so a busy machine must not cause one.
    private const string NoElections = "--flags=--election-timeout=3s";
    private const string Idle = $"idle --seconds 0.1 --warm 0.1 {NoElections}";
    private const string OtherSection = "between\n<!-- FIGURES: commands -->\nold\n<!-- END -->\n";

    // Debian's Redis may be too old for WAITAOF.
    private static readonly string NewerPeer = $"--peer {RedisServer.Redis8Program ?? "redis-server"}";

    private static readonly string Bench = Path.Combine(Repository.Root, "bench", "run");

    // Not among the temporary files, which may be in memory: the benchmarks refuse that.
    private readonly DirectoryInfo _folder = Directory.CreateDirectory(
        Path.Combine(AppContext.BaseDirectory, string.Create(CultureInfo.InvariantCulture, $"benchmarks-{Environment.ProcessId}")));

    private string Data => PathOf("data");

    [FactNeeding("python3", "setpriv", "redis-server", "redis-benchmark", "redis-cli", Needs.Disk)]
    public async Task The_main_subcommands_print_their_figures_and_remove_their_data()
    {
        await RunAsync(Cases().Where(each => each.Arguments[0] is "commands" or "costs" or "large" or "memory" or "idle"));

        Assert.Empty(Directory.GetFileSystemEntries(Data));
    }

    [FactNeeding("python3", "setpriv", "redis-server", "redis-benchmark", "redis-cli", "node", "npm", ReferenceEtcd.Program, Needs.Disk)]
    [Trait("Tier", "Long")]
    public async Task Every_subcommand_prints_its_figures_and_removes_its_data()
    {
        await WriteStandInsAsync();
        await File.WriteAllTextAsync(PathOf("page.md"), $"before\n<!-- FIGURES: {Idle} -->\n{OtherSection}");
        Case[] cases = Cases();
        Ended help = (await Tool.RunAsync(Bench, ["--help"])).Succeeded();
        Assert.Equal(
            Subcommand().Matches(help.Out).Select(match => match.Value.Trim()).Order(StringComparer.Ordinal),
            cases.Select(each => each.Arguments[0]).Append("vectors").Order(StringComparer.Ordinal));

        await RunAsync(cases);

        // That one needs a data set and its own Python environment, which the tests don't install.
        Assert.Contains("conda-forge's hnswlib", (await Tool.RunAsync(Bench, OnCluster("vectors"))).Error, StringComparison.Ordinal);

        string page = await ReadAsync("page.md");
        Assert.Matches(
            @"(?s)^before\n[^\n]+\n\n    bench/run idle [^\n]+\n\n\| Threads .*\| All .*\n<!-- END -->\n" + OtherSection + "$", page);
        Assert.Equal(4, XDocument.Parse(await ReadAsync("steady.svg")).Descendants().Count(part => part.Name.LocalName == "polyline"));
        Assert.Equal(9, XDocument.Parse(await ReadAsync("ratios.svg")).Descendants().Count(part => part.Name.LocalName == "rect"));
        Assert.NotEqual(0, new FileInfo(PathOf("profile.mibc")).Length);
        Assert.Empty(Directory.GetFileSystemEntries(Data));
    }

    [FactNeeding("python3", "setpriv", Needs.Disk)]
    public async Task A_benchmark_that_is_stopped_ends_its_servers_and_removes_their_data()
    {
        using Process bench = Tool.Start(Bench, OnCluster("idle --warm 600"));
        Task<Ended> ending = Tool.EndOfAsync(bench, bench.StandardOutput.ReadToEndAsync(), bench.StandardError.ReadToEndAsync());
        DirectoryInfo data = Directory.CreateDirectory(Data);
        await Patience.UntilAsync(
            "the server has created its data directory",
            () => Task.FromResult(data.EnumerateDirectories("data", SearchOption.AllDirectories).Any()));
        string children = string.Create(CultureInfo.InvariantCulture, $"/proc/{bench.Id}/task/{bench.Id}/children");
        string server = (await File.ReadAllTextAsync(children)).Trim();

        await Tool.SignalAsync("TERM", bench.Id);

        Assert.Equal(143, (await ending).Status);
        Assert.False(Directory.Exists($"/proc/{server}"));
        Assert.Empty(Directory.GetFileSystemEntries(Data));
    }

    [FactNeeding("python3", Needs.Disk)]
    public async Task A_peer_that_is_not_installed_is_named_before_anything_starts()
    {
        Ended ended = await Tool.RunAsync(Bench, OnCluster("applications --only set --peer no-such-server"));
        Assert.Equal(1, ended.Status);
        Assert.Contains("no-such-server was not found", ended.Error, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>Matches a table row whose first figure is not zero.</summary>
    private static string Row(string title) => $@"\n\| {Regex.Escape(title)} \| [0.]*[1-9].*";

    [GeneratedRegex(@"^    [a-z]+\b", RegexOptions.Multiline, 60_000)]
    private static partial Regex Subcommand();

    // Much of each run is spent waiting, so they overlap.
    private Task RunAsync(IEnumerable<Case> cases) =>
        Parallel.ForEachAsync(cases, new ParallelOptions { MaxDegreeOfParallelism = 3 }, async (each, _) =>
        {
            string[] command = [$"PATH={_folder.FullName}:{Environment.GetEnvironmentVariable("PATH")}", Bench, .. each.Arguments];
            Ended ended = await Tool.RunAsync("env", command, folder: _folder.FullName, patience: TimeSpan.FromMinutes(4));
            Assert.True(
                ended.Status == 0 && Regex.IsMatch(ended.Out, each.Output, RegexOptions.Singleline, TimeSpan.FromSeconds(10)),
                $"bench/run {string.Join(' ', each.Arguments)} exited with {ended.Status}\n{ended.Out}\n{ended.Error}");
        });

    // The longest come first.
    private Case[] Cases() =>
    [
        new(
            [
                .. OnCluster("profile --only commands --seconds 0.02 --nodes 1 --output profile.mibc", Repository.BuiltProgram),
                "--converter", Repository.BenchProgram("Holdfast.Bench.Profile"),
            ],
            @"profile\.mibc has \d+ methods"),
        new(OnCluster("mixed --minutes 0.2 --fault-every 1"), Row("Resident MiB, median | 0") + "the restored backup matches"),
        new(OnCluster($"latency --keys 1000 --rate 200 --seconds 0.1 {NoElections}"), Row("Snapshots") + Row("Backup") + Row("Failover")),
        new(
            OnCluster($"replicated --only limiter-hot,streams,multi-read --svg ratios.svg {ShortRounds} {NewerPeer}"),
            Row("limiter-hot") + Row("streams") + Row("multi-read") + "†.*Geometric mean"),
        new(OnCluster($"floor --only limiter-hot {ShortRounds}"), "Servers in the kernel.*" + Row("limiter-hot")),
        new(OnCluster($"documents --large-kib 8 {ShortRounds}"), Row("json-set") + Row("json-get") + Row("json-update-large")),
        new(
            OnCluster($"search --only writes unindexed lookup stalls --keys 500 --written-keys 100 {ShortRounds}"),
            Row("Indexed `HSET`/s") + Row("Index bytes per key") + Row("Tag lookup, CPU µs") + "Longest stall"),
        new(OnCluster($"scale --keys 50 --clients 2 {ShortRounds}"), Row("50") + Row("500")),
        new(
            OnCluster($"applications --only limiter-hot,streams,pubsub,bullmq-tag-3 {ShortRounds}"),
            Row("limiter-hot") + Row("streams") + Row("pubsub") + Row("bullmq-tag-3") + "geometric mean"),
        new(
            OnCluster($"network --round-trips 2 --seconds 0.05 --warm 0.05 {NoElections}"),
            Row("`SET` at another node, p50 in ms") + Row("Failover after this load, until the next write, in s")),
        new(OnCluster(Idle), @"\| All \|"),
        new(OnCluster("page --page page.md --only idle"), "^$"),
        new(OnCluster("start --rounds 1 --seconds 2 --keys 1000 --nodes 1"), Row("Steady `SET`/s") + Row("`holdfast get`, s")),

        // A stall can leave either second without a reply.
        new(OnCluster("steady --seconds 2 --past 1000 --nodes 1 --svg steady.svg"), $@"^(?=.*\n\| 2 \| ).*({Row("1")}|{Row("2")})"),
        new(OnCluster($"commands --loads set-c4,lightget-c2-p16 --keys 1000 {ShortRounds}"), Row("SET c4") + Row("LIGHTGET c2 P16")),
        new(OnCluster("resize --megabytes 1 --seconds 1 --partitions 2 --nodes 1"), Row("Split") + Row("Merge")),
        new(
            OnCluster("standby --keys 1000 --rate 200 --seconds 0.5 --warm 0.1 --switchovers 2 --requests 200 --nodes 1"),
            Row("Lag at p99, ms") + Row("Write pause of a switchover, s") + Row("Promotion, until the first write, s") + Row("Stalled")),
        new(OnCluster("large --mebibytes 1 --seconds 0.05 --nodes 1"), Row("Read 1 MiB | HTTP") + Row("Write 1 MiB | Redis")),
        new(
            ["instructions", "--program", Repository.BenchProgram("Holdfast.Bench.Micro")],
            @"\| SET \| 400 \|.*\| pipelined GET \| 100 \|"),
        new(OnCluster($"etcd --only put --etcd {ReferenceEtcd.Program} --etcd-client etcd-load {ShortRounds}"), Row("put, 100,000 keys")),
        new(OnCluster("cache --seconds 0.1 --mebibytes 8 --nodes 1"), @"\| Holdfast [^\n]+% \| 0 \|.*\| Redis [^\n]+% \| 0 \|"),
        new(OnCluster("memory --keys 1000 --idle 0.01"), @"\| Holdfast [^|]+\| After a restart \| [1-9].*\| Redis [^|]+\| After FLUSHALL"),
        new(OnCluster("costs --only lists --match LLEN --batches 1"), Row("`LLEN list`") + "The worst ratios.*" + Row("`LLEN list`")),
        new(OnCluster("stalls --size 1000 --only places_and_streams --limit 120"), @"`XRANGE [^\n]+ 100 elements"),
    ];

    private string[] OnCluster(string arguments, string? program = null) =>
    [
        .. arguments.Split(' '), "--program", program ?? Repository.Program, "--directory", Data,
        "--port", FreePorts.Take(8).ToString(CultureInfo.InvariantCulture),
    ];

    /// <summary>
    /// Valgrind would take a minute, and etcd's client needs Go. These scripts print results in their formats, and the one for Valgrind
    /// still runs the counted program.
    /// </summary>
    private async Task WriteStandInsAsync()
    {
        await WriteScriptAsync("etcd-load", """echo '{"requests":100,"seconds":1,"p50_ms":1,"p99_ms":2,"max_ms":3,"client_cpu_us":4}'""");
        await WriteScriptAsync("vgdb", "true");
        await WriteScriptAsync("valgrind", """
            while [ "$1" != dotnet ]; do case $1 in --callgrind-out-file=*) dump=${1#*=} ;; esac; shift; done
            for part in 2 4 6 8; do echo '0x1 1024000' >"$dump.$part"; done
            exec "$@"
            """);
    }

    private async Task WriteScriptAsync(string name, string text)
    {
        await File.WriteAllTextAsync(PathOf(name), $"#!/bin/sh\n{text}\n");
        (await Tool.RunAsync("chmod", ["+x", PathOf(name)])).Succeeded();
    }

    private Task<string> ReadAsync(string name) => File.ReadAllTextAsync(PathOf(name));

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>The arguments of bench/run, and a pattern for its output.</summary>
    private sealed record Case(string[] Arguments, string Output);
}
