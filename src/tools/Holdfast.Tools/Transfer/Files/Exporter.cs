using System.Buffers;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>Writes keys and the rest of a cluster's inventory to a stream, many in one write.</summary>
/// <param name="inventory">Reads what is not a key; null for an export of selected keys.</param>
/// <param name="losses">Takes what can't be read or written.</param>
internal sealed class Exporter(InventorySource? inventory, Losses losses)
{
    private const int WriteBytes = 256 * 1024;

    private readonly DeletedPendingEntries _deletedPending = new();

    /// <summary>False while all output is still buffered, so that the export can start again.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Writes everything, and returns the number of keys.</summary>
    public async Task<long> WriteAsync(
        IAsyncEnumerable<ListItem> items, IRecordWriter writer, Stream output, Action<long> progress, CancellationToken cancellationToken)
    {
        var buffer = new ArrayBufferWriter<byte>(WriteBytes);
        async ValueTask FlushIfFullAsync()
        {
            if (buffer.WrittenCount >= WriteBytes)
            {
                HasWritten = true;
                await output.WriteAsync(buffer.WrittenMemory, cancellationToken);
                buffer.ResetWrittenCount();
            }
        }

        // Revisions and settings mean something only to another cluster.
        bool isForCluster = writer is JsonRecordWriter;
        async Task AddAsync(InventoryRecord record)
        {
            if (isForCluster || !record.IsEmptyKeyspace)
            {
                writer.Write(buffer, record);
                await FlushIfFullAsync();
            }
        }

        Task WriteItemAsync(InventoryItem item) =>
            inventory is null || (item is InventoryItem.Revision or InventoryItem.Settings && !isForCluster)
                ? Task.CompletedTask
                : inventory.ReadAsync(item, AddAsync, losses, cancellationToken);

        // An import raises the revision before it writes keys. The rest comes last, so that 0.4.0 imports all keys before it stops there.
        writer.Begin(buffer);
        await WriteItemAsync(InventoryItem.Revision);
        long count = 0;
        await foreach (ListItem item in items.JoinDocumentsAsync(cancellationToken))
        {
            count += TryWrite(writer, buffer, item) && item.Next == 0 ? 1 : 0;
            progress(count);
            await FlushIfFullAsync();
        }

        foreach (InventoryItem item in InventoryItems.All.Except([InventoryItem.Revision, InventoryItem.Users]))
        {
            await WriteItemAsync(item);
        }

        writer.End(buffer);
        await output.WriteAsync(buffer.WrittenMemory, cancellationToken);
        await output.FlushAsync(cancellationToken);
        return count;
    }

    private bool TryWrite(IRecordWriter writer, IBufferWriter<byte> output, ListItem item)
    {
        try
        {
            writer.Write(output, item);
            string? omitted = writer is not RespRecordWriter ? null
                : _deletedPending.AreIn(item) ? "deleted pending entries"
                : RespRecordWriter.OmitsProducers(item) ? "idempotent producers"
                : null;
            if (omitted is not null)
            {
                string key = SkipReport.Describe(SourceKey.Of(item.Key));
                losses.Add(InventoryItem.Keys, $"the {omitted} of {key}: Redis commands can't hold them, but a .jsonl file can");
            }

            return true;
        }
        catch (FormatException failure) when (item.Type == KeyType.Json)
        {
            throw ListedDocuments.Unreadable(item, failure);
        }
        catch (TransferException refusal) when (losses.Accepts(InventoryItem.Keys))
        {
            losses.Add(InventoryItem.Keys, refusal.Message);
            return false;
        }
    }
}
