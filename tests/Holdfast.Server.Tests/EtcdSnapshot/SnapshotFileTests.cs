using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot.Tests;

/// <summary>
/// The fixture is a gzipped snapshot of etcd 3.5. It got the puts k000 to k299, leases 123 and 124, two more puts of k007, a large value,
/// a key with lease 123, a compaction at 200, a user and a role, and last the deletion of k100 to k199.
/// </summary>
public sealed class SnapshotFileTests
{
    private const int PageBytes = 4096;

    private static readonly byte[] Snapshot = Load();
    private static readonly byte[] Database = Snapshot[..^32];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_file_of_etcd_gives_the_current_keys_with_their_revisions_and_leases(bool hasChecksum)
    {
        SnapshotFile file = Open(hasChecksum ? Snapshot : Database);
        var keys = file.ReadKeys().ToDictionary(
            static item => Encoding.UTF8.GetString(item.Key.Span),
            static item => (Encoding.UTF8.GetString(item.Value.Span), item.CreateRevision, item.ModRevision, item.Version, item.Lease));

        Assert.Equal((306, 202, hasChecksum, 1, 1), (file.Revision, keys.Count, file.HasChecksum, file.Users, file.Roles));
        Assert.Equal(("v0", 2, 2, 1, 0), keys["k000"]);
        Assert.Equal(("third", 9, 303, 3, 0), keys["k007"]);
        Assert.Equal((new string('x', 10_000), 304, 304, 1, 0), keys["large"]);
        Assert.Equal(("", 305, 305, 1, 123), keys["leased"]);
        Assert.Equal([(123, 600), (124, 900)], file.Leases.Select(static lease => (lease.Key, lease.Value)).Order());
    }

    [Fact]
    public void Any_damage_to_a_snapshot_is_refused() => Seeds.Each(LongRun.Count(1_000, 50_000), random =>
    {
        byte[] damaged = Damage.Of(Snapshot, random);
        if (!damaged.AsSpan().SequenceEqual(Snapshot) && !damaged.AsSpan().SequenceEqual(Database))
        {
            Refusal(damaged);
        }
    });

