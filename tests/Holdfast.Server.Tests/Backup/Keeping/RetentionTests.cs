using Holdfast.Backup.Format;
using Holdfast.Backup.Keeping;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Keeping;

public sealed class RetentionTests : IDisposable
{
    private readonly StoredCluster _cluster = new(2);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task What_is_kept_can_be_restored_and_the_rest_goes()
    {
        var moments = new List<DateTimeOffset>();
        for (int i = 0; i < 4; i++)
        {
            _cluster.Put("round", $"{i}");
            moments.Add(await TakeAsync());
        }

        // The second copy is the newest from before that time, so it stays, with the changes after it.
        int files = _store.Files.Count;
        int deleted = await Retention.RunAsync(_store, _cluster.View.Id!, moments[1].AddMilliseconds(1), default);
        Assert.Equal(files, deleted + _store.Files.Count);
        Assert.Equal(3, _store.Files.Keys.Count(static name => name.Contains("/pairs/", StringComparison.Ordinal)));
        foreach (DateTimeOffset time in moments[1..])
        {
            RestorePlan plan = await new PlanFinder(_store, _cluster.View.Id!).FindAsync(time, default);
            await BackupCheck.RunAsync(_store, plan, keys: null, edited: null, stints: null, progress: null, default);
        }

        await Assert.ThrowsAsync<NoBackupException>(() => new PlanFinder(_store, _cluster.View.Id!).FindAsync(moments[0], default));
    }

    [Fact]
    public async Task The_last_copy_that_was_read_back_stays_however_old_it_is()
    {
        _cluster.Put("a", "1");
        await TakeAsync();
        int files = _store.Files.Count;
        Assert.Equal(0, await Retention.RunAsync(_store, _cluster.View.Id!, DateTimeOffset.MaxValue, default));
        Assert.Equal(files, _store.Files.Count);
    }

    [Fact]
    public void A_schedule_is_read_as_it_was_written()
    {
        var schedule = new BackupSchedule { Every = TimeSpan.FromSeconds(7), CopyEvery = TimeSpan.FromHours(2), Keep = TimeSpan.FromDays(3), IsPaused = true };
        Assert.Equal(schedule, BackupSchedule.Parse(schedule.ToString()));
        Assert.Equal("7 7200 259200 paused", schedule.ToString());
        Assert.Equal(new BackupSchedule(), BackupSchedule.Parse(""));
        Assert.Equal("", new BackupSchedule().ToString());
    }

    private async Task<DateTimeOffset> TakeAsync()
    {
        var work = new BackupWork(_cluster, _store, _clock);
        await work.BeginCopyAsync(default);
        while (!work.IsRestorable)
        {
            await work.WaitAsync(TimeSpan.FromSeconds(10), default);
            await work.StepAsync(default);
        }

        await work.CheckAsync(keys: null, default);
        return work.Until!.Value;
    }
}
