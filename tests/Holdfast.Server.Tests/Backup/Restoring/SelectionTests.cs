using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Taking;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Restores of a database, a prefix, a pattern, or only the missing keys.</summary>
public sealed class SelectionTests : IDisposable
{
    private static readonly RestoreOptions Missing = new() { OnlyMissing = true };

    private readonly StoredCluster _cluster = new(3);
    private readonly StoreInMemory _store = new();
    private readonly SteppingClock _clock = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(0, "", "", "0:a:1 0:a:2 0:b:1")]
    [InlineData(1, "", "", "1:a:1 1:a:2 1:b:1")]
    [InlineData(10, "a:", "", "10:a:1 10:a:2")]
    [InlineData(1, "", "*:1", "1:a:1 1:b:1")]
    [InlineData(1, "a", "*[2-3]", "1:a:2")]
    [InlineData(null, "a:", "", "0:a:1 0:a:2")]
    [InlineData(null, "", "*:1", "0:a:1 0:b:1")]
    [InlineData(null, "\u00FFdb1:b", "", "1:b:1")]
    public async Task Only_the_selected_keys_are_replaced(int? database, string prefix, string pattern, string expected)
    {
        int[] databases = [0, 1, 10];
        Array.ForEach(databases, one => _cluster.PutAllIn(one, "old", "a:1", "a:2", "b:1"));
        await BackUpAsync();
        Array.ForEach(databases, one => _cluster.PutAllIn(one, "new", "a:1", "a:2", "b:1"));

        RestoreResult result =
            await RestoreAsync(new() { Database = database, Prefix = Bytes(prefix), Pattern = Bytes(pattern), Replaces = true });

        Assert.Equal(expected, string.Join(' ', Keys().Where(static key => key.EndsWith("=old", StringComparison.Ordinal))
            .Select(static key => key[..^"=old".Length])));
        Assert.Equal((9, expected.Split(' ').Length), (Keys().Length, result.Keys));
    }

    [Fact]
    public async Task Replacing_deletes_later_keys_only_if_they_match()
    {
        _cluster.PutAll("1", "a:cart");
        await BackUpAsync();
        _cluster.PutAll("2", "b:cart", "b:name");
        _cluster.PutAllIn(3, "2", "b:cart");
        var options = new RestoreOptions { Pattern = Bytes("*:cart"), Replaces = true };

        Assert.Equal(1, (await RestoreAsync(options with { IsDryRun = true })).Deleted);
        await RestoreAsync(options);

        Assert.Equal(["0:a:cart=1", "0:b:name=2", "3:b:cart=2"], Keys());
    }

    [Fact]
    public async Task Keys_outside_the_selection_are_no_reason_to_refuse()
    {
        _cluster.PutAll("1", "a");
        await BackUpAsync();
        _cluster.Delete("a");
        _cluster.PutAllIn(2, "2", "a");

        await RestoreAsync(new() { Database = 0 });

        Assert.Equal(["0:a=1", "2:a=2"], Keys());
    }

    [Fact]
    public async Task Copies_under_another_prefix_stay_in_their_databases()
    {
        _cluster.PutAll("1", "", "a");
        _cluster.PutAllIn(2, "1", "a");
        await BackUpAsync();
        var options = new RestoreOptions { Into = Bytes("old/") };

        await RestoreAsync(options);

        Assert.Equal(["0:old/=1", "0:old/a=1", "2:old/a=1"], Keys().Where(static key => key.Contains("old/", StringComparison.Ordinal)));
        Assert.Equal(3, (await RestoreAsync(options with { Replaces = true, IsDryRun = true })).Overwritten);
        await Assert.ThrowsAsync<BackupRefusedException>(() => RestoreAsync(options with { Database = 2 }));
    }

    [Theory]
    [InlineData(5, "", "", "database 5")]
    [InlineData(null, "later", "", "database 0, prefix 'later'")]
    [InlineData(0, "", "l*", "database 0, pattern 'l*'")]
    public async Task A_selection_that_matches_nothing_is_an_error_and_deletes_nothing(
        int? database, string prefix, string pattern, string named)
    {
        _cluster.Put("a", "1");
        await BackUpAsync();
        _cluster.Put("later", "2");

        NoBackupException refused = await Assert.ThrowsAsync<NoBackupException>(
            () => RestoreAsync(new() { Database = database, Prefix = Bytes(prefix), Pattern = Bytes(pattern), Replaces = true }));

        Assert.Contains($"({named})", refused.Message, StringComparison.Ordinal);
        Assert.Equal(["a=1", "later=2"], _cluster.All());
    }

    [Fact]
    public async Task Missing_keys_return_and_later_writes_stay()
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        _cluster.PutAll("1", "lost", "changed", "rewritten", "deleted-before");
        _cluster.Put("expiring", "1", DateTimeOffset.UtcNow.AddYears(20).ToUnixTimeMilliseconds());
        await work.CopyAsync(progress: null, default);
        _cluster.Put("rewritten", "2");
        _cluster.Delete("deleted-before");
        await work.StepAsync(default);
        Array.ForEach(["lost", "rewritten", "expiring"], _cluster.Delete);
        _cluster.PutAll("3", "changed", "deleted-before", "new");

        RestoreResult preview = await RestoreAsync(Missing with { IsDryRun = true });
        Assert.Equal((3, 1, 0, 3), (preview.Keys, preview.Kept, preview.Deleted, _cluster.All().Count));
        RestoreResult result = await RestoreAsync(Missing);

        Assert.Equal((3, 1, 0), (result.Keys, result.Kept, result.Deleted));
        Assert.Equal(["changed=3", "deleted-before=3", "expiring=1 expires", "lost=1", "new=3", "rewritten=2"], _cluster.All());
        Assert.Equal(0, (await RestoreAsync(Missing)).Keys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_missing_key_of_any_size_returns_unless_a_client_creates_it_during_the_restore(bool isCreated)
    {
        string[] names = ["edited", "large", "long", "small", "string"];
        await using var work = new BackupWork(_cluster, _store, _clock);
        _cluster.Put("string", "1");
        _cluster.Put("long", new string('x', PageItem.StringPartBytes + 1));
        _cluster.Call(Function.RPush, 1, ["large", .. Enumerable.Repeat(new string('x', 1_000), 1_500)]);
        _cluster.Call(Function.RPush, 1, "small", "1");
        _cluster.Call(Function.RPush, 1, "edited", "1");
        await work.CopyAsync(progress: null, default);
        _cluster.Call(Function.RPush, 1, "edited", "2");
        await work.StepAsync(default);
        IReadOnlyList<string> before = _cluster.All();
        _cluster.Flush();

        var restorer = new Restorer(_cluster, _store, _clock, new Progress<BackupProgress>())
        {
            BeforeChange = expected =>
            {
                Array.ForEach(isCreated ? names : [], name => _cluster.Put(name, "client"));
                return Task.FromResult(expected);
            },
        };
        RestoreResult result = await restorer.RunAsync(Missing, default);

        Assert.Equal(isCreated ? names.Select(static name => $"{name}=client") : before, _cluster.All());
        Assert.Equal(isCreated ? (0L, 5L) : (5L, 0L), (result.Keys, result.Kept));
    }

    [Fact]
    public async Task Many_missing_edited_keys_take_hardly_more_memory_than_before()
    {
        const int Batch = 1_000;
        string[] names = [.. Enumerable.Range(0, 6 * Batch).Select(static i => $"user:{i}")];
        await using var work = new BackupWork(_cluster, _store, _clock);
        Array.ForEach(names, name => _cluster.Call(Function.HSet, 1, name, "a", name));
        await work.CopyAsync(progress: null, default);
        foreach (string[] some in names.Chunk(Batch))
        {
            Array.ForEach(some, name => _cluster.Call(Function.HSet, 1, name, "b", name));
            Array.ForEach(some, _ => _cluster.Call(Function.RPush, 1, "busy", some[0]));
            await work.StepAsync(default);
        }

        (IReadOnlyList<string> before, long bytes, long peak) = (_cluster.All(), _cluster.MeasureMemory(), 0);
        Array.ForEach(names, _cluster.Delete);
        int requests = 0;
        _cluster.WhenAsked = () => peak = Math.Max(peak, ++requests % 100 == 0 ? _cluster.MeasureMemory() : 0);

        await RestoreAsync(Missing);

        Assert.Equal(before, _cluster.All());
        Assert.InRange(peak, bytes / 2, bytes + (bytes / 10));
    }

    [Fact]
    public async Task Missing_indexes_libraries_and_keyspaces_return_and_existing_ones_stay()
    {
        Assert.True(SpaceName.TryParse("removed", out SpaceName? removed));
        _cluster.SetIndexes("dropped old", "changed old");
        _cluster.Load("changed", "old");
        _cluster.Load("other", "old");
        _cluster.Run(SpaceCalls.Grant(SpaceName.Default, 1, 600));
        _cluster.Run(SpaceCalls.Grant(removed, 1, 600));
        await BackUpAsync();
        using var target = new StoredCluster(2, "another");
        target.SetIndexes("changed new");
        target.Load("changed", "new");
        target.Run(SpaceCalls.Grant(SpaceName.Default, 2, 600));

        RestoreResult result = await new Restorer(target, _store, _clock, new Progress<BackupProgress>()).RunAsync(Missing, default);

        Assert.Equal(["dropped old", "changed new"], target.Indexes());
        Assert.Equal(["new", "old"], target.Libraries.All.OrderBy(static library => library.Name, StringComparer.Ordinal)
            .Select(static library => Encoding.UTF8.GetString(library.Text.Span)));
        Assert.Equal(["removed"], result.Spaces);
        Assert.Equal(["lease 2", "lease 1"], [.. target.ContentOf(SpaceName.Default), .. target.ContentOf(removed)]);
    }

    [Fact]
    public async Task Database_0_returns_with_the_indexes_that_its_flush_dropped()
    {
        _cluster.Put("a", "1");
        _cluster.SetIndexes("index field");
        await BackUpAsync();
        _cluster.FlushAtomically(database: 0);
        Assert.Empty(_cluster.Indexes());

        await RestoreAsync(Missing with { Database = 0 });

        Assert.Equal(["index field"], _cluster.Indexes());
    }

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>All pairs as <c>database:name=value</c>.</summary>
    private string[] Keys() =>
        [.. _cluster.All().Select(static pair => pair.StartsWith("\uFFFDdb", StringComparison.Ordinal) ? pair[3..] : $"0:{pair}")];

    private async Task BackUpAsync()
    {
        await using var work = new BackupWork(_cluster, _store, _clock);
        await work.CopyAsync(progress: null, default);
    }

    private Task<RestoreResult> RestoreAsync(RestoreOptions options) =>
        new Restorer(_cluster, _store, _clock, new Progress<BackupProgress>()).RunAsync(options, default);
}
