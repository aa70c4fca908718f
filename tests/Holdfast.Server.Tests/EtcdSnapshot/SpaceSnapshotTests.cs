using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using static Holdfast.EtcdSnapshot.Tests.TestSpace;

namespace Holdfast.EtcdSnapshot.Tests;

public sealed class SpaceSnapshotTests : IDisposable
{
    private static readonly SnapshotOptions Small = new(Path.GetTempPath()) { PageBytes = 2_000, RunBytes = 20_000, KeptFreeBytes = 0 };

    private readonly TestSpace _space = new();

    public static TheoryData<ulong> RandomSeeds => [.. Enumerable.Range(1, LongRun.Count(12, 300)).Select(static seed => (ulong)seed)];

    public void Dispose() => _space.Dispose();

    [Theory]
    [MemberData(nameof(RandomSeeds))]
    public async Task A_snapshot_has_the_keys_of_one_revision_despite_writes_and_compactions(ulong seed)
    {
        var random = new SeededRandom(seed);
        long[] leases = [1, -1, long.MaxValue];
        Array.ForEach(leases, id => _space.Run(SpaceCalls.Grant(_space.Name, id, 100_000)));
        void Change()
        {
            string key = $"k{random.Next(300):000}";
            SpacePut put = Put(key, random.Chance(0.03) ? 150_000 : random.Next(300), random.Chance(0.2) ? leases[random.Next(3)] : 0);
            SpaceDelete delete = new(new SpaceKeys(Bytes(key), random.Chance(0.2) ? Bytes(key[..^1] + "9") : []));
            _space.Write(random.Next(8) switch
            {
                0 => [delete],
                1 => [put, delete],
                2 => [delete, put],
                3 => [put, Put(key + "\0")],
                _ => [put],
            });
        }

        for (int i = 0; i < 400; i++)
        {
            Change();
        }

        Dictionary<long, string[]> states = [];
        _space.BeforeRead = () =>
        {
            for (int i = random.Next(12); i > 0; i--)
            {
                Change();
            }

            _space.Compact(elapsedMs: 200);

            // The reads of the leases and the size come first.
            _ = states.Count < 6 && states.TryAdd(_space.Revision, Describe(_space.Keys));
        };

        SnapshotFile file = Open(await SaveAsync(Small));
        Assert.Equal(states[file.Revision], Describe(file.ReadKeys()));
        Assert.Equal(leases.ToDictionary(static id => id, static _ => 100_000L), file.Leases);
    }

    [Fact]
    public async Task A_snapshot_of_an_unused_space_is_a_new_etcd()
    {
        byte[] bytes = await SaveAsync(Small);
        Assert.Equal((1, true), (Open(bytes).Revision, Open(bytes).HasChecksum));
        Assert.Empty(Entries(bytes, EtcdSchema.Keys).Concat(Entries(bytes, EtcdSchema.Meta)));
    }

    [Fact]
    public async Task The_last_revision_keeps_its_deletions_and_is_the_compacted_one()
    {
        _space.Write(Put("a"), Put("b"), Put("c"));
        _space.Write(new SpaceDelete(new SpaceKeys(Bytes("a"), Bytes("c"))));
        _space.Compact(elapsedMs: 60_000);

        byte[] bytes = await SaveAsync(Small);
        Assert.Equal(["2 c", "3 -a", "3 -b"], Versions(bytes));
        Assert.Equal(
            [3, 3], Entries(bytes, EtcdSchema.Meta).Select(static entry => EtcdSchema.ReadRevision(entry.Value.Span)!.Value.Revision));
    }

    [Fact]
    public async Task A_revision_that_changed_no_key_gets_a_version_without_a_key()
    {
        _space.Write(Put("a"));
        _space.Run(SpaceAdminCalls.Bump(_space.Name));

        byte[] bytes = await SaveAsync(Small);
        Assert.Equal(["2 a", "1000000002 -"], Versions(bytes));
        Assert.Single(Open(bytes).ReadKeys());
    }

