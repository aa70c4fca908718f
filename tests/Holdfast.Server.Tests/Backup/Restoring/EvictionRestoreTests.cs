using Holdfast.Api;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>After a restore each key is whole or absent, whatever removes it or stops the restore between two of its writes.</summary>
public sealed class EvictionRestoreTests : IDisposable
{
    private readonly StoredCluster _cluster = new(1);
    private readonly StoredCluster _target = new(1, "another");
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();
    private long _evicted;

    public void Dispose()
    {
        _cluster.Dispose();
        _target.Dispose();
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [Trait("Tier", "Extended")]
    public async Task A_key_that_is_evicted_between_its_parts_or_edits_stays_absent(ulong seed, bool isReportedAtOnce)
    {
        await TakeAsync(elements: 1_000, steps: 3);
        var random = new SeededRandom(seed);
        int requests = 0;
        bool isReported = isReportedAtOnce;
        SetPolicy(() => isReported ? _evicted : 0);
        _target.WhenAsked = () =>
        {
            if (++requests % 2 == 0 && _target.All() is [_, ..] all)
            {
                _target.Delete(all[random.Next(all.Count)].Split('=')[0]);
                _evicted++;
            }
        };
        RestoreResult result = await RestoreAsync(new Reports(progress => isReported |= progress.Done == progress.Of), default);
        Assert.Empty(_target.All().Except(_cluster.All()));
        Assert.Equal(_target.All().Count, result.Keys);
        Assert.InRange(result.Evicted, 1, _evicted);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_restore_that_is_interrupted_leaves_no_part_of_a_collection()
    {
        await TakeAsync(elements: 3_000, steps: 0);
        for (int requests = 3; requests < 9; requests++)
        {
            using var interrupt = new CancellationTokenSource();
            int left = requests;
            _target.Flush();
            _target.WhenAsked = () =>
            {
                if (--left == 0)
                {
                    interrupt.Cancel();
                }
            };
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RestoreAsync(new Reports(static _ => { }), interrupt.Token));
            Assert.Empty(_target.All().Except(_cluster.All()));
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_crash_before_any_request_would_leave_no_part_of_a_collection()
    {
        await TakeAsync(elements: 3_000, steps: 1);
        var seen = new HashSet<string>(StringComparer.Ordinal);
        _target.WhenAsked = () => seen.UnionWith(_target.All().Where(static pair => !pair.Contains(":staging-", StringComparison.Ordinal)));
        await RestoreAsync(new Reports(static _ => { }), default);
        Assert.Empty(seen.Except(_cluster.All()));
        Assert.Equal(_cluster.All(), _target.All());
    }

    [Fact]
    public async Task Collections_that_are_empty_between_two_writes_are_not_taken_for_evicted()
    {
        string large = new('x', 2 << 20);
        string soon = $"{DateTimeOffset.UtcNow.AddMinutes(10).ToUnixTimeMilliseconds()}";
        await using var work = new BackupWork(_cluster, _store, _clock);
        _cluster.Call(Function.HSet, 1, "hash", "old", "1");
        Assert.True(_cluster.Call(Function.HPExpireAt, 1, "hash", soon, "FIELDS", "1", "old"));
        _cluster.Call(Function.RPush, 1, "list", large);
        await work.CopyAsync(progress: null, default);
        _cluster.Call(Function.HSet, 1, "hash", "new", "2");
        Assert.True(_cluster.Call(Function.LMove, 2, "list", "list", "LEFT", "RIGHT"));
        await work.StepAsync(default);
        SetPolicy(static () => 0);
        _target.Pass(TimeSpan.FromHours(1));
        _target.WhenAsked = () => _target.Pass(TimeSpan.FromSeconds(2));
        RestoreResult result = await RestoreAsync(new Reports(static _ => { }), default);
        Assert.Equal(["hash=hash new:2", _cluster.All()[1]], _target.All());
        Assert.Equal(0, result.Evicted);
    }

    private void SetPolicy(Func<long> evicted) => _target.ChangeView = view =>
        view with { Nodes = [.. view.Nodes.Select(node => node with { MaxmemoryPolicy = "allkeys-lru", EvictedKeys = evicted() })] };

    private async Task TakeAsync(int elements, int steps)
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        Append(0, elements);
        await work.CopyAsync(progress: null, default);
        for (int step = 1; step <= steps; step++)
        {
            Append(step * elements, 300);
            await work.StepAsync(default);
        }
    }

    private void Append(int from, int count)
    {
        string[] elements = [.. Enumerable.Range(from, count).Select(static i => $"{i:D600}")];
        _cluster.Call(Function.RPush, 1, ["list", .. elements]);
        _cluster.Call(Function.SAdd, 1, ["set", .. elements]);
        _cluster.Call(Function.HSet, 1, ["hash", .. elements.SelectMany(static element => new[] { element, "1" })]);
        _cluster.Call(Function.ZAdd, 1, ["zset", .. elements.SelectMany(static element => new[] { "1", element })]);
        foreach (string[] some in elements.Chunk(100))
        {
            Assert.True(_cluster.Call(Function.XAdd, 1, ["stream", $"{++from}-0", .. some]));
        }
    }

    private Task<RestoreResult> RestoreAsync(Reports progress, CancellationToken cancellation) =>
        new Restorer(_target, _store, _clock, progress).RunAsync(new RestoreOptions(), cancellation);

    private sealed class Reports(Action<BackupProgress> onRestoring) : IProgress<BackupProgress>
    {
        public void Report(BackupProgress value) => (value.Doing == "restoring" ? onRestoring : null)?.Invoke(value);
    }
}
