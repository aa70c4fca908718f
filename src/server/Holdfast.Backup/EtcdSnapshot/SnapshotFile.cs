using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// The current keys and the leases in a file of <c>etcdctl snapshot save</c>, or in a member's <c>db</c> file. It holds the names of the
/// keys in memory, but not their values.
/// </summary>
public sealed class SnapshotFile
{
    /// <summary>How many bytes <see cref="IsStart"/> needs.</summary>
    public const int StartBytes = 20;

    /// <summary>As in etcd, a file has a checksum if its size is that much above a multiple of this.</summary>
    private const int SectorBytes = 512;

    private readonly Stream _file;
    private readonly Dictionary<long, long> _leases = [];

    // The position of each key's last put among all versions, and its lease.
    private readonly Dictionary<byte[], (long Position, long Lease)> _current = new(BytesComparer.Instance);

    private SnapshotFile(Stream file) => _file = file;

    /// <summary>The revision that etcd would have after a restore.</summary>
    public long Revision { get; private set; } = 1;

    /// <summary>Whether the file ends with a SHA-256 checksum. Without one, a changed key or value goes unnoticed.</summary>
    public bool HasChecksum => _file.Length % SectorBytes == SHA256.HashSizeInBytes;

    /// <summary>The TTL in seconds of each lease.</summary>
    public IReadOnlyDictionary<long, long> Leases => _leases;

    /// <summary>The number of keys whose lease is not in the file. They never expire in etcd, and are read without a lease.</summary>
    public long KeysWithUnknownLease => _current.Values.Count(key => key.Lease != 0 && !_leases.ContainsKey(key.Lease));

    /// <summary>Whether the source refused clients that didn't log in.</summary>
    public bool NeedsLogin { get; private set; }

    /// <summary>The number of etcd's users.</summary>
    public int Users { get; private set; }

    /// <summary>The number of etcd's roles.</summary>
    public int Roles { get; private set; }

    /// <summary>Whether bytes are the start of such a file, which may be damaged.</summary>
    public static bool IsStart(ReadOnlySpan<byte> start) => BoltMeta.IsStartOfFile(start);

    /// <summary>Reads and checks a whole file. The stream must be seekable, and stay open.</summary>
    /// <exception cref="SnapshotFileException">The file is damaged, is not from etcd, or exceeds the limits of a keyspace.</exception>
    public static SnapshotFile Open(Stream file, CancellationToken cancellation)
    {
        var bolt = new BoltReader(file);
        var snapshot = new SnapshotFile(file);
        snapshot.VerifyChecksum(cancellation);
        Dictionary<string, BoltEntry> buckets = bolt.ReadBuckets();
        IEnumerable<BoltEntry> Required(string name) => buckets.TryGetValue(name, out BoltEntry bucket)
            ? bolt.Read(bucket)
            : throw new SnapshotFileException($"it is a bbolt database, but lacks etcd's bucket '{name}'");
        IEnumerable<BoltEntry> Optional(string name) => buckets.TryGetValue(name, out BoltEntry bucket) ? bolt.Read(bucket) : [];

        snapshot.IndexKeys(Required(EtcdSchema.Keys), cancellation);
        snapshot.ReadLeases(Required(EtcdSchema.Leases));
        snapshot.ReadCompaction(Required(EtcdSchema.Meta));
        (snapshot.Users, snapshot.Roles) = (Optional(AuthBuckets.Users).Count(), Optional(AuthBuckets.Roles).Count());
        snapshot.NeedsLogin = Optional(AuthBuckets.State).Any(AuthBuckets.RequiresLogin);
        return snapshot;
    }

    /// <summary>Reads the current version of each key, in the order of their revisions.</summary>
    /// <exception cref="SnapshotFileException">The file has changed since it was opened.</exception>
    public IEnumerable<SpaceKeyValue> ReadKeys()
    {
        var bolt = new BoltReader(_file);
        (long position, long count) = (0, 0);
        foreach (BoltEntry entry in bolt.Read(bolt.ReadBuckets().GetValueOrDefault(EtcdSchema.Keys)))
        {
            SpaceKeyValue item = VersionOf(entry);
            if (_current.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(item.Key.Span, out var last) && last.Position == position)
            {
                count++;
                yield return item.Lease == 0 || _leases.ContainsKey(item.Lease) ? item : item with { Lease = 0 };
            }

            position++;
        }

        if (count != _current.Count)
        {
            throw new SnapshotFileException("it changed during the import");
        }
    }

