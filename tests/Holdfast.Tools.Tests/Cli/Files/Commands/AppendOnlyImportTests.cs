using System.Text;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Files.Commands;

/// <summary>Files and payloads that real servers wrote.</summary>
[Trait("Tier", "Extended")]
public sealed class AppendOnlyImportTests(ServedNode node) : IClassFixture<ServedNode>, IAsyncLifetime
{
    private readonly CliRun _cli = new() { HasNodes = true };

    public async Task InitializeAsync() =>
        Assert.Equal(("OK", "OK"), (await node.AskAsync("FLUSHALL"), await node.AskAsync("FUNCTION FLUSH")));

    public Task DisposeAsync() => Task.CompletedTask;

    [SourceTheory(SourceKind.Redis7)]
    [InlineData("folder")]
    [InlineData("parts")]
    [InlineData("parts without a manifest")]
    [InlineData("one file")]
    public async Task Nothing_expires_during_the_replay_and_what_has_expired_is_gone_afterwards(string how)
    {
        using var source = new SourceServer(SourceKind.Redis7, "--appendonly", "yes");
        using var copy = new TemporaryDirectory();
        await source.StopAsync("NOSAVE");

        // A log from 1970, so that its first deadlines have passed.
        string folder = source.PathOf("appendonlydir");
        string increment = Directory.GetFiles(folder, "*.incr.aof").Single();
        string start = Directory.GetFiles(folder, "*.base.rdb").Single();
        byte[] past = [252, 5, .. new byte[7]];
        await File.WriteAllBytesAsync(
            start, [.. "REDIS0010"u8, .. past, 0, 1, (byte)'a', 1, (byte)'v', .. past, 0, 1, (byte)'b', 1, (byte)'v', 255, .. new byte[8]]);
        await File.WriteAllTextAsync(increment, Protocol(
            "SELECT 0", "PEXPIREAT a 4102444800000", "SET session v PXAT 5", "PEXPIREAT session 253402300799000 GT", "HSET cart a 1",
            "PEXPIREAT cart 5",
            "HSET cart b 2", "PERSIST cart", "INCR rate", "PEXPIREAT rate 5", "INCR rate", "RENAME rate other", "MOVE other 2"));
        if (how == "parts without a manifest")
        {
            Array.ForEach([start, increment], file => File.Copy(file, copy.PathOf(Path.GetFileName(file))));
        }

        await File.WriteAllBytesAsync(
            copy.PathOf("log"), [.. await File.ReadAllBytesAsync(start), .. await File.ReadAllBytesAsync(increment)]);
        foreach (string path in how switch
        {
            "folder" => [folder],
            "parts" => [start, increment],
            "one file" => [copy.PathOf("log")],
            _ => (string[])[copy.PathOf(Path.GetFileName(start)), copy.PathOf(Path.GetFileName(increment))],
        })
        {
            Assert.True(await _cli.RunAsync(["import", path, .. node.Flags]) == 0, _cli.Error);
        }

        source.Start();
        await (await source.OpenAsync()).DisposeAsync();
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);
        Assert.Equal("3", await node.AskAsync("EXISTS a b session cart rate"));
    }

    [Theory]
    [InlineData("*3\r\n$3\r\nSET\r\n$1\r\nb\r\n$5\r\nab")]
    [InlineData("*3\r\n$")]
    [InlineData("*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n")]
    public async Task A_log_that_a_crash_cut_off_is_imported_up_to_there(string tail)
    {
        Assert.Equal(1, await ImportAsync(Protocol("SELECT 0", "SET a 1 PXAT 4102444800000") + tail));
        Assert.Contains("line 17: the file ends in the middle", _cli.Error, StringComparison.Ordinal);
        Assert.Equal(("1", "4102444800000"), (await node.AskAsync("DBSIZE"), await node.AskAsync("PEXPIRETIME a")));
    }

    [Fact]
    public async Task A_key_that_is_too_large_is_named_and_does_not_stop_the_rest()
    {
        string large = new('x', 25 << 20);
        Assert.Equal(1, await ImportAsync(Protocol(
            "SELECT 0", "SET a 1", $"MSET a {large} b 1", "APPEND a tail", "SET c 1", "SETBIT c 200000000 1", "COPY c d", "SELECT 16",
            "SET e 1", "SELECT 0", "SET f 1")));
        Assert.Equal(("2", "2"), (await node.AskAsync("DBSIZE"), await node.AskAsync("EXISTS b f")));
        Assert.All("acde", key => Assert.Contains($"skipped the key {key} of", _cli.Error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_search_by_polygon_is_replayed()
    {
        Assert.Equal(0, await ImportAsync(Protocol(
            "SELECT 0", "GEOADD places 1 1 in 3 3 out", "GEOSEARCHSTORE found places BYPOLYGON 3 0 0 4 0 0 4")));
        Assert.Equal(("1", "0"), (await node.AskAsync("ZCARD found"), await node.AskAsync("ZRANK found in")));
    }

    [Fact]
    public async Task A_key_of_the_cluster_that_is_in_the_way_stops_the_import_and_is_kept()
    {
        await node.AskAsync("SET mine 1");
        Assert.Equal(1, await ImportAsync(Protocol("SELECT 0", "RPUSH mine a")));
        Assert.Contains("line 6: WRONGTYPE", _cli.Error, StringComparison.Ordinal);
        Assert.Equal("1", await node.AskAsync("GET mine"));
    }

    [SourceFact(SourceKind.Redis8)]
    public async Task A_dump_may_have_arrays_distant_deadlines_and_keys_that_are_too_large()
    {
        using var source = new SourceServer(SourceKind.Redis8, "--enable-debug-command", "local");
        await using ServerKeys old = await source.OpenAsync();
        await old.GiveAsync(
            "DEBUG SET-ACTIVE-EXPIRE 0", $"ARSET array 5 x 12 1.5 {new string('y', 99)}", "ARINSERT array z", "VADD vectors VALUES 2 1 1 e",
            "SETRANGE large 17000000 x",
            "SET never 1 PXAT 9223372036854775807", "HSET small a 1 b 2", $"HSET wide a 1 b {new string('y', 99)} c 3",
            "HEXPIRE wide 9000 FIELDS 1 c",
            "HPEXPIRE small 50 FIELDS 1 a", "HPEXPIRE wide 50 FIELDS 1 b", "SAVE");
        await old.PassAsync(60);

        Assert.Equal(1, await _cli.RunAsync(["import", source.PathOf("dump.rdb"), .. node.Flags]));
        Assert.All(["skipped the key large", "keys of type array", "keys of type module"],
            text => Assert.Contains(text, _cli.Error, StringComparison.Ordinal));
        Assert.Equal(("3", "9223372036854775807"), (await node.AskAsync("DBSIZE"), await node.AskAsync("PEXPIRETIME never")));
        Assert.Equal(("b 2", "1 3"), (await node.AskAsync("HGETALL small"), (await node.AskAsync("HMGET wide a c b")).TrimEnd()));
        Assert.Equal(await old.AskAsync("HPEXPIRETIME", "wide", "FIELDS", "1", "c"), await node.AskAsync("HPEXPIRETIME wide FIELDS 1 c"));
        Assert.True(await _cli.RunAsync(["export", source.PathOf("all.resp"), .. node.Flags]) == 0, _cli.Error);
    }

    [SourceFact(SourceKind.Redis8)]
    public Task Payloads_of_redis_8_are_restored() => RestoreAsync(SourceKind.Redis8);

    [SourceFact(SourceKind.Valkey9)]
    public Task Payloads_of_valkey_9_are_restored() => RestoreAsync(SourceKind.Valkey9);

    private async Task RestoreAsync(SourceKind kind)
    {
        using var source = new SourceServer(kind);
        await using ServerKeys old = await source.OpenAsync();
        await old.GiveAsync("SET text 1", "SADD set a b", "HSET hash f v", "ZADD zset 1 a", "RPUSH list a", "XADD log 1-1 a 1",
            "XGROUP CREATE log g 0", "XREADGROUP GROUP g c STREAMS log >");
        await old.AskAsync("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('one', function() return 1 end)");
        await using RedisLink from =
            await RedisLink.OpenAsync(new HoldfastClientOptions { Endpoints = [source.Endpoint], Timeout = ServedNode.Patience }, default);
        await using RedisLink to =
            await RedisLink.OpenAsync(new HoldfastClientOptions { Endpoints = [node.Endpoint], Timeout = ServedNode.Patience }, default);
        async Task<string?> CopyAsync(string key) =>
            (await to.CallAsync(["RESTORE", key, 0, (await from.CallAsync(["DUMP", key], default)).Bytes!, "REPLACE"], default)).Text;
        foreach (string key in (string[])["text", "set", "hash", "zset", "list", "log"])
        {
            Assert.Equal("OK", await CopyAsync(key));
        }

        Assert.Equal("OK",
            (await to.CallAsync(["FUNCTION", "RESTORE", (await from.CallAsync(["FUNCTION", "DUMP"], default)).Bytes!], default)).Text);
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);
        await old.GiveAsync("HEXPIRE hash 9000 FIELDS 1 f");
        Assert.Equal("OK", await CopyAsync("hash"));
        await KeyspaceSnapshot.AssertSameAsync(source.Endpoint, node.Endpoint);
    }

    private static string Protocol(params string[] commands) => string.Concat(commands.Select(command => command.Split(' '))
        .Select(words => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}"));

    private async Task<int> ImportAsync(string log)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllBytesAsync(directory.PathOf("appendonly.aof"), Encoding.ASCII.GetBytes(log));
        return await _cli.RunAsync(["import", directory.PathOf("appendonly.aof"), .. node.Flags]);
    }
}
