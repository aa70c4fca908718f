using Holdfast.EndToEnd.Harness;
using Holdfast.TestKit;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>A node that starts on the directory of a Redis.</summary>
public sealed class RedisDirectoryTests : IDisposable
{
    private const string Library = "FUNCTION LOAD \"#!lua name=lib\\nredis.register_function('f', function() return 7 end)\"";

    private readonly TemporaryFolder _folder = new();
    private readonly int _port = FreePorts.Take(1);

    public void Dispose() => _folder.Dispose();

    [RedisTheory]
    [InlineData("--dbfilename", "my.rdb")]
    [InlineData("--appendonly", "yes", "--appenddirname", "aof", "--appendfilename", "my.log")]
    public async Task The_first_start_imports_the_data_once(params string[] flags)
    {
        await RunRedisAsync($"SET n 41\r\nSELECT 2\r\nRPUSH l a b\r\n{Library}\r\nSAVE", flags);
        Directory.CreateDirectory(_folder["import.tmp"]);
        await File.WriteAllTextAsync(_folder["import.tmp/manifest"], "left by a crash");

        foreach (int expected in new[] { 42, 43 })
        {
            await using NodeProcess node = await ServeAsync([.. flags, "--requirepass", "secret"]);
            Assert.Equal(
                $"+OK\r\n:{expected}\r\n+OK\r\n:2\r\n:7\r\n", await SendAsync("AUTH secret\r\nINCR n\r\nSELECT 2\r\nLLEN l\r\nFCALL f 0"));
        }
    }

    [RedisTheory]
    [InlineData("appendonly.aof.manifest", true)]
    [InlineData("appendonly.aof.1.incr.aof", false)]
    public async Task The_RDB_file_is_imported_unless_the_append_only_file_has_newer_commands(string newest, bool isImported)
    {
        await RunRedisAsync("SET n 41\r\nSAVE", "--appendonly", "yes");
        File.SetLastWriteTimeUtc(_folder["dump.rdb"], DateTime.UtcNow.AddMinutes(1));
        File.SetLastWriteTimeUtc(_folder[$"appendonlydir/{newest}"], DateTime.UtcNow.AddMinutes(2));

        await using NodeProcess node = isImported ? await ServeAsync() : Start([]);
        if (isImported)
        {
            Assert.Equal(":42\r\n", await SendAsync("INCR n"));
        }
        else
        {
            Assert.Equal(1, await node.ExitAsync());
        }
    }

    [Fact]
    public async Task A_start_finishes_the_move_of_a_complete_import()
    {
        await File.WriteAllTextAsync(_folder["appendonly.aof"], "*3\r\n$3\r\nSET\r\n$1\r\nn\r\n$1\r\n1\r\n*2\r\n$4\r\nINCR");
        await using (NodeProcess first = await ServeAsync())
        {
            Assert.Equal(":2\r\n", await SendAsync("INCR n"));
            Assert.StartsWith("-ERR the append-only file", await SendAsync("BGREWRITEAOF"), StringComparison.Ordinal);
        }

        Directory.CreateDirectory(_folder["import.done"]);
        File.Move(_folder["manifest"], _folder["import.done/manifest"]);
        await using NodeProcess node = await ServeAsync();
        Assert.Equal(":3\r\n", await SendAsync("INCR n"));
    }

