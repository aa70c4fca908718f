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
        (SpaceHeader header, SpaceRangeResult page) = await ReadAsync(call, range);
        range = range with { Revision = request.Revision > 0 ? request.Revision : header.Revision };
        uint hash = page.Items.Aggregate(0u, Add);
        while (page.More)
        {
            range = range with { Keys = range.Keys with { Key = (byte[])[.. page.Items[^1].Key.Span, 0] } };
            (_, page) = await ReadAsync(call, range);
            hash = page.Items.Aggregate(hash, Add);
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

    private static async ValueTask<(SpaceHeader Header, SpaceRangeResult Page)> ReadAsync(EtcdCall call, SpaceRange range)
    {
        try
        {
            return await ReadAsync(call, range, isStale: true);
        }
        catch (RpcException failure) when (failure.Is(SpaceError.FutureRevision) && call.Space.Replica is null)
        {
            // A node without a replica may read each page from another node.
            return await ReadAsync(call, range, isStale: false);
        }
    }

    // The pages are not kept, so they don't add up in the call's budget.
    private static async ValueTask<(SpaceHeader Header, SpaceRangeResult Page)> ReadAsync(EtcdCall call, SpaceRange range, bool isStale)
    {
        (SpaceHeader header, SpaceTxnResult result) = await call.Space.SendAsync(
            SpaceCalls.Txn(call.Space.Name, SpaceTxn.Of(range)), isStale, EtcdSpace.DefaultTimeoutMs, call.Login.Meter, client: null,
            call.Cancellation);
        return (header, (SpaceRangeResult)result.Results[0]);
    }
}
