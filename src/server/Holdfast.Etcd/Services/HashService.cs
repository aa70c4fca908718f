using System.Runtime.InteropServices;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Etcd;

/// <summary>Hashes all keys at one revision. It reads the node's own replica, so that operators can compare the nodes.</summary>
internal static class HashService
{
    private const int PageBytes = 256 * 1024;

    public static async ValueTask<HashResponse> HashAsync(EtcdCall call, EmptyRequest _)
    {
        HashResponse current = await HashAtAsync(call, new HashRequest());
        return new HashResponse { Header = current.Header, Hash = current.Hash };
    }

    public static async ValueTask<HashResponse> HashAtAsync(EtcdCall call, HashRequest request)
    {
        call.Rights.Require(SpaceKeys.All, KeyAccess.Read);
        var range = new SpaceRange(SpaceKeys.All) { Revision = request.Revision, PageBytes = PageBytes };
        (SpaceHeader header, uint hash, byte[]? nextKey) = await AddPageAsync(call, range, hash: 0);
        range = range with { Revision = request.Revision > 0 ? request.Revision : header.Revision };
        while (nextKey is not null)
        {
            (_, hash, nextKey) = await AddPageAsync(call, range with { Keys = range.Keys with { Key = nextKey } }, hash);
        }

        return new HashResponse
        {
            Header = call.Space.Headers.Of(header),
            Hash = hash,
            CompactRevision = header.Compacted > 0 ? header.Compacted : -1,
            HashRevision = range.Revision,
        };
    }

    private static uint Add(uint hash, SpaceKeyValue item)
    {
        ReadOnlySpan<long> fields = [item.Key.Length, item.Value.Length, item.CreateRevision, item.ModRevision, item.Version, item.Lease];
        return Crc32C.Compute(item.Value.Span, Crc32C.Compute(item.Key.Span, Crc32C.Compute(MemoryMarshal.AsBytes(fields), hash)));
    }

    private static async ValueTask<(SpaceHeader Header, uint Hash, byte[]? NextKey)> AddPageAsync(
        EtcdCall call, SpaceRange range, uint hash)
    {
        SpaceCall<SpaceTxnResult> read = SpaceCalls.Txn(call.Space.Name, SpaceTxn.Of(range));
        SpaceReply<SpaceTxnResult> reply;
        try
        {
            reply = await call.SendAsync(read, isStale: true);
        }
        catch (RpcException failure) when (failure.Is(SpaceError.FutureRevision) && call.Space.Replica is null)
        {
            // A node without a replica may read each page from another node.
            reply = await call.SendAsync(read);
        }

        var page = (SpaceRangeResult)reply.Result.Results[0];
        hash = page.Items.Aggregate(hash, Add);
        call.ReleaseReplies();
        return (reply.Header, hash, page.More ? [.. page.Items[^1].Key.Span, 0] : null);
    }
}
