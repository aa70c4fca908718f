using Grpc.Core;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;

namespace Holdfast.Etcd;

/// <summary>
/// MoveLeader. It records the target as the partition's preferred leader, as <c>holdfast partition transfer</c> does. After a plain Raft
/// transfer, the new leader would hand the partition back to the preferred one.
/// </summary>
internal static class LeaderTransfer
{
    private const int PollMs = 20;

    /// <summary>Nodes refresh their views ten times a second, and the client may ask any of them for the leader next.</summary>
    private const int ViewDelayMs = 150;

    public static async ValueTask<HeaderResponse> MoveAsync(EtcdCall call, MoveLeaderRequest request)
    {
        PartitionView partition = call.Space.Headers.Partition ?? throw EtcdErrors.NoLeader;
        ReplicaView? target = partition.Replicas.FirstOrDefault(replica => ResponseHeaders.MemberIdOf(replica.Node) == request.TargetID);

        // The partition also holds keys of other clients, so rights in the keyspace are not enough.
        if (call.Node.Calls.Refuse(call.Login, RequestFor(partition, target?.Node ?? 0)) is not null)
        {
            throw EtcdErrors.PermissionDenied;
        }

        if (partition.Leader is null || partition.Leader != call.Node.Cluster.Current.Self)
        {
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, "not leader");
        }

        // A node that is down would take over whenever it returns, long after the call has failed.
        if (target is not { Role: not ReplicaRole.Learner, State: ReplicaState.Ok })
        {
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, "bad leader transferee");
        }

        if (target.Node != partition.Leader)
        {
            await PreferAsync(call, partition, target.Node);
            await WaitUntilLeaderAsync(call, target.Node);
        }

        return new HeaderResponse { Header = call.Space.Headers.WithoutRevision() };
    }

    private static Request RequestFor(PartitionView partition, uint node) => new()
    {
        Operation = Operation.Move,
        Partition = new PartitionId(partition.Id),
        Revision = new Revision(node),
        Argument = node,
        TimeoutMs = EtcdSpace.DefaultTimeoutMs,
    };

    private static async Task PreferAsync(EtcdCall call, PartitionView partition, uint node)
    {
        using GateCall gate = call.Node.Calls.Rent(call.Login);
        await gate.SendAsync(RequestFor(partition, node), call.Cancellation);
        if (gate.Reply.Fault != FaultCode.None)
        {
            Fault fault = gate.Reply.ToFault();
            throw fault.Code == FaultCode.BadRequest ? EtcdErrors.Of(StatusCode.FailedPrecondition, fault.Detail) : EtcdErrors.Of(fault);
        }
    }

    private static async Task WaitUntilLeaderAsync(EtcdCall call, uint node)
    {
        for (int waitedMs = 0; call.Space.Headers.Partition?.Leader != node; waitedMs += PollMs)
        {
            if (waitedMs >= EtcdSpace.DefaultTimeoutMs)
            {
                throw EtcdErrors.Of(StatusCode.Unknown, "request timed out, leader transfer took too long");
            }

            await Task.Delay(PollMs, call.Cancellation);
        }

        await Task.Delay(ViewDelayMs, call.Cancellation);
    }
}
