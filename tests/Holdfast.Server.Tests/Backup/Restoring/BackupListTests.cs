using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>The list offers only what a restore accepts.</summary>
public sealed class BackupListTests : IAsyncLifetime, IDisposable
{
    private readonly StoredCluster _cluster = new(2);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();
    private readonly BackupWork _work;
    private int _keys;

    public BackupListTests() => _work = new BackupWork(_cluster, _store, _clock);

    public Task InitializeAsync() => _work.CopyAsync(progress: null, default);

    public async Task DisposeAsync() => await _work.DisposeAsync();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(2, 2)]
    [InlineData(130, 2)]
    [InlineData(70, 70)]
    public async Task Ranges_end_and_start_at_a_gap(int stepsBefore, int stepsInGap)
    {
        DateTimeOffset lastBefore = await StepAsync(stepsBefore);
        _cluster.DropAllMoments();
        _cluster.LoseHistory();
        await Assert.ThrowsAsync<ChangesLostException>(() => _work.StepAsync(default));

        // The copy sees writes, so it needs the first step after it. Its manifest comes only after the steps in the gap.
        var copied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var release = new TaskCompletionSource();
        _store.BeforeWrite = _ => copied.TrySetResult() ? release.Task : Task.CompletedTask;
        _cluster.WhenAsked = () => _cluster.Put("key0", "2");
        await _work.BeginCopyAsync(default);
        await copied.Task;
        _cluster.WhenAsked = null;
        DateTimeOffset firstAfter = await StepAsync(1);
        await StepAsync(stepsInGap);
        Assert.Equal(lastBefore, Assert.Single(await RangesAsync()).Until);

        release.SetResult();
        await _work.WaitAsync(Timeout.InfiniteTimeSpan, default);
        DateTimeOffset last = await StepAsync(1);

        IReadOnlyList<BackupCopy> ranges = await RangesAsync();
        Assert.Equal([last, lastBefore], ranges.Select(static range => range.Until));
        Assert.Equal(firstAfter, ranges[0].Time);
        Assert.Equal(stepsBefore + 1, await CountKeysAtAsync(ranges[0].Time));
        Assert.Equal(stepsBefore, await CountKeysAtAsync(ranges[1].Until));
    }

    [Fact]
    public async Task Ranges_without_a_gap_touch_and_a_long_one_is_listed_from_few_manifests()
    {
        await StepAsync(200);
        _cluster.Put("during", "1");
        await _work.CopyAsync(progress: null, default);
        DateTimeOffset last = await StepAsync(1);
        int reads = 0;
        _store.WhenRead = _ => reads++;

        IReadOnlyList<BackupCopy> ranges = await RangesAsync();

        Assert.Equal([(last, 202L), (ranges[0].Time, 200L)], ranges.Select(static range => (range.Until, range.Pairs)));
        Assert.InRange(reads, 1, 50);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_range_ends_before_a_lost_or_damaged_manifest_and_later_points_are_missing(bool isLost)
    {
        DateTimeOffset lastBefore = await StepAsync(2);
        await StepAsync(2);
        _cluster.Flush();
        await _work.StepAsync(default);
        _store.Change(_store.NamesIn("changes")[^3], content => isLost ? null : content[..^5]);

        BackupList list = Assert.Single(await BackupList.ReadAsync(_store, default));

        Assert.Equal((lastBefore, 0, 1), (Assert.Single(list.Copies).Until, list.Points.Count, list.MissingPoints.Count));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(200)]
    public async Task A_time_whose_changes_were_lost_is_left_out_and_an_idle_time_is_not(int steps)
    {
        var sampler = new MomentSampler(new ClusterCalls(_cluster, _clock), _clock);
        await using var work = new BackupWork(_cluster, _store, _clock) { Sampler = sampler };
        await work.ResumeAsync(default);
        async Task WriteAfterIdleTimeAsync(int times)
        {
            for (int i = 0; i < times; i++)
            {
                await sampler.SampleAsync(default);
                _clock.Advance(TimeSpan.FromSeconds(10));
                await sampler.SampleAsync(default);
                _cluster.Put("key", $"{i}");
                await work.StepAsync(default);
            }
        }

        await WriteAfterIdleTimeAsync(steps);
        _cluster.Put("unsampled", "1");
        _cluster.LoseHistory();
        _clock.Advance(TimeSpan.FromSeconds(5));
        DateTimeOffset lost = _clock.GetUtcNow();
        _clock.Advance(TimeSpan.FromSeconds(5));
        await work.StepAsync(default);
        await WriteAfterIdleTimeAsync(steps);

        IReadOnlyList<BackupCopy> ranges = await RangesAsync();

        Assert.Equal(2, ranges.Count);
        Assert.InRange(lost, ranges[1].Until.AddSeconds(4), ranges[0].Time.AddSeconds(-4));
        Assert.Equal((1, 2), (await CountKeysAtAsync(ranges[1].Until), await CountKeysAtAsync(ranges[0].Time)));
        Assert.False((await new PlanFinder(_store, _cluster.View.Id!).FindAsync(lost, default)).IsExact);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(100)]
    public async Task A_range_ends_before_a_lost_data_file(int steps)
    {
        DateTimeOffset lastBefore = await StepAsync(steps);
        await StepAsync(steps);
        _store.Change(_store.NamesIn("data")[^steps], static _ => null);

        Assert.Equal(lastBefore, Assert.Single(await RangesAsync()).Until);
    }

    [Fact]
    public async Task A_full_backup_whose_data_is_gone_is_not_listed()
    {
        _cluster.Put("key", "1");
        await _work.CopyAsync(progress: null, default);
        await StepAsync(1);
        string damaged = _work.CopyId!;
        await _work.CopyAsync(progress: null, default);
        _store.Change(_store.NamesIn("data").Single(name => name.Contains(damaged, StringComparison.Ordinal)), static _ => null);

        string[] listed = [.. (await RangesAsync()).Select(static range => range.Id)];

        Assert.Equal(_work.CopyId, listed[0]);
        Assert.DoesNotContain(damaged, listed);
    }

    private async Task<DateTimeOffset> StepAsync(int steps)
    {
        for (int i = 0; i < steps; i++)
        {
            _clock.Advance(TimeSpan.FromSeconds(10));
            _cluster.Put($"key{_keys++}", "1");
            await _work.StepAsync(default);
        }

        return _work.Until!.Value;
    }

    private async Task<IReadOnlyList<BackupCopy>> RangesAsync() => Assert.Single(await BackupList.ReadAsync(_store, default)).Copies;

    private async Task<long> CountKeysAtAsync(DateTimeOffset time) =>
        (await BackupService.VerifyAsync(_store, new RestoreOptions { At = time }, new Progress<BackupProgress>(), default)).Keys;
}
