using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Files;

/// <summary>JSON documents in a listing. Unlike a part of a collection, a part of a document can't be shown or written alone.</summary>
internal static class ListedDocuments
{
    /// <summary>The same listing with one item for each document.</summary>
    public static async IAsyncEnumerable<ListItem> JoinDocumentsAsync(
        this IAsyncEnumerable<ListItem> items, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ArrayBufferWriter<byte>? log = null;
        await foreach (ListItem item in items.WithCancellation(cancellationToken))
        {
            if (item is { Type: not KeyType.Json } or { From: 0, Next: 0 })
            {
                yield return item;
                continue;
            }

            log = item.From == 0 ? new() : log!;
            DocumentType.AppendPart(item.Value, log);
            if (item.Next == 0)
            {
                ListItem whole = item with { Value = log.WrittenSpan.ToArray(), From = 0 };
                log = null;
                yield return whole;
            }
        }
    }

    /// <summary>The text of a joined document.</summary>
    /// <exception cref="TransferException">Its items don't form a document.</exception>
    public static byte[] TextOf(ListItem document)
    {
        try
        {
            return DocumentType.TextOf(document.Value);
        }
        catch (FormatException failure)
        {
            throw Unreadable(document, failure);
        }
    }

    public static TransferException Unreadable(ListItem document, FormatException failure) =>
        new($"can't read the key '{PlainText.Of(document.Key)}': {failure.Message}");
}
