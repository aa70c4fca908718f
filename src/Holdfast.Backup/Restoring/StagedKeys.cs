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
    // The backup may have been taken during another restore, and contain its staging keys.
    private readonly string _writer = $"restore-{Random.Shared.Next():x8}";
    private readonly Dictionary<byte[], byte[]> _staging = new(BytesComparer.Instance);

    /// <summary>The name to write to in place of a key's.</summary>
    public byte[] NameOf(byte[] key) => _staging.TryGetValue(key, out byte[]? name) ? name : _staging[key] = StagingKey.Of(key, _writer);

    /// <summary>Renames the collections, once all their writes are done.</summary>
    public async Task PublishAsync(CancellationToken cancellation)
    {
        foreach ((byte[] key, byte[] staging) in _staging)
        {
            var batch = new BatchBuilder();
            batch.Add(new Request { Operation = Operation.Rename, Key = staging, Value = key });
            try
            {
                await calls.AskAsync(batch.ToRequest(staging), cancellation);
            }
            catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.NotFound)
            {
                // The collection was deleted, evicted or has expired, or an earlier attempt has renamed it.
            }
        }
    }

    /// <summary>Deletes the collections that were not published.</summary>
    public async Task DiscardAsync(CancellationToken cancellation)
    {
        foreach (byte[] staging in _staging.Values)
        {
            await calls.AskAsync(new Request { Operation = Operation.Delete, Key = staging }, cancellation);
        }
    }
}