    [Theory]
    [InlineData("dump.rdb", "", "not an RDB file")]
    [InlineData("dump.rdb", "REDIS0009\0\u0001k", "truncated")]
    [InlineData("appendonly.aof", "*3\r\n$6\r\nBF.ADD\r\n$1\r\nk\r\n$1\r\nv\r\n", "BF.ADD")]
    [InlineData("appendonly.aof", "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n*2\r\n", "truncated", "--aof-load-truncated", "no")]
    [InlineData("appendonly.aof", "*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n", "--appendonly yes", "--appendonly", "no")]
    [InlineData("dump-6379.rdb", "REDIS0009", "dbfilename")]
    [InlineData("aof/my.1.incr.aof", "", "appenddirname")]
    [InlineData("dump.rdb", "REDIS0009", "holdfast import", "--id", "0", "--peers", "localhost:1")]
    public async Task Data_that_is_not_imported_stops_the_start(string file, string content, string reason, params string[] flags)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[file])!);
        await File.WriteAllTextAsync(_folder[file], content);
        await using NodeProcess node = Start(flags);

        Assert.Equal(1, await node.ExitAsync());
        Assert.Contains(reason, node.Log, StringComparison.Ordinal);
        Assert.False(File.Exists(_folder["manifest"]));
        Assert.Equal(content, await File.ReadAllTextAsync(_folder[file]));
    }

    [Fact]
    public async Task A_first_start_leaves_out_search_indexes_only_if_that_is_accepted_and_then_keeps_the_file()
    {
        // The auxiliary data of RediSearch with one index, and the key k.
        byte[] dump = [.. "REDIS0012"u8, .. Convert.FromHexString("F7817EDFE29DD7B1D018020102010000016B0176FF"), .. new byte[8]];
        await File.WriteAllBytesAsync(_folder["dump.rdb"], dump);
        await using (NodeProcess refused = Start(["--accept-loss", "keys"]))
        {
            Assert.Equal(1, await refused.ExitAsync());
            Assert.Contains("--accept-loss indexes", refused.Log, StringComparison.Ordinal);
        }

        await using NodeProcess node = await ServeAsync("--accept-loss", "indexes");
        Assert.Equal("$1\r\nv\r\n+OK\r\n", await SendAsync("GET k\r\nSAVE"));
        Assert.Contains(Directory.GetFiles(_folder.Path, "dump.rdb.*"), path => File.ReadAllBytes(path).SequenceEqual(dump));
    }

    [RedisTheory]
    [InlineData("SAVE", "")]
    [InlineData("BGSAVE", "")]
    [InlineData("SHUTDOWN SAVE", "")]
    [InlineData("PING", "1 2")]
    public async Task Saving_replaces_the_RDB_file(string command, string rule)
    {
        await RunRedisAsync("SET k old\r\nSAVE");
        await using (NodeProcess node = await ServeAsync("--save", rule, "--rename-command", "SYNC", ""))
        {
            await SendAsync($"SET k new\r\n{command}");
            await Patience.UntilAsync(
                "the file is replaced",
                async () => (await File.ReadAllTextAsync(_folder["dump.rdb"])).Contains("new", StringComparison.Ordinal),
                () => node.Log);
        }

        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(_folder["dump.rdb"]) == OwnerOnly);
        Assert.Equal("$3\r\nnew\r\n", await RunRedisAsync("GET k"));
    }

    [RedisFact]
    public async Task Config_shows_and_changes_the_save_rules_of_an_imported_file()
    {
        await RunRedisAsync("SET k old\r\nSAVE");
        await using NodeProcess node = await ServeAsync("--save", "900 1");

        Assert.EndsWith("\r\n900 1\r\n", await SendAsync("CONFIG GET save"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR", await SendAsync("CONFIG SET save 900"), StringComparison.Ordinal);
        Assert.Equal("+OK\r\n*2\r\n$4\r\nsave\r\n$0\r\n\r\n", await SendAsync("CONFIG SET save \"\"\r\nCONFIG GET save"));
        Assert.Equal("+OK\r\n+OK\r\n", await SendAsync("SET k new\r\nCONFIG SET save \"1 1\""));
        await Patience.UntilAsync(
            "the file is replaced",
            async () => (await File.ReadAllTextAsync(_folder["dump.rdb"])).Contains("new", StringComparison.Ordinal),
            () => node.Log);
    }

    [Fact]
    public async Task A_save_keeps_a_file_that_was_never_imported_and_reports_failures()
    {
        await using NodeProcess node = await ServeAsync();
        await File.WriteAllTextAsync(_folder["dump.rdb"], "foreign");
        File.SetLastWriteTimeUtc(_folder["dump.rdb"], DateTime.UnixEpoch.AddSeconds(1000));
        Assert.Equal(":1000\r\n+OK\r\n", await SendAsync("LASTSAVE\r\nSAVE"));
        Assert.Equal("foreign", await File.ReadAllTextAsync(_folder["dump.rdb.19700101-001640"]));
        string saved = await SendAsync("LASTSAVE");
        Assert.NotEqual(":1000\r\n", saved);

        File.Delete(_folder["dump.rdb"]);
        Directory.CreateDirectory(_folder["dump.rdb"]);
        Assert.StartsWith("-ERR saving failed", await SendAsync("SHUTDOWN SAVE"), StringComparison.Ordinal);
        Assert.Contains("rdb_last_bgsave_status:err", await SendAsync("INFO persistence"), StringComparison.Ordinal);
        Assert.Equal(saved, await SendAsync("LASTSAVE"));
    }

    private string[] Place => ["--dir", _folder.Path, "--bind", "127.0.0.1", "--port", $"{_port}"];

    private NodeProcess Start(string[] flags) => NodeProcess.Start(["redis-server", .. Place, "--partitions", "2", .. flags]);

    private async Task<NodeProcess> ServeAsync(params string[] flags)
    {
        NodeProcess node = Start([.. flags, "--resp-cluster-port", "off"]);
        using var client = new NodeClient(_port);
        await Patience.UntilAsync("the node is ready", client.IsReadyAsync, () => node.Log);
        return node;
    }

    /// <summary>Runs a Redis on the directory for some commands.</summary>
    private async Task<string> RunRedisAsync(string commands, params string[] flags)
    {
        await using var redis = NodeProcess.Run([RedisServer.Program!, .. Place, .. flags]);
        await Patience.UntilAsync(
            "Redis is ready", () => Task.FromResult(redis.Log.Contains("Ready to accept", StringComparison.Ordinal)), () => redis.Log);
        return await SendAsync(commands);
    }

    private async Task<string> SendAsync(string commands)
    {
        using RawConnection connection = await RawConnection.OpenAsync(_port);
        await connection.SendAsync($"{commands}\r\nQUIT\r\n");
        return (await connection.ReadToEndAsync())[..^"+OK\r\n".Length];
    }
}
