using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;
using Holdfast.Primitives;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>What is restored of lists, sets, sorted sets, hashes and streams, of backups that were taken while others wrote.</summary>
public sealed class CollectionRestoreTests : IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly StoredCluster _cluster = new(3, Id);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, 12, 10)]
    [InlineData(2, 12, 10)]
    [InlineData(3, 12, 3000)]
    [InlineData(4, 12, 3000)]
    [InlineData(5, 3, 200_000)]
    [InlineData(6, 3, 200_000)]
    [Trait("Tier", "Extended")]
    public async Task Each_moment_is_restored_as_it_was_though_others_wrote_all_the_time(ulong seed, int keys, int longest)
    {
        var random = new SeededRandom(seed);
        for (int i = 0; i < 300; i++)
        {
            Write(random, keys, longest);
        }

        _cluster.WhenAsked = () =>
        {
            for (int i = random.Next(4); i > 0; i--)
            {
                Write(random, keys, longest);
            }
        };
        var moments = new List<(DateTimeOffset Time, IReadOnlyList<string> Pairs)>();
        BackupWork[] works = [new(_cluster, _store, _clock), new(_cluster, _store, _clock)];
        await works[0].BeginCopyAsync(default);
        for (int step = 0; step < 20; step++)
        {
            BackupWork work = works[random.Next(works.Length)];
            if (!work.IsCopying && random.Next(5) == 0)
            {
                await work.BeginCopyAsync(default);
            }

            await Task.WhenAll(works.Select(static one => one.WaitAsync(TimeSpan.FromSeconds(10), default)));
            await work.StepAsync(default);
            if (work.IsRestorable)
            {
                moments.Add((work.Until!.Value, _cluster.AtLastMoment));
            }
        }

        Assert.True(moments.Count > 5);
        foreach ((DateTimeOffset time, IReadOnlyList<string> pairs) in moments)
        {
            using var other = new StoredCluster(1 + random.Next(4));
            RestoreResult result = await RestoreAsync(other, new RestoreOptions { Cluster = Id, At = time });
            Assert.Equal(pairs, other.All());
            Assert.Equal(pairs.Count, result.Keys);

            Array.ForEach([.. pairs.Where(_ => random.Next(2) == 0).Select(static pair => pair.Split('=')[0])], other.Delete);
            int missing = pairs.Count - other.All().Count;
            result = await RestoreAsync(other, new RestoreOptions { Cluster = Id, At = time, OnlyMissing = true });
            Assert.Equal(pairs, other.All());
            Assert.Equal(missing, result.Keys);
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task Long_collections_come_back_with_what_was_done_to_them_while_they_were_copied()
    {
        string rest = new('x', 200);
        for (int i = 0; i < 8; i++)
        {
            string[] elements = [.. Enumerable.Range(i * 1000, 1000).Select(number => $"{number}{rest}")];
            _cluster.Call(Function.RPush, 1, ["list", .. elements]);
            _cluster.Call(Function.SAdd, 1, ["set", .. elements]);
            _cluster.Call(Function.HSet, 1, ["hash", .. elements.SelectMany(static element => new[] { element, "1" })]);
            _cluster.Call(Function.ZAdd, 1, ["zset", .. elements.SelectMany(static element => new[] { "1", element })]);
        }

        int asked = 0;
        _cluster.WhenAsked = () =>
        {
            string next = $"new {asked++}";
            Assert.True(_cluster.Call(Function.LPush, 1, "list", next));
            Assert.True(_cluster.Call(Function.SAdd, 1, "set", next));
            Assert.True(_cluster.Call(Function.HSet, 1, "hash", next, next));
            Assert.True(_cluster.Call(Function.ZAdd, 1, "zset", "0.5", next));
        };
        BackupWork work = await TakeAsync();

        // The history doesn't tell all of a copy that is as long.
        _cluster.Copy("list", "other list");
        _cluster.Copy("zset", "other zset");
        await work.StepAsync(default);
        Assert.True(_cluster.HasKeptMoments);
        using var other = new StoredCluster(2);
        await RestoreAsync(other, new RestoreOptions());
        Assert.Equal(_cluster.AtLastMoment, other.All());
        Assert.Equal(6, other.All().Count);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_long_stream_comes_back_with_its_groups_though_it_was_written_and_read_meanwhile()
    {
        string rest = new('x', 400);
        for (int i = 1; i <= 6_000; i++)
        {
            _cluster.Call(Function.XAdd, 1, "jobs", $"{i}-0", "job", rest);
        }

        void Deliver(string consumer, int count) => Assert.True(_cluster.Call(Function.XReadGroup, 1, "jobs", "workers", consumer, $"{count}", "\0", ">"));
        Assert.True(_cluster.Call(Function.XGroupCreate, 1, "jobs", "workers", "0"));
        Deliver(rest, 4_000);
        int asked = 0;
        _cluster.WhenAsked = () =>
        {
            asked++;
            Assert.True(_cluster.Call(Function.XAdd, 1, "jobs", "MAXLEN", "5990", $"{6_000 + asked}-0", "job", "new"));
            Deliver($"worker {asked % 3}", 2);
            Assert.True(_cluster.Call(Function.XAck, 1, "jobs", "workers", $"{asked}-0"));
            Assert.True(_cluster.Call(Function.XDel, 1, "jobs", $"{3_000 + asked}-0"));
            Assert.True(_cluster.Call(Function.XGroupCreate, 1, "jobs", $"group {asked}", "$"));
            Assert.True(_cluster.Call(Function.XGroupDestroy, 1, "jobs", $"group {asked - 2}"));
        };
        BackupWork work = await TakeAsync();
        _cluster.Copy("jobs", "other jobs");
        await work.StepAsync(default);
        using var other = new StoredCluster(2);
        await RestoreAsync(other, new RestoreOptions());
        Assert.Equal(_cluster.AtLastMoment, other.All());
        Assert.Equal(2, other.All().Count);
    }

    [Fact]
    public async Task A_deadline_that_was_moved_later_takes_nothing_away_in_a_restore_after_the_first_one()
    {
        long soon = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        foreach (string key in (string[])["kept", "moved", "gone"])
        {
            _cluster.Call(Function.RPush, 1, key, "a", "b");
            _cluster.Expire(key, soon);
        }

        BackupWork work = await TakeAsync();
        _cluster.Expire("kept", 0);
        _cluster.Call(Function.RPush, 1, "moved", "c");
        _cluster.Expire("moved", DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds());
        await work.StepAsync(default);
        using var other = new StoredCluster(2);
        other.Pass(TimeSpan.FromHours(2));
        await RestoreAsync(other, new RestoreOptions());
        other.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal(["kept=list a b", "moved=list a b c expires"], other.All());
    }

    private async Task<BackupWork> TakeAsync()
    {
        var work = new BackupWork(_cluster, _store, _clock);
        await work.BeginCopyAsync(default);
        while (!work.IsRestorable)
        {
            await work.WaitAsync(TimeSpan.FromSeconds(10), default);
            await work.StepAsync(default);
        }

        return work;
    }

    private Task<RestoreResult> RestoreAsync(StoredCluster cluster, RestoreOptions options) =>
        new Restorer(cluster, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);

    private void Write(SeededRandom random, int keys, int longest)
    {
        string key = $"key{random.Next(keys)}";
        string element = $"{random.Next(50)}{new string('x', random.Next(longest))}";
        switch (random.Next(40))
        {
            case 0 when random.Next(10) == 0:
                _cluster.Flush();
                break;
            case 0 or 1:
                _cluster.Delete(key);
                break;
            case 2:
                _cluster.Put(key, element);
                break;
            case 3:
                _cluster.Expire(key, random.Next(2) == 0 ? 0 : DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds());
                break;
            case 4 or 5:
                _cluster.Copy(key, $"key{random.Next(keys)}");
                break;
            case 6:
                _cluster.Call(Function.SUnionStore, 2, key, key);
                break;
            case 7 or 8:
                _cluster.Call(Function.LPop, 1, key);
                break;
            case 9:
                _cluster.Call(Function.SRem, 1, key, element);
                break;
            case 10:
                _cluster.Call(Function.HDel, 1, key, element);
                break;
            case < 18:
                _cluster.Call(Function.RPush, 1, key, element, "b");
                break;
            case < 25:
                _cluster.Call(Function.SAdd, 1, key, element);
                break;
            case < 32:
                _cluster.Call(Function.HSet, 1, key, $"field{random.Next(40)}", element);
                break;
            default:
                _cluster.Call(Function.ZAdd, 1, key, $"{random.Next(9)}.5", element);
                break;
        }
    }
}
