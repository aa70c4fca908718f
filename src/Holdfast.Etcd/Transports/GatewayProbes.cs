using Grpc.Core;
using Holdfast.Access;
using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>etcd's <c>/version</c> and <c>/health</c>, which need no login. Thread-safe.</summary>
internal sealed class GatewayProbes(SpaceDirectory spaces)
{
    private const uint HealthTimeoutMs = 1000;

    public static Task ShowVersionAsync(HttpContext http) => JsonGateway.ReplyAsync(http, 200, JsonResponses.Write(static json =>
    {
        json.WriteString("etcdserver", ClusterService.Version);
        json.WriteString("etcdcluster", ClusterService.Version);
    }));

    /// <summary>The node is healthy if it can read the port's space: linearizably, unless <c>serializable=true</c>.</summary>
    public async Task ShowHealthAsync(HttpContext http)
    {
        EtcdSpace space = spaces.Of(http);
        bool isStale = http.Request.Query["serializable"] == "true";
        string reason = "";
        try
        {
            if (space.Node.Stopping.IsCancellationRequested || !space.Node.HasStarted)
            {
                throw space.Node.HasStarted ? EtcdErrors.Stopped : EtcdErrors.NoLeader;
            }

            await space.SendAsync(
                SpaceCalls.Size(space.Name), isStale, HealthTimeoutMs, UserMeter.Unlimited, client: null, CancellationToken.None);
        }
        catch (RpcException failure)
        {
            reason = failure.Status.Detail;
        }

        await JsonGateway.ReplyAsync(http, reason.Length == 0 ? 200 : 503, JsonResponses.Write(json =>
        {
            json.WriteString("health", reason.Length == 0 ? "true" : "false");
            json.WriteString("reason", reason);
        }));
    }
}
