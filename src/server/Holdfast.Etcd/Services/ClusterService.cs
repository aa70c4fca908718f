using System.Net;
using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>The parts of the Cluster and Maintenance services that make sense for Holdfast.</summary>
internal static class ClusterService
{
    /// <summary>Kubernetes serves consistent lists from its cache only if the version is at least 3.5.13.</summary>
    public const string Version = "3.6.0";

    public static ValueTask<MemberListResponse> ListMembersAsync(EtcdCall call, EmptyRequest _)
    {
        ClusterView view = call.Node.Cluster.Current;
        var response = new MemberListResponse { Header = call.Space.Headers.WithoutRevision() };
        string scheme = call.Http.Request.Scheme;
        if (!view.Nodes.Any(node => node.Id == view.Self))
        {
            // This is a proxy, whose clients may not be able to reach the nodes.
            string address = $"{scheme}://{DialedAddressOf(call.Http)}";
            response.Members.Add(new Member { ID = response.Header.MemberId, Name = "proxy", ClientURLs = { address } });
            return ValueTask.FromResult(response);
        }

        bool isOnOwnPort = call.Space.Port != 0 && call.Http.Connection.LocalPort == call.Space.Port;
        foreach (NodeView node in view.Nodes.Where(static node => node.State != NodeState.Removed))
        {
            var member = new Member { ID = ResponseHeaders.MemberIdOf(node.Id), Name = $"node-{node.Id}" };
            member.PeerURLs.Add($"{scheme}://{node.Address}");
            if (ClientAddressOf(node, call.Space.Name, isOnOwnPort) is { } address)
            {
                member.ClientURLs.Add($"{scheme}://{address}");
            }

            response.Members.Add(member);
        }

        return ValueTask.FromResult(response);
    }

    public static async ValueTask<StatusResponse> ShowStatusAsync(EtcdCall call, EmptyRequest _)
    {
        (SpaceHeader header, SpaceSize size) = await ReadSizeAsync(call);
        IReadOnlyList<long> activated = await AlarmService.ReadActivatedAsync(call.Space, isStale: true, call.Cancellation);
        (PartitionView? partition, ulong offset) = call.Space.Headers.Log;
        uint? self = call.Node.Cluster.Current.Self;

        // etcdctl 3.6 divides by the size.
        long bytes = Math.Max(size.Bytes, 1);
        var response = new StatusResponse
        {
            Header = call.Space.Headers.Of(header),
            Version = Version,
            DbSize = bytes,
            DbSizeInUse = bytes,
            DbSizeQuota = call.Space.Tally.QuotaBytes,
            Leader = partition?.Leader is { } leader ? ResponseHeaders.MemberIdOf(leader) : 0,
            RaftIndex = offset + (partition?.Commit ?? 0),
            RaftAppliedIndex =
                offset + (partition?.Replicas.FirstOrDefault(replica => replica.Node == self)?.Applied ?? partition?.Commit ?? 0),
        };
        response.RaftTerm = response.Header.RaftTerm;
        if (response.Leader == 0)
        {
            response.Errors.Add(EtcdErrors.NoLeader.Status.Detail);
        }

        response.Errors.Add(AlarmService.MembersOf(call.Space, size, activated).Select(static id => $"memberID:{id} alarm:NOSPACE "));
        return response;
    }

    /// <summary>There is nothing to defragment, but maintenance scripts expect success.</summary>
    public static async ValueTask<HeaderResponse> DefragmentAsync(EtcdCall call, EmptyRequest _) =>
        new() { Header = call.Space.Headers.Of((await ReadSizeAsync(call)).Header) };

    // Stale, because operators need the status most when there is no leader.
    private static ValueTask<SpaceReply<SpaceSize>> ReadSizeAsync(EtcdCall call)
    {
        call.Rights.RequireAnyKey(KeyAccess.Read);
        return call.SendAsync(SpaceCalls.Size(call.Space.Name), isStale: true);
    }

    /// <summary>Null if the node has no port for the space, or has not reported its ports since this node started.</summary>
    private static string? ClientAddressOf(NodeView node, SpaceName space, bool prefersOwnPort)
    {
        int port = prefersOwnPort ? node.EtcdPorts.FirstOrDefault(own => own.Space == space.ToString()).Port : 0;
        if (port == 0 && !space.Equals(SpaceName.Default))
        {
            return null;
        }

        port = port == 0 ? node.ClientPort : port;
        return port == 0 ? node.Address : $"{node.Address[..node.Address.LastIndexOf(':')]}:{port}";
    }

    // Some clients send no usable authority.
    private static string DialedAddressOf(HttpContext http) =>
        http.Request.Host.Host is "" || http.Request.Host.Host.EndsWith(".invalid", StringComparison.Ordinal)
            ? new IPEndPoint(http.Connection.LocalIpAddress ?? IPAddress.Loopback, http.Connection.LocalPort).ToString()
            : http.Request.Host.ToString();
}
