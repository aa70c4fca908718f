using System.Diagnostics;
using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Cli.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Shell;

public sealed class RedisShellTests(ServedNode node) : IClassFixture<ServedNode>
{
    [SourceTheory(SourceKind.Redis7)]
    [InlineData("--raw")]
    [InlineData("--no-raw")]
    public async Task Quoting_and_replies_match_redis_cli(string format)
    {
        const string Script = """
            SET f:k "a\x1b[2J\"\n\xc3\xa9\a"
            GET f:k
            SET f:k 'it\'s \n'
            MGET f:k f:none
            RPUSH f:l 1 2 3 4 5 6 7 8 9 "" x
            LRANGE f:l 0 -1
            LRANGE f:none 0 -1
            XADD f:x 1-1 a b
            XRANGE f:x - +
            HSET f:h a 1 b 2
            SADD f:s m
            ZADD f:z 1.5 m
            MULTI
            HGETALL f:h
            PING
            EXEC
            DEL f:l f:h f:s f:z f:x

            """;
        var start = new ProcessStartInfo("redis-cli", [format, "-h", node.Endpoint.Host, "-p", $"{node.Endpoint.Port}"])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process reference = Process.Start(start)!;
        await reference.StandardInput.WriteAsync(Script);
        reference.StandardInput.Close();
        string expected = await reference.StandardOutput.ReadToEndAsync();

        // On a busy machine, redis-cli also prints how long a command took.
        IEnumerable<string> lines = expected.Split('\n').Where(line => line is not ['(', >= '0' and <= '9', .., 's', ')']);
        Assert.Equal(string.Join('\n', lines), (await RunAsync(Script, 0, format)).Output);
    }

    [Fact]
    public async Task Replies_of_RESP3_are_formatted()
    {
        CliRun cli = await RunAsync("CLIENT REPLY OFF\nHELLO 3\nHSET r:h a 1\nZADD r:z 1.5 m\nSADD r:s m\nCLIENT REPLY ON\n"
            + "HGETALL r:h\nZSCORE r:z m\nSMEMBERS r:s\nHGETALL r:none\nUNSUBSCRIBE a b\nGET r:none\n");

        Assert.Equal(
            "OK\n1# \"a\" => \"1\"\n(double) 1.5\n1~ \"m\"\n(empty hash)\n1) \"unsubscribe\"\n2) \"a\"\n3) (integer) 0\n"
            + "1) \"unsubscribe\"\n2) \"b\"\n3) (integer) 0\n(nil)\n",
            cli.Output);
    }

