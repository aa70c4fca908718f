using System.Text.Json;
using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Tools;

/// <summary>
/// Runs the commands whose other tests are in-process. Those tests can't notice what only the published program lacks, such as a
/// serializer that Native AOT left out.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class ToolCommandTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Each_report_is_printed_as_text_and_as_JSON()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        await RunAsync(cluster, "put", "key", "value");

        foreach (string report in (string[])["events", "slow", "memory", "hotkeys --for 1s", "node list", "partition list", "user list"])
        {
            await RunAsync(cluster, report.Split(' '));
            using JsonDocument json = JsonDocument.Parse(await RunAsync(cluster, [.. report.Split(' '), "--json"]));
            Assert.NotEmpty(json.RootElement.EnumerateObject());
        }

        using var folder = new TemporaryFolder();
        Ended bundled = await cluster.HoldfastAsync(0, ["debug", "bundle", folder["bundle.zip"]]);
        Assert.Contains("nodes: 1 complete", bundled.Succeeded().Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_in_each_format_can_be_imported()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using var folder = new TemporaryFolder();
        await RunAsync(cluster, "put", "key", "a,\"b");

        foreach (string file in (string[])["keys.csv", "keys.jsonl.gz", "keys.resp"])
        {
            await RunAsync(cluster, "export", folder[file]);
            await RunAsync(cluster, "delete", "key");
            await RunAsync(cluster, "import", folder[file]);
            Assert.Equal("a,\"b", await RunAsync(cluster, "get", "key", "--raw"));
        }
    }

    [FactNeeding("redis-server", "redis-cli")]
    public async Task A_Redis_server_is_checked_followed_compared_and_replaced()
    {
        await using Cluster cluster = await Cluster.StartAsync(output, nodes: 1);
        using var folder = new TemporaryFolder();
        string port = $"{FreePorts.Take(1)}";
        string source = $"redis://127.0.0.1:{port}";
        await using var redis = NodeProcess.Run(
            ["redis-server", "--bind", "127.0.0.1", "--port", port, "--repl-diskless-sync-delay", "0"], folder.Path);
        await cluster.UntilAsync(
            "Redis has a key", async () => (await Tool.RunAsync("redis-cli", ["-p", port, "set", "key", "value"])).Lines is ["OK"]);
        using JsonDocument check = JsonDocument.Parse((await Tool.HoldfastAsync(["migrate", "check", source, "--json"])).Succeeded().Out);
        Assert.Equal(1, check.RootElement.GetProperty("keys").GetInt32());

        await using var follow = NodeProcess.Start(["migrate", "follow", source, "--endpoint", cluster.AddressOf(0)]);
        await Patience.UntilAsync(
            "the keys are copied", () => Task.FromResult(follow.Log.Contains("now follows", StringComparison.Ordinal)), () => follow.Log);
        using JsonDocument comparison = JsonDocument.Parse(await RunAsync(cluster, "migrate", "compare", source, "--json"));
        Assert.True(comparison.RootElement.GetProperty("same").GetBoolean());
        await RunAsync(cluster, "migrate", "switch");

        Assert.Equal(0, await follow.ExitAsync());
        Assert.Equal("value", await RunAsync(cluster, "get", "key", "--raw"));
    }

    private static async Task<string> RunAsync(Cluster cluster, params string[] arguments) =>
        (await cluster.HoldfastAsync(0, arguments)).Succeeded().Out;
}
