using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Backups and restores while slots move, and afterward.</summary>
public sealed class ResizeTests
{
    private const string OtherId = "fedcba9876543210fedcba9876543210";

    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(10, 40).Select(static seed => (ulong)seed)];

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Each_moment_of_splits_and_merges_is_restored(ulong seed, bool overflows)
    {
        var random = new SeededRandom(seed);
        using var cluster = new StoredCluster(1 + random.Next(3), partitionBy: seed % 2 == 0 ? PartitionBy.FirstLevel : PartitionBy.Key);
        var sampler = new MomentSampler(new ClusterCalls(cluster, _clock), _clock);
        await using var first = new BackupWork(cluster, _store, _clock) { Sampler = sampler };
        await using var second = new BackupWork(cluster, _store, _clock);
        Write(cluster, random);
        await first.CopyAsync(progress: null, default);
        await second.ResumeAsync(default);
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();
        for (int round = 0; round < 16; round++)
        {
            if (round > 1 && !cluster.IsResizing)
            {
                cluster.BeginResize(1 + ((cluster.Layout.Owners.Count + random.Next(4)) % 5));
            }

            Write(cluster, random);
            await sampler.SampleAsync(default);
            moments.AddRange(overflows ? [] : [(_clock.GetUtcNow(), cluster.All())]);
            Write(cluster, random);
            if (overflows && random.Next(3) == 0)
            {
                cluster.LoseHistory(random.Next(cluster.Layout.Partitions));
            }

            if ((random.Next(4) switch { 0 => second, 1 => null, _ => first }) is { } work)
            {
                await work.StepAsync(default);
                moments.Add((work.Until!.Value, cluster.All()));
            }
        }

        await first.StepAsync(default);
        Assert.Equal(1, _store.CountIn("pairs"));
        Assert.InRange(cluster.Layout.Version, 20u, uint.MaxValue);
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            using var other = new StoredCluster(1 + random.Next(3), OtherId);
            RestoreResult result = await RestoreAsync(other, new RestoreOptions { At = time });
            Assert.Equal(pairs, other.All());
            Assert.Equal((pairs.Count, true), (result.Keys, result.IsExact));
        }
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Tier", "Extended")]
    public Task Each_moment_is_restored_with_more_seeds(ulong seed) => Each_moment_of_splits_and_merges_is_restored(seed, seed % 3 == 0);

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public async Task Times_whose_samples_were_lost_with_a_node_are_restored_from_the_histories(ulong seed)
    {
        var random = new SeededRandom(seed);
        using var cluster = new StoredCluster(1);
        await BackUpAsync(cluster);
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();
        for (int round = 1; round <= 9; round++)
        {
            if (round > 2 && !cluster.IsResizing)
            {
                cluster.BeginResize(cluster.Layout.Owners.Count == 1 ? 3 : 1);
            }

            Write(cluster, random);
            cluster.PutAll($"{round}", "a", "b", "c");
            IReadOnlyList<string> pairs = cluster.All();
            moments.Add((cluster.Clock.GetUtcNow().AddSeconds(2), pairs));
            cluster.Pass(TimeSpan.FromSeconds(3));
            await (round % 3 == 0 ? TakeOverAsync(cluster) : Task.CompletedTask);
        }

        Assert.InRange(cluster.Layout.Version, 3u, uint.MaxValue);
        Assert.All(_store.NamesIn("changes"), name => Assert.Null(ManifestText.Read(name, _store.Files[name]).Gaps));
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            await AssertRestoredAsync(time, pairs, isExact: true);
        }
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("user", true)]
    [InlineData("user", false)]
    [InlineData("library", true)]
    [InlineData("index", true)]
    [InlineData("index", false)]
    [InlineData("temporary index", true)]
    public async Task A_time_whose_samples_were_lost_is_exact_only_if_no_definition_changed(string changed, bool writes)
    {
        using var cluster = new StoredCluster(2) { Users = new BackupUsers(1, []) };
        cluster.Load("old", "text");
        await BackUpAsync(cluster);
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Users = changed == "user" ? new BackupUsers(2, []) : cluster.Users;
        if (changed == "library")
        {
            cluster.Load("new", "text");
        }
        else if (changed.EndsWith("index", StringComparison.Ordinal))
        {
            cluster.SetIndexes("a x");
        }

        if (writes)
        {
            cluster.PutAll("1", "a", "b", "c");
        }

        (DateTimeOffset time, IReadOnlyList<string> pairs) = (cluster.Clock.GetUtcNow().AddSeconds(2), cluster.All());
        cluster.Pass(TimeSpan.FromSeconds(3));
        if (changed == "temporary index")
        {
            cluster.SetIndexes();
        }

        await TakeOverAsync(cluster);

        // The time of the selected moment itself is no more exact.
        RestorePlan plan = await new PlanFinder(_store, cluster.View.Id!).FindAsync(time, default);
        await AssertRestoredAsync(time, pairs, isExact: changed == "nothing");
        await AssertRestoredAsync(plan.Time, pairs, isExact: changed == "nothing");
        await AssertRestoredAsync(cluster.Clock.GetUtcNow(), pairs, isExact: true);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task A_point_whose_samples_were_lost_is_exact_only_if_no_definition_changed(long usersVersion, bool isExact)
    {
        using var cluster = new StoredCluster(1) { Users = new BackupUsers(1, []) };
        await BackUpAsync(cluster);
        cluster.Users = new BackupUsers(usersVersion, []);
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Flush();

        await TakeOverAsync(cluster);

        Assert.Equal(isExact, (await new PlanFinder(_store, cluster.View.Id!).FindPointAsync("before-flushall", default)).IsExact);
    }

    [Fact]
    public async Task A_moment_from_the_histories_may_lie_inside_a_hand_over_but_not_inside_a_transaction()
    {
        using var cluster = new StoredCluster(1) { ChangeDelayMs = static partition => partition.Value * 4_000UL };
        string[] keys = [.. Enumerable.Range(0, 20).Select(static i => $"key{i}")];
        await BackUpAsync(cluster);
        cluster.PutAll("1", keys);
        IReadOnlyList<string> before = cluster.All();
        cluster.Resize(2);
        DateTimeOffset given = cluster.Clock.GetUtcNow();
        cluster.Pass(TimeSpan.FromSeconds(5));
        cluster.PutAll("2", keys);
        DateTimeOffset decided = cluster.Clock.GetUtcNow();
        cluster.Pass(TimeSpan.FromSeconds(6));

        await TakeOverAsync(cluster);

        await AssertRestoredAsync(given.AddSeconds(1), before, isExact: true);
        await AssertRestoredAsync(decided.AddSeconds(3), before, isExact: false);
        await AssertRestoredAsync(decided.AddSeconds(5), cluster.All(), isExact: true);
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(4, 1)]
    [InlineData(2, 3)]
    public async Task A_full_backup_has_each_key_once_though_slots_move_between_its_pages(int from, int to)
    {
        using var cluster = new StoredCluster(from);
        Fill(cluster, "1");
        await using var work = new BackupWork(cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        long count = work.Copy!.Count;
        cluster.BeginResize(to);
        cluster.Refusal = operation =>
        {
            cluster.Move(operation == Operation.List ? 2 : 0);
            return FaultCode.None;
        };

        await work.CopyAsync(progress: null, default);

        Assert.NotEqual(work.Copy.From, work.Copy.To);
        Assert.Equal(count, work.Copy.Count);
        using var other = new StoredCluster(2, OtherId);
        Assert.Equal(cluster.All().Count, (await RestoreAsync(other, new RestoreOptions())).Keys);
        Assert.Equal(cluster.All(), other.All());
    }

    [Theory]
    [InlineData(1, 4, true)]
    [InlineData(4, 1, true)]
    [InlineData(3, 2, false)]
    public async Task A_restore_is_exact_while_its_target_is_resized(int from, int to, bool replaces)
    {
        using var cluster = new StoredCluster(2);
        Fill(cluster, "1");
        var put = new SpacePut("key"u8.ToArray(), "value"u8.ToArray());
        cluster.Run(SpaceCalls.Txn(SpaceName.Default, SpaceTxn.Of(put)));
        await using var work = new BackupWork(cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        using var other = new StoredCluster(from, OtherId);
        Enumerable.Range(0, 100).ToList().ForEach(i => other.Put(replaces ? $"surplus{i}" : $"key{i}", Value("1")));
        other.Call(Function.RPush, 1, replaces ? "list0" : "list9", "old");
        IReadOnlyList<string> expected = replaces ? cluster.All() : [.. cluster.All().Union(other.All()).Order(StringComparer.Ordinal)];
        var random = new SeededRandom(1);
        other.WhenAsked = () =>
        {
            if (!other.IsResizing)
            {
                other.BeginResize(other.Layout.Owners.Count == to ? from : to);
            }

            other.Move(random.Next(5) == 0 ? 3 : 0);
        };

        RestoreResult result = await RestoreAsync(other, new RestoreOptions { Replaces = replaces, OnlyMissing = !replaces });

        Assert.Equal(expected, other.All());
        Assert.Equal(replaces ? (100, 1) : (0, 0), (result.Deleted, result.Overwritten));
        Assert.Equal(cluster.ContentOf(SpaceName.Default), other.ContentOf(SpaceName.Default));
    }

    [Theory]
    [InlineData("flushall")]
    [InlineData("flushdb")]
    [InlineData("clear")]
    public async Task The_point_before_a_deletion_is_exact_after_a_merge(string cause)
    {
        using var cluster = new StoredCluster(3);
        await using var work = new BackupWork(cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        cluster.Resize(2);
        await work.StepAsync(default);
        cluster.PutAll("1", [.. Enumerable.Range(0, 20).Select(static i => $"shop/{i}")]);
        IReadOnlyList<string> before = cluster.All();
        (cause == "clear" ? () => cluster.Clear("shop/") : (Action)(() => cluster.FlushAtomically(cause == "flushdb" ? 0 : null)))();
        cluster.Resize(cause == "clear" ? 1 : 4);
        await work.StepAsync(default);

        RestoreResult result = await RestoreAsync(cluster, new RestoreOptions { Point = $"before-{cause}" });

        Assert.Equal(before, cluster.All());
        Assert.True(result.IsExact);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void A_deletion_by_prefix_deletes_the_keys_that_it_started_with_and_no_later_ones(int from, int to)
    {
        using var cluster = new StoredCluster(from);
        cluster.PutAll("old", [.. Enumerable.Range(0, 600).Select(static i => $"shop/{i}")]);

        // The bounds of the partitions differ widely.
        cluster.PutAll("1", [.. Enumerable.Range(0, 500).Select(i => $"{{{cluster.KeyIn(from - 1, "tag")}}}{i}")]);
        var progress = new ClearProgress(cluster.Layout, "shop/"u8.ToArray());
        long deleted = progress.Unfinished.Sum(partition => cluster.StepClear(progress, partition, "shop/", maxKeys: 1));
        string[] later = [.. Enumerable.Range(0, 100).Select(static i => $"shop/{i}/later")];
        cluster.PutAll("later", later);

        cluster.BeginResize(to);
        for (int step = 0; progress.Unfinished is { Length: > 0 } partitions; step++)
        {
            deleted += cluster.StepClear(progress, partitions[step % partitions.Length], "shop/", maxKeys: 40);
            cluster.Move(step % 2);
        }

        Assert.InRange(progress.Layout.Version, 5u, uint.MaxValue);
        Assert.Equal(600, deleted);
        Assert.Equal(later.Length, cluster.All().Count(static key => key.Contains("shop/", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public async Task A_deletion_by_prefix_gets_one_exact_point_if_slots_move_between_its_first_steps(uint started, bool isOneSlot)
    {
        using var cluster = new StoredCluster(2);
        string prefix = isOneSlot ? $"{{{cluster.KeyIn(1, "tag")}}}" : "shop/";
        List<DeletionRelease> releases = [];
        await using var work = new BackupWork(cluster, _store, _clock) { Releases = _ => releases };
        await work.CopyAsync(progress: null, default);
        cluster.PutAll("1", [.. Enumerable.Range(0, 200).Select(i => $"{prefix}{i}")]);
        IReadOnlyList<string> before = cluster.All();
        releases.Add(await ReleaseAsync(cluster));

        var progress = new ClearProgress(cluster.Layout, Encoding.UTF8.GetBytes(prefix));
        cluster.StepClear(progress, new PartitionId(started), prefix, maxKeys: 10);
        cluster.Resize(1);
        while (progress.Unfinished is [.., var partition])
        {
            cluster.StepClear(progress, partition, prefix, maxKeys: 50);
        }

        Assert.Empty(cluster.All());
        await work.StepAsync(default);
        RestoreResult result = await RestoreAsync(cluster, new RestoreOptions { Point = "before-clear" });

        Assert.Equal(before, cluster.All());
        Assert.True(result.IsExact);
    }

    [Fact]
    public async Task A_partition_that_two_nodes_flush_for_one_client_gets_no_second_point()
    {
        using var cluster = new StoredCluster(2);
        List<DeletionRelease> releases = [];
        await using var work = new BackupWork(cluster, _store, _clock) { Releases = _ => releases };
        await work.CopyAsync(progress: null, default);
        cluster.PutAll("1", [.. Enumerable.Range(0, 20).Select(static i => $"shop/{i}")]);
        IReadOnlyList<string> before = cluster.All();
        releases.Add(await ReleaseAsync(cluster));

        cluster.FlushEach(database: 0, 0, 1);
        cluster.Put(cluster.KeyIn(0, "between"), "1");
        cluster.FlushEach(database: 0, 0);
        await work.StepAsync(default);
        await RestoreAsync(cluster, new RestoreOptions { Point = "before-flushdb" });

        Assert.Equal(before, cluster.All());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_collection_that_the_history_lacks_is_read_from_its_new_owner(bool changesAfterMove)
    {
        using var cluster = new StoredCluster(2);
        var sampler = new MomentSampler(new ClusterCalls(cluster, _clock), _clock);
        await using var work = new BackupWork(cluster, _store, _clock) { Sampler = sampler };
        (string source, string copy) = (cluster.KeyIn(1, "source"), cluster.KeyIn(1, "copy"));
        for (int part = 0; part < 4; part++)
        {
            cluster.Call(Function.RPush, 1, [source, .. Enumerable.Range(0, 200).Select(static i => Value($"{i}"))]);
        }

        await work.CopyAsync(progress: null, default);
        IReadOnlyList<string> before = cluster.All();
        cluster.Copy(source, copy);
        cluster.Resize(1);
        await sampler.SampleAsync(default);
        (DateTimeOffset sampled, IReadOnlyList<string> atSample) = (_clock.GetUtcNow(), cluster.All());
        cluster.Call(Function.RPush, 1, changesAfterMove ? copy : source, "last");
        await work.StepAsync(default);

        Assert.True(cluster.HasKeptMoments);
        using var other = new StoredCluster(2, OtherId);
        await RestoreAsync(other, new RestoreOptions());
        Assert.Equal(cluster.All(), other.All());
        await RestoreAsync(other, new RestoreOptions { At = sampled, Replaces = true });
        Assert.Equal(changesAfterMove ? before : atSample, other.All());
    }

    [Fact]
    public async Task Only_a_cluster_that_was_resized_needs_the_newest_format()
    {
        using var cluster = new StoredCluster(2);
        await using var work = new BackupWork(cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
        cluster.Put("a", "1");
        await work.StepAsync(default);
        int earlier = _store.CountIn("changes");
        cluster.Resize(1);
        await work.StepAsync(default);

        Assert.Equal(
            [.. Enumerable.Repeat(6, earlier), 7],
            _store.NamesIn("changes").Order(StringComparer.Ordinal).Select(name => ManifestText.Read(name, _store.Files[name]).Format));
    }

    private static string Value(string text) => text.PadRight(4_000, '.');

    /// <summary>Writes several pages of strings, and lists that take several pages each.</summary>
    private static void Fill(StoredCluster cluster, string value)
    {
        foreach (int[] some in Enumerable.Range(0, 1_000).Chunk(100))
        {
            cluster.PutAll(Value(value), [.. some.Select(static i => $"key{i}")]);
        }

        for (int list = 0; list < 3; list++)
        {
            cluster.Call(Function.RPush, 1, [$"list{list}", .. Enumerable.Range(0, 300).Select(static i => Value($"{i}"))]);
        }
    }

    private static void Write(StoredCluster cluster, SeededRandom random)
    {
        for (int i = 4 + random.Next(12); i > 0; i--)
        {
            (string key, string value) = ($"{random.Next(12)}/{random.Next(2)}", $"{random.Next(100)}");
            switch (random.Next(60))
            {
                case 0:
                    cluster.FlushAtomically();
                    break;
                case 1:
                    cluster.Flush();
                    break;
                case < 7:
                    cluster.Delete(key);
                    break;
                case < 12:
                    cluster.Put(key, value);
                    break;
                case < 24:
                    cluster.Move(random.Next(4));
                    break;
                default:
                    cluster.Call(Function.RPush, 1, key, value);
                    break;
            }
        }
    }

    private async Task BackUpAsync(StoredCluster cluster)
    {
        await using var work = new BackupWork(cluster, _store, cluster.Clock);
        await work.CopyAsync(progress: null, default);
        cluster.Put("first", "1");
        await work.StepAsync(default);
    }

    /// <summary>Another node continues the backups, and has none of the earlier samples.</summary>
    private async Task TakeOverAsync(StoredCluster cluster)
    {
        var sampler = new MomentSampler(new ClusterCalls(cluster, cluster.Clock), cluster.Clock);
        await using var work = new BackupWork(cluster, _store, cluster.Clock) { Sampler = sampler };
        await work.ResumeAsync(default);
        await work.StepAsync(default);
    }

    private async Task AssertRestoredAsync(DateTimeOffset time, IReadOnlyList<string> pairs, bool isExact)
    {
        using var other = new StoredCluster(2, OtherId);
        var restorer = new Restorer(other, _store, other.Clock, new Progress<BackupProgress>());
        RestoreResult result = await restorer.RunAsync(new RestoreOptions { At = time }, default);
        Assert.Equal(pairs, other.All());
        Assert.Equal(isExact, result.IsExact);
    }

    private async Task<DeletionRelease> ReleaseAsync(StoredCluster cluster) => new(
        [.. (await new ClusterCalls(cluster, _clock).ReadHistoryUseAsync(default)).Select(static one => one.Position)],
        Saved: null,
        Indexes: null);

    private Task<RestoreResult> RestoreAsync(StoredCluster cluster, RestoreOptions options) =>
        new Restorer(cluster, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);
}
