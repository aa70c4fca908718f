using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Cli.Tests.Types;
using Holdfast.Redis;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>Encodings and replicated commands of servers that aren't installed for the tests.</summary>
public sealed class SourceVersionTests : IDisposable
{
    private const string Deadline = "4102444800000";

    // Listpacks: the names a and b, and the template 7 with the values 1 and x.
    private const string Names = "0D 0D000000 0200 816102 816202 FF";
    private const string Values = "0E 0E000000 0300 0701 0101 817802 FF";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Documents_in_cbor_become_the_text_that_clients_of_redis_read()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        (string Cbor, string Json)[] documents =
        [
            ("A3 6161 F6 62C3A9 82 F5 6122 6163 A0", """{"a":null,"é":[true,"\""],"c":{}}"""),
            ("84 1BFFFFFFFFFFFFFFFF 3B7FFFFFFFFFFFFFFF F93C00 FB3FB999999999999A", "[18446744073709551615,-9223372036854775808,1.0,0.1]"),
            ("84 D840 42 01FF D848 42 01FF D845 42 FFFF D84D 42 FEFF", "[[1,255],[1,-1],[65535],[-2]]"),
            ("83 D846 44 FFFFFFFF D84E 44 FDFFFFFF D84F 48 FCFFFFFFFFFFFFFF", "[[4294967295],[-3],[-4]]"),
            ("84 D854 44 CD340040 DA00010000 42 CD3D D855 44 CDCCCC3D D856 48 9A9999999999B93F", "[[0.3,2.0],[0.1],[0.1],[0.1]]"),
            (string.Concat(Enumerable.Repeat("81", 128)) + "7F 6161 FF", new string('[', 128) + "\"a\"" + new string(']', 128)),
        ];
        foreach ((string cbor, string json) in documents)
        {
            await node.CallAsync("RESTORE", "a", 0, Payload($"07 {Document(cbor)}"), "REPLACE");
            Assert.Equal(json, (await node.CallAsync("JSON.GET", "a")).Text);
        }

