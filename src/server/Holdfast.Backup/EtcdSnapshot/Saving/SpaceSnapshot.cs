using System.Buffers;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>A part of a snapshot file, valid until the next one is read. As in etcd, the remaining bytes exclude the checksum.</summary>
public readonly record struct SnapshotChunk(ReadOnlyMemory<byte> Bytes, long RemainingBytes);

/// <summary>
/// A copy of a space, as the file of an etcd that was compacted at its current revision. The copy is complete before its first byte is
/// read, so a slow reader needs nothing of the space.
/// </summary>
public sealed class SpaceSnapshot : IDisposable
{
    private const int MaxAttempts = 5;
    private const int ChunkBytes = 64 * 1024;

    private readonly RevisionSorter _versions;
    private readonly SnapshotAccess _access;
    private SpaceLease[] _leases = [];
    private BoltMeta _meta;

    private SpaceSnapshot(SpaceHeader header, RevisionSorter versions, SnapshotAccess access) =>
        (Header, _versions, _access) = (header, versions, access);

    /// <summary>The space's header at the revision of the copy.</summary>
    public SpaceHeader Header { get; }

    /// <summary>Copies a space. Returns null if each of several attempts lost events that it needed.</summary>
    /// <exception cref="IOException">The temporary file can't be written.</exception>
    public static async Task<SpaceSnapshot?> TakeAsync(ISpaceReader space, SnapshotOptions options)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var leases = new LeaseCopy(space);
            await leases.PrepareAsync();
            (SpaceHeader header, SpaceSize size) = await space.ReadAsync(SpaceCalls.Size(space.Name));
            var snapshot = new SpaceSnapshot(header, new RevisionSorter(options, options.KeptFreeBytes + size.Bytes), options.Access);
            bool isComplete = false;
            try
            {
                isComplete = await snapshot.TryCopyAsync(space, leases, size.Keys, options.PageBytes);
                if (isComplete)
                {
                    return snapshot;
                }
            }
            finally
            {
                (isComplete ? null : snapshot)?.Dispose();
            }
        }

        return null;
    }

    /// <summary>Reads the file. The last chunk is its SHA-256 checksum.</summary>
    public async IAsyncEnumerable<SnapshotChunk> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        // The header pages name the last page, which only a first pass can find.
        var output = new ArrayBufferWriter<byte>();
        await foreach (ReadOnlyMemory<byte> _ in WritePagesAsync(output, cancellation))
        {
            cancellation.ThrowIfCancellationRequested();
        }

        output.ResetWrittenCount();
        BoltWriter.WriteStart(_meta, output);
        long remaining = (long)_meta.Pages * BoltWriter.PageBytes;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await foreach (ReadOnlyMemory<byte> pages in WritePagesAsync(output, cancellation))
        {
            hash.AppendData(pages.Span);
            for (int at = 0; at < pages.Length; at += ChunkBytes)
            {
                ReadOnlyMemory<byte> chunk = pages.Slice(at, Math.Min(ChunkBytes, pages.Length - at));
                yield return new SnapshotChunk(chunk, remaining -= chunk.Length);
            }
        }

        Invariant.Require(remaining == 0, "both passes over a snapshot write the same pages");
        yield return new SnapshotChunk(hash.GetHashAndReset(), 0);
    }

    /// <inheritdoc/>
    public void Dispose() => _versions.Dispose();

    private async Task<bool> TryCopyAsync(ISpaceReader space, LeaseCopy leases, long keys, int pageBytes)
    {
        // A new etcd is at revision 1 without any version.
        bool hasLastRevision = Header.Revision == 1;
        void Add(SpaceKeyValue item)
        {
            keys -= item.Version > 0 ? 1 : 0;
            hasLastRevision |= item.ModRevision == Header.Revision;
            leases.Include(item.Lease);
            _versions.Add(item);
        }

        await leases.IncludeCurrentAsync();
        if (!await new KeyCopy(space, Header, Add, pageBytes).TryRunAsync())
        {
            return false;
        }

        Invariant.Require(keys == 0, "a snapshot has each key of its revision once");
        if (!hasLastRevision)
        {
            // An import or a restore changed no key. etcdutl takes the revision from the last version, and no client sees an empty key.
            Add(new SpaceKeyValue(default, default, CreateRevision: 0, Header.Revision, Version: 0, Lease: 0));
        }

        _versions.Finish();
        _leases = await leases.FinishAsync();
        return true;
    }

    private async IAsyncEnumerable<ReadOnlyMemory<byte>> WritePagesAsync(
        ArrayBufferWriter<byte> output, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var bolt = new BoltWriter(output);
        byte[] key = new byte[EtcdSchema.RevisionBytes + 1];
        (long revision, long index) = (0, 0);
        await foreach (EncodedVersion version in _versions.ReadAsync(cancellation))
        {
            (revision, index) = (version.Revision, version.Revision == revision ? index + 1 : 0);
            bolt.Add(EtcdSchema.WriteRevision(key, revision, index, version.IsDeletion), version.Message.Span);
            if (output.WrittenCount >= ChunkBytes)
            {
                yield return output.WrittenMemory;
                output.ResetWrittenCount();
            }
        }

        bolt.EndBucket(EtcdSchema.Keys);
        foreach (SpaceLease lease in _leases)
        {
            bolt.Add(EtcdSchema.KeyOf(lease), EtcdSchema.ValueOf(lease));
        }

        bolt.EndBucket(EtcdSchema.Leases);
        if (Header.Revision > 1)
        {
            bolt.Add(EtcdSchema.FinishedCompaction, EtcdSchema.WriteRevision(key, Header.Revision));
            bolt.Add(EtcdSchema.ScheduledCompaction, EtcdSchema.WriteRevision(key, Header.Revision));
        }

        bolt.EndBucket(EtcdSchema.Meta);
        AuthBuckets.Write(bolt, _access);
        foreach (string name in EtcdSchema.OtherBuckets)
        {
            bolt.EndBucket(name);
        }

        _meta = bolt.Finish();
        yield return output.WrittenMemory;
    }
}
