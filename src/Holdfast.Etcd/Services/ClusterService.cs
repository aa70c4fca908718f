using Grpc.Core;
using Holdfast.Api;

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
            string address = $"{scheme}://{call.Http.Request.Host}";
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
        PartitionView? partition = call.Space.Headers.Partition;
        uint? self = call.Node.Cluster.Current.Self;

        // etcdctl 3.6 divides by the size.
        long bytes = Math.Max(size.Bytes, 1);
        var response = new StatusResponse
        {
            Header = call.Space.Headers.Of(header),
            Version = Version,
            DbSize = bytes,
            DbSizeInUse = bytes,
            Leader = partition?.Leader is { } leader ? ResponseHeaders.MemberIdOf(leader) : 0,
            RaftIndex = partition?.Commit ?? 0,
            RaftAppliedIndex = partition?.Replicas.FirstOrDefault(replica => replica.Node == self)?.Applied ?? partition?.Commit ?? 0,
        };
        response.RaftTerm = response.Header.RaftTerm;
        if (response.Leader == 0)
        {
            response.Errors.Add(EtcdErrors.NoLeader.Status.Detail);
        }

        response.Errors.Add(FindAlarms(call, size).Select(static alarm => $"memberID:{alarm.MemberID} alarm:NOSPACE "));
        return response;
    }

    /// <summary>An alarm lasts as long as its cause, so disarming it succeeds and does nothing.</summary>
    public static async ValueTask<AlarmResponse> AlarmAsync(EtcdCall call, AlarmRequest request)
    {
        if (request.Action == AlarmRequest.Types.AlarmAction.Activate)
        {
            throw EtcdErrors.Of(StatusCode.Unimplemented, "Holdfast raises and clears alarms by itself; 'holdfast status' shows them");
        }

        (SpaceHeader header, SpaceSize size) = await ReadSizeAsync(call);
        bool lists = request is { Action: AlarmRequest.Types.AlarmAction.Get, Alarm: AlarmType.None or AlarmType.Nospace };
        return new AlarmResponse { Header = call.Space.Headers.Of(header), Alarms = { lists ? FindAlarms(call, size) : [] } };
    }

    /// <summary>There is nothing to defragment, but maintenance scripts expect success.</summary>
    public static async ValueTask<HeaderResponse> DefragmentAsync(EtcdCall call, EmptyRequest _) =>
        new() { Header = call.Space.Headers.Of((await ReadSizeAsync(call)).Header) };

    // One alarm for each node on which the space lacks room. The size is newer than the node's view of the cluster.
    private static IEnumerable<AlarmMember> FindAlarms(EtcdCall call, SpaceSize size)
    {
        ClusterView view = call.Node.Cluster.Current;
        PartitionView? partition = call.Space.Headers.Partition;
        SpaceTally space = (partition?.Spaces ?? []).FirstOrDefault(known => known.Name == call.Space.Name.ToString()) with { Size = size };
        return from node in view.Nodes
               where partition?.Replicas.Any(replica => replica.Node == node.Id) == true
               where space.IsOverQuota() || space.FillsMemoryOf(node)
                   || view.Problems.Any(problem => problem.RefusesWrites && problem.Node == node.Id)
               select new AlarmMember { MemberID = ResponseHeaders.MemberIdOf(node.Id), Alarm = AlarmType.Nospace };
    }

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
}