    [Fact]
    public async Task A_lease_that_is_revoked_during_the_copy_keeps_its_keys_and_its_ttl()
    {
        _space.Run(SpaceCalls.Grant(_space.Name, 7, 600));
        _space.Write(Put("a", lease: 7));
        int reads = 0;
        _space.BeforeRead = () => _ = ++reads == 4 && _space.Run(SpaceCalls.Revoke(_space.Name, 7)).Result;

        SnapshotFile file = Open(await SaveAsync(Small));
        Assert.Empty(_space.Keys);
        Assert.Equal((7, 600), (Assert.Single(file.ReadKeys()).Lease, file.Leases[7]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_copy_starts_again_if_its_events_are_freed_or_the_space_is_replaced(bool isReplaced)
    {
        _space.Write([.. Enumerable.Range(0, 100).Select(static i => Put($"k{i:00}", 500))]);
        int reads = 0;
        _space.BeforeRead = () =>
        {
            if (++reads == 8)
            {
                _space.Write(Put("k99"));
                _space.Write(Put("k98"));
                _ = isReplaced && _space.Run(SpaceAdminCalls.Bump(_space.Name)).Result;
                _space.Compact(isReplaced ? 0 : 60_000);
            }
        };

        SnapshotFile file = Open(await SaveAsync(Small));
        Assert.Equal(_space.Revision, file.Revision);
        Assert.Equal(Describe(_space.Keys), Describe(file.ReadKeys()));
    }

    [Fact]
    public async Task A_copy_that_always_loses_its_events_gives_up()
    {
        _space.BeforeRead = () =>
        {
            _space.Write(Put("a"));
            _space.Compact(elapsedMs: 60_000);
        };

        Assert.Null(await SpaceSnapshot.TakeAsync(_space, Small));
    }

    [Fact]
    public async Task Only_a_large_snapshot_needs_room_on_the_disk()
    {
        SnapshotOptions full = Small with { KeptFreeBytes = 1L << 60 };
        _space.Write(Put("a"));
        await SaveAsync(full);

        _space.Write(Put("b", 30_000));
        IOException refusal = await Assert.ThrowsAsync<IOException>(() => SaveAsync(full));
        Assert.Contains("would stay free", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(119)]
    [InlineData(120)]
    [InlineData(237)]
    [InlineData((118 * 119) + 1)]
    public void Every_branch_has_two_children_or_more(int leaves)
    {
        var pages = new ArrayBufferWriter<byte>();
        var bolt = new BoltWriter(pages);
        byte[] value = new byte[4000];
        for (int i = 1; i <= leaves; i++)
        {
            bolt.Add(EtcdSchema.WriteRevision(new byte[18], i, isDeletion: true), value);
            bolt.Add(EtcdSchema.WriteRevision(new byte[18], i, index: 1), []);
        }

        bolt.EndBucket("b");
        var file = new ArrayBufferWriter<byte>();
        BoltWriter.WriteStart(bolt.Finish(), file);
        file.Write(pages.WrittenSpan);

        Assert.Equal(2 * leaves, Entries(file.WrittenSpan.ToArray(), "b").Count());
        byte[][] all = [.. pages.WrittenSpan.ToArray().Chunk(BoltWriter.PageBytes)];
        Assert.Equal(leaves + 1, all.Count(static page => page[8] == BoltLayout.LeafPage));
        Assert.All(all.Where(static page => page[8] == BoltLayout.BranchPage), static page => Assert.InRange(page[10], 2, 119));
    }

    [Fact]
    public async Task Values_of_half_a_page_do_not_double_the_file()
    {
        _space.Write([.. Enumerable.Range(0, 1000).Select(static i => Put($"k{i}", 2100))]);
        Assert.InRange((await SaveAsync(Small)).Length, 2_100_000, 2_600_000);
    }

    private static SnapshotFile Open(byte[] bytes) => SnapshotFile.Open(new MemoryStream(bytes), default);

    private static IEnumerable<BoltEntry> Entries(byte[] bytes, string bucket)
    {
        var bolt = new BoltReader(new MemoryStream(bytes));
        return bolt.Read(bolt.ReadBuckets()[bucket]);
    }

    private static IEnumerable<string> Versions(byte[] bytes) =>
        from entry in Entries(bytes, EtcdSchema.Keys)
        let id = EtcdSchema.ReadRevision(entry.Key.Span)!.Value
        select $"{id.Revision} {(id.IsDeletion ? "-" : "")}{Encoding.Latin1.GetString(EtcdSchema.ReadKeyValue(entry.Value)!.Key.Span)}";

    private static string[] Describe(IEnumerable<SpaceKeyValue> keys) =>
    [
        .. keys.Select(static item => $"{Convert.ToHexString(item.Key.Span)} {item.Value.Length} "
                + $"{item.CreateRevision} {item.ModRevision} {item.Version} {item.Lease}")
            .Order(StringComparer.Ordinal),
    ];

    private async Task<byte[]> SaveAsync(SnapshotOptions options)
    {
        using SpaceSnapshot snapshot = (await SpaceSnapshot.TakeAsync(_space, options))!;
        var file = new ArrayBufferWriter<byte>();
        await foreach (SnapshotChunk chunk in snapshot.ReadAsync(default))
        {
            file.Write(chunk.Bytes.Span);
        }

        return file.WrittenSpan.ToArray();
    }
}
