using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>What clients see while a restore replaces their keys, and what happens after it fails.</summary>
public sealed class ReplaceTests : IAsyncLifetime, IDisposable
{
    private static readonly RestoreOptions Replace = new() { Replaces = true };

    private readonly StoredCluster _cluster = new(2);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();
    private readonly BackupWork _work;
    private readonly BackupService _service;

    public ReplaceTests()
    {
        _work = new BackupWork(_cluster, _store, _clock);
        _service = new BackupService(_cluster, _store, _clock, static _ => { }, static _ => { });
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _work.DisposeAsync();
        await _service.DisposeAsync();
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Each_key_has_either_its_current_or_its_restored_value_at_all_times()
    {
        _cluster.PutAll("copied", "same", "changed", "recreated", "deleted");
        _cluster.Call(Function.RPush, 1, "list", "a");
        await _work.CopyAsync(progress: null, default);
        _cluster.Delete("recreated");
        _cluster.Call(Function.RPush, 1, "list", "b");
        await _work.StepAsync(default);
        for (int i = 0; i < 1_001; i++)
        {
            // So many steps take more than one batch.
            _cluster.Call(Function.HSet, 1, "hash", $"{i}", "1");
        }

        _cluster.Call(Function.RPush, 1, "later", "a");
        _cluster.Call(Function.RPush, 1, "later", "b");
        _cluster.PutAll("restored", "changed", "recreated");
        _cluster.Delete("deleted");
        await _work.StepAsync(default);
        IReadOnlyList<string> restored = _cluster.All();
        _cluster.PutAll("current", "changed", "recreated", "deleted", "new", "hash");
        _cluster.Call(Function.RPush, 1, "list", "c");
        _cluster.Call(Function.RPush, 1, "later", "c");
        IReadOnlyList<string> current = _cluster.All();

        _cluster.WhenAsked = () =>
        {
            string[] now = [.. _cluster.All().Where(static pair => !pair.Contains(":staging-", StringComparison.Ordinal))];
            Assert.Empty(now.Except(current).Except(restored));
            Assert.Empty(restored.Select(KeyOf).Except(now.Select(KeyOf)));
        };
        await RestoreAsync(Replace);

        Assert.Equal(restored, _cluster.All());
        Assert.Empty(_cluster.View.Restores);
    }

    [Theory]
    [InlineData(2_000, 10, 16 << 10)]
    [InlineData(400, 5_000, 16 << 10)]
    [InlineData(100, 50_000, 3 << 19)]
    public async Task Keys_that_were_edited_after_the_full_backup_take_hardly_more_memory_than_before(int keys, int bytes, int extraBytes)
    {
        string[] names = [.. Enumerable.Range(0, keys).Select(static i => $"user:{i}")];
        Array.ForEach(names, name => _cluster.Call(Function.HSet, 1, name, "a", new string('a', bytes)));
        await _work.CopyAsync(progress: null, default);
        Array.ForEach(names, name => _cluster.Call(Function.HSet, 1, name, "b", name));
        await _work.StepAsync(default);
        (IReadOnlyList<string> restored, long before, long peak) = (_cluster.All(), _cluster.MeasureMemory(), 0);

        _cluster.WhenAsked = () => peak = Math.Max(peak, _cluster.MeasureMemory());
        await RestoreAsync(Replace);

        Assert.Equal(restored, _cluster.All());
        Assert.InRange(peak, before / 2, before + extraBytes);
    }

    [Fact]
    public async Task Only_the_keys_that_the_backup_lacks_count_as_deleted()
    {
        _cluster.PutAll("1", "same", "changed", "lost", "recreated");
        _cluster.PutAll(new string('x', 3 << 20), "large", "large-lost");
        await _work.CopyAsync(progress: null, default);
        _cluster.Delete("recreated");
        _cluster.PutAll("2", "changed", "later-lost");
        await _work.StepAsync(default);
        Array.ForEach(["lost", "large-lost", "later-lost"], _cluster.Delete);
        _cluster.PutAll("3", "recreated", "new");

        RestoreResult result = await RestoreAsync(Replace);

        Assert.Equal((6, 3, 2), (result.Keys, result.Overwritten, result.Deleted));
    }

    [Fact]
    public async Task Old_keys_free_their_memory_before_the_end()
    {
        string large = new('x', 2 << 20);
        string[] keys = [.. Enumerable.Range(0, 8).Select(static i => $"large{i}")];
        Array.ForEach(keys, key => _cluster.Put(key, large));
        await _work.CopyAsync(progress: null, default);
        _cluster.Put("surplus", "1");

        int mostKeys = 0;
        _cluster.WhenAsked = () => mostKeys = Math.Max(mostKeys, _cluster.Count());
        await RestoreAsync(Replace);

        Assert.InRange(mostKeys, keys.Length + 1, keys.Length + 3);
        Assert.Equal(keys, _cluster.All().Select(KeyOf));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failed_restore_is_shown_and_continues_with_its_own_moment(bool isResumed)
    {
        await FailAsync();
        Assert.Contains(_cluster.View.Problems, static problem => problem.Code == "restore-unfinished");

        RestoreResult result = await RestoreAsync(isResumed ? new RestoreOptions { Resumes = true } : Replace);

        Assert.Equal(["a=old", "b=old"], _cluster.All());
        Assert.Empty(_cluster.View.Restores);
        await RestoreAsync(Replace with { Point = result.UndoPoint });
        Assert.Equal(["a=new", "c=new"], _cluster.All());
    }

    [Fact]
    public async Task A_partly_restored_state_is_not_restored_until_the_restore_is_abandoned()
    {
        await FailAsync();
        RestoreOptions later = Replace with { At = _work.Until };

        BackupRefusedException refused = await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(later));
        Assert.Contains("--resume", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(Replace with { Prefix = "a"u8.ToArray() }));

        await _service.AbandonRestoresAsync(default);
        await Assert.ThrowsAsync<NoBackupException>(() => RestoreAsync(new RestoreOptions { Resumes = true }));
        await RestoreAsync(later);
        Assert.Equal(["a=new"], _cluster.All());
    }

    [Fact]
    public async Task A_resumed_restore_without_replace_keeps_new_keys_and_removes_staging_keys()
    {
        _cluster.Call(Function.RPush, 1, "list", "a");
        await _work.CopyAsync(progress: null, default);
        var options = new RestoreOptions { Into = "old/"u8.ToArray() };
        await Assert.ThrowsAsync<IncompleteRestoreException>(() => RestoreAsync(options, FailReads));
        _store.WhenRead = null;
        _cluster.PutAll("1", "old/new", "old/list:staging-restore-0-0");

        await RestoreAsync(options);

        Assert.Equal(["list", "old/list", "old/new"], _cluster.All().Select(KeyOf));
    }

    private static string KeyOf(string pair) => pair[..pair.IndexOf('=', StringComparison.Ordinal)];

    /// <summary>Fails a restore after its first deletion, and backs the result up.</summary>
    private async Task FailAsync()
    {
        _cluster.PutAll("old", "a", "b");
        await _work.CopyAsync(progress: null, default);
        _cluster.Delete("b");
        _cluster.PutAll("new", "a", "c");

        IncompleteRestoreException failure = await Assert.ThrowsAsync<IncompleteRestoreException>(() => RestoreAsync(Replace, FailReads));

        Assert.StartsWith("the restore is incomplete", failure.Message, StringComparison.Ordinal);
        _store.WhenRead = null;
        await _work.StepAsync(default);
    }

    private void FailReads() => _store.WhenRead = static _ => throw new BackupStoreException("slow down");

    private Task<RestoreResult> RestoreAsync(RestoreOptions options, Action? onStart = null) =>
        _service.RestoreAsync(options, new Progress<BackupProgress>(), _ => onStart?.Invoke(), default);
}
