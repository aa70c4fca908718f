using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

public sealed class LockCommandTests
{
    private readonly CliRun _run = new();

    [Fact]
    public async Task A_command_runs_with_the_lock_s_token_and_its_status_is_passed_on()
    {
        using var folder = new TemporaryDirectory();
        string told = folder.PathOf("told");
        Assert.Equal(7, await _run.RunAsync("lock", "jobs/nightly", "--", "/bin/sh", "-c", $"echo \"$HOLDFAST_LOCK_KEY $HOLDFAST_LOCK_TOKEN $1\" > '{told}'; exit 7", "sh", "--owner"));
        Assert.Equal("jobs/nightly 1 --owner\n", await File.ReadAllTextAsync(told));
        Assert.Empty(_run.Client.Text());
    }

    [Fact]
    public async Task A_command_whose_lock_another_has_does_not_run()
    {
        await _run.Client.PutAsync("jobs/nightly"u8.ToArray(), "17 00000000000000ff web-3"u8.ToArray());
        Assert.Equal(1, await _run.RunAsync("lock", "jobs/nightly", "--wait", "0", "--", "/bin/sh", "-c", "exit 7"));
        Assert.Contains("'web-3' holds the lock, with token 17", _run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_ends_when_its_lock_is_lost()
    {
        _run.Client.LosesLocks = true;
        Assert.Equal(3, await _run.RunAsync("lock", "jobs/nightly", "--", "/bin/sh", "-c", "sleep 600"));
        Assert.Contains("the lock was lost", _run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_command_that_is_not_there_is_a_mistake_and_gives_the_lock_back()
    {
        Assert.Equal(2, await _run.RunAsync("lock", "jobs/nightly", "--", "/no/such/program"));
        Assert.Contains("can't run '/no/such/program': No such file or directory; give", _run.Error, StringComparison.Ordinal);
        Assert.Empty(_run.Client.Text());
        Assert.Equal(2, await _run.RunAsync("lock", "jobs/nightly"));
        Assert.Equal(2, await _run.RunAsync("lock", "jobs/nightly", "--wait", "soon", "--", "/bin/true"));
    }
}
