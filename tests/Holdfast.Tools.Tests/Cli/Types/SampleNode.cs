using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Types;

/// <summary>A node in this process, on which a test writes and reads the sample of one type.</summary>
internal sealed class SampleNode(HostedNode node, RedisLink link, KeyType type) : IAsyncDisposable
{
    /// <summary>A value that fits into a record, and one that takes several pages.</summary>
    public static readonly string[] Keys = ["small", "large"];

    private static readonly HttpClient Http = new();

    public HostedNode Node => node;

    private TypeSample Sample => TypeSample.All[type];

    private Encoding WordEncoding => Sample.IsUtf8 ? Encoding.UTF8 : Encoding.Latin1;

    /// <summary>Starts a node, and waits until it has reached its highest feature level.</summary>
    public static async Task<SampleNode> StartAsync(KeyType type, Func<ServerOptions, ServerOptions>? change = null, int port = 0)
    {
        long level = 0;
        var node = new HostedNode(
            options =>
            {
                options = options with { Partitions = 4, Engines = 1, ScriptCpuTime = ServedNode.Patience };
                options = change?.Invoke(options) ?? options;
                level = options.MaxFeatureLevel ?? (long)FeatureLevels.Newest;
                return options;
            },
            port);
        await node.Client.CountAsync();
        await UntilAsync(async () => (await node.Client.GetClusterAsync()).FeatureLevel?.Active == level);
        return new SampleNode(node, await ConnectAsync(node), type);
    }

    public static Task<RedisLink> ConnectAsync(HostedNode node) =>
        RedisLink.OpenAsync(new HoldfastClientOptions { Endpoints = [node.Endpoint], Timeout = ServedNode.Patience }, default);

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!await condition())
        {
            await poll.WaitForNextTickAsync(timeout.Token);
        }
    }

    /// <summary>The words of a command that adds an element. For the number 2, the text is not ASCII, and if possible not UTF-8.</summary>
    public RedisWord[] Add(string key, int number, int textBytes = 1) =>
        WordsOf(Sample.Add, key, number, new string(number == 2 ? '\u00ff' : 'x', textBytes));

    public RedisWord[] ReadCommand(string key) => WordsOf(Sample.Read, key);

    public Task<RedisReply> TryAsync(params RedisWord[] words) => link.CallAsync(words, default);

    public async Task<RedisReply> CallAsync(params RedisWord[] words) => (await TryAsync(words)).OrThrow();

    /// <summary>Writes <see cref="Keys"/>, and returns what <see cref="ReadAllAsync"/> then returns.</summary>
    public async Task<string> FillAsync()
    {
        for (int i = 1; i <= 100; i++)
        {
            await WriteAsync("large", i, textBytes: 8_000);
        }

        await WriteAsync("small", 1);
        await WriteAsync("small", 2);
        string all = await ReadAllAsync();
        Assert.True(all.Length > 2 * Limits.PageBytes, "the sample's read returns all that was written");
        return all;
    }

    public async Task WriteAsync(string key, int number, int textBytes = 1)
    {
        if (type != KeyType.Space)
        {
            await CallAsync(Add(key, number, textBytes));
            return;
        }

        string name = Convert.ToBase64String(Encoding.ASCII.GetBytes($"{key}/{number}"));
        await EtcdAsync("put", $$"""{"key":"{{name}}","value":"{{Convert.ToBase64String(new byte[textBytes])}}"}""");
    }

    public async Task<string> ReadAllAsync() => type == KeyType.Space
        ? (await EtcdAsync("range", """{"key":"AA==","range_end":"AA=="}"""))["kvs"]?.ToJsonString() ?? ""
        : $"{await ReadAsync(Keys[0])}\n{await ReadAsync(Keys[1])}";

    public async Task<string> ReadAsync(string key) =>
        $"{(await CallAsync("TYPE", key)).Text} {TextOf(await CallAsync(ReadCommand(key)))}";

    /// <summary>The reply to <see cref="Read"/> in a form that doesn't depend on the order of an unordered type.</summary>
    public string TextOf(RedisReply reply) => Sample.UnorderedWords == 0 ? Flatten(reply) : string.Join(
        ' ', reply.Items.Chunk(Sample.UnorderedWords).Select(static words => string.Join('=', words.Select(Flatten))).Order());

    /// <summary>Runs the program against the node, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var cli = new CliRun { HasNodes = true };
        int status = await cli.RunAsync([.. arguments, "--endpoint", node.Endpoint.ToString(), "--timeout", "60s"]);
        Assert.True(status == 0, cli.Error);
        return cli.Output;
    }

    /// <summary>Fetches an RDB file as <c>redis-cli --rdb</c> does: it lies between two copies of a random mark.</summary>
    public async Task<byte[]> FetchRdbAsync()
    {
        const int MarkBytes = 40;
        using var client = new TcpClient();
        await client.ConnectAsync(node.Endpoint.Host, node.Endpoint.Port);
        await client.GetStream().WriteAsync("REPLCONF capa eof\r\nREPLCONF rdb-only 1\r\nSYNC\r\n"u8.ToArray());
        byte[] buffer = new byte[8 << 20];
        for (int length = 0; ;)
        {
            length += await client.GetStream().ReadAtLeastAsync(buffer.AsMemory(length), 1);
            int mark = buffer.AsSpan(0, length).IndexOf("$EOF:"u8) + "$EOF:".Length;
            if (length > mark + (2 * MarkBytes) && buffer.AsSpan(0, length).EndsWith(buffer.AsSpan(mark, MarkBytes)))
            {
                return buffer[(mark + MarkBytes + "\r\n".Length)..(length - MarkBytes)];
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await link.DisposeAsync();
        await node.DisposeAsync();
    }

    private RedisWord[] WordsOf(string command, params object[] values) =>
        [.. string.Format(CultureInfo.InvariantCulture, command, values).Split(' ').Select(WordEncoding.GetBytes)];

    private static string Flatten(RedisReply reply) =>
        reply.Items.Count > 0 ? string.Join(' ', reply.Items.Select(Flatten)) : Encoding.Latin1.GetString(reply.Bytes ?? []);

    private async Task<JsonNode> EtcdAsync(string method, string body)
    {
        using var content = new StringContent(body);
        using HttpResponseMessage response = await Http.PostAsync(new Uri($"http://{node.Endpoint}/v3/kv/{method}"), content);
        string text = await response.Content.ReadAsStringAsync();
        return response.IsSuccessStatusCode ? JsonNode.Parse(text)! : throw new HttpRequestException(text);
    }
}
