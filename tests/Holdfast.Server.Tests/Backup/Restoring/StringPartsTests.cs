using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Strings that are too long for one request or reply of a small node.</summary>
public sealed class StringPartsTests : IDisposable
{
    private const int MaxMessageBytes = 2_600_000;
    private const int Length = 3_500_000;

    private readonly StoredCluster _cluster = new(1) { ChangeView = static view => view with { ReplyLimit = 2 * MaxMessageBytes } };
    private readonly StoredCluster _target = new(2, "another");
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose()
    {
        _cluster.Dispose();
        _target.Dispose();
    }

    [Theory]
    [InlineData(PageItem.StringPartBytes)]
    [InlineData(PageItem.StringPartBytes + 1)]
    [InlineData(3 * PageItem.StringPartBytes)]
    public async Task A_long_string_is_backed_up_and_restored_in_parts_with_its_deadline(int length)
    {
        _cluster.PutAll("short", "a", "z");
        _cluster.Put("long", Text(length), DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds());
        await BackUpAsync();

        Assert.Equal(3, (await RestoreAsync()).Keys);

        Assert.Equal(_cluster.All(), _target.All());
        Assert.InRange(Math.Max(_cluster.LargestMessageBytes, _target.LargestMessageBytes), 1, MaxMessageBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_string_that_keeps_changing_is_restored_as_it_was_at_the_backup(bool overflows)
    {
        _cluster.Put("long", Text(Length));
        int writes = 0;
        _cluster.WhenAsked = () => Assert.True(_cluster.Call(Function.SetRange, 1, "long", $"{++writes * 700_001L % Length}", $"{writes}"));
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        if (overflows)
        {
            _cluster.LoseHistory();
        }

        await work.StepAsync(default);
        await RestoreAsync();

        Assert.Equal(_cluster.AtLastMoment, _target.All());
        Assert.InRange(_cluster.LargestMessageBytes, 1, MaxMessageBytes);
    }

    [Fact]
    public async Task A_long_string_can_shrink_or_be_deleted_between_backups()
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        _cluster.PutAll(Text(Length), "deleted", "short", "shorter");
        await work.StepAsync(default);
        _cluster.Delete("deleted");
        _cluster.Put("short", "1");
        _cluster.Put("shorter", Text(Length - 500_000));
        await work.StepAsync(default);

        await RestoreAsync();

        Assert.Equal(_cluster.All(), _target.All());
    }

    [Fact]
    public async Task A_string_that_an_old_backup_stored_whole_is_restored_in_parts()
    {
        _cluster.ListsWholeStrings = true;
        _cluster.Put("long", Text(Length));
        await BackUpAsync();

        await RestoreAsync();

        Assert.Equal(_cluster.All(), _target.All());
        Assert.InRange(_cluster.LargestMessageBytes, Length, int.MaxValue);
        Assert.InRange(_target.LargestMessageBytes, 1, MaxMessageBytes);
    }

    [Fact]
    public async Task A_string_that_has_expired_since_the_backup_is_not_restored()
    {
        _cluster.Put("long", Text(Length), DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds());
        await BackUpAsync();
        _target.Pass(TimeSpan.FromHours(2));

        await RestoreAsync();

        Assert.Empty(_target.All());
    }

    [Fact]
    public async Task A_string_that_is_evicted_between_its_parts_stays_absent()
    {
        _cluster.Put("long", Text(Length));
        await BackUpAsync();
        _target.WhenAsked = () =>
        {
            if (_target.All() is [var staged])
            {
                _target.Delete(staged.Split('=')[0]);
                _target.WhenAsked = null;
            }
        };

        Assert.Equal(1, (await RestoreAsync()).Evicted);

        Assert.Empty(_target.All());
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task The_longest_string_fits_the_work_budget_of_a_small_node()
    {
        Assert.True(_cluster.Call(Function.SetRange, 1, "long", $"{Limits.DefaultMaxValueBytes - 1}", "x"));
        await BackUpAsync();
        _target.BatchReplyLimit = MaxMessageBytes;

        await RestoreAsync();

        Assert.True(_cluster.AtLastMoment.SequenceEqual(_target.All()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_allocates_the_full_length_of_a_string_at_once(bool isStoredWhole)
    {
        if (isStoredWhole)
        {
            _cluster.ListsWholeStrings = true;
        }

        _cluster.Put("long", Text(1_100_000));
        await BackUpAsync();
        var lengths = new HashSet<int>();
        _target.WhenAsked = () => lengths.UnionWith(_target.All().Select(static pair => pair.Split('=')[^1].Length));

        await RestoreAsync();

        Assert.Equal(1_100_000, Assert.Single(lengths));
    }

    [Fact]
    public async Task A_string_that_is_replaced_between_its_parts_is_backed_up_although_moments_are_dropped()
    {
        (string text, int writes) = (Text(1_100_000), 0);
        _cluster.ChangeView = static view => view with { ReplyLimit = 1 << 20 };
        _cluster.DropsMoments = true;
        _cluster.Refusal = operation =>
        {
            // Many more writes would overflow the history.
            if (operation == Operation.List && ++writes <= 2)
            {
                _cluster.Put("long", $"{writes}{text}");
            }

            return FaultCode.None;
        };
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        await work.StepAsync(default);

        await RestoreAsync();

        Assert.Equal(_cluster.AtLastMoment, _target.All());
    }

    [Fact]
    public async Task A_copy_cancels_the_parts_of_a_string_that_expires_meanwhile()
    {
        _cluster.Put("long", Text(Length), DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds());
        var calls = new ClusterCalls(_cluster, _clock);
        Moment began = await calls.TakeMomentAsync(countKeys: true, default);
        int requests = 0;
        _cluster.WhenAsked = () => _cluster.Pass(TimeSpan.FromHours(++requests == 2 ? 2 : 0));

        (_, BackupManifest copy) = await new PairCopy(calls, _store, _clock, isForUndo: false).RunAsync(began, default);

        var kinds = new List<ChangeKind>();
        await foreach (DataBlock block in DataReader.ReadAsync(_store, Assert.Single(copy.Files), default))
        {
            for (ReadOnlySpan<byte> rest = block.Changes.Span; ChangeItem.TryRead(ref rest, out ChangeItem change);)
            {
                kinds.Add(change.Kind);
            }
        }

        Assert.Equal([ChangeKind.Edit, ChangeKind.Expire], kinds);
    }

    [Fact]
    public async Task A_copy_of_a_moment_continues_after_a_page_of_only_newer_keys()
    {
        _cluster.Put("z", "old");
        var calls = new ClusterCalls(_cluster, _clock);
        Moment moment = await calls.KeepMomentAsync(default);
        _cluster.PutAll("new", [.. Enumerable.Range(0, 10_010).Select(static i => $"k{i}")]);
        await using var writer = new DataWriter(_store, "cluster", "backup");
        var block = new PairBlock(writer, partition: 0);

        ListPlace? next = ListPlace.At([]);
        for (int page = 0; page < 2; page++)
        {
            next = block.AddPage(await calls.ListAsync(0, Assert.NotNull(next), moment, default), static (in _, in _) => 0);
        }

        Assert.Null(next);
        Assert.Equal(1, block.Count);
    }

    private static string Text(int length) => string.Concat(Enumerable.Range(0, length / 4))[..length];

    private async Task BackUpAsync()
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
    }

    private Task<RestoreResult> RestoreAsync() =>
        new Restorer(_target, _store, _clock, new Progress<BackupProgress>()).RunAsync(new RestoreOptions(), default);
}
