using System.Buffers;
using System.IO.Pipelines;
using Holdfast.Api;
using Holdfast.EtcdSnapshot;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Etcd;

/// <summary>A file of <c>etcdctl snapshot save</c>, or a member's <c>db</c> file. All of it is checked when it is opened.</summary>
internal sealed class EtcdSnapshotSource(string name, SnapshotFile snapshot) : IEtcdSource
{
    public long Revision => snapshot.Revision;

    /// <summary>What the operator should know after the import.</summary>
    public IEnumerable<string> Warnings
    {
        get
        {
            if (!snapshot.HasChecksum)
            {
                yield return $"{name} has no checksum, so only its structure was checked. "
                    + "The db file of a member that crashed can lack the last writes";
            }

            if (snapshot.Users + snapshot.Roles > 0)
            {
                yield return $"etcd's {Plural.Of(snapshot.Users, "user")} and {Plural.Of(snapshot.Roles, "role")} were not imported. "
                    + "Holdfast's own users decide who can access the keyspace";
            }

            if (snapshot.KeysWithUnknownLease is > 0 and var count)
            {
                yield return $"the lease of {Plural.Of(count, "key")} is not in the file. As in etcd, such a key does not expire";
            }
        }
    }

    /// <summary>Whether content starts like a snapshot. It stays unread.</summary>
    public static async Task<bool> IsSnapshotAsync(PipeReader content, CancellationToken cancellationToken)
    {
        ReadOnlySequence<byte> read = (await content.ReadAtLeastAsync(SnapshotFile.StartBytes, cancellationToken)).Buffer;
        bool isSnapshot = SnapshotFile.IsStart(read.Slice(0, Math.Min(read.Length, SnapshotFile.StartBytes)).ToArray());
        content.AdvanceTo(read.Start);
        return isSnapshot;
    }

    /// <summary>Returns the input itself if it is an uncompressed file, and otherwise a temporary file with its content.</summary>
    public static async Task<Stream> MakeSeekableAsync(Stream input, PipeReader content, CancellationToken cancellationToken)
    {
        byte[] start = new byte[SnapshotFile.StartBytes];
        if (input is FileStream { CanSeek: true } file
            && await RandomAccess.ReadAsync(file.SafeFileHandle, start, 0, cancellationToken) == start.Length
            && SnapshotFile.IsStart(start))
        {
            return file;
        }

        FileStream copy = ScratchFile.Create(Path.GetTempPath());
        try
        {
            await content.CopyToAsync(copy, cancellationToken);
            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="TransferException">The file is damaged, or doesn't fit a keyspace.</exception>
    public static EtcdSnapshotSource Open(string name, Stream file, CancellationToken cancellationToken) =>
        new(name, Read(name, () => SnapshotFile.Open(file, cancellationToken)));

    public Task<bool> NeedsLoginAsync(CancellationToken cancellationToken) => Task.FromResult(snapshot.NeedsLogin);

    public IAsyncEnumerable<SpaceKeyValue> ReadKeysAsync(CancellationToken cancellationToken) => ReadKeys().ToAsyncEnumerable();

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<long>>([.. snapshot.Leases.Keys]);

    public Task<long> ReadTtlAsync(long lease, CancellationToken cancellationToken) => Task.FromResult(snapshot.Leases[lease]);

    private static T Read<T>(string name, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (SnapshotFileException refusal)
        {
            throw new TransferException($"can't import {name}: {refusal.Message}; nothing was imported");
        }
    }

    private IEnumerable<SpaceKeyValue> ReadKeys()
    {
        using IEnumerator<SpaceKeyValue> keys = snapshot.ReadKeys().GetEnumerator();
        for (Func<bool> moveNext = keys.MoveNext; Read(name, moveNext);)
        {
            yield return keys.Current;
        }
    }
}
