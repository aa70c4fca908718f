using System.Text.Json;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Commands;

public sealed class DiagnosticCommandTests(ServedNode node) : IClassFixture<ServedNode>
{
    [Fact]
    public async Task Memory_lists_prefixes_and_the_largest_keys_as_text_and_as_JSON()
    {
        await node.AskAsync("SETRANGE report:\u001b[2J 99999 x", database: 5);
        string text = await RunAsync("memory");
        Assert.Contains("without sampling", text, StringComparison.Ordinal);
        Assert.Matches(@"97\.7 KiB +1 +97\.7 KiB +string +report:", text);
        Assert.DoesNotContain('\u001b', text);

        using var json = JsonDocument.Parse(await RunAsync("memory", "--all", "--json"));
        JsonElement largest = json.RootElement.GetProperty("largest")[0];
        Assert.Equal(5, largest.GetProperty("key").GetProperty("database").GetInt32());
        Assert.InRange(largest.GetProperty("bytes").GetInt64(), 100_000, 100_100);
    }

    [Fact]
    public async Task Hotkeys_counts_Redis_and_native_clients_and_each_node_once()
    {
        await using var client = new HoldfastClient(ServedNode.ClientOptionsFor(node.Endpoint));
        string[] keys = [];
        while (keys.Length < 2)
        {
            Task<string> measuring = RunAsync("hotkeys", "--for", "200ms", "--json");
            while (!measuring.IsCompleted)
            {
                await node.AskAsync("GET redis", database: 2);
                await client.GetAsync("native");
            }

            using var json = JsonDocument.Parse(await measuring);
            Assert.Equal(0, Assert.Single(json.RootElement.GetProperty("nodes").EnumerateArray()).GetProperty("node").GetInt32());
            keys = [.. json.RootElement.GetProperty("keys").EnumerateArray().Select(static key => key.GetProperty("key").ToString())];
        }

        Assert.Equal(["""{"database":0,"name":"native"}""", """{"database":2,"name":"redis"}"""], keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Slow_describes_requests_in_plain_words_and_keeps_the_operation_in_JSON()
    {
        await node.AskAsync("CONFIG SET slowlog-log-slower-than 0");
        await node.AskAsync("HGET slow field");
        await node.AskAsync("CONFIG SET slowlog-log-slower-than 10000");

        Assert.Contains("read command (HGET", await RunAsync("slow"), StringComparison.Ordinal);
        Assert.Contains("\"operation\":\"query\"", await RunAsync("slow", "--json"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hotkeys", "--for", "2m")]
    [InlineData("hotkeys", "--limit", "0")]
    [InlineData("memory", "--sample", "5")]
    [InlineData("memory", "--sample", "5000", "--all")]
    public async Task Invalid_flags_are_usage_errors(params string[] arguments) => Assert.Equal(2, await new CliRun().RunAsync(arguments));

    private async Task<string> RunAsync(params string[] arguments)
    {
        var cli = new CliRun { HasNodes = true };
        Assert.True(await cli.RunAsync([.. arguments, .. node.Flags]) == 0, cli.Error);
        return cli.Output;
    }
}
