using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Files;

/// <summary>Streams on their way into a cluster and out of it, in files.</summary>
[Trait("Tier", "Extended")]
public sealed class StreamFileTests(ServedNode node) : IClassFixture<ServedNode>, IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [RedisFact]
    public async Task Streams_come_from_a_dump_and_survive_each_format_of_export()
    {
        int port = PortRange.Default.FindFree();
        using var redis = new RedisServer("--port", $"{port}", "--bind", "127.0.0.1", "--dir", _directory.PathOf(""), "--rdbcompression", "no");
        await using ServerKeys old = await ServerKeys.OpenAsync(new Endpoint("127.0.0.1", port));
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync([.. StreamSamples.Making, .. StreamSamples.Changing, .. StreamSamples.Long(fieldBytes: 100), "SAVE"]);
        string wanted = await old.ListAsync();
        Assert.StartsWith("6 imported", await ImportAsync(cluster, "dump.rdb"), StringComparison.Ordinal);
        Assert.Equal(wanted, await cluster.ListAsync());
        string[] all = ["XINFO", "STREAM", "jobs", "FULL"];
        string whole = await cluster.AskAsync(all);
        Assert.Contains("max-deleted-entry-id 6-1 entries-added 9", whole, StringComparison.Ordinal);

        await RunAsync("export", "all.jsonl");
        await RunAsync("export", "all.resp");
        Assert.Contains("\"from\":", await File.ReadAllTextAsync(_directory.PathOf("all.jsonl")), StringComparison.Ordinal);
        await ImportAsync(cluster, "all.jsonl");
        Assert.Equal(wanted, await cluster.ListAsync());
        Assert.Equal(whole, await cluster.AskAsync(all));

        await ImportAsync(cluster, "all.resp");
        Assert.Equal(wanted, await cluster.ListAsync());
        Assert.Contains("max-deleted-entry-id 6-1 entries-added 9", await cluster.AskAsync(all), StringComparison.Ordinal);
    }

    [RedisFact]
    public async Task An_append_only_file_brings_streams_with_their_groups()
    {
        int port = PortRange.Default.FindFree();
        using var redis = new RedisServer("--port", $"{port}", "--bind", "127.0.0.1", "--dir", _directory.PathOf(""), "--appendonly", "yes");
        await using ServerKeys old = await ServerKeys.OpenAsync(new Endpoint("127.0.0.1", port));
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await old.GiveAsync([.. StreamSamples.Making, .. StreamSamples.Changing]);
        string wanted = await old.ListAsync();
        await ImportAsync(cluster, "appendonlydir/appendonly.aof.1.incr.aof");
        Assert.Equal(wanted, await cluster.ListAsync());
    }

    private async Task<string> ImportAsync(ServerKeys cluster, string file)
    {
        await cluster.GiveAsync("FLUSHALL");
        return await RunAsync("import", file);
    }

    private async Task<string> RunAsync(string command, string file)
    {
        var run = new CliRun { HasNodes = true };
        Assert.True(await run.RunAsync([command, _directory.PathOf(file), .. node.Flags]) == 0, run.Error);
        Assert.Empty(run.Error);
        return run.Output;
    }
}
