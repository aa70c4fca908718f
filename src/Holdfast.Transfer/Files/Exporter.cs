using System.Buffers;
using Holdfast.Api;
using Holdfast.Client;

namespace Holdfast.Transfer.Files;

/// <summary>Writes keys to a stream, many in one write.</summary>
internal sealed class Exporter
{
    private const int WriteBytes = 256 * 1024;

    /// <summary>False while all that came is still held back, so that the work can begin anew.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Writes all keys; gives how many.</summary>
    public async Task<long> WriteAsync(
        IAsyncEnumerable<ListItem> items, IRecordWriter writer, Stream output, Action<long> progress, CancellationToken cancellationToken)
    {
        var buffer = new ArrayBufferWriter<byte>(WriteBytes);
        writer.Begin(buffer);
        long count = 0;
        await foreach (ListItem item in items.JoinDocumentsAsync(cancellationToken))
        {
            try
            {
                writer.Write(buffer, item);
            }
            catch (FormatException failure) when (item.Type == KeyType.Json)
            {
                throw ListedDocuments.Unreadable(item, failure);
            }

            count += item.Next == 0 ? 1 : 0;
            progress(count);
            if (buffer.WrittenCount >= WriteBytes)
            {
                HasWritten = true;
                await output.WriteAsync(buffer.WrittenMemory, cancellationToken);
                buffer.ResetWrittenCount();
            }
        }

        writer.End(buffer);
        await output.WriteAsync(buffer.WrittenMemory, cancellationToken);
        await output.FlushAsync(cancellationToken);
        return count;
    }
}