        foreach (string cbor in (string[])["A1 01 01", "82 01", "D84D 41 01", "D841 40", "41 00", "01 01"])
        {
            Assert.True((await node.TryAsync("RESTORE", "bad", 0, Payload($"07 {Document(cbor)}"))).IsError, cbor);
        }
    }

    [Theory]
    [InlineData("F7 81564F9279AADC8401 0202 0200 0201 050161 00", "indexes")] // Vk-Search
    [InlineData("F7 81B1C76DCA97B4D001 0202 0201 050161 00", "indexes")] // scdtype00
    [InlineData("F7 8119E6ABB13CA97801 0202 0201 050161 00", "keys")] // GearsType
    [InlineData("F7 8119E6ABB13CA97801 0202 0200 00", null)]
    [InlineData("F3 01 08B3C428 0205 00", "keys")]
    [InlineData("F3 01 09B3C428 0205 00", null)]
    public async Task The_data_of_modules_is_a_loss_unless_it_is_empty_or_optional(string data, string? lost)
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Hash);
        await File.WriteAllBytesAsync(_directory.PathOf("data"), [.. "REDIS0015"u8, .. Bytes($"{data} 00 016B 0176 FF 0000000000000000")]);
        var cli = new CliRun { HasNodes = true };

        Assert.Equal(lost is null ? 0 : 1, await cli.RunAsync("import", _directory.PathOf("data"), "--endpoint", $"{node.Node.Endpoint}"));
        Assert.Equal(lost is not null, cli.Error.Contains($"--accept-loss {lost}", StringComparison.Ordinal));
        Assert.Equal("v", (await node.CallAsync("GET", "k")).Text);
    }

    [Fact]
    public async Task Compact_hashes_of_redis_8_10_become_hashes()
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Hash);
        await ImportAsync(node, "8.10.0", $"F2 07 02 0161 0162 1E 0170 {Values} 20 0171 07 C001 0178");
        await node.CallAsync("RESTORE", "r", 0, Payload($"1D 00 {Names} {Values}"));
        await node.CallAsync("RESTORE", "s", 0, Payload("1F 01 02 0161 0162 C001 0178"));
        foreach (string key in (string[])["p", "q", "r", "s"])
        {
            Assert.Equal("a=1 b=x", node.TextOf(await node.CallAsync("HGETALL", key)));
        }

        foreach (string damaged in (string[])[$"1E {Values}", "20 07 C001", $"1D 01 01 0161 {Values}", $"1D 02 {Values}"])
        {
            Assert.True((await node.TryAsync("RESTORE", "bad", 0, Payload(damaged))).IsError, damaged);
        }
    }

    [Fact]
    public async Task Moves_of_several_elements_are_replayed_in_the_order_of_redis_8_10()
    {
        (string Move, string Source, string Destination)[] moves =
        [
            ("LEFT LEFT COUNT 2 OBO", "cd", "baxy"), ("LEFT LEFT EXACTLY 2 BULK", "cd", "abxy"), ("LEFT RIGHT COUNT 2 OBO", "cd", "xyab"),
            ("RIGHT LEFT COUNT 2 OBO", "ab", "cdxy"), ("RIGHT RIGHT COUNT 2 OBO", "ab", "xydc"), ("RIGHT RIGHT COUNT 9 BULK", "", "xyabcd"),
            ("RIGHT LEFT", "abc", "dxy"), ("LEFT LEFT EXACTLY 5 OBO", "abcd", "xy"),
        ];
        await using SampleNode node = await SampleNode.StartAsync(KeyType.List);
        await ImportAsync(
            node, "8.10.0", "",
            [
                .. moves.SelectMany(static (move, i) =>
                    (string[])[$"RPUSH s{i} a b c d", $"RPUSH d{i} x y", $"LMOVEM s{i} d{i} {move.Move}"]),
                "RPUSH own a b c d", $"PEXPIREAT own {Deadline}", "LMOVEM own own LEFT LEFT COUNT 2 OBO",
                "LMOVEM own own LEFT RIGHT COUNT 3 BULK", "LMOVEM own own RIGHT RIGHT COUNT 9 OBO",
            ]);
        async Task<string> ListAsync(string key) =>
            string.Concat((await node.CallAsync("LRANGE", key, 0, -1)).Items.Select(item => item.Text));

        foreach ((int i, (string move, string source, string destination)) in moves.Index())
        {
            Assert.Equal((move, source, destination), (move, await ListAsync($"s{i}"), await ListAsync($"d{i}")));
        }

        Assert.Equal(("cabd", Deadline), (await ListAsync("own"), (await node.CallAsync("PEXPIRETIME", "own")).Text));
    }

    [Theory]
    [InlineData("7.4.2", true)]
    [InlineData(null, true)]
    [InlineData("8.0.0", false)]
    public async Task An_emptied_document_stays_if_it_does_on_the_source(string? version, bool stays)
    {
        (string Json, string Path, string Empty)[] documents =
            [("""{"a":1}""", "$.a", "{}"), ("""{"a":1,"b":2}""", "$.*", "{}"), ("[1]", "[0]", "[]"), ("""{"a":{"a":1}}""", "$..a", "{}")];
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Json);
        await ImportAsync(
            node, version, "",
            [
                .. documents.SelectMany(static (one, i) =>
                    (string[])[$"JSON.SET d{i} $ {one.Json}", $"PEXPIREAT d{i} {Deadline}", $"JSON.DEL d{i} {one.Path}"]),
                "JSON.SET root $ [1]", "JSON.DEL root $", """JSON.SET floats $ {"v":[3.14159,1],"n":3.14159} FPHA FP16 NX""",
            ]);

        foreach ((int i, (_, _, string empty)) in documents.Index())
        {
            Assert.Equal(
                stays ? (empty, Deadline) : (null, "-2"),
                ((await node.CallAsync("JSON.GET", $"d{i}")).Text, (await node.CallAsync("PEXPIRETIME", $"d{i}")).Text));
        }

        Assert.Equal(0, (await node.CallAsync("EXISTS", "root")).Number);
        Assert.Equal("""{"v":[3.14,1.0],"n":3.14159}""", (await node.CallAsync("JSON.GET", "floats")).Text);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public async Task An_rdb_file_keeps_idempotent_producers_and_released_entries(int entries)
    {
        await using SampleNode node = await SampleNode.StartAsync(KeyType.Stream);
        for (int i = 1; i <= entries; i++)
        {
            await node.CallAsync("XADD", "produced", i, "f", new string('x', 8_000));
            await node.CallAsync("XADD", "released", i, "f", new string('x', 8_000));
        }

        await node.CallAsync("XCFGSET", "produced", "IDMP-DURATION", 9_000);
        string? id = (await node.CallAsync("XADD", "produced", "IDMP", "p", "i", "*", "a", "b")).Text;
        await node.CallAsync("XGROUP", "CREATE", "released", "g", 0);
        await node.CallAsync("XNACK", "released", "g", "FAIL", "IDS", 1, 1, "FORCE");
        byte[] file = await node.FetchRdbAsync();
        await File.WriteAllBytesAsync(_directory.PathOf("dump.rdb"), file);
        await node.CallAsync("FLUSHALL");
        await node.RunAsync("import", _directory.PathOf("dump.rdb"));

        Assert.Equal(id, (await node.CallAsync("XADD", "produced", "IDMP", "p", "i", "*", "a", "b")).Text);
        Assert.Equal(-1, (await node.CallAsync("XPENDING", "released", "g", "-", "+", 9)).Items[0].Items[2].Number);
        Assert.True(file.AsSpan().IndexOf([(byte)27, (byte)8, .. "released"u8]) > 0, "it has the stream type of Redis 8.8");

        var cli = new CliRun { HasNodes = true };
        Assert.Equal(1, await cli.RunAsync("export", _directory.PathOf("all.resp"), "--endpoint", $"{node.Node.Endpoint}"));
        Assert.Contains("the idempotent producers of the key produced", cli.Error, StringComparison.Ordinal);
    }

    private static byte[] Bytes(string hex) => Convert.FromHexString(hex.Replace(" ", "", StringComparison.Ordinal));

    private static string Document(string cbor) => $"8145E25238DF912C04 05 {0x4000 | Bytes(cbor).Length:X4} {cbor} 00";

    /// <summary>A DUMP payload of Redis 8.10 without a checksum.</summary>
    private static byte[] Payload(string value) => Bytes($"{value} 0F00 0000000000000000");

    private async Task ImportAsync(SampleNode node, string? version, string keys, params string[] commands)
    {
        var log = new RedisWriter();
        Array.ForEach(commands, command => log.Add([.. command.Split(' ').Select(static word => (RedisWord)word)]));
        byte[] property = version is null ? [] : [0xFA, 9, .. "redis-ver"u8, (byte)version.Length, .. Encoding.ASCII.GetBytes(version)];
        await File.WriteAllBytesAsync(
            _directory.PathOf("data"), [.. "REDIS0015"u8, .. property, .. Bytes($"{keys} FF 0000000000000000"), .. log.Written.Span]);
        await node.RunAsync("import", _directory.PathOf("data"));
    }
}
