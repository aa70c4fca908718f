using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>The KV service.</summary>
internal static class KeyService
{
    private const int MaxRangeAttempts = 3;

    public static async ValueTask<IMessage> RangeAsync(EtcdCall call, RangeRequest request)
    {
        SpaceRange range = Authorize(call, request);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                var response = new RangeResponse();
                List<SpaceRangeResult> read = [];
                var pages = new RangePages(call, range, request.Serializable);
                while (!pages.IsDone)
                {
                    read.Add(await pages.ReadAsync(response));
                    if (pages.Bytes > call.MaxResponseBytes)
                    {
                        throw EtcdErrors.Of(
                            StatusCode.ResourceExhausted,
                            $"the response would exceed the {call.MaxResponseBytes >> 20} MiB that this node can buffer; set a limit");
                    }
                }

                return Responses.Of(response, read);
            }
            catch (RpcException failure) when (range.Revision <= 0 && failure.Is(SpaceError.Compacted) && attempt < MaxRangeAttempts)
            {
                // A compaction passed the revision of the first page. The client requested the current revision, so start again.
                call.ReleaseReplies();
            }
        }
    }

    public static async Task StreamRangeAsync(StreamCall<RangeRequest, IMessage> stream)
    {
        RangeRequest request = await stream.ReadOnlyRequestAsync();
        var pages = new RangePages(stream.Call, Authorize(stream.Call, request), request.Serializable);
        while (!pages.IsDone)
        {
            await SendPageAsync(stream, pages);
        }
    }

    public static async ValueTask<PutResponse> PutAsync(EtcdCall call, PutRequest request)
    {
        (SpaceHeader header, SpaceTxnResult result) = await RunAsync(call, SpaceTxn.Of(Operations.Of(request)));
        return Responses.Of((SpacePutResult)result.Results[0], call.Space.Headers.Of(header));
    }

    public static async ValueTask<IMessage> DeleteAsync(EtcdCall call, DeleteRangeRequest request)
    {
        (SpaceHeader header, SpaceTxnResult result) = await RunAsync(call, SpaceTxn.Of(Operations.Of(request)));
        return Responses.Of((SpaceDeleteResult)result.Results[0], call.Space.Headers.Of(header));
    }

    public static async ValueTask<IMessage> TxnAsync(EtcdCall call, TxnRequest request)
    {
        bool isStale = request.Success.Count + request.Failure.Count > 0
            && AreSerializable(request.Success) && AreSerializable(request.Failure);
        (SpaceHeader header, SpaceTxnResult result) = await RunAsync(call, Operations.Of(request), isStale);
        return Responses.Of(result, call.Space.Headers.Of(header));
    }

    public static async ValueTask<HeaderResponse> CompactAsync(EtcdCall call, CompactionRequest request)
    {
        call.Rights.Require(SpaceKeys.All, KeyAccess.Write);
        SpaceReply<bool> reply = await call.SendAsync(SpaceCalls.Compact(call.Space.Name, request.Revision));
        return new HeaderResponse { Header = call.Space.Headers.Of(reply.Header) };
    }

    /// <summary>Runs a transaction if the user may.</summary>
    public static ValueTask<SpaceReply<SpaceTxnResult>> RunAsync(EtcdCall call, SpaceTxn txn, bool isStale = false)
    {
        return call.Rights.AllowsAll ? SendAsync(call, txn, isStale) : AuthorizeAndSendAsync(call, txn, isStale);

        static ValueTask<SpaceReply<SpaceTxnResult>> SendAsync(EtcdCall call, SpaceTxn txn, bool isStale)
        {
            SpaceCall<SpaceTxnResult> request = SpaceCalls.Txn(call.Space.Name, txn);
            return isStale ? call.ReadSerializableAsync(request) : call.SendAsync(request);
        }

        static async ValueTask<SpaceReply<SpaceTxnResult>> AuthorizeAndSendAsync(EtcdCall call, SpaceTxn txn, bool isStale)
        {
            await AuthorizeAsync(call, txn);
            return await SendAsync(call, txn, isStale);
        }
    }

    /// <summary>Requires the permissions for the keys of a transaction, and for the leases that it attaches keys to.</summary>
    public static async ValueTask AuthorizeAsync(EtcdCall call, SpaceTxn txn)
    {
        call.Rights.Require(txn);
        foreach (long lease in LeasesOf(txn).Distinct())
        {
            // Otherwise a user could attach a key to another user's lease, which that user could then no longer revoke.
            await LeaseService.RequireWriteAccessAsync(call, lease);
        }
    }

    // A method of its own, so that nothing refers to a page while the next one waits for memory.
    private static async Task SendPageAsync(StreamCall<RangeRequest, IMessage> stream, RangePages pages)
    {
        var head = new RangeResponse();
        IMessage page = Responses.Of(head, await pages.ReadAsync(head));
        await stream.WriteAsync(LazyMessage.WithField(new RangeStreamResponse(), RangeStreamResponse.RangeResponseFieldNumber, page));
    }

    private static IEnumerable<long> LeasesOf(SpaceOperation operation) => operation switch
    {
        SpacePut { Lease: not 0 } put => [put.Lease],
        SpaceTxn txn => txn.Success.Concat(txn.Failure).SelectMany(LeasesOf),
        _ => [],
    };

    private static bool AreSerializable(IEnumerable<RequestOp> branch) =>
        branch.All(static operation => operation.RequestRange is { Serializable: true });

    private static SpaceRange Authorize(EtcdCall call, RangeRequest request)
    {
        SpaceRange range = Operations.Of(request);
        call.Rights.Require(range.Keys, KeyAccess.Read);
        return range;
    }
}
