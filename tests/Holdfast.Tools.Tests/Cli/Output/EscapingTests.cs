using System.Text;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Cli.Output;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Server.Auditing;

namespace Holdfast.Cli.Tests.Output;

public sealed class EscapingTests
{
    private const string Hostile = "x\u001b[2J\r\ny\u202e\u009b";
    private const string Escaped = @"x\u001b[2J\r\ny\u202e\u009b";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cells_of_tables_are_escaped(bool isTerminal)
    {
        var cli = new CliRun { OutputIsTerminal = isTerminal };
        cli.Client.Happened.Add(new EventInfo("1", DateTimeOffset.UnixEpoch, "access", "warn", "refused", Hostile, null));

        Assert.Equal(0, await cli.RunAsync("events"));
        Assert.Contains(Escaped, cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Messages_from_a_node_and_lines_of_commands_are_escaped()
    {
        using var server = new UserServer();
        var cli = new CliRun();
        server.Answer("GET /v1/users/ada", $$"""{"code":"not-found","detail":"{{Escaped}}"}""", 404);
        server.Answer($"DELETE /v1/users/{Uri.EscapeDataString(Hostile)}?force=true", """{"deleted":1}""");

        Assert.Equal(1, await cli.RunAsync("user", "show", "ada", "--endpoint", server.Address));
        Assert.Equal(0, await cli.RunAsync("user", "remove", Hostile, "--yes", "--endpoint", server.Address));
        Assert.Contains(@"x\u001b[2J y\u202e\u009b", cli.Error, StringComparison.Ordinal);
        Assert.Equal($"removed user '{Escaped}'\n", cli.Output);
    }

    [Theory]
    [InlineData(false, "a\\\t" + Hostile + "\n")]
    [InlineData(true, "a\\\tx\\x1b[2J\\r\ny\\xe2\\x80\\xae\\xc2\\x9b\n")]
    public async Task A_value_is_exact_in_a_pipe_and_escaped_on_a_terminal(bool isTerminal, string printed)
    {
        var cli = new CliRun { OutputIsTerminal = isTerminal };
        await cli.Client.PutAsync("k", "a\\\t" + Hostile);

        Assert.Equal(0, await cli.RunAsync("get", "k"));
        Assert.Equal(printed, cli.Output);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_export_is_escaped_only_on_a_terminal(bool isTerminal)
    {
        var cli = new CliRun { OutputIsTerminal = isTerminal };
        await cli.Client.PutAsync("k", "a\u202eb");

        Assert.Equal(0, await cli.RunAsync("export", "-", "--prefix", ""));
        Assert.Contains(isTerminal ? @"a\xe2\x80\xaeb" : "a\u202eb", cli.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Listings_hold_no_override_and_json_keeps_its_meaning()
    {
        var cli = new CliRun();
        await cli.Client.PutAsync("k\u202e", "\\\u2066");

        Assert.Equal(0, await cli.RunAsync("list"));
        Assert.Equal(0, await cli.RunAsync("list", "--json"));
        string[] lines = cli.Output.Split('\n');
        Assert.True(Ascii.IsValid(cli.Output), cli.Output);
        Assert.Equal("k\\xe2\\x80\\xae\t\\\\\\xe2\\x81\\xa6", lines[0]);
        using var json = JsonDocument.Parse(lines[1]);
        Assert.Equal("\\\u2066", json.RootElement.GetProperty("value").GetString());
    }

    [Fact]
    public void A_progress_line_keeps_its_own_control_sequences()
    {
        using var terminal = new StringWriter();
        new ProgressLine(SafeWriter.Wrap(terminal), isTerminal: true, new SteppingClock()).Show(Hostile);

        Assert.Equal($"\r{Escaped}\u001b[K", terminal.ToString());
    }

    [Fact]
    public void The_audit_log_is_escaped_and_still_has_the_exact_name()
    {
        using var directory = new TemporaryDirectory();
        string path = directory.PathOf("audit");
        using (AuditLog log = AuditLog.Open(path, TestLog.To(Assert.Fail))!)
        {
            log.Note(new AccessEvent("login", Hostile, null, LoginKind.Secret, "login", "refused"));
        }

        Assert.True(SpinWait.SpinUntil(() => File.ReadAllText(path).EndsWith('\n'), ServedNode.Patience));
        string line = Assert.Single(File.ReadAllLines(path));
        Assert.True(Ascii.IsValid(line), line);
        using var json = JsonDocument.Parse(line);
        Assert.Equal(Hostile, json.RootElement.GetProperty("user").GetString());
    }

    private sealed class SteppingClock : TimeProvider
    {
        private long _now;

        public override long GetTimestamp() => _now += TimestampFrequency;
    }
}
