using System.Text;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>What is restored of backups that were taken while others wrote.</summary>
public sealed class RestoreTests : IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly StoredCluster _cluster = new(3, Id);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Tier", "Extended")]
    public async Task Each_moment_is_restored_as_it_was_into_whatever_partitions(ulong seed)
    {
        var random = new SeededRandom(seed);
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();

        // Two nodes take backups at once, as when the first one doesn't know yet that the other leads.
        BackupWork[] works = [NewWork(), NewWork()];
        await works[0].BeginCopyAsync(default);
        for (int step = 0; step < 30; step++)
        {
            Write(random, step);
            BackupWork work = works[random.Next(works.Length)];
            if (!work.IsCopying && random.Next(5) == 0)
            {
                await work.BeginCopyAsync(default);
                Write(random, step);
            }

            await work.WaitAsync(TimeSpan.FromSeconds(10), default);
            await work.StepAsync(default);
            if (work.IsRestorable)
            {
                moments.Add((work.Until!.Value, _cluster.All()));
            }
        }

        Assert.True(moments.Count > 10);
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            using var other = new StoredCluster(1 + random.Next(4));
            RestoreResult result = await RestoreAsync(other, new RestoreOptions { Cluster = Id, At = time });
            Assert.Equal(pairs, other.All());
            Assert.True(result.Time <= time);
        }
    }

    [Fact]
    public async Task Where_changes_were_lost_another_copy_makes_backups_whole_again()
    {
        _cluster.Put("a", "1");
        BackupWork work = NewWork();
        await work.BeginCopyAsync(default);
        await work.WaitAsync(TimeSpan.FromSeconds(10), default);
        await work.StepAsync(default);
        _cluster.Put("b", "2");
        _cluster.DropAllMoments();
        _cluster.LoseHistory();
        await Assert.ThrowsAsync<ChangesLostException>(() => work.StepAsync(default));
        Assert.False(work.IsRestorable);
        await work.BeginCopyAsync(default);
        await work.WaitAsync(TimeSpan.FromSeconds(10), default);
        await work.StepAsync(default);
        Assert.True(work.IsRestorable);
        using var other = new StoredCluster(2);
        await RestoreAsync(other, new RestoreOptions());
        Assert.Equal(["a=1", "b=2"], other.All());
    }

    [Fact]
    public async Task Revisions_go_on_above_those_of_the_cluster_that_was_backed_up()
    {
        for (int i = 0; i < 50; i++)
        {
            _cluster.Put("counter", $"{i}");
        }

        await TakeAsync();

        // No backup has these writes, but clients may have seen their revisions.
        for (int i = 0; i < 50; i++)
        {
            _cluster.Put("counter", "lost");
        }

        using var other = new StoredCluster(2, "another");
        await RestoreAsync(other, new RestoreOptions());
        Assert.True(other.RevisionOf("counter") > _cluster.RevisionOf("counter"));
    }

    [Fact]
    public async Task Libraries_of_functions_come_back_with_all_keys_and_not_with_a_part()
    {
        BackupWork work = NewWork();
        _cluster.Put("a", "1");
        _cluster.Load("early", "text");
        await work.BeginCopyAsync(default);
        await work.WaitAsync(TimeSpan.FromSeconds(10), default);
        await work.StepAsync(default);
        _cluster.Pass(TimeSpan.FromMinutes(1));
        _cluster.Load("late", "text");
        await work.StepAsync(default);

        using var part = new StoredCluster(2);
        await RestoreAsync(part, new RestoreOptions { Cluster = Id, Prefix = "a"u8.ToArray() });
        Assert.Empty(part.Libraries.All);
        using var other = new StoredCluster(2);
        other.Load("own", "text");
        await RestoreAsync(other, new RestoreOptions { Cluster = Id });
        Assert.Equal(["early", "late", "own"], other.Libraries.All.Select(library => library.Name));
    }

    [Fact]
    public async Task A_part_is_restored_beside_what_is_there()
    {
        _cluster.Put("app/a", "1");
        _cluster.Put("app/b", "2");
        _cluster.Put("other", "3");
        await TakeAsync();
        _cluster.Delete("app/a");
        await RestoreAsync(_cluster, new RestoreOptions { Prefix = "app/"u8.ToArray(), Into = "old/"u8.ToArray() });
        Assert.Equal(["app/b=2", "old/app/a=1", "old/app/b=2", "other=3"], _cluster.All());
    }

    [Fact]
    public async Task Keys_that_are_in_the_way_are_a_reason_to_refuse_or_go_if_that_is_asked_for()
    {
        _cluster.Put("app/a", "1");
        await TakeAsync();
        _cluster.Put("app/a", "2");
        _cluster.Put("app/b", "2");
        _cluster.Put("other", "2");
        var part = new RestoreOptions { Prefix = "app/"u8.ToArray() };
        BackupRefusedException refused = await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(_cluster, part));
        Assert.Contains("--into", refused.Message, StringComparison.Ordinal);
        Assert.Equal(["app/a=2", "app/b=2", "other=2"], _cluster.All());
        await RestoreAsync(_cluster, part with { Replaces = true });
        Assert.Equal(["app/a=1", "other=2"], _cluster.All());
    }

    [Fact]
    public async Task Any_damaged_file_is_named_and_the_newest_moment_without_it_is_offered()
    {
        _cluster.Put("a", "1");
        await TakeAsync();
        string first = Single(_store.Files.Keys, "0001.gz");
        _cluster.Put("b", "2");
        await TakeAsync();
        string[] needed = [.. _store.Files.Keys.Where(name => !name.Contains("/check/", StringComparison.Ordinal) && BackupNames.TimeOf(name) > BackupNames.TimeOf(first))];
        Assert.NotEmpty(needed);
        foreach (string name in needed)
        {
            byte[] whole = _store.Files[name];
            foreach (int place in new[] { 0, whole.Length / 2, whole.Length - 2 })
            {
                _store.Files[name] = [.. whole.AsSpan(0, place), (byte)(whole[place] ^ 1), .. whole.AsSpan(place + 1)];
                using var other = new StoredCluster(2);
                DamagedBackupException damage = await Assert.ThrowsAsync<DamagedBackupException>(() => RestoreAsync(other, new RestoreOptions()));
                Assert.StartsWith(name, damage.Message, StringComparison.Ordinal);
                Assert.Empty(other.All());
                string offered = damage.Message.Split(" only up to ")[^1].Split(": ")[0];
                await RestoreAsync(other, new RestoreOptions { At = DateTimeOffset.Parse(offered, null) });
                Assert.Equal(["a=1"], other.All());
            }

            _store.Files[name] = whole;
        }
    }

    [Fact]
    public async Task A_missing_file_is_named_too()
    {
        _cluster.Put("a", "1");
        await TakeAsync();
        string data = Single(_store.Files.Keys, "0001.gz");
        _store.Files.Remove(data);
        DamagedBackupException damage = await Assert.ThrowsAsync<DamagedBackupException>(() => RestoreAsync(_cluster, new RestoreOptions { Into = "x"u8.ToArray() }));
        Assert.Contains("missing", damage.Message, StringComparison.Ordinal);
        Assert.Contains("no older backup is intact", damage.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_that_gets_too_long_in_its_new_place_is_named()
    {
        _cluster.Put(new string('k', 40_900), "1");
        await TakeAsync();
        BackupRefusedException refused = await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(_cluster, new RestoreOptions { Into = new byte[200] }));
        Assert.Contains("40900 bytes", refused.Message, StringComparison.Ordinal);
    }

    private static string Single(IEnumerable<string> names, string end) => names.Single(name => name.EndsWith(end, StringComparison.Ordinal));

    private BackupWork NewWork() => new(_cluster, _store, _clock);

    private async Task TakeAsync()
    {
        BackupWork work = NewWork();
        await work.BeginCopyAsync(default);
        while (!work.IsRestorable)
        {
            await work.WaitAsync(TimeSpan.FromSeconds(10), default);
            await work.StepAsync(default);
        }
    }

    private Task<RestoreResult> RestoreAsync(StoredCluster cluster, RestoreOptions options) =>
        new Restorer(cluster, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);

    private void Write(SeededRandom random, int step)
    {
        for (int i = 0; i < 20; i++)
        {
            string key = $"key{random.Next(40)}";
            switch (random.Next(20))
            {
                case 0 when random.Next(10) == 0:
                    _cluster.Flush();
                    break;
                case < 5:
                    _cluster.Delete(key);
                    break;
                case < 8:
                    _cluster.Put(key, $"{step}", DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds());
                    break;
                default:
                    _cluster.Put(key, $"{step} {i} {Encoding.UTF8.GetString(new byte[random.Next(50)])}");
                    break;
            }
        }
    }
}
