using System.Globalization;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Restores to the moments between steps, and to the named points before deletions and restores.</summary>
public sealed class RestorePointTests : IAsyncLifetime, IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly StoredCluster _cluster = new(3, Id);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();
    private readonly List<string> _log = [];
    private readonly MomentSampler _sampler;
    private readonly BackupWork _work;
    private readonly BackupService _service;

    public RestorePointTests()
    {
        _sampler = new MomentSampler(new ClusterCalls(_cluster, _clock), _clock);
        _work = new BackupWork(_cluster, _store, _clock) { Sampler = _sampler };
        _service = new BackupService(_cluster, _store, _clock, notice => _log.Add(notice.Detail), static _ => { });
    }

    public Task InitializeAsync() => _work.CopyAsync(progress: null, default);

    public async Task DisposeAsync()
    {
        await _work.DisposeAsync();
        await _service.DisposeAsync();
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Tier", "Extended")]
    public async Task Every_sampled_moment_is_restored_as_it_was_beside_other_backups(ulong seed)
    {
        var random = new SeededRandom(seed);
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();
        for (int round = 0; round < 40; round++)
        {
            Write(random);
            await _sampler.SampleAsync(default);
            moments.Add((_clock.GetUtcNow(), _cluster.All()));
            Write(random);
            await (random.Next(16) switch
            {
                0 => _service.TakeAsync(new Progress<BackupProgress>(), default),
                1 => _work.CopyAsync(progress: null, default),
                2 or 3 => _work.StepAsync(default),
                _ => Task.CompletedTask,
            });
        }

        await _work.StepAsync(default);
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            Assert.Equal(pairs, await RestoreElsewhereAsync(new RestoreOptions { At = time }));
        }
    }

    [Fact]
    public async Task Users_and_libraries_are_those_of_the_moment_and_not_of_the_step()
    {
        _cluster.Users = new BackupUsers(1, [new UserChange { Kind = UserChangeKind.Set, Name = "ada" }]);
        _cluster.Load("early", "text");
        await _sampler.SampleAsync(default);
        DateTimeOffset at = _clock.GetUtcNow();
        _cluster.Users = new BackupUsers(2, []);
        _cluster.Load("late", "text");
        await _work.StepAsync(default);
        RestorePlan plan = await new PlanFinder(_store, Id).FindAsync(at, default);
        Assert.Equal(("ada", "early"), (Assert.Single(plan.Users!.Users).Name, Assert.Single(plan.Libraries!.All).Name));
    }

    [Theory]
    [InlineData("flushall", true)]
    [InlineData("flushall", false)]
    [InlineData("flushdb", true)]
    [InlineData("clear", false)]
    public async Task A_deletion_leaves_one_point_with_the_last_write_before_it_and_none_after(string cause, bool isAtomic)
    {
        _cluster.Put(_cluster.KeyIn(0, "shop/"), "old");
        _cluster.PutIn(3, "other");
        await _sampler.SampleAsync(default);
        _cluster.Put(_cluster.KeyIn(0, "shop/"), "last");
        _cluster.Call(Function.RPush, 1, _cluster.KeyIn(1, "shop/"), "last");
        IReadOnlyList<string> before = _cluster.All();
        Action delete = (cause, isAtomic) switch
        {
            ("clear", _) => () => _cluster.Clear("shop/"),
            ("flushdb", _) => () => _cluster.FlushAtomically(database: 0),
            (_, true) => () => _cluster.FlushAtomically(),
            _ => _cluster.Flush,
        };
        delete();

        // This one finds nothing to delete.
        delete();
        _cluster.PutAll("after", _cluster.KeyIn(0, "shop/"), _cluster.KeyIn(2, "shop/"));
        await _work.StepAsync(default);
        _cluster.Put("later", "1");
        await _work.StepAsync(default);

        RestorePoint point = Assert.Single(await PointsAsync());
        Assert.Equal((cause, 3, true), (point.Cause, point.Keys, point.IsExact));
        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { Point = point.Name }));
        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { Point = $"before-{cause}" }));
        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { At = point.Time }));
        Assert.Equal(_cluster.All(), await RestoreElsewhereAsync(new RestoreOptions()));
    }

    [Fact]
    public async Task A_deletion_that_reaches_the_partitions_around_a_step_has_one_point_before_all_of_it()
    {
        _cluster.PutAll("1", _cluster.KeyIn(0, "shop/"), _cluster.KeyIn(1, "shop/"), _cluster.KeyIn(2, "shop/"));
        await _sampler.SampleAsync(default);
        IReadOnlyList<string> before = _cluster.All();
        _cluster.Clear("shop/", 0);
        await _work.StepAsync(default);
        _cluster.Clear("shop/", 1, 2);
        await _work.StepAsync(default);
        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { Point = Assert.Single(await PointsAsync()).Name }));
    }

    [Fact]
    public async Task A_transaction_in_the_middle_of_a_deletion_by_prefix_is_not_restored_by_half()
    {
        _cluster.PutAll("1", _cluster.KeyIn(0, "shop/"), _cluster.KeyIn(0, "bank/"), _cluster.KeyIn(1, "bank/"));
        IReadOnlyList<string> before = _cluster.All();
        _cluster.Clear("shop/", 0);
        _cluster.PutAll("2", _cluster.KeyIn(0, "bank/"), _cluster.KeyIn(1, "bank/"));
        _cluster.Clear("shop/", 1, 2);
        await _work.StepAsync(default);
        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { Point = "before-clear" }));
    }

    [Fact]
    public async Task A_transaction_in_another_database_in_the_middle_of_a_flush_is_not_restored_by_half()
    {
        string[] keys = [_cluster.KeyIn(0, "bank/"), _cluster.KeyIn(1, "bank/")];
        _cluster.PutAll("old", keys);
        _cluster.PutAllIn(database: 1, "1", keys);
        IReadOnlyList<string> before = _cluster.All();

        // The steps of two transactions can't be interleaved here, so separate flushes are reported as one transaction.
        _cluster.ChangeDeletion = static flush => flush with { Transaction = new TransactionId(0xA, 0xB) };
        _cluster.FlushEach(database: 0, 0);
        _cluster.PutAllIn(database: 1, "2", keys);
        _cluster.FlushEach(database: 0, 1, 2);
        await _work.StepAsync(default);

        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { Point = "before-flushdb" }));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_point_that_moves_back_into_a_large_flush_is_before_all_of_it(bool isAtomic)
    {
        string[] tags = [$"{{{_cluster.KeyIn(0, "t")}}}", $"{{{_cluster.KeyIn(1, "t")}}}"];
        string prefixed = _cluster.KeyIn(1, "shop/");
        _cluster.PutAll("old", [.. Enumerable.Range(0, 12_000).Select(i => tags[0] + i), tags[1]]);
        _cluster.Put(prefixed, "1");
        _cluster.PutAllIn(database: 1, "1", tags);
        IReadOnlyList<string> before = _cluster.All();

        // Partition 0 is still flushing during the transaction, while partition 1 has already deleted the prefix.
        Action flush = isAtomic ? () => _cluster.FlushAtomically(database: 0) : () => _cluster.FlushEach(database: 0, 0);
        flush();
        _cluster.Put(prefixed, "1");
        _cluster.Clear("shop/", 1);
        _cluster.PutAllIn(database: 1, "2", tags);
        _cluster.Clear("shop/", 0, 2);
        await _work.StepAsync(default);

        Assert.Equal(before, await RestoreElsewhereAsync(new RestoreOptions { Point = "before-clear" }));
        Assert.False((await PointsAsync()).Single(static point => point.Cause == "clear").IsExact);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_that_starts_during_a_large_flush_has_none_of_its_keys_and_keeps_later_writes(bool isFull)
    {
        string tag = $"{{{_cluster.KeyIn(0, "t")}}}";
        _cluster.PutAll("old", [.. Enumerable.Range(0, 6_000).Select(i => tag + i)]);
        _cluster.PutIn(1, tag);
        _cluster.FlushEach(database: 0, 0);
        _cluster.PutIn(2, tag);

        await (isFull ? _work.CopyAsync(progress: null, default) : _work.StepAsync(default));
        Assert.Equal(_cluster.All(), await RestoreElsewhereAsync(new RestoreOptions()));

        _cluster.Put(tag + 999, "new");
        await _work.StepAsync(default);
        IReadOnlyList<string> restored = await RestoreElsewhereAsync(new RestoreOptions());
        Assert.Equal((3, $"{tag}999=new"), (restored.Count, restored[0]));
    }

    [Fact]
    public async Task A_moment_whose_large_collection_is_not_in_the_history_gives_way_to_the_one_before()
    {
        for (int i = 0; i < 8; i++)
        {
            _cluster.Call(Function.RPush, 1, "list", $"{i}{new string('x', 200_000)}");
        }

        await _sampler.SampleAsync(default);
        IReadOnlyList<string> first = _cluster.All();
        _cluster.Copy("list", "{list}copy");
        await _sampler.SampleAsync(default);
        DateTimeOffset unknown = _clock.GetUtcNow();
        _cluster.Call(Function.RPush, 1, "{list}copy", "more");
        await _sampler.SampleAsync(default);
        (DateTimeOffset known, IReadOnlyList<string> last) = (_clock.GetUtcNow(), _cluster.All());
        await _work.StepAsync(default);
        Assert.Equal(first, await RestoreElsewhereAsync(new RestoreOptions { At = unknown }));
        Assert.Equal(last, await RestoreElsewhereAsync(new RestoreOptions { At = known }));

        _cluster.Copy("list", "{list}second");
        _cluster.FlushAtomically();
        await _work.StepAsync(default);
        Assert.False(Assert.Single(await PointsAsync()).IsExact);
        Assert.Equal(last, await RestoreElsewhereAsync(new RestoreOptions { Point = "before-flushall" }));
    }

    [Fact]
    public async Task A_deletion_whose_changes_are_lost_has_its_point_at_the_last_backup()
    {
        _cluster.Put("a", "1");
        await _work.StepAsync(default);
        _cluster.Put("b", "2");
        _cluster.Clear("");
        _cluster.DropAllMoments();
        _cluster.LoseHistory();
        await Assert.ThrowsAsync<ChangesLostException>(() => _work.StepAsync(default));
        Assert.False(Assert.Single(await PointsAsync()).IsExact);
        Assert.Equal(["a=1"], await RestoreElsewhereAsync(new RestoreOptions { Point = "before-clear" }));
    }

    [Fact]
    public async Task A_point_in_a_gap_of_the_backups_names_the_last_state_before_the_gap()
    {
        _cluster.Put("a", "1");
        await _work.StepAsync(default);
        _cluster.Put("b", "2");
        _cluster.DropAllMoments();
        _cluster.LoseHistory();
        await Assert.ThrowsAsync<ChangesLostException>(() => _work.StepAsync(default));
        _store.BeforeWrite =
            name => name.Contains("/pairs/", StringComparison.Ordinal) ? new TaskCompletionSource().Task : Task.CompletedTask;
        await _work.BeginCopyAsync(default);
        _cluster.Clear("");
        await _work.StepAsync(default);

        NoBackupException refused =
            await Assert.ThrowsAsync<NoBackupException>(() => RestoreElsewhereAsync(new RestoreOptions { Point = "before-clear" }));

        string offered = refused.Message.Split("is that of ")[1].Split(": ")[0];
        var at = DateTimeOffset.Parse(offered, CultureInfo.InvariantCulture);
        Assert.Equal(["a=1"], await RestoreElsewhereAsync(new RestoreOptions { At = at }));
        BackupList list = Assert.Single(await _service.ListAsync(default));
        Assert.Empty(list.Points);
        Assert.Equal(("clear", at), (Assert.Single(list.MissingPoints).Cause, Assert.Single(list.Copies).Until));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_restore_can_be_undone_and_its_point_does_not_become_the_newest_backup(bool isHistoryLost, bool leavesGap)
    {
        if (leavesGap)
        {
            _cluster.DropAllMoments();
        }

        _cluster.Put("a", "1");
        await _work.StepAsync(default);
        _cluster.PutAll("2", "a", "b");
        if (isHistoryLost)
        {
            _cluster.LoseHistory();
        }

        RestoreResult result = await RestoreAsync(new RestoreOptions { Replaces = true });
        Assert.Equal((1, 1, 1), (result.Keys, result.Overwritten, result.Deleted));
        Assert.Contains($"keys restored: 1, overwritten: 1, deleted: 1; undo with {result.UndoPoint}", _log[^1], StringComparison.Ordinal);
        await RestoreAsync(new RestoreOptions { Replaces = true });
        Assert.Equal(["a=1"], _cluster.All());
        await RestoreAsync(new RestoreOptions { Replaces = true, Point = result.UndoPoint });
        Assert.Equal(["a=2", "b=2"], _cluster.All());
    }

    [Fact]
    public async Task A_restore_does_not_hide_the_point_of_the_deletion_that_it_undoes()
    {
        _cluster.PutAll("1", "shop/a", "shop/b");
        _cluster.Clear("shop/");
        _cluster.Put("shop/new", "2");
        for (int run = 0; run < 2; run++)
        {
            await _work.StepAsync(default);
            await RestoreAsync(new RestoreOptions { Point = "before-clear", Replaces = true });
            Assert.Equal(["shop/a=1", "shop/b=1"], _cluster.All());
        }
    }

    [Fact]
    public async Task An_older_point_is_not_taken_for_a_deletion_that_has_none_yet()
    {
        _cluster.Put("a", "old");
        _cluster.Flush();
        await _work.StepAsync(default);
        _cluster.Pass(TimeSpan.FromSeconds(5));
        _cluster.Put("a", "new");
        _cluster.Flush();
        await Assert.ThrowsAsync<NoBackupException>(() => RestoreAsync(new RestoreOptions { Point = "before-flushall" }));
        await RestoreAsync(new RestoreOptions { Point = Assert.Single(await PointsAsync()).Name });
        Assert.Equal(["a=old"], _cluster.All());
    }

    [Fact]
    public async Task A_restore_that_ends_at_a_gap_in_the_changes_is_not_exact()
    {
        _cluster.Put("a", "1");
        await _work.StepAsync(default);
        _cluster.Put("b", "2");
        await _work.StepAsync(default);
        string lost = _store.Files.Keys.Last(static name => name.Contains("/changes/", StringComparison.Ordinal));
        _clock.Advance(TimeSpan.FromSeconds(10));
        _cluster.Put("c", "3");
        await _work.StepAsync(default);
        var preview = new RestoreOptions { Replaces = true, IsDryRun = true };
        Assert.True(await RestoreAsync(preview) is { Keys: 3, IsExact: true });
        await _store.DeleteAsync(lost, default);
        Assert.True(await RestoreAsync(preview) is { Keys: 1, IsExact: false });
    }

    [Fact]
    public async Task A_short_gap_is_reported_by_a_restore_of_any_time_after_it_and_by_verification()
    {
        var times = new List<DateTimeOffset>();
        foreach (string key in (string[])["a", "b", "c"])
        {
            _cluster.Put(key, "1");
            await _work.StepAsync(default);
            times.Add(_work.Until!.Value);
            _clock.Advance(TimeSpan.FromMilliseconds(10));
        }

        await _store.DeleteAsync(_store.NamesIn("changes")[^2], default);
        var preview = new RestoreOptions { Replaces = true, IsDryRun = true };
        Assert.True(await RestoreAsync(preview) is { Keys: 1, IsExact: false });
        Assert.True(await RestoreAsync(preview with { At = times[1] }) is { Keys: 1, IsExact: false });
        Assert.True(await RestoreAsync(preview with { At = times[0] }) is { Keys: 1, IsExact: true });
        await Assert.ThrowsAsync<DamagedBackupException>(
            () => BackupService.VerifyAsync(_store, new RestoreOptions(), new Progress<BackupProgress>(), default));

        // The point that undoes a restore must not depend on the lost part.
        RestoreResult result = await RestoreAsync(new RestoreOptions { Replaces = true });
        Assert.Equal(["a=1", "b=1", "c=1"], await RestoreElsewhereAsync(new RestoreOptions { Point = result.UndoPoint }));
    }

    [Fact]
    public async Task Without_the_last_manifest_the_list_and_a_restore_name_the_time_before_it()
    {
        var times = new List<DateTimeOffset>();
        foreach (string key in (string[])["a", "b"])
        {
            _cluster.Put(key, "1");
            await _work.StepAsync(default);
            times.Add(_work.Until!.Value);
            _clock.Advance(TimeSpan.FromSeconds(10));
        }

        await _store.DeleteAsync(_store.NamesIn("changes")[^1], default);
        BackupCopy listed = (await BackupList.ReadAsync(_store, default))[0].Copies[0];
        RestoreResult latest = await RestoreAsync(new RestoreOptions { Replaces = true, IsDryRun = true });

        Assert.Equal((times[0].ToUnixTimeMilliseconds(), 1), (listed.Until.ToUnixTimeMilliseconds(), listed.Pairs));
        Assert.Equal((times[0], 1), (latest.Time, latest.Keys));
        Assert.Equal(["a=1"], await RestoreElsewhereAsync(new RestoreOptions { At = listed.Until }));
        Assert.Equal(["a=1"], await RestoreElsewhereAsync(new RestoreOptions()));
    }

    [Fact]
    public async Task A_restore_from_a_read_only_place_works_and_says_that_it_can_not_be_undone()
    {
        _cluster.Put("a", "1");
        await _work.StepAsync(default);
        _cluster.Put("a", "2");
        _store.BeforeWrite = static _ => throw new BackupStoreException("read-only");
        RestoreResult result = await RestoreAsync(new RestoreOptions { Replaces = true });
        Assert.Equal((null, "read-only"), (result.UndoPoint, result.UndoProblem));
        Assert.Equal(["a=1"], _cluster.All());
    }

    [Fact]
    public async Task A_dry_run_counts_what_the_restore_does_and_changes_nothing()
    {
        _cluster.PutAll("1", "shop/a", "shop/b", "shop/gone", "other");
        await _work.CopyAsync(progress: null, default);
        _cluster.Delete("shop/gone");
        _cluster.PutAll("2", "shop/a", "shop/c");
        await _work.StepAsync(default);
        _cluster.PutAll("3", "shop/d", "shop/e", "shop0");
        (IReadOnlyList<string> before, int files) = (_cluster.All(), _store.Files.Count);
        var options = new RestoreOptions { Prefix = "shop/"u8.ToArray(), Replaces = true };
        RestoreResult preview = await RestoreAsync(options with { IsDryRun = true });
        Assert.Equal(before, _cluster.All());
        Assert.Equal((3, 3, 2, files, 0), (preview.Keys, preview.Overwritten, preview.Deleted, _store.Files.Count, _log.Count));
        RestoreResult result = await RestoreAsync(options);
        Assert.Equal((3, 3, 2), (result.Keys, result.Overwritten, result.Deleted));
    }

    [Fact]
    public async Task A_key_that_would_be_too_long_is_found_before_anything_is_deleted()
    {
        string into = new('x', 200);
        _cluster.PutAll("1", new string('k', 40_900), into);
        await _work.StepAsync(default);
        await Assert.ThrowsAsync<BackupRefusedException>(
            () => RestoreAsync(new RestoreOptions { Into = System.Text.Encoding.UTF8.GetBytes(into), Replaces = true }));
        Assert.Equal(2, _cluster.All().Count);
    }

    [Fact]
    public async Task The_list_has_the_keys_at_the_end_of_each_range_and_the_bytes_of_all_its_files()
    {
        for (int i = 0; i < 40; i++)
        {
            _cluster.Put($"key{i}", "1");
            await (i == 29 ? _work.CopyAsync(progress: null, default) : _work.StepAsync(default));
        }

        BackupList list = Assert.Single(await _service.ListAsync(default));
        Assert.Equal([40, 29], list.Copies.Select(static copy => copy.Pairs));
        Assert.Equal(
            _store.Files.Where(static file => file.Key.Contains("/data/", StringComparison.Ordinal)).Sum(static file => file.Value.Length),
            list.Copies.Sum(static copy => copy.Bytes));
    }

    [Theory]
    [InlineData(Id, "before-nothing")]
    [InlineData("../other", null)]
    public async Task An_unknown_name_is_refused_and_quoted(string cluster, string? point)
    {
        NoBackupException refused =
            await Assert.ThrowsAsync<NoBackupException>(() => RestoreAsync(new RestoreOptions { Cluster = cluster, Point = point }));
        Assert.Contains($"'{point ?? cluster}'", refused.Message, StringComparison.Ordinal);
    }

    private async Task<IReadOnlyList<RestorePoint>> PointsAsync() => Assert.Single(await _service.ListAsync(default)).Points;

    private Task<RestoreResult> RestoreAsync(RestoreOptions options) =>
        _service.RestoreAsync(options, new Progress<BackupProgress>(), static _ => { }, default);

    private async Task<IReadOnlyList<string>> RestoreElsewhereAsync(RestoreOptions options)
    {
        using var other = new StoredCluster(2, "another");
        RestoreResult result = await new Restorer(other, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);
        IReadOnlyList<string> all = other.All();
        Assert.Equal(all.Count, result.Keys);
        return all;
    }

    private void Write(SeededRandom random)
    {
        for (int i = 0; i < 10; i++)
        {
            (string key, string other, string value) = ($"key{random.Next(20)}", $"other{random.Next(5)}", $"{random.Next(1_000)}");
            Action write = random.Next(100) switch
            {
                0 => () => _cluster.FlushAtomically(),
                1 => () => _cluster.Clear("key1"),
                < 15 => () => _cluster.Delete(key),
                < 30 => () => _cluster.PutAll(value, key, other),
                < 40 => () => _cluster.Copy(key, other),
                < 55 => () => _cluster.Call(Function.LPop, 1, key),
                < 80 => () => _cluster.Call(Function.RPush, 1, key, value),
                _ => () => _cluster.Call(Function.HSet, 1, key, $"field{random.Next(3)}", value),
            };
            write();
        }
    }
}
