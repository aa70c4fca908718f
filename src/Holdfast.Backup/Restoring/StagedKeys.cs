using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Placement;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// The collections and long strings that a restore builds under a <see cref="StagingKey"/>. They get their names at the end, because a
/// backup doesn't mark the last part.
/// </summary>
internal sealed class StagedKeys(ClusterCalls calls)
{
    private const int MaxInFlight = 16;

    // The backup may have been taken during another restore, and contain its staging keys.
    private readonly string _writer = $"restore-{Random.Shared.Next():x8}";
    private readonly Dictionary<byte[], byte[]> _staging = new(BytesComparer.Instance);

    /// <summary>The name to write to in place of a key's.</summary>
    public byte[] NameOf(byte[] key) => _staging.TryGetValue(key, out byte[]? name) ? name : _staging[key] = StagingKey.Of(key, _writer);

    /// <summary>Renames the collections, once all their writes are done.</summary>
    /// <param name="keepsExisting">Whether a key that exists stays as it is.</param>
    /// <param name="cancellation">Cancels it.</param>
    /// <returns>The number of keys that stayed.</returns>
    public async Task<long> PublishAsync(bool keepsExisting, CancellationToken cancellation)
    {
        long kept = 0;
        RequestFlags flags = keepsExisting ? RequestFlags.IfDestinationAbsent : RequestFlags.None;

        // A restore of missing keys stages many small ones. Others stage only large keys, which a rename may briefly hold twice.
        foreach (KeyValuePair<byte[], byte[]>[] some in _staging.Chunk(keepsExisting ? MaxInFlight : 1))
        {
            kept += (await Task.WhenAll(some.Select(one => RenameAsync(one.Value, one.Key, flags, cancellation)))).Sum();
        }

        return kept;
    }

    /// <summary>Deletes the collections that were not published.</summary>
    public async Task DiscardAsync(CancellationToken cancellation)
    {
        foreach (byte[] staging in _staging.Values)
        {
            await calls.AskAsync(new Request { Operation = Operation.Delete, Key = staging }, cancellation);
        }
    }

    // Returns 1 if the key stayed as it was.
    private async Task<int> RenameAsync(byte[] staging, byte[] key, RequestFlags flags, CancellationToken cancellation)
    {
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Rename, Flags = flags, Key = staging, Value = key });
        try
        {
            await calls.AskAsync(batch.ToRequest(staging), cancellation);
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.NotFound)
        {
            // The collection was deleted, evicted or has expired, or an earlier attempt has renamed it.
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed)
        {
            await calls.AskAsync(new Request { Operation = Operation.Delete, Key = staging }, cancellation);
            return 1;
        }

        return 0;
    }
}
