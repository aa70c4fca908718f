using Holdfast.Api;
using Holdfast.Client;

namespace Holdfast.Transfer.Inventory;

/// <summary>Gives a cluster the revision, the etcd keyspaces and the settings of another. What it refuses becomes a loss.</summary>
internal sealed class InventoryWriter(ClusterInventory target, Losses losses)
{
    /// <summary>How far above the source the copy continues, because the source may still issue revisions after it was read.</summary>
    public const long RevisionMargin = SpaceAdminCalls.RevisionBump;

    /// <summary>The import ID of each keyspace that lacks its last part; null once it has failed.</summary>
    private readonly Dictionary<InventoryRecord, string?> _unfinished = [];

    public async Task WriteAsync(InventoryRecord record, CancellationToken cancellationToken)
    {
        string? why = await InventorySource.TryAsync(() => record.Item switch
        {
            InventoryItem.Revision => RaiseRevisionsAsync(record, cancellationToken),
            InventoryItem.Etcd => WritePartAsync(record, record.Part!, cancellationToken),
            InventoryItem.Settings => WriteSettingAsync(record, cancellationToken),
            _ => throw new TransferException("it can't be written"),
        });
        if (why is not null)
        {
            losses.Add(record.Item, $"{record}: {why}");
        }
    }

    /// <summary>Reports the keyspaces whose last part didn't come. Clients never see the other parts, which expire.</summary>
    public void Complete()
    {
        foreach ((InventoryRecord keyspace, _) in _unfinished.Where(static import => import.Value is not null))
        {
            losses.Add(InventoryItem.Etcd, $"{keyspace}: its last part is missing");
        }
    }

    private async Task RaiseRevisionsAsync(InventoryRecord record, CancellationToken cancellationToken)
    {
        if ((await target.Client.GetClusterAsync(cancellationToken)).Id != record.Name)
        {
            await target.RaiseRevisionsAsync(record.Revision!.Value + RevisionMargin, cancellationToken);
        }
    }

    // The operator may have sized the new cluster differently, and a lower maxmemory would evict keys.
    private async Task WriteSettingAsync(InventoryRecord record, CancellationToken cancellationToken)
    {
        string? own = (await target.Http.ReadSettingsAsync(cancellationToken)).GetValueOrDefault(record.Name);
        await (own is null ? target.Client.SetClusterSettingAsync(record.Name, record.Value!, cancellationToken)
            : own == record.Value ? Task.CompletedTask
            : throw new TransferException($"the cluster keeps its own value '{own}' instead of '{record.Value}'"));
    }

    private async Task WritePartAsync(InventoryRecord record, KeyspacePart part, CancellationToken cancellationToken)
    {
        var keyspace = new InventoryRecord(record.Item, record.Name);
        bool isKnown = _unfinished.TryGetValue(keyspace, out string? id);
        _unfinished[keyspace] = null;
        if (!part.IsFirst && id is null)
        {
            if (isKnown)
            {
                return;
            }

            throw new TransferException("its first part is missing");
        }

        // The HTTP API knows only private and shared, so a keyspace that would lose its login requirement becomes private.
        SpaceName space = ClusterInventory.SpaceOf(record.Name);
        if (part is { IsFirst: true, Protection: KeyspaceProtection.Login }
            && await target.Http.ReadProtectionAsync(space, cancellationToken) == KeyspaceProtection.Open)
        {
            part = part with { Protection = KeyspaceProtection.Private };
        }

        try
        {
            long? revision = record.Revision + RevisionMargin;
            id = await target.Http.ImportAsync(space, part.IsFirst ? null : id, part, revision, cancellationToken);
            _unfinished[keyspace] = revision is null ? id : null;
        }
        catch (HoldfastException inUse) when (inUse.Code == FaultCode.AlreadyExists)
        {
            if (!record.IsEmptyKeyspace)
            {
                throw new TransferException(
                    $"it is not empty in this cluster; to replace it, run 'holdfast etcd remove {space}' and import again");
            }
        }
    }
}
