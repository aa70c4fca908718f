using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>Function libraries that are copied to a cluster at its memory limit, which refuses to load any.</summary>
[Trait("Tier", "Extended")]
public sealed class FullMemoryLibraryTests
{
    [Fact]
    public async Task A_migration_fails_only_for_a_library_that_is_missing_and_then_deletes_none()
    {
        await using var old = new HostedNode();
        await using var node = new HostedNode();
        await using RedisLink from = await OpenAsync(old);
        await using RedisLink to = await OpenAsync(node);
        await LoadAsync(from, "kept");
        await LoadAsync(to, "kept");
        await LoadAsync(to, "deleted");
        await LoadAsync(from, "added");
        await LimitAsync(to);

        Assert.StartsWith("OOM ", await FunctionMirror.RunAsync(from, to, deletes: true, fence: null, default), StringComparison.Ordinal);
        Assert.Equal(2, (await to.CallAsync(["FUNCTION", "LIST"], default)).Items.Count);

        (await from.CallAsync(["FUNCTION", "DELETE", "added"], default)).OrThrow();
        Assert.Null(await FunctionMirror.RunAsync(from, to, deletes: true, fence: null, default));
        Assert.Single((await to.CallAsync(["FUNCTION", "LIST"], default)).Items);
    }

    [Fact]
    public async Task An_import_fails_instead_of_skipping_a_library()
    {
        using var directory = new TemporaryDirectory();
        await using var node = new HostedNode();
        await using RedisLink to = await OpenAsync(node);
        string code = Library("shop");
        await File.WriteAllTextAsync(directory.PathOf("appendonly.aof.manifest"), "file appendonly.aof.1.base.rdb seq 1 type b\n");
        await File.WriteAllBytesAsync(
            directory.PathOf("appendonly.aof.1.base.rdb"),
            [.. "REDIS0010"u8, 245, 0x40, (byte)code.Length, .. code.Select(static letter => (byte)letter), 255, .. new byte[8]]);
        string[] import = ["import", directory.PathOf("appendonly.aof.1.base.rdb"), "--endpoint", node.Endpoint.ToString()];
        await LimitAsync(to);

        var refused = new CliRun { HasNodes = true };
        Assert.NotEqual(0, await refused.RunAsync(import));
        Assert.Contains("OOM ", refused.Error, StringComparison.Ordinal);

        (await to.CallAsync(["CONFIG", "SET", "maxmemory", "0"], default)).OrThrow();
        Assert.Equal(0, await new CliRun { HasNodes = true }.RunAsync(import));
        Assert.Equal(1, (await to.CallAsync(["FCALL", "shop", 0], default)).Number);
    }

    private static string Library(string name) => $"#!lua name={name}\nredis.register_function('{name}', function() return 1 end)";

    private static async Task<RedisLink> OpenAsync(HostedNode node)
    {
        // A new node has no functions until it has raised its feature level.
        await node.Client.CountAsync();
        FeatureLevelInfo? level;
        do
        {
            level = (await node.Client.GetClusterAsync()).FeatureLevel;
        }
        while (level is null || level.Active < level.Newest);

        return await RedisLink.OpenAsync(new HoldfastClientOptions { Endpoints = [node.Endpoint], Timeout = ServedNode.Patience }, default);
    }

    private static async Task LoadAsync(RedisLink link, string name) =>
        (await link.CallAsync(["FUNCTION", "LOAD", Library(name)], default)).OrThrow();

    private static async Task LimitAsync(RedisLink link)
    {
        (await link.CallAsync(["SET", "filler", new byte[2 << 20]], default)).OrThrow();
        (await link.CallAsync(["CONFIG", "SET", "maxmemory", "1mb"], default)).OrThrow();
    }
}
