using Holdfast.Api;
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
    public async Task A_string_that_older_nodes_stored_whole_is_restored_in_parts()
    {
        _cluster.LowerLevel();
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

    private static string Text(int length) => string.Concat(Enumerable.Range(0, length / 4))[..length];

    private async Task BackUpAsync()
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
    }

    private Task<RestoreResult> RestoreAsync() =>
        new Restorer(_target, _store, _clock, new Progress<BackupProgress>()).RunAsync(new RestoreOptions(), default);
}
