using Grpc.Core;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Etcd;

/// <summary>
/// The alarm NOSPACE. One that a client activates is stored in the space until a client disarms it. One for a lack of room lasts as long
/// as its cause, so disarming it does nothing.
/// </summary>
internal static class AlarmService
{
    public static async ValueTask<AlarmResponse> RunAsync(EtcdCall call, AlarmRequest request)
    {
        call.Rights.RequireAnyKey(KeyAccess.Read);
        (SpaceHeader header, SpaceSize size) = await call.SendAsync(SpaceCalls.Size(call.Space.Name), isStale: true);
        IEnumerable<ulong> members = (request.Action, request.Alarm) switch
        {
            (AlarmRequest.Types.AlarmAction.Get, AlarmType.None or AlarmType.Nospace) =>
                MembersOf(call.Space, size, await ReadActivatedAsync(call)),
            (AlarmRequest.Types.AlarmAction.Activate, AlarmType.Nospace) => await ActivateAsync(call, request.MemberID),
            (AlarmRequest.Types.AlarmAction.Activate, not AlarmType.None) =>
                throw EtcdErrors.Of(StatusCode.Unimplemented, "only NOSPACE can be activated; Holdfast rebuilds a damaged replica itself"),
            (AlarmRequest.Types.AlarmAction.Deactivate, AlarmType.Nospace) => await DisarmAsync(call, request.MemberID),
            _ => [],
        };
        return new AlarmResponse
        {
            Header = call.Space.Headers.Of(header),
            Alarms = { members.Select(static id => new AlarmMember { MemberID = id, Alarm = AlarmType.Nospace }) },
        };
    }

    /// <summary>The members whose alarms clients have activated.</summary>
    public static async ValueTask<IReadOnlyList<long>> ReadActivatedAsync(EtcdSpace space, bool isStale, CancellationToken cancellation) =>
        (await space.SendAsync(
            SpaceCalls.Alarms(space.Name), isStale, EtcdSpace.DefaultTimeoutMs, UserMeter.Unlimited, client: null, cancellation)).Result;

    /// <summary>The members with an alarm: those in <paramref name="activated"/>, and each node on which the space lacks room.</summary>
    public static IEnumerable<ulong> MembersOf(EtcdSpace space, SpaceSize size, IReadOnlyList<long> activated)
    {
        ClusterView view = space.Node.Cluster.Current;
        PartitionView? partition = space.Headers.Partition;

        // The size is newer than the node's view of the cluster.
        SpaceTally tally = space.Tally with { Size = size };
        IEnumerable<ulong> full =
            from node in view.Nodes
            where partition?.Replicas.Any(replica => replica.Node == node.Id) == true
            where tally.IsOverQuota() || tally.FillsMemoryOf(node)
                || view.Problems.Any(problem => problem.RefusesWrites && problem.Node == node.Id)
            select ResponseHeaders.MemberIdOf(node.Id);
        return activated.Select(static id => (ulong)id).Union(full);
    }

    // Without a leader, the node's own state is more useful than an error.
    private static ValueTask<IReadOnlyList<long>> ReadActivatedAsync(EtcdCall call) =>
        ReadActivatedAsync(call.Space, isStale: call.Space.Headers.Partition?.State is null or PartitionState.NoLeader, call.Cancellation);

    private static async ValueTask<ulong[]> ActivateAsync(EtcdCall call, ulong member)
    {
        call.Rights.RequireManagement();
        if (member != 0 && !call.Node.Cluster.Current.Nodes.Any(node => ResponseHeaders.MemberIdOf(node.Id) == member))
        {
            throw EtcdErrors.Of(StatusCode.NotFound, "member not found");
        }

        await call.SendAsync(SpaceCalls.SetAlarm(call.Space.Name, (long)member, isActive: true));
        return [member];
    }

    private static async ValueTask<ulong[]> DisarmAsync(EtcdCall call, ulong member)
    {
        if (!(await ReadActivatedAsync(call)).Contains((long)member))
        {
            return [];
        }

        call.Rights.RequireManagement();
        return (await call.SendAsync(SpaceCalls.SetAlarm(call.Space.Name, (long)member, isActive: false))).Result ? [member] : [];
    }
}
