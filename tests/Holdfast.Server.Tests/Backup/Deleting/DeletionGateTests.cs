using Holdfast.Api;
using Holdfast.Backup.Deleting;
using Holdfast.Backup.Keeping;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;
using ManualClock = Holdfast.Backup.Tests.Fakes.ManualClock;

namespace Holdfast.Backup.Tests.Deleting;

/// <summary>A deletion that the history can't cover waits until its restore point is safe.</summary>
public sealed class DeletionGateTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly StoredCluster _cluster = new(2);
    private readonly StoreInMemory _store = new();
    private readonly ManualClock _clock = new();
    private readonly TaskCompletionSource _storeIsBack = new();
    private readonly BackupService _keeper;
    private readonly BackupService _otherNode;
    private int _broadcasts;
    private volatile bool _hasHung;

    public DeletionGateTests()
    {
        _keeper = new BackupService(_cluster, _store, _clock, static _ => { }, static _ => { });
        _otherNode = new BackupService(_cluster, _store, _clock, static _ => { }, static _ => { });
        _cluster.OnBroadcast = (broadcast, replies) =>
        {
            Assert.True(_keeper.Deletions.TryServe(broadcast, replies));
            Interlocked.Increment(ref _broadcasts);
        };
        _cluster.PutIn(1, "other");
        Schedule(new BackupSchedule());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _otherNode.DisposeAsync();
        await _keeper.DisposeAsync();
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("flushdb", "burst", false)]
    [InlineData("flushall", "gap", false)]
    [InlineData("clear", "large", false)]
    [InlineData("flushdb", "large", true)]
    [InlineData("clear", "gap", true)]
    public async Task The_point_has_every_earlier_write_even_if_the_history_overflows_again(string cause, string reason, bool isRemote)
    {
        await StartAsync();
        _cluster.PutAll("1", [.. Enumerable.Range(0, reason == "large" ? 2_200 : 10).Select(static i => $"shop/{i}")]);
        IReadOnlyList<string> before = _cluster.All();
        if (reason == "gap")
        {
            _cluster.DropAllMoments();
        }

        if (reason != "large")
        {
            _cluster.LoseHistory();
        }

        int? database = cause == "flushdb" ? 0 : null;
        PlannedDeletion deletion = cause == "clear" ? PlannedDeletion.OfPrefix("shop/"u8) : PlannedDeletion.OfFlush(database);
        Assert.True(await (isRemote ? _otherNode : _keeper).Deletions.WaitAsync(deletion).WaitAsync(Timeout));
        _cluster.Atomically(() =>
        {
            _cluster.Put("concurrent", "1");
            Action delete = cause == "clear" ? () => _cluster.Clear("shop/") : () => _cluster.FlushAtomically(database);
            delete();
            _cluster.LoseHistory();
        });
        await UntilAsync(() => _store.CountIn("points") > 0, TimeSpan.FromSeconds(1));

        Assert.True(Assert.Single(Assert.Single(await _keeper.ListAsync(default)).Points).IsExact);
        using var other = new StoredCluster(1, "another");
        await new Restorer(other, _store, _clock, new Progress<BackupProgress>())
            .RunAsync(new RestoreOptions { Point = $"before-{cause}" }, default);
        Assert.Equal(before, other.All());
    }

    [Theory]
    [InlineData(10, null)]
    [InlineData(2_200, 0)]
    public async Task The_point_before_a_flush_has_an_index_that_no_sample_saw(int keys, int? database)
    {
        await StartAsync();
        _cluster.PutAll("1", [.. Enumerable.Range(0, keys).Select(static i => $"shop/{i}")]);
        _cluster.SetIndexes("shop color");
        Assert.True(await _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(database)).WaitAsync(Timeout));
        _cluster.FlushAtomically(database);
        Assert.Empty(_cluster.Indexes());
        await UntilAsync(() => _store.CountIn("points") > 0, TimeSpan.FromSeconds(1));

        using var other = new StoredCluster(1, "another");
        await new Restorer(other, _store, _clock, new Progress<BackupProgress>())
            .RunAsync(new RestoreOptions { Point = database is null ? "before-flushall" : "before-flushdb" }, default);
        Assert.Equal(["shop color"], other.Indexes());
    }

    [Fact]
    public async Task A_small_deletion_with_current_backups_does_not_wait_for_the_store()
    {
        await StartAsync();
        HangStore();
        _cluster.Put("a", "1");

        Assert.True(await _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(database: 0)).WaitAsync(Timeout));
        Assert.Null(_keeper.Status!.Problem);
    }

    [Fact]
    public void Without_backups_or_while_they_are_paused_a_deletion_sends_no_request()
    {
        _cluster.WhenAsked = static () => Assert.Fail("a request was sent");
        Assert.True(new DeletionGate(_cluster, supervisor: null, _clock, default).WaitAsync(PlannedDeletion.OfFlush(null)).IsCompleted);
        Schedule(new BackupSchedule { IsPaused = true });
        Assert.True(_keeper.Deletions.WaitAsync(PlannedDeletion.OfFlush(null)).IsCompleted);
    }

    [Fact]
    public async Task A_hung_store_delays_deletions_only_until_that_is_reported_as_a_problem()
    {
        await StartAsync();
        HangStore();
        _cluster.LoseHistory();
        Task<bool> patient = _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(null));
        await UntilAsync(() => _broadcasts > 0 && _hasHung);
        Task<bool> impatient = _keeper.Deletions.WaitAsync(PlannedDeletion.OfFlush(null), timeoutMs: 1);
        await UntilAsync(() => impatient.IsCompleted, TimeSpan.FromMilliseconds(1));
        Assert.False(await impatient);
        Assert.False(patient.IsCompleted);

        _clock.Advance(HeldDeletions.MaxWait);
        Assert.True(await patient.WaitAsync(Timeout));
        Assert.Contains("has no exact restore point", _keeper.Status!.Problem, StringComparison.Ordinal);
        Assert.True(await _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(null)).WaitAsync(Timeout));

        _storeIsBack.SetResult();
        await UntilAsync(() => _keeper.Status.Problem is null);
    }

    [Fact]
    public async Task A_failing_store_ends_the_wait()
    {
        await StartAsync();
        _store.BeforeWrite = static _ => throw new BackupStoreException("the store is full");
        _cluster.LoseHistory();

        Assert.True(await _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(null)).WaitAsync(Timeout));
        Assert.Equal("the store is full", _keeper.Status!.Problem);
    }

    [Fact]
    public async Task The_rest_of_a_flush_that_is_sent_to_each_node_does_not_wait_again()
    {
        await StartAsync();
        _cluster.LoseHistory();
        Assert.True(await _keeper.Deletions.WaitAsync(PlannedDeletion.OfFlush(null, partition: 0)).WaitAsync(Timeout));
        HangStore();
        _cluster.LoseHistory(0);

        Assert.True(await _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(null, partition: 1)).WaitAsync(Timeout));
        Assert.Null(_keeper.Status!.Problem);
    }

    [Fact]
    public async Task A_deletion_waits_for_the_next_node_that_takes_the_backups()
    {
        Task<bool> release = _otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(null));
        await UntilAsync(() => _broadcasts > 2);
        Assert.False(release.IsCompleted);
        _keeper.Start();
        Assert.True(await release.WaitAsync(Timeout));
        Assert.Equal(1, _store.CountIn("pairs"));
    }

    [Fact]
    public void A_step_that_is_repeated_after_a_move_does_not_wait_again()
    {
        var first = new Request { Operation = Operation.Clear, Key = "shop/"u8, SlotVersion = 1 };
        long options = new ClearStep([], Bound: default, Slots: null, IsRetry: true).Options;

        Assert.NotNull(PlannedDeletion.Of(first));
        Assert.Null(PlannedDeletion.Of(first with { Argument = options }));
    }

    [Fact]
    public void A_proxy_with_a_backup_location_does_not_wait_if_the_nodes_take_no_backups()
    {
        _cluster.ChangeView = static view => view with { Self = null };

        Assert.True(_otherNode.Deletions.WaitAsync(PlannedDeletion.OfFlush(null)).IsCompleted);
    }

    [Fact]
    public async Task A_flush_of_several_databases_waits_only_if_one_of_them_is_large()
    {
        _cluster.PutAll("1", [.. Enumerable.Range(0, 2_200).Select(static i => $"shop/{i}")]);
        await StartAsync();
        HangStore();
        _cluster.Put("a", "1");

        Assert.True(await _otherNode.Deletions.WaitAsync(PlannedDeletion.OfDatabases([1, 2])).WaitAsync(Timeout));
        Task<bool> large = _keeper.Deletions.WaitAsync(PlannedDeletion.OfDatabases([0, 2]), timeoutMs: 1_000);
        await UntilAsync(() => large.IsCompleted, TimeSpan.FromMilliseconds(20));
        Assert.False(await large);
    }

    [Fact]
    public async Task A_step_does_not_wait_for_changes_at_replicas_that_are_current()
    {
        await StartAsync();
        _cluster.PutAll("1", [.. Enumerable.Range(0, 2_200).Select(static i => $"shop/{i}")]);

        Assert.True(await _keeper.Deletions.WaitAsync(PlannedDeletion.OfFlush(database: 0)).WaitAsync(Timeout));
        Assert.Equal(0, _cluster.WaitingReads);
    }

    // The interval is so long that only deletions cause steps.
    private void Schedule(BackupSchedule schedule) =>
        _cluster.ChangeView = view => view with { Backups = (schedule with { Every = TimeSpan.FromDays(1) }).ToString() };

    private void HangStore() => _store.BeforeWrite = _ =>
    {
        _hasHung = true;
        return _storeIsBack.Task;
    };

    private Task StartAsync()
    {
        _keeper.Start();
        return UntilAsync(() => _keeper.Status is { Checked: not null });
    }

    private async Task UntilAsync(Func<bool> condition, TimeSpan advance = default)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (!condition())
        {
            _clock.Advance(advance);
            await Task.Delay(Poll, timeout.Token);
        }
    }
}
