using Holdfast.Client;
using Holdfast.Redis;

namespace Holdfast.Transfer.Inventory;

/// <summary>Reads what a server holds besides its keys.</summary>
internal abstract class InventorySource
{
    /// <summary>Passes on the records of an item. What can't be read, or what <paramref name="add"/> refuses, becomes a loss.</summary>
    public async Task ReadAsync(InventoryItem item, Func<InventoryRecord, Task> add, Losses losses, CancellationToken cancellationToken)
    {
        IReadOnlyList<InventoryRecord> listed = [];
        if (await TryAsync(async () => listed = await ListAsync(item, cancellationToken)) is { } unlisted)
        {
            losses.Add(item, $"can't read the {item.Name()}: {unlisted}");
        }

        foreach (InventoryRecord record in listed)
        {
            if (await TryAsync(() => ReadAsync(record, add, cancellationToken)) is { } why)
            {
                losses.Add(item, $"{record}: {why}");
            }
        }
    }

    /// <summary>Returns why a server refused the work; null if it succeeded. Errors of local files are thrown.</summary>
    public static async Task<string?> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return null;
        }
        catch (HoldfastException refusal) when (refusal.Fault.Detail.Length > 0)
        {
            return refusal.Fault.Detail;
        }
        catch (Exception failure) when (failure is HoldfastException or RedisErrorException or TransferException)
        {
            return failure.Message;
        }
    }

    /// <summary>One record for each name. Those of etcd keyspaces lack the content.</summary>
    public abstract Task<IReadOnlyList<InventoryRecord>> ListAsync(InventoryItem item, CancellationToken cancellationToken);

    /// <summary>Passes on a listed record with its content.</summary>
    protected virtual Task ReadAsync(InventoryRecord listed, Func<InventoryRecord, Task> add, CancellationToken cancellationToken) =>
        add(listed);
}
