using System.Globalization;
using System.Text;
using Holdfast.Cli.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Transfer.Files.Commands;

namespace Holdfast.Cli.Tests.Files.Commands;

/// <summary>Files of Redis commands, carried out by a node.</summary>
public sealed class CommandImportTests(ServedNode node) : IClassFixture<ServedNode>, IAsyncLifetime, IDisposable
{
    private const string Seeds = """
        # saved in May
        SELECT 0
        SET greeting "hello \"you\"\n"
        mset a 1 'b c' '2 x'

        RPUSH list x y
        MULTI
        LPUSH list w
        INCR a
        EXEC
        MULTI
        DEL list
        DISCARD
        ZADD board 1.5 ann 2 bob
        EXPIRE board 1000
        PING
        HPERSIST hash FIELDS 1 f
        SELECT 3
        SET three 3
        """;

    private readonly TemporaryDirectory _directory = new();
    private readonly CliRun _cli = new();

    public async Task InitializeAsync() => Assert.Equal("OK", await node.AskAsync("FLUSHALL"));

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("lines", "utf-8")]
    [InlineData("lines", "utf-16")]
    [InlineData("lines of Windows", "utf-8")]
    [InlineData("protocol", "utf-8")]
    [InlineData("protocol, saved by an editor", "utf-8")]
    public async Task Commands_are_carried_out_as_a_Redis_would(string form, string encoding)
    {
        string text = form switch
        {
            "lines" => Seeds,
            "lines of Windows" => Seeds.ReplaceLineEndings("\r\n"),
            "protocol" => Protocol("\r\n"),
            _ => Protocol("\n"),
        };
        var cli = new CliRun { HasNodes = true };
        string file = Written(Encoding.GetEncoding(encoding).GetBytes(text));
        Assert.True(await cli.RunAsync(["import", file, "--encoding", encoding, .. node.Flags]) == 0, cli.Error);

        Assert.StartsWith("9 commands executed, 0 retried", cli.Output, StringComparison.Ordinal);
        Assert.Equal("holdfast: ignored unknown fields or commands: \"PING\" (1×)\n", cli.Error);
        Assert.Equal("hello \"you\"\n", await node.AskAsync("GET greeting"));
        Assert.Equal("2", await node.AskAsync("GET a"));
        Assert.Equal("w x y", await node.AskAsync("LRANGE list 0 -1"));
        Assert.Equal("ann 1.5 bob 2", await node.AskAsync("ZRANGE board 0 -1 WITHSCORES"));
        Assert.InRange(int.Parse(await node.AskAsync("TTL board"), CultureInfo.InvariantCulture), 1, 1000);
        Assert.Equal("3", await node.AskAsync("GET three", database: 3));
        Assert.Equal("5", await node.AskAsync("DBSIZE"));
    }

    [Fact]
    public async Task Each_command_takes_effect_once_however_often_the_connection_breaks()
    {
        const int Count = 4_000;
        const int Cuts = 12;
        await using var relay = new CuttingRelay(node.Endpoint, new SeededRandom(5), Cuts);
        string file = string.Concat(Enumerable.Range(0, Count).Select(i => $"RPUSH list {i}\nINCR count:{i % 7}\n"));

        Assert.True(await ImportAsync(Encoding.UTF8.GetBytes(file), "--endpoint", relay.Endpoint.ToString()) == 0, _cli.Error);
        Assert.True(relay.Connections > Cuts);
        Assert.Equal(string.Join(' ', Enumerable.Range(0, Count)), await node.AskAsync("LRANGE list 0 -1"));
        Assert.Equal("572", await node.AskAsync("GET count:0"));
        Assert.Equal("8", await node.AskAsync("DBSIZE"));
    }

    [Fact]
    public async Task An_append_only_file_may_begin_with_a_dump_which_is_not_imported_twice()
    {
        using Stream dump = typeof(CommandImportTests).Assembly.GetManifestResourceStream("redis-7.0.15.rdb")!;
        byte[] commands = Encoding.UTF8.GetBytes("*2\r\n$4\r\nINCR\r\n$6\r\nnumber\r\n*3\r\n$5\r\nRPUSH\r\n$4\r\ntext\r\n$1\r\na\r\n*2\r\n$4\r\nINCR\r\n$6\r\nnumber\r\n");
        byte[] file = new byte[dump.Length];
        await dump.ReadExactlyAsync(file);
        file = [.. file, .. commands];
        var first = new CliRun { HasNodes = true };
        string path = Written(file);
        Assert.True(await first.RunAsync(["import", path, .. node.Flags]) == 1, first.Error);
        Assert.Contains("WRONGTYPE", first.Error, StringComparison.Ordinal);
        Assert.Equal("12347", await node.AskAsync("GET number"));

        string line = first.Error.Trim().Split(' ')[^1];
        var again = new CliRun { HasNodes = true };
        Assert.Equal(1, await again.RunAsync(["import", path, .. node.Flags]));
        Assert.Contains($"Resume with --from-line {line}", again.Error, StringComparison.Ordinal);
        Assert.Equal("12347", await node.AskAsync("GET number"));

        var last = new CliRun { HasNodes = true };
        Assert.Equal(0, await last.RunAsync(["import", path, "--from-line", line, .. node.Flags]));
        Assert.Equal("12347", await node.AskAsync("GET number"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task An_export_for_Redis_holds_all_types_databases_and_deadlines()
    {
        // So many elements come in several parts.
        string[] elements = [.. Enumerable.Range(0, 40_000).Select(i => $"element-{i}")];
        string file = $"""
            {string.Concat(elements.Chunk(5_000).Select(some => $"RPUSH long {string.Join(' ', some)}\n"))}
            SET text "a\r\n\xff" EX 5000
            ZADD zset 0.1 m -inf n 1e300 o
            EXPIRE zset 6000
            SELECT 3
            HSET hash f v g w
            SADD set m
            """;
        Assert.Equal(0, await ImportAsync(Encoding.UTF8.GetBytes(file)));
        string scores = await node.AskAsync("ZRANGE zset 0 -1 WITHSCORES");
        string path = _directory.PathOf("all.resp.gz");
        var exporting = new CliRun { HasNodes = true };
        Assert.True(await exporting.RunAsync(["export", path, .. node.Flags]) == 0, exporting.Error);
        Assert.StartsWith("5 exported", exporting.Output, StringComparison.Ordinal);

        Assert.Equal("OK", await node.AskAsync("FLUSHALL"));
        for (int i = 0; i < 2; i++)
        {
            // What was there before doesn't matter.
            Assert.True(await _cli.RunAsync(["import", path, .. node.Flags]) == 0, _cli.Error);
        }

        Assert.Equal(string.Join(' ', elements), await node.AskAsync("LRANGE long 0 -1"));
        Assert.Equal("a\r\n\uFFFD", await node.AskAsync("GET text"));
        Assert.Equal(scores, await node.AskAsync("ZRANGE zset 0 -1 WITHSCORES"));
        Assert.InRange(int.Parse(await node.AskAsync("TTL text"), CultureInfo.InvariantCulture), 4000, 5000);
        Assert.InRange(int.Parse(await node.AskAsync("TTL zset"), CultureInfo.InvariantCulture), 5001, 6000);
        Assert.Equal("v w", await node.AskAsync("HMGET hash f g", database: 3));
        Assert.Equal("m", await node.AskAsync("SMEMBERS set", database: 3));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task An_export_for_Redis_leaves_each_key_whole_or_absent_wherever_its_import_stops()
    {
        const int Cuts = 16;
        string entries = string.Concat(Enumerable.Range(1, 600).Select(static id => $"XADD large {id}-1 f v\n"));
        string elements = string.Join(' ', Enumerable.Range(0, 5_000));
        string commands = $"{entries}RPUSH small {elements}\nEXPIRE large 900\nEXPIRE small 900\n";
        Assert.Equal(0, await ImportAsync(Encoding.UTF8.GetBytes(commands)));
        string path = _directory.PathOf("all.resp");
        Assert.Equal(0, await new CliRun { HasNodes = true }.RunAsync(["export", path, .. node.Flags]));
        byte[] file = await File.ReadAllBytesAsync(path);
        async Task<string> StateOfAsync(string key, string length) =>
            $"{await node.AskAsync($"{length} {key}")} {await node.AskAsync($"PERSIST {key}")}";

        List<string> states = [];
        int[] lengths = [.. Enumerable.Range(1, Cuts - 1).Select(cut => file.Length * cut / Cuts), file.Length - 20, file.Length];
        foreach (int length in lengths)
        {
            await node.AskAsync("FLUSHALL");
            await ImportAsync(file[..length]);
            states.Add($"{await StateOfAsync("large", "XLEN")}, {await StateOfAsync("small", "LLEN")}");
        }

        Assert.Equal(["0 0, 0 0", "600 1, 0 0", "600 1, 5000 1"], states.Distinct());
        Assert.Equal("2", await node.AskAsync("DBSIZE"));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(600)]
    public async Task A_transaction_in_a_file_is_not_split(int writes)
    {
        string file = $"SET a 1\nMULTI\n{string.Concat(Enumerable.Repeat("INCR a\n", writes))}SETT b 2\nEXEC\n";

        Assert.Equal(1, await ImportAsync(Encoding.UTF8.GetBytes(file)));

        Assert.Contains("line 3: the transaction with this command was not executed: ERR unknown", _cli.Error, StringComparison.Ordinal);
        Assert.Contains("resume with --from-line 2", _cli.Error, StringComparison.Ordinal);
        Assert.Equal("1", await node.AskAsync("GET a"));
    }

    [Theory]
    [InlineData("SETT b 2", "line 2: ERR unknown command 'SETT'", "1 command was executed: resume with --from-line 2")]
    [InlineData("SET \"b 2", "line 2: a quote is not closed", "1 command was executed: resume with --from-line 2")]
    [InlineData("SET \"b\"2", "line 2: a closing quote must be followed by a space", "--from-line 2")]
    [InlineData("SET b\u00A0c 2", "line 2: the line has a no-break space", "--from-line 2")]
    [InlineData("SELECT 99", "line 2: SELECT needs a database number from 0 to 15", "--from-line 2")]
    [InlineData("MULTI", "line 2: this MULTI has no EXEC", "1 command was executed: resume with --from-line 2")]
    [InlineData("LPUSH a 1", "line 2: WRONGTYPE", "2 commands were executed: resume with --from-line 4")]
    public async Task A_bad_line_is_named_and_the_import_goes_on_behind_it(string line, string message, string advice)
    {
        byte[] file = Encoding.UTF8.GetBytes($"INCR a\n{line}\nINCR a\n");
        Assert.Equal(1, await ImportAsync(file));
        Assert.Contains(message, _cli.Error, StringComparison.Ordinal);
        Assert.Contains(advice, _cli.Error, StringComparison.Ordinal);

        var again = new CliRun();
        Assert.Equal(1, await again.RunAsync(["import", Written(file), .. node.Flags]));
        Assert.Contains("an earlier import of this file was interrupted or is still running", again.Error, StringComparison.Ordinal);

        bool isBehind = advice.EndsWith("line 4", StringComparison.Ordinal);
        Assert.Equal(0, await ImportAsync(file, "--from-line", isBehind ? "4" : "3"));
        Assert.Equal("2", await node.AskAsync("GET a"));
        Assert.Equal("1", await node.AskAsync("DBSIZE"));
    }

    private static string Protocol(string lineEnd)
    {
        var text = new StringBuilder("#TS:1766600000" + lineEnd);
        foreach (string line in Seeds.Split('\n').Where(line => line.Length > 0 && line[0] != '#'))
        {
            byte[][] words = InlineWords.Split(Encoding.UTF8.GetBytes(line), 1);
            text.Append('*').Append(words.Length).Append(lineEnd);
            foreach (byte[] word in words)
            {
                text.Append('$').Append(word.Length).Append(lineEnd).Append(Encoding.UTF8.GetString(word)).Append(lineEnd);
            }
        }

        return text.ToString();
    }

    private async Task<int> ImportAsync(byte[] file, params string[] flags) => await _cli.RunAsync(
        ["import", Written(file), .. flags.Contains("--endpoint") ? flags : [.. flags, .. node.Flags]]);

    private string Written(byte[] file)
    {
        string path = _directory.PathOf("commands");
        File.WriteAllBytes(path, file);
        return path;
    }
}
