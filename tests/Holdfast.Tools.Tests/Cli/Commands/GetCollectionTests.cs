using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

public sealed class GetCollectionTests(ServedNode node) : IClassFixture<ServedNode>
{
    [Theory]
    [InlineData("RPUSH list b a\n\u001b b", "b\na\\n\\x1b\nb\n", """["b","a\n\u001B","b"]""")]
    [InlineData("SADD set é", "é\n", """["é"]""")]
    [InlineData("HSET hash a\tb 1 c 2", "a\\tb\t1\nc\t2\n", """[{"field":"a\tb","value":"1"},{"field":"c","value":"2"}]""")]
    [InlineData("ZADD zset inf a 1.5 b", "b\t1.5\na\tinf\n", """[{"member":"b","score":1.5},{"member":"a","score":"inf"}]""")]
    [InlineData("XADD stream 1-2 f v g w", "1-2\tf\tv\tg\tw\n", """[{"id":"1-2","fields":["f","v","g","w"]}]""")]
    public async Task Every_type_is_printed_as_text_and_as_JSON(string command, string text, string json)
    {
        string key = command.Split(' ')[1];
        await node.AskAsync(command);
        await node.AskAsync($"SET {key}2 neighbor");

        Assert.Equal(text, await GetAsync(key));
        using JsonDocument printed = JsonDocument.Parse(await GetAsync(key, "--json"));
        Assert.Equal(key, printed.RootElement.GetProperty("type").GetString());
        Assert.Equal(json, printed.RootElement.GetProperty("value").GetRawText());
    }

    [Fact]
    public async Task A_collection_with_the_longest_possible_key_is_printed_without_its_neighbor()
    {
        string stem = new('k', Limits.MaxKeyBytes - 1);
        await node.AskAsync($"RPUSH {stem}b neighbor");
        await node.AskAsync($"EVAL redis.call('RPUSH',KEYS[1],string.rep('x',1e6),string.rep('y',1e6),'z') 1 {stem}a");

        Assert.Equal([1_000_000, 1_000_000, 1, 0], (await GetAsync(stem + "a")).Split('\n').Select(static line => line.Length));
    }

    [Fact]
    public async Task Binary_elements_are_escaped_or_in_base64()
    {
        await node.AskAsync(@"EVAL redis.call('RPUSH',KEYS[1],'a','\255') 1 binary");

        Assert.Equal("a\n\\xff\n", await GetAsync("binary"));
        Assert.EndsWith("""["a",{"base64":"/w=="}]}""" + "\n", await GetAsync("binary", "--json"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_collection_of_many_pages_is_printed_whole_while_it_changes()
    {
        string[] elements = [.. Enumerable.Range(0, 6000).Select(i => $"{i}{new string('x', 1000)}")];
        await node.AskAsync($"RPUSH long {string.Join(' ', elements)}");
        using var stop = new CancellationTokenSource();
        Task writer = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await node.AskAsync("RPUSH long more");
            }
        });

        string text = await GetAsync("long");
        using JsonDocument json = JsonDocument.Parse(await GetAsync("long", "--json"));
        await stop.CancelAsync();
        await writer;

        Assert.Equal(elements, text.Split('\n').TakeWhile(line => line is not ("more" or "")));
        JsonElement value = json.RootElement.GetProperty("value");
        Assert.Equal(json.RootElement.GetProperty("elements").GetInt32(), value.GetArrayLength());
        Assert.Equal(elements, value.EnumerateArray().Select(element => element.GetString()).TakeWhile(element => element != "more"));
    }

    private async Task<string> GetAsync(params string[] arguments)
    {
        var cli = new CliRun { HasNodes = true };
        Assert.True(await cli.RunAsync(["get", .. arguments, .. node.Flags]) == 0, cli.Error);
        return cli.Output;
    }
}
