using System.Security.Cryptography;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>A partition whose history overflows is copied by itself.</summary>
public sealed class OverflowTests : IDisposable
{
    private readonly StoredCluster _cluster = new(4);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Each_moment_is_restored_though_partitions_overflow_and_two_nodes_take_backups(ulong seed)
    {
        var random = new SeededRandom(seed);
        var sampler = new MomentSampler(new ClusterCalls(_cluster, _clock), _clock);
        await using var first = new BackupWork(_cluster, _store, _clock) { Sampler = sampler };
        await using var second = new BackupWork(_cluster, _store, _clock);
        Write(random);
        await first.CopyAsync(progress: null, default);
        await second.ResumeAsync(default);
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();
        for (int step = 0; step < 12; step++)
        {
            Write(random);
            await sampler.SampleAsync(default);
            Write(random);
            if (random.Next(2) == 0)
            {
                _cluster.LoseHistory(random.Next(2));
            }

            BackupWork work = random.Next(3) == 0 ? second : first;
            await work.StepAsync(default);
            moments.Add((work.Until!.Value, _cluster.All()));
        }

        Assert.Equal(1, _store.CountIn("pairs"));
        Assert.Contains(_store.NamesIn("changes"), name => ManifestText.Read(name, _store.Files[name]).WholePartitions is not null);
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            using var other = new StoredCluster(1 + random.Next(4));
            RestoreResult result = await RestoreAsync(other, new RestoreOptions { At = time });
            Assert.Equal(pairs, other.All());
            Assert.Equal(pairs.Count, result.Keys);
        }
    }

    [Fact]
    public async Task Only_the_partition_that_overflowed_is_copied_with_its_long_collections_and_deadlines()
    {
        (string list, string expiring) = (_cluster.KeyIn(1, "list"), _cluster.KeyIn(1, "expiring"));
        _cluster.Put(_cluster.KeyIn(0, "large"), Convert.ToBase64String(RandomNumberGenerator.GetBytes(500_000)));
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        _cluster.Call(Function.RPush, 1, [list, .. Enumerable.Range(0, 3_000).Select(static i => $"{i:D300}")]);
        _cluster.Put(expiring, "1", DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds());
        _cluster.LoseHistory(1);
        await work.StepAsync(default);
        Assert.InRange(work.ChangedBytes, 1, 100_000);
        using var other = new StoredCluster(2);
        await RestoreAsync(other, new RestoreOptions());
        Assert.Equal(_cluster.All(), other.All());
    }

    [Fact]
    public async Task Writes_that_keep_overflowing_all_partitions_leave_no_gap()
    {
        var random = new SeededRandom(1);
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        Enumerable.Range(0, 4).ToList().ForEach(partition => _cluster.Put(_cluster.KeyIn(partition, "early"), "1"));
        _cluster.WhenAsked = () =>
        {
            Write(random);
            _cluster.LoseHistory();
        };

        await work.StepAsync(default);

        Assert.True(work.IsRestorable);
        using var other = new StoredCluster(2);
        await RestoreAsync(other, new RestoreOptions());
        Assert.Equal(_cluster.AtLastMoment, other.All());
    }

    [Fact]
    public async Task A_node_that_takes_over_in_a_gap_knows_that_a_full_backup_is_needed()
    {
        _cluster.DropAllMoments();
        await using var first = new BackupWork(_cluster, _store, _clock);
        await first.CopyAsync(progress: null, default);
        _cluster.LoseHistory(1);
        await Assert.ThrowsAsync<ChangesLostException>(() => first.StepAsync(default));
        _cluster.Put("a", "1");
        await first.StepAsync(default);

        await using var second = new BackupWork(_cluster, _store, _clock);
        await second.ResumeAsync(default);

        Assert.False(second.IsRestorable);
    }

    [Fact]
    public async Task An_overflow_needs_a_full_backup_if_the_kept_moments_are_dropped()
    {
        _cluster.DropAllMoments();
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        _cluster.LoseHistory(1);
        await Assert.ThrowsAsync<ChangesLostException>(() => work.StepAsync(default));
    }

    private Task<RestoreResult> RestoreAsync(StoredCluster cluster, RestoreOptions options) =>
        new Restorer(cluster, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);

    private void Write(SeededRandom random)
    {
        for (int i = random.Next(6); i > 0; i--)
        {
            string key = $"key{random.Next(16)}";
            switch (random.Next(5))
            {
                case 0:
                    _cluster.Delete(key);
                    break;
                case 1:
                    _cluster.Put(key, $"{random.Next(100)}");
                    break;
                default:
                    _cluster.Call(Function.RPush, 1, key, $"{random.Next(100)}");
                    break;
            }
        }
    }
}
