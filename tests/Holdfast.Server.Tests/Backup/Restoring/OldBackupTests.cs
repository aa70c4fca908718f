using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Backup.Tests.Fakes;

namespace Holdfast.Backup.Tests.Restoring;

/// <summary>Backups that earlier programs wrote. Each fixture is named after the commit of its program.</summary>
public sealed class OldBackupTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("holdfast-old-backup-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("backup-7d38185.tar.gz")]
    public async Task A_backup_of_an_earlier_version_is_restored_whole(string fixture)
    {
        // 200 keys k1 to k200, one of them deleted and another changed after the copy, and four more.
        IReadOnlyList<string> all = await RestoreAsync(fixture);
        Assert.Equal(["a=1", "b=2", "c=3"], all.Take(3));
        Assert.Contains("k7=changed", all);
        Assert.DoesNotContain("k5=v5", all);
        Assert.Equal(199, all.Count(static pair => pair.StartsWith('k')));
    }

    [Fact]
    public async Task A_backup_of_format_2_has_collections_and_their_later_edits() => Assert.Equal(
        ["backups=2", "hash=hash g:2", "list=list b c", "scores=zset a:3 b:2", "set=set b:"], await RestoreAsync("backup-5670706.tar.gz"));

    [Fact]
    public async Task A_backup_of_format_3_has_streams_and_what_was_done_to_them()
    {
        IReadOnlyList<string> all = await RestoreAsync("backup-a98cbf7.tar.gz");
        Assert.Matches(
            @"^l=list x y\ns=stream consumer:g:c:\d+ counters:3-0:3 entry:2-0:c:d entry:3-0:e:f group:g:2-0:2 pending:g:c:2-0:1:\d+$", string.Join('\n', all));
    }

    [Fact]
    public async Task A_backup_of_format_4_has_field_deadlines_and_long_keys()
    {
        // The deadline of field a is in the year 2200, so this condition holds only if it was restored.
        IReadOnlyList<string> all = await RestoreAsync(
            "backup-963c664.tar.gz", static cluster => cluster.Call(Function.HPExpireAt, 1, "h", "1", "XX", "FIELDS", "2", "a", "b"));
        Assert.Equal(["h=hash b:2", $"{new string('k', 5000)}=long"], all);
    }

    [Fact]
    public async Task A_backup_of_format_5_has_etcd_keyspaces_and_their_later_changes()
    {
        // After the full backup, 'default' got the keys under 2/ and was compacted, and 'events' lost its lease.
        Assert.True(SpaceName.TryParse("events", out SpaceName? events));
        IReadOnlyList<string> all = await RestoreAsync("backup-e80bc64.tar.gz", cluster =>
        {
            Assert.Equal(
                [
                    "1/changed=default 2 4 3 0", "1/leased=held 7 7 1 10", "2/changed=default 9 11 3 0", "2/leased=held 14 14 1 20",
                    "lease 10", "lease 20",
                ],
                cluster.ContentOf(SpaceName.Default));
            Assert.Equal(["1/changed=events 2 4 3 0"], cluster.ContentOf(events));
        });
        Assert.Equal(["plain=1"], all);
    }

    [Fact]
    public async Task A_backup_of_format_6_has_a_whole_partition_in_place_of_its_changes()
    {
        // The history of {a} overflowed after {a}gone was deleted. {a}after is in the next incremental backup.
        IReadOnlyList<string> all = await RestoreAsync("backup-7d3be12.tar.gz");
        Assert.Equal(["{a}after=3", "{a}changed=2", "{a}kept=1", "{a}list=list x y", "{b}changed=2", "{b}kept=1"], all);
    }

    [Fact]
    public async Task A_backup_of_format_6_has_documents_and_the_indexes_before_a_flush()
    {
        // The member n and the alias were added after the full backup.
        IReadOnlyList<string> all = await RestoreAsync(
            "backup-1dc2c76.tar.gz", static cluster => Assert.Equal(["docs color current"], cluster.Indexes()), "before-flushall");
        Assert.Contains("""{"color":"red","n":1}""", all[0], StringComparison.Ordinal);
        Assert.Equal(["plain=1"], all.Skip(1));
    }

    [Fact]
    public async Task A_backup_of_format_6_has_a_string_in_parts() => Assert.Equal(
        [$"long={string.Concat(Enumerable.Repeat("0123456789", 250_000))}"], await RestoreAsync("backup-97865dc.tar.gz"));

    [Fact]
    public async Task A_backup_of_format_7_has_a_flush_between_a_split_and_a_merge()
    {
        // The full backup has the old keys, in two partitions. Each list got one element before the merge, and one after it.
        Assert.Equal(Enumerable.Range(0, 4).Select(static i => $"list{i}=list x y"), await RestoreAsync("backup-35554f7.tar.gz"));
        Assert.Equal(
            Enumerable.Range(0, 10).Select(static i => $"old{i}=1"), await RestoreAsync("backup-35554f7.tar.gz", point: "before-flushall"));
    }

    private async Task<IReadOnlyList<string>> RestoreAsync(string fixture, Action<StoredCluster>? afterwards = null, string? point = null)
    {
        await using (FileStream file = File.OpenRead(Path.Combine(FixturesFolder(), fixture)))
        {
            await using var unpacked = new GZipStream(file, CompressionMode.Decompress);
            await TarFile.ExtractToDirectoryAsync(unpacked, _folder, overwriteFiles: true);
        }

        using var cluster = new StoredCluster(3);
        await new Restorer(cluster, BackupStores.Open(_folder), TimeProvider.System, new Progress<BackupProgress>())
            .RunAsync(new RestoreOptions { Point = point }, default);
        afterwards?.Invoke(cluster);
        return cluster.All();
    }

    private static string FixturesFolder([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "..", "Fixtures");
}