    [Fact]
    public void A_truncated_file_is_refused_as_such()
    {
        IEnumerable<int> steps = Enumerable.Range(1, Database.Length / 500).Select(static i => i * 500);
        foreach (int length in steps.Concat([20, PageBytes, Snapshot.Length - 1]))
        {
            Assert.Contains("truncated", Refusal(Snapshot[..length]), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Damage_to_a_file_without_a_checksum_is_refused_or_leaves_valid_keys() => Seeds.Each(LongRun.Count(3_000, 300_000), random =>
    {
        byte[] damaged = [.. Database];
        for (int i = random.Next(1, 4); i > 0; i--)
        {
            // The headers and the elements are at the start of a page.
            int at = (random.Next(Database.Length / PageBytes) * PageBytes)
                + random.Next(1 + random.Next(random.Chance(0.5) ? 100 : PageBytes));
            damaged[at] = (byte)(random.Chance(0.5) ? damaged[at] ^ (1 << random.Next(8)) : random.Chance(0.5) ? random.Next(24) : 0xFF);
        }

        SnapshotFile? file = null;
        if (Record.Exception(() => file = Open(damaged)) is { } failure)
        {
            Assert.IsType<SnapshotFileException>(failure);
            return;
        }

        Assert.All(file!.ReadKeys(), item => Assert.True(
            item is { Version: > 0, CreateRevision: > 0, Key.Length: > 0 } && item.CreateRevision <= item.ModRevision
            && item.ModRevision <= file.Revision && (item.Lease == 0 || file.Leases.ContainsKey(item.Lease))));
    });

    [Fact]
    public void A_wrong_reference_count_or_header_is_refused_with_its_cause()
    {
        var bolt = new BoltReader(new MemoryStream(Database));
        long root = BinaryPrimitives.ReadInt64LittleEndian(bolt.ReadBuckets()[EtcdSchema.Keys].Value.Span);
        int branch = (int)root * PageBytes;
        int leaf = BinaryPrimitives.ReadInt32LittleEndian(Database.AsSpan(branch + 24)) * PageBytes;
        void AssertRefused(string cause, int at, long value)
        {
            byte[] damaged = [.. Database];
            damaged[at] = (byte)value;
            Assert.Contains(cause, Refusal(damaged), StringComparison.Ordinal);
        }

        AssertRefused("out of order", branch + 24, Database[branch + 40]);
        AssertRefused($"page {root} is referenced twice", branch + 24, root);
        AssertRefused("outside the data", branch + 30, 1);
        AssertRefused("wrong position or size", leaf + 10, Database[leaf + 10] - 1);
        AssertRefused("lacks entries", leaf + 10, 0);
        AssertRefused("wrong header", leaf + 15, 0x7F);
        AssertRefused("page 0 has an invalid file header", 33, 1);
        AssertRefused("page 1 has an invalid file header", PageBytes + 33, 1);
    }

    [Fact]
    public void Other_files_are_refused()
    {
        Assert.Equal("it is not a snapshot of etcd", Refusal([]));
        Assert.Equal("it is not a snapshot of etcd", Refusal(Damage.Bytes(new SeededRandom(1), 20_000, 20_001)));
        Assert.Contains("lacks etcd's bucket 'key'", Refusal(Build(static bolt => bolt.EndBucket("other"))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_over_the_limit_is_refused_unless_it_was_deleted()
    {
        var put = new SpaceKeyValue(new byte[SpaceLimits.MaxKeyBytes + 1], default, 2, 2, 1, 0);
        Assert.Contains("a key of 4097 bytes", Refusal(WithVersions(put)), StringComparison.Ordinal);
        Assert.Empty(Open(WithVersions(put, put with { ModRevision = 3, Version = 0 })).ReadKeys());
    }

    [Fact]
    public void A_key_whose_lease_is_missing_stays_without_a_lease()
    {
        SnapshotFile file = Open(WithVersions(new SpaceKeyValue("a"u8.ToArray(), default, 2, 2, 1, Lease: 5)));
        Assert.Equal((1, 0), (file.KeysWithUnknownLease, Assert.Single(file.ReadKeys()).Lease));
    }

    [Fact]
    public void The_revision_is_the_compacted_one_if_the_last_deletion_is_gone() => Assert.Equal(90, Open(Build(static bolt =>
    {
        bolt.EndBucket(EtcdSchema.Keys);
        bolt.EndBucket(EtcdSchema.Leases);
        bolt.Add(EtcdSchema.FinishedCompaction, EtcdSchema.WriteRevision(new byte[18], 80));
        bolt.Add(EtcdSchema.ScheduledCompaction, EtcdSchema.WriteRevision(new byte[18], 90));
        bolt.EndBucket(EtcdSchema.Meta);
    })).Revision);

    private static SnapshotFile Open(byte[] bytes) => SnapshotFile.Open(new MemoryStream(bytes), default);

    private static string Refusal(byte[] bytes) => Assert.Throws<SnapshotFileException>(() => Open(bytes)).Message;

    private static byte[] WithVersions(params SpaceKeyValue[] versions) => Build(bolt =>
    {
        foreach (SpaceKeyValue item in versions)
        {
            var message = new ArrayBufferWriter<byte>();
            EtcdSchema.WriteKeyValue(item, message);
            bolt.Add(EtcdSchema.WriteRevision(new byte[18], item.ModRevision, isDeletion: item.Version == 0), message.WrittenSpan);
        }

        Array.ForEach([EtcdSchema.Keys, EtcdSchema.Leases, EtcdSchema.Meta], bolt.EndBucket);
    });

    private static byte[] Build(Action<BoltWriter> write)
    {
        (var start, var pages) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        var bolt = new BoltWriter(pages);
        write(bolt);
        BoltWriter.WriteStart(bolt.Finish(), start);
        return [.. start.WrittenSpan, .. pages.WrittenSpan];
    }

    private static byte[] Load()
    {
        using var gzip = new GZipStream(
            typeof(SnapshotFileTests).Assembly.GetManifestResourceStream("etcd-3.5.16.bin")!, CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        gzip.CopyTo(bytes);
        return bytes.ToArray();
    }
}
