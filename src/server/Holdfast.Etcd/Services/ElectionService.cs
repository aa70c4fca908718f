using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.EtcdWatch;

namespace Holdfast.Etcd;

/// <summary>The Election service. Its errors have etcd's texts.</summary>
internal static class ElectionService
{
    public static async ValueTask<CampaignResponse> CampaignAsync(EtcdCall call, CampaignRequest request)
    {
        (SpaceHeader header, SpaceKeyValue own) = await new WaitingLine(call, request.Name).AcquireAsync(request.Lease, request.Value);
        return new CampaignResponse
        {
            Header = call.Space.Headers.Of(header),
            Leader = new LeaderKey { Name = request.Name, Key = Responses.Bytes(own.Key), Rev = own.CreateRevision, Lease = own.Lease },
        };
    }

    public static async ValueTask<HeaderResponse> ProclaimAsync(EtcdCall call, ProclaimRequest request)
    {
        SpaceCompare isLeader = IsCurrent(request.Leader);
        SpacePut put = Operations.Of(new PutRequest { Key = request.Leader.Key, Value = request.Value, Lease = request.Leader.Lease });
        (SpaceHeader header, SpaceTxnResult result) = await KeyService.RunAsync(call, new SpaceTxn([isLeader], [put], []));
        return result.Succeeded ? new HeaderResponse { Header = call.Space.Headers.Of(header) } : throw Error("election: not leader");
    }

    public static async ValueTask<HeaderResponse> ResignAsync(EtcdCall call, ResignRequest request)
    {
        SpaceCompare isLeader = IsCurrent(request.Leader);
        SpaceReply<SpaceTxnResult> reply = await KeyService.RunAsync(call, new SpaceTxn([isLeader], [new SpaceDelete(isLeader.Keys)], []));
        return new HeaderResponse { Header = call.Space.Headers.Of(reply.Header) };
    }

    public static async ValueTask<LeaderResponse> FindLeaderAsync(EtcdCall call, LeaderRequest request)
    {
        (SpaceHeader header, SpaceKeyValue? leader) = await new WaitingLine(call, request.Name).FindOwnerAsync();
        return ResponseOf(call, header, leader ?? throw Error("election: no leader"));
    }

    public static async Task ObserveAsync(StreamCall<LeaderRequest, LeaderResponse> stream)
    {
        EtcdCall call = stream.Call;
        var line = new WaitingLine(call, (await stream.ReadOnlyRequestAsync()).Name);
        while (true)
        {
            (SpaceHeader header, SpaceKeyValue? leader) = await line.FindOwnerAsync();
            if (leader is null)
            {
                await line.WatchAsync([line.Keys], header.Revision).AnyAsync(call.Cancellation);
                continue;
            }

            await stream.WriteAsync(ResponseOf(call, header, leader));
            await foreach (WatchEvent change in line.WatchAsync([new SpaceKeys(leader.Key)], header.Revision))
            {
                if (change.IsDeletion)
                {
                    break;
                }

                await stream.WriteAsync(ResponseOf(call, header with { Revision = change.Item.ModRevision }, change.Item));
            }
        }
    }

    private static SpaceCompare IsCurrent(LeaderKey? leader) => LockWaiter.IsCreatedAt(
        Operations.Keys((leader ?? throw Error("\"leader\" field must be provided")).Key, ByteString.Empty), leader.Rev);

    private static LeaderResponse ResponseOf(EtcdCall call, SpaceHeader header, SpaceKeyValue leader) =>
        new() { Header = call.Space.Headers.Of(header), Kv = Responses.Of(leader) };

    private static RpcException Error(string text) => new(new Status(StatusCode.Unknown, text));
}
