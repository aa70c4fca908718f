using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Backups of index definitions.</summary>
public sealed class IndexRestoreTests : IDisposable
{
    private readonly StoredCluster _cluster = new(3);
    private readonly StoredCluster _other = new(2, "another");
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose()
    {
        _cluster.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task Each_moment_has_its_indexes_although_no_key_changed()
    {
        var sampler = new MomentSampler(new ClusterCalls(_cluster, _clock), _clock);
        await using var work = new BackupWork(_cluster, _store, _clock) { Sampler = sampler };
        await work.CopyAsync(progress: null, default);
        List<(DateTimeOffset Time, string[] Indexes)> moments = [];
        foreach (string[] indexes in (string[][])[["a x"], [], ["a y alias", "b z"], ["b z"], ["b z"], []])
        {
            _cluster.SetIndexes(indexes);
            await sampler.SampleAsync(default);
            moments.Add((_clock.GetUtcNow(), indexes));
            await (moments.Count % 2 == 0 ? work.StepAsync(default) : Task.CompletedTask);
        }

        foreach ((DateTimeOffset time, string[] indexes) in moments)
        {
            _other.SetIndexes();
            await RestoreAsync(new RestoreOptions { At = time });
            Assert.Equal(indexes, _other.Indexes());
        }
    }

    [Fact]
    public async Task A_catalog_is_stored_only_when_it_changes()
    {
        List<BackupManifest> parts = [];
        await using var work = new BackupWork(_cluster, _store, _clock) { OnPart = (_, part) => parts.Add(part) };
        await work.CopyAsync(progress: null, default);
        _cluster.SetIndexes("a x");
        await work.StepAsync(default);
        _cluster.Put("key", "1");
        await work.StepAsync(default);

        Assert.Equal([true, false], parts.Select(static part => part.Indexes is not null));
    }

    [Fact]
    public async Task A_drop_while_the_backups_move_to_another_node_is_recorded()
    {
        await BackUpAsync("a x");
        _cluster.SetIndexes();
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.ResumeAsync(default);
        await work.StepAsync(default);

        await RestoreAsync(new RestoreOptions());
        Assert.Empty(_other.Indexes());
    }

    [Fact]
    public async Task Only_a_whole_restore_has_indexes_and_it_replaces_only_their_names()
    {
        await BackUpAsync("a new current");
        _other.SetIndexes("a old", "b kept current own");

        await RestoreAsync(new RestoreOptions { Into = "copy/"u8.ToArray() });
        Assert.Equal(["a old", "b kept current own"], _other.Indexes());
        await RestoreAsync(new RestoreOptions { Replaces = true });
        Assert.Equal(["b kept own", "a new current"], _other.Indexes());
    }

    [Fact]
    public async Task Too_many_indexes_are_refused_before_any_key_is_written()
    {
        await BackUpAsync("a x");
        _other.SetIndexes([.. Enumerable.Range(0, Search.IndexCatalog.MaxIndexes).Select(static i => $"{i} x")]);

        await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(new RestoreOptions()));
        Assert.Empty(_other.All());
    }

    private async Task BackUpAsync(params string[] indexes)
    {
        _cluster.Put("key", "1");
        _cluster.SetIndexes(indexes);
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
    }

    private Task<RestoreResult> RestoreAsync(RestoreOptions options) =>
        new Restorer(_other, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);
}
