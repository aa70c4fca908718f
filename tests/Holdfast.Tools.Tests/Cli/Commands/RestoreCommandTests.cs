using System.Text.Json.Nodes;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

[Trait("Tier", "Extended")]
public sealed class RestoreCommandTests : IDisposable
{
    private const string Preview = "POST /v1/restore?dry_run=true";
    private const string Restore = "POST /v1/restore";
    private const string Result = """{"cluster":"ab","time":"2030-01-02T03:04:05.678Z","written":0,"users":0""";

    private readonly UserServer _server = new();

    public RestoreCommandTests() => _server.Answer(Preview, Result + ""","keys":0,"deleted":2,"dry_run":true}""");

    public void Dispose() => _server.Dispose();

    [Fact]
    public async Task A_dry_run_prints_the_counts_and_warns_when_nothing_would_come_back()
    {
        CliRun cli = await RunAsync(0, terminal: null, "--dry-run");
        Assert.Equal("would restore the data of cluster ab as of 2030-01-02T03:04:05.678Z\n2 keys would be deleted, 0 keys would be restored\n",
            cli.Output);
        Assert.Contains("the backup has no matching keys", cli.Error, StringComparison.Ordinal);
        Assert.Equal([Preview], Calls());
    }

    [Fact]
    public async Task A_terminal_is_asked_and_gets_the_moment_that_it_was_shown()
    {
        _server.Answer(Restore, Result + ""","keys":0,"deleted":2}""");
        await RunAsync(1, new FakeTerminal("n"));
        Assert.Equal([Preview], Calls());
        await RunAsync(0, new FakeTerminal("y"));
        Assert.Equal([Preview, Preview, Restore], Calls());
        JsonNode sent = JsonNode.Parse(_server.Changes.Last()[Restore.Length..])!;
        Assert.Equal(("ab", "2030-01-02T03:04:05.678+00:00"), ((string?)sent["cluster"], (string?)sent["at"]));
    }

    [Fact]
    public async Task Scripts_and_yes_are_not_asked()
    {
        _server.Answer(Restore, Result + ""","keys":1,"deleted":2,"overwritten":1,"undo_point":"before-restore-x"}""");
        await RunAsync(0, new FakeTerminal(), "--yes");
        CliRun cli = await RunAsync(0, terminal: null);
        Assert.EndsWith(
            "2 keys deleted, 1 key restored (1 existing key overwritten)\nthe previous state is saved as restore point before-restore-x\n",
            cli.Output, StringComparison.Ordinal);
        Assert.Equal([Restore, Restore], Calls());
    }

    [Fact]
    public async Task An_older_node_gets_only_fields_that_it_knows_and_no_counts_are_invented()
    {
        _server.Answer(Restore, Result + "}");
        CliRun cli = await RunAsync(0, terminal: null);
        Assert.Equal("restored the data of cluster ab as of 2030-01-02T03:04:05.678Z\n", cli.Output);
        Assert.Equal($$"""{{Restore}} {"replace":true,"users":false}""", Assert.Single(_server.Changes));
    }

    [Fact]
    public async Task A_gap_in_the_backup_is_a_warning_and_a_point_is_named_in_full()
    {
        _server.Answer(Restore, Result + ""","exact":false}""");
        Assert.Contains("part of the backup is missing", (await RunAsync(0, terminal: null)).Error, StringComparison.Ordinal);
        _server.Answers.Clear();
        _server.Answer(Preview, Result + ""","point":"before-clear-x"}""");
        Assert.Contains("restore point: before-clear-x", (await RunAsync(0, terminal: null, "--dry-run")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_time_and_a_point_exclude_each_other()
    {
        await RunAsync(2, terminal: null, "--at", "2030-01-02", "--point", "before-clear");
        Assert.Empty(Calls());
    }

    [Fact]
    public async Task A_selection_of_missing_keys_is_sent_with_an_absolute_time()
    {
        _server.Answer(Restore, Result + ""","keys":1,"deleted":0,"kept":2}""");
        var cli = new CliRun();
        DateTimeOffset earliest = DateTimeOffset.UtcNow.AddDays(-1);

        Assert.Equal(
            0, await cli.RunAsync("restore", "--at", "-1d", "--db", "2", "--pattern", "a*", "--missing", "--endpoint", _server.Address));

        JsonNode sent = JsonNode.Parse(Assert.Single(_server.Changes)[Restore.Length..])!;
        Assert.InRange((DateTimeOffset)sent["at"]!, earliest, DateTimeOffset.UtcNow.AddDays(-1));
        Assert.Equal((2, "a*", true), ((int)sent["database"]!, (string?)sent["pattern"], (bool)sent["missing"]!));
        Assert.Contains("1 missing key restored, 2 existing keys left unchanged", cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--missing")]
    [InlineData("--db=16")]
    [InlineData("--at=-1w")]
    public async Task An_invalid_selection_is_a_usage_error(string flag)
    {
        Assert.Contains(flag.Split('=')[0], (await RunAsync(2, terminal: null, flag)).Error, StringComparison.Ordinal);
        Assert.Empty(Calls());
    }

    private string[] Calls() => [.. _server.Changes.Select(static call => call.Split(" {")[0])];

    private async Task<CliRun> RunAsync(int status, FakeTerminal? terminal, params string[] flags)
    {
        var cli = new CliRun { Terminal = terminal };
        Assert.Equal(status, await cli.RunAsync(["restore", "--replace", .. flags, "--endpoint", _server.Address]));
        return cli;
    }
}
