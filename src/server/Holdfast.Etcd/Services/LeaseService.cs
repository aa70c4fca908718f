using System.Threading.Channels;
using Google.Protobuf;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>The Lease service.</summary>
internal static class LeaseService
{
    /// <summary>A Go client renews all its leases on one stream, so renewals must not wait for each other.</summary>
    private const int MaxRenewalsInFlight = 1024;

    public static async ValueTask<LeaseResponse> GrantAsync(EtcdCall call, LeaseGrantRequest request)
    {
        call.Rights.RequireAnyKey(KeyAccess.Write);
        long id = request.ID != 0 ? request.ID : Random.Shared.NextInt64(1, long.MaxValue);
        return ResponseOf(call, await call.SendAsync(SpaceCalls.Grant(call.Space.Name, id, request.TTL)));
    }

    public static async ValueTask<HeaderResponse> RevokeAsync(EtcdCall call, LeaseId request)
    {
        call.Rights.RequireAnyKey(KeyAccess.Write);
        await RequireWriteAccessAsync(call, request.ID);
        SpaceReply<bool> reply = await call.SendAsync(SpaceCalls.Revoke(call.Space.Name, request.ID));
        return new HeaderResponse { Header = call.Space.Headers.Of(reply.Header) };
    }

    public static async ValueTask<IMessage> DescribeAsync(EtcdCall call, LeaseTimeToLiveRequest request)
    {
        call.Rights.RequireAnyKey(KeyAccess.Read);
        KeyAccess keyUse = request.Keys ? KeyAccess.Read : KeyAccess.None;
        (SpaceHeader header, SpaceLeaseState state) = await ReadLeaseAsync(call, request.ID, keyUse);
        var head = new LeaseTimeToLiveResponse
        {
            Header = call.Space.Headers.Of(header),
            ID = request.ID,
            TTL = state.Lease.Seconds == 0 ? -1 : state.RemainingSeconds,
            GrantedTTL = state.Lease.Seconds,
        };
        return LazyMessage.WithList(head, state.Keys, state.Keys.Count, static (response, key) => response.Keys.Add(Responses.Bytes(key)));
    }

    public static async ValueTask<LeaseLeasesResponse> ListAsync(EtcdCall call, EmptyRequest _)
    {
        call.Rights.RequireAnyKey(KeyAccess.Read);
        (SpaceHeader header, IReadOnlyList<long> ids) = await call.SendAsync(SpaceCalls.Leases(call.Space.Name));
        return new LeaseLeasesResponse
        {
            Header = call.Space.Headers.Of(header),
            Leases = { ids.Select(static id => new LeaseId { ID = id }) },
        };
    }

    public static Task KeepAliveAsync(StreamCall<LeaseId, LeaseResponse> stream)
    {
        EtcdCall call = stream.Call;
        call.Rights.RequireAnyKey(KeyAccess.Write);
        var renewals = Channel.CreateBounded<Task<SpaceReply<SpaceLease>>>(MaxRenewalsInFlight);
        return stream.RunAsync(
            async read =>
            {
                while (await read() is { } request)
                {
                    if (!call.TryCountRequest())
                    {
                        throw EtcdErrors.TooManyRequests;
                    }

                    await renewals.Writer.WriteAsync(call.Space.Renewals.RenewAsync(request.ID), call.Cancellation);
                }

                renewals.Writer.Complete();
            },
            async () =>
            {
                await foreach (Task<SpaceReply<SpaceLease>> renewal in renewals.Reader.ReadAllAsync(call.Cancellation))
                {
                    await stream.WriteAsync(ResponseOf(call, await renewal.WaitAsync(call.Cancellation)));
                }
            });
    }

    /// <summary>Requires write access to all keys of a lease.</summary>
    public static async ValueTask RequireWriteAccessAsync(EtcdCall call, long id)
    {
        if (!call.Rights.Allows(SpaceKeys.All, KeyAccess.Write))
        {
            await ReadLeaseAsync(call, id, keyUse: KeyAccess.Write);
        }
    }

    private static LeaseResponse ResponseOf(EtcdCall call, SpaceReply<SpaceLease> reply) =>
        new() { Header = call.Space.Headers.Of(reply.Header), ID = reply.Result.Id, TTL = reply.Result.Seconds };

    /// <summary>Reads a lease. If the call uses its keys, it reads them too, and requires that access to each.</summary>
    private static async ValueTask<SpaceReply<SpaceLeaseState>> ReadLeaseAsync(EtcdCall call, long id, KeyAccess keyUse)
    {
        SpaceReply<SpaceLeaseState> reply = await call.SendAsync(SpaceCalls.Lease(call.Space.Name, id, keyUse != KeyAccess.None));
        foreach (ReadOnlyMemory<byte> key in reply.Result.Keys)
        {
            call.Rights.Require(new SpaceKeys(key), keyUse);
        }

        return reply;
    }
}