    [Fact]
    public async Task Lower_case_names_keep_their_meaning_and_upper_case_reaches_Redis()
    {
        CliRun cli = await RunAsync("set c:n 1\nincr c:n 5\nINCR c:n\nget c:n\nGET c:n\nGet c:none\nholdfast get c:n\ncluster help\n");

        Assert.StartsWith("OK\n6\n(integer) 7\n7\n\"7\"\n(nil)\n7\n 1) CLUSTER <subcommand>", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_never_bypass_the_transaction_or_the_database()
    {
        CliRun cli = await RunAsync("select 3\nmulti\nincr d:n\nselect 4\nexec\nincr d:n\nget d:n\nput d:n 9\nclear --all\n", 1);

        Assert.Equal("OK\nOK\nQUEUED\nQUEUED\n1) (integer) 1\n2) OK\n(integer) 1\n\"1\"\n", cli.Output);
        Assert.Contains("'clear' ignores SELECT", cli.Error, StringComparison.Ordinal);
        Assert.Equal("(null)", await node.AskAsync("GET d:n"));
        Assert.Equal("1", await node.AskAsync("GET d:n", database: 3));
    }

    [Theory]
    [InlineData("put t:b 1")]
    [InlineData("SET t:b \"1")]
    [InlineData("sett t:b 1")]
    [InlineData("SETT t:b 1")]
    public async Task A_line_that_cannot_be_queued_fails_the_transaction(string line)
    {
        CliRun cli = await RunAsync($"MULTI\nSET t:a 1\n{line}\nSET t:c 1\nEXEC\nEXISTS t:a t:b t:c\n", 1);

        Assert.Contains("(error) EXECABORT", cli.Error, StringComparison.Ordinal);
        Assert.EndsWith("(integer) 0\n", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watched_key_that_changes_cancels_the_transaction() =>
        Assert.EndsWith("(nil)\n", (await RunAsync("WATCH w:k\nput w:k 1\nMULTI\nSET w:k 2\nEXEC\n")).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData("MULTI\nCLIENT ID\n", "MULTI")]
    [InlineData("WATCH k:a\n", "WATCH")]
    public async Task A_lost_connection_aborts_the_transaction_and_keeps_the_database(string before, string name)
    {
        var input = new Pipe();
        var cli = new CliRun { HasNodes = true, InputStream = input.Reader.AsStream() };
        Task<int> shell = cli.RunAsync(["shell", .. node.Flags]);
        await input.Writer.WriteAsync(Encoding.UTF8.GetBytes($"SELECT 5\nCLIENT SETNAME {name}\n{before}"));
        string client = await WaitForClientAsync($"name={name} ", name == "MULTI" ? "multi=1" : "cmd=watch");

        await node.AskAsync($"CLIENT KILL ID {client.Split(' ')[0][3..]}");
        await input.Writer.WriteAsync(Encoding.UTF8.GetBytes($"MULTI\nSET k:a 1\nEXEC\nSET k:{name} 1\n"));
        await input.Writer.CompleteAsync();

        Assert.NotEqual(0, await shell);
        Assert.Equal("0", await node.AskAsync("EXISTS k:a", database: 5));
        Assert.Equal("1", await node.AskAsync($"GET k:{name}", database: 5));
    }

    [Fact]
    public async Task A_blocking_command_waits_for_an_element_or_for_Ctrl_C()
    {
        const string Script = "CLIENT SETNAME one\nBLPOP b:q 0\nCLIENT SETNAME two\nBLPOP b:r 0\nCLIENT GETNAME\n";
        var cli = new CliRun { HasNodes = true, Input = Script };
        Task<int> shell = cli.RunAsync(["shell", .. node.Flags]);

        await WaitForClientAsync("name=one ", "cmd=blpop");
        await node.AskAsync("RPUSH b:q job");
        await WaitForClientAsync("name=two ", "cmd=blpop");
        Assert.True(cli.Interrupts.Raise());

        Assert.Equal(1, await shell);
        Assert.Equal("OK\nb:q\njob\nOK\ntwo\n", cli.Output);
    }

    [Theory]
    [InlineData("SUBSCRIBE news", "3) \"hello\\x1b\"")]
    [InlineData("MONITOR", "\"news\" \"hello\\x1b\"")]
    public async Task Messages_are_printed_as_they_arrive_until_Ctrl_C(string command, string message)
    {
        var output = new Pipe();
        using var reader = new StreamReader(output.Reader.AsStream());
        var cli = new CliRun { HasNodes = true, Input = $"{command}\nEXISTS s:none s:none\n", Pipe = output.Writer.AsStream() };
        Task<int> shell = cli.RunAsync(["shell", "--no-raw", .. node.Flags]);
        async Task ReadUntilAsync(string end)
        {
            while (!(await reader.ReadLineAsync().WaitAsync(ServedNode.Patience))!.EndsWith(end, StringComparison.Ordinal))
            {
            }
        }

        await ReadUntilAsync("");
        await node.AskAsync("PUBLISH news hello\u001b");
        await ReadUntilAsync(message);
        Assert.True(cli.Interrupts.Raise());

        await ReadUntilAsync("(integer) 0");
        Assert.Equal(0, await shell);
    }

    [Fact]
    public async Task Bytes_are_exact_in_a_pipe_and_escaped_on_a_terminal()
    {
        var piped = new CliRun { HasNodes = true, InputStream = new MemoryStream([.. "SET e:k "u8, 0xFF, 0x1B, .. "\r\nGET e:k"u8]) };
        Assert.Equal(0, await piped.RunAsync(["shell", .. node.Flags]));
        Assert.Equal([.. "OK\n"u8, 0xFF, 0x1B, (byte)'\n'], piped.OutputBytes);

        foreach (string format in (string[])["--raw", "--no-raw"])
        {
            const string Script = "\ufeffGET e:k\nEVAL \"return {ok='\\x1b'}\" 0\nEVAL \"return {err='E \\x1b'}\" 0\nINFO server\n";
            var shown = new CliRun { HasNodes = true, OutputIsTerminal = true, Input = Script };
            Assert.Equal(1, await shown.RunAsync(["shell", format, .. node.Flags]));
            Assert.Contains("\\xff\\x1b", shown.Output, StringComparison.Ordinal);
            Assert.Contains("# Server\n", shown.Output, StringComparison.Ordinal);
            Assert.DoesNotContain('\u001b', shown.Output + shown.Error);
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task TLS_and_the_login_apply_to_all_kinds_of_commands()
    {
        const string Admin = "0123456789abcdef0123456789abcdef-admin";
        const string Ada = "0123456789abcdef0123456789abcdef-ada";
        using var directory = new TemporaryDirectory();
        using var authority = TestAuthority.Create("authority");
        using X509Certificate2 certificate = authority.Issue("localhost");
        var tls = new TlsOptions { Mode = TlsMode.Require, CertificateFile = directory.PathOf("cert"), KeyFile = directory.PathOf("key") };
        TestAuthority.Write(certificate, tls.CertificateFile, tls.KeyFile);
        await using var secure = new HostedNode(
            options => options with { Tls = tls, AdminSecret = Admin, ClusterSecretFile = directory.Write("secret", new string('s', 64)) });
        string[] flags = ["--endpoint", $"localhost:{secure.Endpoint.Port}", "--tls-ca", directory.Write("ca", authority.Pem)];
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        while (await new CliRun { HasNodes = true, Variables = { ["HOLDFAST_SECRET"] = Admin } }.RunAsync(["user", "list", .. flags]) != 0)
        {
            await poll.WaitForNextTickAsync(timeout.Token);
        }

        var cli = new CliRun
        {
            HasNodes = true,
            Variables = { ["HOLDFAST_SECRET"] = Admin },
            Input = $"ACL WHOAMI\nput a 1\nACL SETUSER ada on >{Ada} ~a* +@read +@connection +info\nuser show ada\n"
                + "EVAL \"for i = 1, 4 do redis.call('RPUSH', KEYS[1], string.rep('x', 1e6)) end\" 1 all\n"
                + $"AUTH ada {Ada}\nget all --file '{directory.PathOf("all")}'\nget a\nput a 2\nSET a 2\nRESET\nACL WHOAMI\n",
        };
        Assert.True(await cli.RunAsync(["shell", "--timeout", "60s", .. flags]) == 3, cli.Output + cli.Error);
        Assert.StartsWith("admin\ncreated", cli.Output, StringComparison.Ordinal);
        Assert.EndsWith("\nOK\n1\nRESET\nadmin\n", cli.Output, StringComparison.Ordinal);
        Assert.Matches("^error: forbidden[^\n]*\n\\(error\\) NOPERM[^\n]*\n$", cli.Error);
        Assert.Equal(4_000_004, new FileInfo(directory.PathOf("all")).Length);
    }

    private async Task<CliRun> RunAsync(string script, int status = 0, string format = "--no-raw")
    {
        var cli = new CliRun { HasNodes = true, Input = script };
        Assert.True(status == await cli.RunAsync(["shell", format, .. node.Flags]), cli.Output + cli.Error);
        return cli;
    }

    private async Task<string> WaitForClientAsync(params string[] fields)
    {
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        while (true)
        {
            string[] clients = (await node.AskAsync("CLIENT LIST")).Split('\n');
            if (Array.Find(clients, line => fields.All(field => line.Contains(field, StringComparison.Ordinal))) is { } client)
            {
                return client;
            }

            await poll.WaitForNextTickAsync(timeout.Token);
        }
    }
}
