using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>Imports and migrations into a server with too little memory leave each key whole or absent.</summary>
[Trait("Tier", "Extended")]
public sealed class EvictionTests : IDisposable
{
    private const int Hashes = 200;
    private const int LongElements = 12_000;

    private static readonly string Filler = new('x', 1_000);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("redis")]
    [InlineData("aof")]
    public async Task Commands_do_not_recreate_an_evicted_key(string format)
    {
        await using HostedNode node = NewNode(EvictionPolicy.AllKeysRandom);
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        IEnumerable<string> lines = Traffic().Select(line => format == "aof" ? Encode(line) : line + "\n");
        CliRun run = await ImportAsync(node, 0, lines, "--format", format);
        Assert.Contains("evicted", run.Error, StringComparison.Ordinal);
        await AssertWholeOrAbsentAsync(cluster);
    }

    [Theory]
    [InlineData(EvictionPolicy.AllKeysLru, 0)]
    [InlineData(EvictionPolicy.NoEviction, 1)]
    public async Task A_collection_that_does_not_fit_is_absent(EvictionPolicy policy, int status)
    {
        await using HostedNode node = NewNode(policy);
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        CliRun run = await ImportAsync(node, status, [Part("small", 0), .. Enumerable.Range(0, 24).Select(i => Part("long", i * 500))]);
        Assert.Equal("0", await cluster.AskAsync("EXISTS", "long"));
        Assert.Contains(status == 0 ? "evicted" : "resume with --from-line 2", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_breaks_off_inside_a_collection_leaves_no_part_of_it()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        CliRun run = await ImportAsync(node, 1, [Part("whole", 0), Part("whole", 500), Part("cut", 0), Part("cut", 500)[..^100]]);
        Assert.Equal(("1000", "0"), (await cluster.AskAsync("SCARD", "whole"), await cluster.AskAsync("EXISTS", "cut")));
        Assert.Contains("1 key was imported, including everything before line 3", run.Error, StringComparison.Ordinal);

        run = await ImportAsync(node, 1, [Part("cut", 500)]);
        Assert.Equal("0", await cluster.AskAsync("EXISTS", "cut"));
        Assert.Contains("doesn't have its earlier parts", run.Error, StringComparison.Ordinal);
    }

    [SourceTheory(SourceKind.Redis7)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_follower_does_not_recreate_an_evicted_key(bool isResumed)
    {
        using var redis = new SourceServer(SourceKind.Redis7, "--repl-backlog-size", "64mb");
        await using ServerKeys old = await redis.OpenAsync();
        await using HostedNode node = NewNode(EvictionPolicy.AllKeysRandom);
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync(Traffic().Take(Hashes));
        if (isResumed)
        {
            await using var first = new RunningFollower(redis.Address, node);
            await first.SaysAsync("now follows");
        }

        await using var follower = new RunningFollower(redis.Address, node);
        await follower.SaysAsync(isResumed ? "resuming" : "now follows");
        await old.GiveAsync(Traffic().Skip(Hashes));
        await follower.SaysAsync("now follows");
        await follower.SaysAsync("evicted");
        await SwitchAsync(node);
        await AssertWholeOrAbsentAsync(cluster);
    }

    [Fact]
    public async Task A_mirror_skips_a_collection_that_is_evicted_between_its_parts()
    {
        await using var source = new HostedNode();
        await using ServerKeys old = await ServerKeys.OpenAsync(source.Endpoint);
        await old.GiveAsync(LongSet());
        await using HostedNode node = NewNode(EvictionPolicy.AllKeysLru);
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await using RunningFollower mirror = await RunningFollower.MirrorAsync(source, node);
        await mirror.SaysAsync("all keys are in sync");
        await mirror.SaysAsync("evicted");
        Assert.Equal("0", await cluster.AskAsync("EXISTS", "long"));
    }

    [Fact]
    public async Task A_migration_from_a_cluster_says_that_the_data_does_not_fit()
    {
        await using SampleNode source = await SampleNode.StartAsync(KeyType.String);
        await using ServerKeys old = await ServerKeys.OpenAsync(source.Node.Endpoint);
        await old.GiveAsync(LongSet());
        await using SampleNode node = await SampleNode.StartAsync(
            KeyType.String, static options => options with { MaxMemoryBytes = 4 << 20, EvictionPolicy = EvictionPolicy.AllKeysLru });
        await using var follower = new RunningFollower($"holdfast://{source.Node.Endpoint}", node.Node);
        await follower.SaysAsync("memory");
        Assert.DoesNotContain("in sync", follower.Output, StringComparison.Ordinal);
    }

    [SourceTheory(SourceKind.Redis7)]
    [InlineData("allkeys-random")]
    [InlineData("noeviction")]
    public async Task A_mirror_leaves_no_part_of_a_collection(string policy)
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        using var redis = new SourceServer(SourceKind.Redis7, "--maxmemory", "14mb", "--maxmemory-policy", policy);
        await using ServerKeys old = await redis.OpenAsync();
        await cluster.GiveAsync([.. LongSet(), .. LongSet().Select(command => command.Replace(" 0", " 1", StringComparison.Ordinal))]);
        string since = await WatchPosition.NowAsync(node.Client, default);
        await node.Client.PutAsync(Migration.Key, new Migration("redis://old", MigrationState.Switched, "") { Since = since }.ToBytes());
        await cluster.GiveAsync("SADD long more");
        using var interrupt = new CancellationTokenSource();
        var run = new CliRun { HasNodes = true, Interrupt = interrupt.Token };
        Task<int> mirror = run.RunAsync("migrate", "mirror", redis.Address, "--endpoint", node.Endpoint.ToString(), "--timeout", "60s");
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!(await old.AskAsync("INFO", "commandstats")).Contains("cmdstat_sadd", StringComparison.Ordinal))
        {
            await timer.WaitForNextTickAsync(timeout.Token);
        }

        await interrupt.CancelAsync();
        await mirror;
        Assert.Equal("0", await old.AskAsync("SCARD", "long"));
    }

    private static HostedNode NewNode(EvictionPolicy policy) =>
        new(options => options with { Partitions = 2, MaxMemoryBytes = 4 << 20, EvictionPolicy = policy });

    private static async Task SwitchAsync(HostedNode node)
    {
        var run = new CliRun { HasNodes = true };
        int status = await run.RunAsync("migrate", "switch", "--endpoint", node.Endpoint.ToString(), "--timeout", "60s", "--hold", "200ms");
        Assert.True(status == 0, run.Error);
    }

    private static IEnumerable<string> LongSet() => Enumerable.Range(0, LongElements).Chunk(500)
        .Select(some => $"SADD long {string.Join(' ', some.Select(i => $"{i:D1000}"))}");

    private static string Part(string key, int from) =>
        JsonSerializer.Serialize(new { key, set = Enumerable.Range(from, 500).Select(i => $"{i:D1000}"), from }) + "\n";

    private static string Encode(string command) =>
        $"*{command.Split(' ').Length}\r\n{string.Concat(command.Split(' ').Select(word => $"${word.Length}\r\n{word}\r\n"))}";

    /// <summary>Creates keys, fills the memory twice over, and changes the keys.</summary>
    private static IEnumerable<string> Traffic() =>
    [
        .. Enumerable.Range(0, Hashes).Select(i => $"HSET hash{i} user ann"),
        .. Enumerable.Range(0, Hashes).SelectMany(i => (string[])[$"SET text{i} a", $"RPUSH list{i} a b"]),
        .. Enumerable.Range(0, 8_000).Select(i => $"SET page{i} {Filler}"),
        .. Enumerable.Range(0, Hashes).SelectMany(i => (string[])
            [$"HINCRBY hash{i} visits 1", $"APPEND text{i} b", $"LSET list{i} 1 c", $"RENAME list{i} moved{i}", $"RPUSH moved{i} d"]),
    ];

    private static async Task AssertWholeOrAbsentAsync(ServerKeys cluster)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        for (int i = 0; i < Hashes; i++)
        {
            seen.Add($"hash {await cluster.AskAsync("HLEN", $"hash{i}")}");
            seen.Add($"text {await cluster.AskAsync("STRLEN", $"text{i}")}");
            seen.Add($"list {await cluster.AskAsync("LLEN", $"moved{i}")}");
        }

        Assert.Equal(["hash 0", "hash 2", "list 0", "list 3", "text 0", "text 2"], seen.Order(StringComparer.Ordinal));
    }

    private async Task<CliRun> ImportAsync(HostedNode node, int status, IEnumerable<string> text, params string[] flags)
    {
        string path = _directory.PathOf("input");
        await File.WriteAllBytesAsync(path, Encoding.ASCII.GetBytes(string.Concat(text)));
        var run = new CliRun { HasNodes = true };
        int actual = await run.RunAsync(["import", path, "--endpoint", node.Endpoint.ToString(), "--timeout", "60s", .. flags]);
        Assert.True(Math.Sign(actual) == status, run.Error);
        return run;
    }
}
