using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.EtcdWatch;

namespace Holdfast.Etcd;

/// <summary>The Watch service. The logic is in <see cref="WatchHub"/>.</summary>
internal static class WatchService
{
    public static async Task WatchAsync(StreamCall<WatchRequest, IMessage> stream)
    {
        EtcdCall call = stream.Call;
        call.Rights.RequireAnyKey(KeyAccess.Read);
        using var watch = new HostedWatch(call);
        await stream.RunAsync(
            async read =>
            {
                while (await read() is { } request)
                {
                    await watch.RequestAsync(Translate(call, request));
                }
            },
            async () =>
            {
                // The watchers outlive the client's last request.
                while (true)
                {
                    foreach (WatchResponse response in await watch.TakeAsync())
                    {
                        ResponseHeader header = call.Space.Headers.Of(watch.Header with { Revision = response.Revision });
                        await stream.WriteAsync(MessageOf(response, header));
                    }
                }
            });
    }

    private static Action<WatchStream> Translate(EtcdCall call, WatchRequest request) => request.RequestCase switch
    {
        WatchRequest.RequestOneofCase.CreateRequest => Translate(call, request.CreateRequest),
        WatchRequest.RequestOneofCase.CancelRequest => stream => stream.Cancel(request.CancelRequest.WatchId),
        WatchRequest.RequestOneofCase.ProgressRequest => static stream => stream.RequestProgress(),
        _ => Ignore,
    };

    private static void Ignore(WatchStream stream)
    {
        // etcd ignores requests of kinds that it doesn't know.
    }

    private static Action<WatchStream> Translate(EtcdCall call, WatchCreateRequest request)
    {
        var keys = new SpaceKeys(request.Key.Memory, request.RangeEnd.Memory);
        RpcException? refusal = !keys.IsWithinLimits ? EtcdErrors.KeyTooLong
            : !call.Rights.Check(keys, KeyAccess.Read) ? EtcdErrors.PermissionDenied
            : null;
        if (refusal is not null)
        {
            // Clients compare the reason with the text that Go gives the error.
            return stream => stream.Refuse($"rpc error: code = {refusal.StatusCode} desc = {refusal.Status.Detail}");
        }

        var spec = new WatchSpec(keys)
        {
            Id = request.WatchId,
            StartRevision = request.StartRevision,
            WithPrevious = request.PrevKv,
            OmitsPuts = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput),
            OmitsDeletions = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete),
            AllowsFragments = request.Fragment,
            NotifiesProgress = request.ProgressNotify,
        };
        return stream => stream.Create(spec);
    }

    private static IMessage MessageOf(WatchResponse response, ResponseHeader header)
    {
        var head = new WatchMessage
        {
            Header = header,
            WatchId = response.WatchId,
            Created = response.IsCreated,
            Canceled = response.IsCanceled,
            CompactRevision = response.CompactRevision,
            CancelReason = response.CancelReason,
            Fragment = response.IsFragment,
        };
        return LazyMessage.WithList(
            head, response.Events, response.Events.Count, static (message, change) => message.Events.Add(MessageOf(change)));
    }

    private static KeyChange MessageOf(WatchEvent change) => new()
    {
        Type = change.IsDeletion ? KeyChange.Types.ChangeType.Delete : KeyChange.Types.ChangeType.Put,
        Kv = Responses.Of(change.Item),
        PrevKv = change.Previous is { } previous ? Responses.Of(previous) : null,
    };
}