    // A deletion has version zero. So has the entry without a key that only sets the revision, as 'etcdutl --bump-revision' writes it.
    private static SpaceKeyValue VersionOf(BoltEntry entry)
    {
        if (!entry.IsBucket && EtcdSchema.ReadRevision(entry.Key.Span) is ( > 0 and var revision, var isDeletion)
            && EtcdSchema.ReadKeyValue(entry.Value) is { } item
            && (isDeletion || entry.Value.IsEmpty
                ? item.Version == 0
                : !item.Key.IsEmpty && item.ModRevision == revision && item is { CreateRevision: > 0, Version: > 0 and < 1L << 61 }
                    && item.CreateRevision <= revision))
        {
            return item.Version == 0 ? item with { ModRevision = revision } : item;
        }

        throw BoltReader.Damaged(entry.Page, "has a malformed key or revision");
    }

    private void VerifyChecksum(CancellationToken cancellation)
    {
        if (_file.Length % SectorBytes == 0)
        {
            return;
        }

        if (!HasChecksum)
        {
            throw new SnapshotFileException("it is truncated or has extra bytes: it ends neither with a whole page nor with a checksum");
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] buffer = new byte[64 * 1024];
        _file.Position = 0;
        for (long left = _file.Length - SHA256.HashSizeInBytes; left > 0; left -= buffer.Length)
        {
            cancellation.ThrowIfCancellationRequested();
            Span<byte> part = buffer.AsSpan(0, (int)Math.Min(left, buffer.Length));
            _file.ReadExactly(part);
            hash.AppendData(part);
        }

        Span<byte> stored = buffer.AsSpan(0, SHA256.HashSizeInBytes);
        _file.ReadExactly(stored);
        if (!stored.SequenceEqual(hash.GetHashAndReset()))
        {
            throw new SnapshotFileException("it is damaged: its SHA-256 checksum does not match its content");
        }
    }

    private void IndexKeys(IEnumerable<BoltEntry> versions, CancellationToken cancellation)
    {
        var current = _current.GetAlternateLookup<ReadOnlySpan<byte>>();
        List<(byte[] Key, long Position, int ValueBytes)> oversized = [];
        long position = 0;
        foreach (SpaceKeyValue item in versions.Select(VersionOf))
        {
            cancellation.ThrowIfCancellationRequested();
            if (item.Version == 0)
            {
                current.Remove(item.Key.Span);
            }
            else
            {
                current[item.Key.Span] = (position, item.Lease);
            }

            if (item.Key.Length > SpaceLimits.MaxKeyBytes || item.Value.Length > SpaceLimits.MaxValueBytes)
            {
                oversized.Add((item.Key.ToArray(), position, item.Value.Length));
            }

            (Revision, position) = (item.ModRevision, position + 1);
        }

        foreach ((byte[] key, long at, int valueBytes) in oversized)
        {
            if (_current.TryGetValue(key, out var last) && last.Position == at)
            {
                string start = SafeText.Escape(Encoding.UTF8.GetString(key, 0, Math.Min(key.Length, 100)));
                throw new SnapshotFileException(
                    $"it has a key of {key.Length} bytes with a value of {valueBytes} bytes, and the limits are {SpaceLimits.MaxKeyBytes} "
                    + $"and {SpaceLimits.MaxValueBytes} bytes. The key starts with '{start}'");
            }
        }
    }

    private void ReadLeases(IEnumerable<BoltEntry> leases)
    {
        foreach (BoltEntry entry in leases)
        {
            if (EtcdSchema.ReadLease(entry.Value) is not { Id: not 0, Seconds: <= SpaceLimits.MaxLeaseSeconds } lease
                || !entry.Key.Span.SequenceEqual(EtcdSchema.KeyOf(lease)))
            {
                throw BoltReader.Damaged(entry.Page, "has a malformed lease");
            }

            _leases.Add(lease.Id, Math.Max(lease.Seconds, SpaceLimits.MinLeaseSeconds));
        }
    }

    // A compaction can remove the last revision, if that deleted keys.
    private void ReadCompaction(IEnumerable<BoltEntry> meta)
    {
        foreach (BoltEntry entry in meta)
        {
            if (entry.Key.Span.SequenceEqual(EtcdSchema.FinishedCompaction) || entry.Key.Span.SequenceEqual(EtcdSchema.ScheduledCompaction))
            {
                long compacted = EtcdSchema.ReadRevision(entry.Value.Span)?.Revision
                    ?? throw BoltReader.Damaged(entry.Page, "has a malformed compacted revision");
                Revision = Math.Max(Revision, compacted);
            }
        }
    }
}
