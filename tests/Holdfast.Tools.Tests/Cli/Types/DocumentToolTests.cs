using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Api;
using Holdfast.Cli.Output;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;
using Holdfast.Transfer.Replay;

namespace Holdfast.Cli.Tests.Types;

/// <summary>The handling of JSON documents by the tools, beyond <see cref="TypeContractTests"/>.</summary>
public sealed class DocumentToolTests : IDisposable
{
    private const long DeadlineMs = 4_102_444_800_000;

    // It takes several pages, of which the last has only the index of names.
    private static readonly string Wide = $"{{{string.Join(',', Enumerable.Range(0, 1_500).Select(static i => $"\"{i:D200}\":{i}"))}}}";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task An_rdb_transfer_ends_with_an_error_that_names_a_malformed_document()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await node.CallAsync("SET", "sound", 1);
        using var native = new TcpClient(node.Node.Endpoint.Host, node.Node.Endpoint.Port);
        await native.GetStream().WriteAsync(StoreWithoutHead("broken"u8));
        await SampleNode.UntilAsync(async () => (await node.CallAsync("EXISTS", "broken")).Number == 1);

        using var client = new TcpClient(node.Node.Endpoint.Host, node.Node.Endpoint.Port);
        await client.GetStream().WriteAsync("REPLCONF capa eof\r\nREPLCONF rdb-only 1\r\nSYNC\r\n"u8.ToArray());
        using var output = new StreamReader(client.GetStream(), Encoding.Latin1);

        Assert.Matches("-ERR the RDB transfer failed at the key 'broken' of database 0: .*malformed.*\r\n$", await output.ReadToEndAsync());
        await node.CallAsync("DEL", "broken");
        Assert.NotEmpty(await node.FetchRdbAsync());

        static byte[] StoreWithoutHead(ReadOnlySpan<byte> key)
        {
            var log = new ArrayBufferWriter<byte>();
            EditLog.Begin(KeyType.Json, log);
            EditLog.Add(new EditItem { Step = EditStep.Put, Name = [1, .. new byte[14]], Value = "7"u8 }, log);
            byte[] body = new byte[100];
            var call = new CallBodyWriter(body, Function.Edit, keys: 1, arguments: 3);
            call.Add(key);
            call.Add(log.WrittenSpan);
            call.Add([]);
            var request = new ArrayBufferWriter<byte>();
            new Request { Id = 1, Operation = Operation.Call, Key = key, Value = body.AsSpan(0, call.Written) }.Write(request);
            return [.. NativeProtocol.Magic, NativeProtocol.ClientRole, .. request.WrittenSpan];
        }
    }

    [Fact]
    public async Task An_export_has_one_record_per_document_and_its_import_replaces_any_value()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        (string Key, string Text)[] documents = [("deep", Nested(128)), ("null", "null"), ("number", "1.0"), ("wide", Wide)];
        foreach ((string key, string text) in documents)
        {
            await node.CallAsync("JSON.SET", key, "$", text);
        }

        await node.CallAsync("PEXPIREAT", "wide", DeadlineMs);
        foreach ((string file, string mark) in new[] { ("keys.jsonl", "\n"), ("keys.resp", "JSON.SET") })
        {
            await node.RunAsync("export", _directory.PathOf(file));
            Assert.Equal(documents.Length, (await File.ReadAllTextAsync(_directory.PathOf(file))).AsSpan().Count(mark));
            await node.CallAsync("FLUSHALL");
            await node.CallAsync("SET", "deep", "old", "EX", 9_000);
            await node.RunAsync("import", _directory.PathOf(file));
            foreach ((string key, string text) in documents)
            {
                Assert.Equal($"{text}\n", await node.RunAsync("get", key));
                Assert.Equal(key == "wide", (await node.CallAsync("TTL", key)).Number > 0);
            }
        }

        Assert.Equal(Wide, JsonNode.Parse(await node.RunAsync("get", "wide", "--json"))!["value"]!.ToJsonString());
        Assert.Equal("wide\t(ReJSON-RL)", (await node.RunAsync("list", "wide")).TrimEnd());
    }

    [Fact]
    public async Task An_import_names_a_document_that_is_invalid_too_deep_or_too_large()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json, static options => options with { MaxValueBytes = 1 << 16 });
        (byte[] Content, string Error)[] files =
        [
            (RdbOf("{\"a\":"), "the key 'a' is invalid"),
            (RdbOf(Nested(129)), "can have 128 levels"),
            (Encoding.UTF8.GetBytes($$"""{"key":"a","ReJSON-RL":[{{Nested(129)}}]}"""), "can have 128 levels"),
            (RdbOf(Wide), "skipped the key a"),
        ];
        foreach ((byte[] content, string error) in files)
        {
            await File.WriteAllBytesAsync(_directory.PathOf("keys"), content);
            Assert.Contains(error, (await FailAsync(node, "import", _directory.PathOf("keys"))).Error, StringComparison.Ordinal);
        }

        Assert.Equal(0, await node.Node.Client.CountAsync());
    }

    [Fact]
    public void A_document_that_has_partly_arrived_is_not_invalid()
    {
        byte[] file = RdbOf("[1]");
        var reader = new RdbFileReader(maxValueBytes: 100);
        reader.Read(file, out int start);
        RdbFileItem? item = null;
        for (int length = 0; item is null; length++)
        {
            item = reader.Read(file.AsSpan(start, length), out _);
        }

        Assert.Equal("[1]"u8.ToArray(), DocumentType.TextOf(item.Value));
    }

    [Fact]
    public async Task The_commands_of_an_append_only_file_change_the_documents_of_its_preamble()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        string[] commands =
        [
            "SELECT 0", "JSON.NUMINCRBY a $.n 2", "json.forget a $.old", "JSON.MSET b $ [1] a $.new true", "PEXPIREAT b 5",
            "MULTI", "JSON.ARRAPPEND b $ 2", "JSON.TOGGLE a $.new", "EXEC", "PERSIST b",
        ];
        var log = new RedisWriter();
        Array.ForEach(commands, command => log.Add([.. command.Split(' ').Select(static word => (RedisWord)word)]));
        await File.WriteAllBytesAsync(_directory.PathOf("log.aof"), [.. RdbOf("""{"n":1,"old":0}"""), .. log.Written.Span]);
        await node.RunAsync("import", _directory.PathOf("log.aof"));

        Assert.Equal("""{"n":3,"new":false}""", (await node.CallAsync("JSON.GET", "a")).Text);
        Assert.Equal("[1,2]", (await node.CallAsync("JSON.GET", "b")).Text);
    }

    // The eviction guard and the list of missing keys rely on this.
    [Theory]
    [InlineData("JSON.MSET a $ 1 b $.c 2", "a b")]
    [InlineData("json.forget a $.b", "a")]
    [InlineData("JSON.MERGE a $ {}", "a")]
    public void A_replayed_command_depends_on_the_documents_that_it_writes(string command, string expected)
    {
        var keys = CommandKeys.Of(new ReplayCommand([.. command.Split(' ').Select(Encoding.UTF8.GetBytes)], 0));
        Assert.Equal(expected.Split(' '), keys.Inputs.Select(static key => key.Name));
        Assert.Equal(keys.Inputs, keys.Outputs);
    }

    [Fact]
    public async Task A_watch_shows_no_items()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await node.WriteAsync("key", 1, textBytes: 3_000);
        var options = new WatchOptions { From = await WatchPosition.NowAsync(node.Node.Client, default) };
        await node.WriteAsync("key", 2);

        WatchEvent edit = await node.Node.Client.WatchAsync(options).FirstAsync(static change => change.Kind == WatchEventKind.Edit);
        Assert.Equal("ReJSON-RL …", EditText.Of(edit));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_copy_of_a_cluster_has_its_documents_and_their_changes_and_deadlines(bool isMirror)
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.Json);
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await old.CallAsync("JSON.MSET", "large", "$", Wide, "small", "$", "{}");
        await old.CallAsync("PEXPIREAT", "large", DeadlineMs);
        await old.CallAsync("PEXPIREAT", "small", DeadlineMs);
        await using RunningFollower follower = isMirror
            ? await RunningFollower.MirrorAsync(old.Node, node.Node)
            : new RunningFollower($"holdfast://{old.Node.Endpoint}", node.Node);
        await follower.SaysAsync("in sync");
        RedisWord[][] changes =
        [
            ["PING"], old.Add("small", 1), old.Add("large", 1), old.Add("small", 2, textBytes: 3_000), ["JSON.DEL", "small", "$.m1"],
            ["JSON.SET", "large", "$", "1"],
        ];
        foreach (RedisWord[] change in changes)
        {
            await old.CallAsync(change);
            string expected = await old.ReadAllAsync();
            await SampleNode.UntilAsync(async () => follower.Status.IsCompleted || await node.ReadAllAsync() == expected);
            Assert.False(follower.Status.IsCompleted, follower.Output);
            Assert.Equal(DeadlineMs, (await node.CallAsync("PEXPIRETIME", "large")).Number);
            Assert.Equal(DeadlineMs, (await node.CallAsync("PEXPIRETIME", "small")).Number);
        }
    }

    [Theory]
    [InlineData(true, "deleted string")]
    [InlineData(false, "string")]
    public async Task A_mirror_removes_only_the_documents_that_were_migrated(bool hasAllDocuments, string expected)
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.Json);
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await old.CallAsync("JSON.MSET", "deleted", "$", "1", "skipped", "$", "1");
        await old.CallAsync("SET", "string", "1");
        await using CopyTarget target = await CopyTarget.OpenAsync(await SampleNode.ConnectAsync(old.Node), default);
        await using RedisLink link = await SampleNode.ConnectAsync(node.Node);
        var skipped = new MissingKeys();
        skipped.Add(new SourceKey(0, "skipped"));
        var scanner = new OrphanKeyScanner(
            target, new KeyReader(node.Node.Client, link), skipped, type => hasAllDocuments || type != KeyType.Json);
        HashSet<string> removed = [];
        while (!scanner.IsOver)
        {
            removed.UnionWith((await scanner.NextAsync(default)).Select(static command => Encoding.UTF8.GetString(command.Key)));
        }

        Assert.Equal(expected.Split(' '), removed.Order(StringComparer.Ordinal));
        Assert.Equal(hasAllDocuments ? 0 : 1, target.Omissions.Lines.Count);
        Assert.False(skipped.IsTruncated(skipped.ToText(skipped), skipped));
        skipped.Add(new SourceKey(0, new string('k', 30_000)));
        Assert.True(skipped.IsTruncated(skipped.ToText(skipped), skipped));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_comparison_ignores_the_order_of_members_but_not_of_elements()
    {
        await using SampleNode old = await SampleNode.StartAsync(KeyType.Json);
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await old.CallAsync("JSON.MSET", "k:same", "$", $$"""{"a":1,"b":{{Nested(127)}}}""", "k:list", "$", "[1,2]", "k:type", "$", "1");
        await node.CallAsync("JSON.MSET", "k:same", "$", $$"""{"b":{{Nested(127)}},"a":1}""", "k:list", "$", "[2,1]");
        await node.CallAsync("SET", "k:type", "1");

        string report = (await FailAsync(node, "migrate", "compare", $"redis://{old.Node.Endpoint}")).Output;
        Assert.Matches("k:list.*first difference at byte 1", report);
        Assert.Matches("k:type.*a string in the cluster", report);
        Assert.DoesNotContain("k:same", report, StringComparison.Ordinal);
    }

    private static string Nested(int levels) => new string('[', levels) + new string(']', levels);

    /// <summary>A file without a checksum, in which the key <c>a</c> holds a document.</summary>
    private static byte[] RdbOf(string json)
    {
        byte[] length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, json.Length);
        byte[] module = Convert.FromHexString("8145E25238DF912C03");
        return [.. "REDIS0012"u8, 7, 1, (byte)'a', .. module, 5, 0x80, .. length, .. Encoding.ASCII.GetBytes(json), 0, 255, .. new byte[8]];
    }

    private static async Task<CliRun> FailAsync(SampleNode node, params string[] arguments)
    {
        var cli = new CliRun { HasNodes = true };
        Assert.True(await cli.RunAsync([.. arguments, "--endpoint", $"{node.Node.Endpoint}", "--timeout", "60s"]) == 1, cli.Error);
        return cli;
    }
}
