using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>Reads a range in pages, all at one revision, so that a large range delays no other request.</summary>
internal sealed class RangePages(EtcdCall call, SpaceRange range, bool isStale)
{
    private const int PageBytes = 1024 * 1024;

    /// <summary>Each page of a sorted range sorts all its keys again, so those pages are as large as fits a reply.</summary>
    private const int SortedPageBytes = 15 * 1024 * 1024;

    private const long ItemOverheadBytes = 48;

    private SpaceRange? _next = range with
    {
        PageBytes = (int)Math.Min(range.SortBy == SpaceSortField.Key ? PageBytes : SortedPageBytes, call.MaxResponseBytes / 4),
    };

    private ResponseHeader? _header;
    private long _count;

    public bool IsDone => _next is null;

    /// <summary>About how large the pages before the last one are on the wire.</summary>
    public long Bytes { get; private set; }

    /// <summary>Reads the next page. The last one also sets the response's fields, apart from its keys.</summary>
    public async ValueTask<SpaceRangeResult> ReadAsync(RangeResponse response)
    {
        SpaceCall<SpaceTxnResult> read = SpaceCalls.Txn(call.Space.Name, SpaceTxn.Of(_next!));
        SpaceReply<SpaceTxnResult> reply;
        try
        {
            reply = await (isStale && _header is null ? call.ReadSerializableAsync(read) : call.SendAsync(read, isStale));
        }
        catch (RpcException failure) when (isStale && _header is not null && failure.Is(SpaceError.FutureRevision))
        {
            // Another replica served the first page, and this one doesn't have its revision yet.
            reply = await call.SendAsync(read);
        }

        var page = (SpaceRangeResult)reply.Result.Results[0];
        if (_header is null)
        {
            (_header, _count) = (call.Space.Headers.Of(reply.Header), page.Count);
        }

        _next = page.More && page.Items.Count != _next!.Limit ? After(_next, page) : null;
        if (IsDone)
        {
            (response.Header, response.Count, response.More) = (_header, _count, page.More);
        }
        else
        {
            Bytes += page.Items.Sum(static item => item.Key.Length + item.Value.Length + ItemOverheadBytes);
        }

        return page;
    }

    private static SpaceRange After(SpaceRange previous, SpaceRangeResult page)
    {
        ReadOnlyMemory<byte> last = page.Items[^1].Key;
        SpaceRange rest = previous with
        {
            Revision = previous.Revision > 0 ? previous.Revision : page.Revision,
            Limit = Math.Max(Math.Max(previous.Limit, 0) - page.Items.Count, 0),
        };
        return previous.SortBy != SpaceSortField.Key ? rest with { Skip = previous.Skip + page.Items.Count }
            : previous.IsDescending ? rest with { Keys = previous.Keys with { End = last } }
            : rest with { Keys = previous.Keys with { Key = (byte[])[.. last.Span, 0] } };
    }
}
