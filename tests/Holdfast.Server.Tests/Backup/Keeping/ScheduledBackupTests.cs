using System.Collections.Concurrent;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Backup.Keeping;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Keeping;

/// <summary>Scheduled backups keep running, or the node reports a problem.</summary>
public sealed class ScheduledBackupTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly StoredCluster _cluster = new(2);
    private readonly StoreInMemory _store = new();
    private readonly FastClock _clock = new();
    private readonly ConcurrentQueue<BackupView?> _published = new();
    private readonly BackupService _service;

    public ScheduledBackupTests()
    {
        _service = new BackupService(_cluster, _store, _clock, static _ => { }, _published.Enqueue);
        _cluster.Put("a", "1");
    }

    private BackupView? Latest => _published.LastOrDefault();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _service.DisposeAsync();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task Backups_recover_after_a_check_that_failed(bool isDamaged, int copies)
    {
        int reads = 0;
        _store.WhenRead = name =>
        {
            if (name.Contains("/data/", StringComparison.Ordinal) && Interlocked.Increment(ref reads) == 1)
            {
                throw isDamaged ? new DamagedBackupException(name, "the file is damaged") : new BackupStoreException("the store is away for a moment");
            }
        };
        _service.Start();
        await UntilHealthyAsync();
        Assert.Equal(copies, _store.CountIn("pairs"));
    }

    [Theory]
    [InlineData("/data/")]
    [InlineData("/pairs/")]
    [InlineData("/check/")]
    public async Task An_unexpected_exception_is_a_problem_without_a_break_until_its_cause_is_gone(string folder)
    {
        int failures = 0;
        _store.BeforeWrite = name => name.Contains(folder, StringComparison.Ordinal)
            ? throw new InvalidOperationException($"failure {Interlocked.Increment(ref failures)}")
            : Task.CompletedTask;
        _service.Start();
        await UntilAsync(() => failures > 6 && Latest?.Problem?.Contains("InvalidOperationException", StringComparison.Ordinal) == true);
        Assert.All(_published.SkipWhile(static view => view?.Problem?.Contains("failure", StringComparison.Ordinal) != true),
            static view => Assert.NotNull(view?.Problem));
        _store.BeforeWrite = null;
        await UntilHealthyAsync();
    }

    [Fact]
    public async Task A_hang_before_the_first_backup_is_a_problem()
    {
        var release = new TaskCompletionSource();
        _store.BeforeWrite = _ => release.Task;
        _service.Start();
        await UntilAsync(() => Latest?.Problem?.StartsWith("nothing has been backed up since", StringComparison.Ordinal) == true);
        release.SetResult();
        await UntilHealthyAsync();
    }

    [Fact]
    public async Task A_leader_without_a_place_for_backups_is_reported_by_the_other_nodes()
    {
        _cluster.ChangeView = static view => view with { System = view.System with { Leader = 7 } };
        _service.Start();
        await UntilAsync(() => Latest is not null);
        Assert.True(Latest!.IsStandby);
        Assert.Contains("node 7 leads the system group but has no backup location", Latest.Problem, StringComparison.Ordinal);
        _cluster.ChangeView = static view => view with { System = view.System with { Leader = 7 }, Backup = new BackupView(null, null) };
        await UntilAsync(() => Latest is null);
    }

    [Fact]
    public async Task A_paused_schedule_is_reported_even_before_the_first_backup()
    {
        _cluster.ChangeView = static view => view with { Backups = new BackupSchedule { IsPaused = true }.ToString() };
        _service.Start();
        await UntilAsync(() => Latest is { IsPaused: true, Until: null });
    }

    [Theory]
    [InlineData("x y z")]
    [InlineData("10 86400 900000000000")]
    public async Task An_unusable_schedule_does_not_stop_the_backups(string schedule)
    {
        _cluster.ChangeView = view => view with { Backups = schedule };
        _service.Start();
        await UntilHealthyAsync();
        Assert.Equal(1, _store.CountIn("pairs"));
    }

    [Fact]
    public async Task All_keys_are_copied_again_when_the_place_was_emptied()
    {
        _service.Start();
        await UntilHealthyAsync();
        _store.Clear();
        await UntilAsync(() => _store.CountIn("check") == 1);
        Assert.Equal(1, (await BackupService.VerifyAsync(_store, new RestoreOptions(), new Progress<BackupProgress>(), default)).Keys);
    }

    [Fact]
    public async Task A_write_is_not_reported_as_backed_up_to_a_place_that_lacks_the_copy()
    {
        _service.Start();
        await UntilHealthyAsync();
        _store.Clear();
        _cluster.Put("b", "2");
        DateTimeOffset written = _clock.GetUtcNow();
        await UntilAsync(() => Latest?.Until >= written);
        Assert.Equal(2, (await BackupService.VerifyAsync(_store, new RestoreOptions(), new Progress<BackupProgress>(), default)).Keys);
    }

    [Theory]
    [InlineData("changes", 1, "lost", false)]
    [InlineData("changes", 2, "lost", false)]
    [InlineData("changes", 1, "truncated", false)]
    [InlineData("pairs", 0, "rewritten", false)]
    [InlineData("data", 0, "rotten", false)]
    [InlineData("data", 2, "lost", false)]
    [InlineData("data", 3, "truncated", false)]
    [InlineData("changes", 1, "lost", true)]
    [InlineData("changes", 2, "truncated", true)]
    [InlineData("data", 1, "lost", true)]
    [Trait("Tier", "Extended")]
    public async Task Damage_anywhere_in_the_chain_is_a_problem_until_a_new_full_backup_replaces_it(
        string folder, int index, string how, bool whileMoved)
    {
        _service.Start();
        await UntilHealthyAsync();
        foreach (string key in (string[])["b", "c", "d"])
        {
            await PutAndAwaitBackupAsync(key);
        }

        if (whileMoved)
        {
            _cluster.ChangeView = static view => view with { System = view.System with { Leader = 7 } };
            await UntilAsync(() => _service.Status is null);
        }

        _store.Change(_store.NamesIn(folder)[index], content =>
        {
            // A rotten file looks the same in a listing.
            content[^2] ^= 1;
            return how switch { "lost" => null, "truncated" => content[..^5], "rewritten" => [.. content], _ => content };
        });
        _cluster.ChangeView = static view => view;
        await UntilAsync(() =>
            _published.Any(static view => view?.Problem?.Contains("a new full backup", StringComparison.Ordinal) == true));
        await UntilHealthyAsync();
        Assert.Equal(2, _store.CountIn("pairs"));
        Assert.Equal(4, (await BackupService.VerifyAsync(_store, new RestoreOptions(), new Progress<BackupProgress>(), default)).Keys);
    }

    [Fact]
    public async Task A_gap_is_shown_at_once_and_is_a_problem_if_it_lasts()
    {
        _cluster.DropAllMoments();
        _service.Start();
        await UntilHealthyAsync();
        var release = new TaskCompletionSource();
        _store.BeforeWrite = name => name.Contains("/pairs/", StringComparison.Ordinal) ? release.Task : Task.CompletedTask;
        _cluster.LoseHistory(0);

        await UntilAsync(() => Latest?.Problem?.StartsWith("changes left the history", StringComparison.Ordinal) == true);
        BackupView shown = Latest!;
        Assert.True(shown.Until < shown.GapSince);
        var status = new BackupStatus { GapSince = shown.GapSince, Progressed = shown.GapSince!.Value };
        Assert.True(status.Describe(status.Progressed.AddSeconds(2), new BackupSchedule()) is { GapSince: not null, Problem: null });

        release.SetResult();
        await UntilAsync(() => Latest is { GapSince: null, Problem: null } && Latest.Until > shown.GapSince);
    }

    [Fact]
    public async Task Changes_are_written_before_they_fill_the_history()
    {
        _cluster.ChangeView = static view => view with { Backups = "86400 864000 8640000" };
        _service.Start();
        await UntilHealthyAsync();
        string value = new('x', 1 << 20);
        for (int i = 0; i < 20; i++)
        {
            _cluster.Put("busy", value);
        }

        await UntilAsync(() => _store.CountIn("changes") > 0);
    }

    [Fact]
    public async Task Changes_are_written_while_old_backups_are_deleted()
    {
        await _service.TakeAsync(new Progress<BackupProgress>(), default);
        await _store.WriteAsync($"{_cluster.View.Id}/changes/20200101T000000.000Z-0000", new byte[1], default);
        _cluster.ChangeView = static view => view with { Backups = "10 86400 0" };
        var deleting = new TaskCompletionSource();
        _store.BeforeDelete = _ =>
        {
            deleting.TrySetResult();
            return new TaskCompletionSource().Task;
        };
        _service.Start();
        await deleting.Task.WaitAsync(Timeout);
        int parts = _store.CountIn("changes");
        _cluster.Put("b", "2");
        await UntilAsync(() => _store.CountIn("changes") > parts);
    }

    [Fact]
    public async Task A_restore_of_a_time_that_is_not_written_yet_has_it_written_first()
    {
        _cluster.ChangeView = static view => view with { Backups = "86400 864000 8640000" };
        _service.Start();
        await UntilHealthyAsync();
        _cluster.Put("b", "2");
        DateTimeOffset at = _clock.GetUtcNow();
        await _service.RestoreAsync(
            new RestoreOptions { At = at, IsDryRun = true, Replaces = true }, new Progress<BackupProgress>(), static _ => { }, default);
        await UntilAsync(() => Latest?.Until >= at);
        Assert.Equal(1, _store.CountIn("changes"));
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (!condition())
        {
            await Task.Delay(Poll, timeout.Token);
        }
    }

    private Task PutAndAwaitBackupAsync(string key)
    {
        _cluster.Put(key, "1");
        DateTimeOffset written = _clock.GetUtcNow();
        return UntilAsync(() => Latest?.Until >= written);
    }

    private Task UntilHealthyAsync() => UntilAsync(() => Latest is { Checked: not null, Until: not null, Problem: null });
}
