using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>The Lock service.</summary>
internal static class LockService
{
    public static async ValueTask<LockResponse> LockAsync(EtcdCall call, LockRequest request)
    {
        (SpaceHeader header, SpaceKeyValue own) = await new WaitingLine(call, request.Name).AcquireAsync(request.Lease, value: null);
        return new LockResponse { Header = call.Space.Headers.Of(header), Key = Responses.Bytes(own.Key) };
    }

    public static async ValueTask<HeaderResponse> UnlockAsync(EtcdCall call, UnlockRequest request)
    {
        var delete = SpaceTxn.Of(Operations.Of(new DeleteRangeRequest { Key = request.Key }));
        return new HeaderResponse { Header = call.Space.Headers.Of((await KeyService.RunAsync(call, delete)).Header) };
    }
}
