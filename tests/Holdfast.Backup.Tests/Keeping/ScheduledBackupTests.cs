using Holdfast.Backup.Format;
using Holdfast.Backup.Keeping;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Keeping;

public sealed class BackupKeeperTests : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly StoredCluster _cluster = new(2);
    private readonly StoreInMemory _store = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task Backups_are_well_again_after_a_check_that_failed(bool isDamaged, int copies)
    {
        _cluster.Put("a", "1");
        int reads = 0;
        _store.WhenRead = name =>
        {
            if (name.Contains("/data/", StringComparison.Ordinal) && Interlocked.Increment(ref reads) == 1)
            {
                throw isDamaged ? new DamagedBackupException(name, "it is damaged") : new BackupStoreException("the store is away for a moment");
            }
        };
        using var ending = new CancellationTokenSource();
        var keeper = new BackupKeeper(_cluster, _store, static () => new BackupSchedule { Every = TimeSpan.FromSeconds(1) }, TimeProvider.System, static _ => { });
        Task keeping = keeper.RunAsync(ending.Token);
        using var patience = new CancellationTokenSource(Patience);
        while (keeper.Status is not { Checked: not null, Until: not null, Problem: null })
        {
            await Task.Delay(Pause, patience.Token);
        }

        await ending.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => keeping);
        Assert.Equal(copies, _store.Files.Keys.Count(static name => name.Contains("/pairs/", StringComparison.Ordinal)));
    }
}
