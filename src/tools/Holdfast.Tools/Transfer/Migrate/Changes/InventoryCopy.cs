using Holdfast.Client;
using Holdfast.RedisClient;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Indexes;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Copies what a cluster's change history doesn't show to the cluster that takes over from it.</summary>
internal sealed class InventoryCopy(
    ClusterInventory source, HoldfastClientOptions sourceOptions, ClusterInventory target, HoldfastClientOptions targetOptions)
{
    /// <summary>The revision of each etcd keyspace in the last copy.</summary>
    private readonly Dictionary<string, long> _copied = [];

    /// <summary>The items that reach the target only at the switch.</summary>
    public static IEnumerable<InventoryItem> Items =>
        InventoryItems.All.Except([InventoryItem.Keys, InventoryItem.Deadlines, InventoryItem.Users]);

    /// <summary>The first etcd keyspace of the source that the target uses itself; null if there is none.</summary>
    public async Task<InventoryRecord?> FindKeyspaceInUseAsync(CancellationToken cancellationToken)
    {
        foreach (InventoryRecord keyspace in await target.ListAsync(InventoryItem.Etcd, cancellationToken))
        {
            if ((await source.ListAsync(InventoryItem.Etcd, cancellationToken)).Contains(keyspace)
                && (await target.MeasureKeyspaceAsync(keyspace.Name, cancellationToken)).Result.IsInUse)
            {
                return keyspace;
            }
        }

        return null;
    }

    /// <param name="items">What to copy.</param>
    /// <param name="losses">Takes what can't be copied.</param>
    /// <param name="onProgress">Runs after each step.</param>
    /// <param name="cancellationToken">Ends the copy.</param>
    public async Task RunAsync(IEnumerable<InventoryItem> items, Losses losses, Func<Task> onProgress, CancellationToken cancellationToken)
    {
        _copied.Clear();
        var writer = new InventoryWriter(target, losses) { TakesOver = true };
        async Task WriteAsync(InventoryRecord record)
        {
            await writer.WriteAsync(record, cancellationToken);
            if (record is { Item: InventoryItem.Etcd, Revision: { } revision })
            {
                _copied[record.Name] = revision;
            }

            await onProgress();
        }

        foreach (InventoryItem item in items)
        {
            await (item is InventoryItem.Functions or InventoryItem.Indexes
                ? MirrorAsync(item, losses, cancellationToken)
                : source.ReadAsync(item, WriteAsync, losses, cancellationToken));
            await onProgress();
        }
    }

    /// <summary>Makes the target continue above a revision of the source.</summary>
    public Task RaiseRevisionsAsync(long revision, Losses losses, CancellationToken cancellationToken) =>
        new InventoryWriter(target, losses).WriteAsync(new(InventoryItem.Revision, "") { Revision = revision }, cancellationToken);

    /// <summary>An etcd keyspace that has changed or appeared since it was copied; null if there is none.</summary>
    public async Task<InventoryRecord?> FindChangedKeyspaceAsync(CancellationToken cancellationToken)
    {
        foreach (InventoryRecord keyspace in await source.ListAsync(InventoryItem.Etcd, cancellationToken))
        {
            if ((await source.MeasureKeyspaceAsync(keyspace.Name, cancellationToken)).Header.Revision
                != _copied.GetValueOrDefault(keyspace.Name))
            {
                return keyspace;
            }
        }

        return null;
    }

    // The mirrors also remove what the source no longer has.
    private async Task MirrorAsync(InventoryItem item, Losses losses, CancellationToken cancellationToken)
    {
        await using RedisLink from = await RedisLink.OpenAsync(sourceOptions, cancellationToken);
        await using RedisLink to = await RedisLink.OpenAsync(targetOptions, cancellationToken);
        (string what, string? error) = item == InventoryItem.Functions
            ? ("function libraries", await FunctionMirror.RunAsync(from, to, deletes: true, fence: null, cancellationToken))
            : ("search indexes", await IndexMirror.RunAsync(from, to, replaces: true, fence: null, cancellationToken));
        if (error is not null)
        {
            losses.Add(item, $"can't copy the {what}: {error}");
        }
    }
}
