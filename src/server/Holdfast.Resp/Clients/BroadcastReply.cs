using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Clients;

/// <summary>The reply to a command that also applies to all other nodes and proxies.</summary>
internal sealed class BroadcastReply(NodeRequestKind kind, Action<RespWriter, byte[]> write) : GatheredReply
{
    private byte[] _replies = [];

    /// <summary>Makes the current command wait for the other nodes. <paramref name="write"/> gets their replies, concatenated.</summary>
    public static void Start(RespSession session, byte[] request, Action<RespWriter, byte[]> write)
    {
        var kind = (NodeRequestKind)request[0];
        var reply = new BroadcastReply(kind, write) { Number = session.NextNumber, Outstanding = 1 };
        session.Gather(reply, exclusive: true);
        session.Send(new Request
        {
            Operation = Operation.Broadcast,
            Value = request,

            // The connection is a monitor already, so it must not get an error.
            Argument = kind == NodeRequestKind.Monitoring ? 0 : INodeService.RequiresAll,
            Id = RequestId.Of(reply.Number, 0),
        });
    }

    /// <summary>Replies OK once the other nodes have handled a request.</summary>
    public static void Start(RespSession session, byte[] request) => Start(session, request, static (writer, _) => writer.Ok());

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _replies = reply.Payload.ToArray();
        return false;
    }

    /// <inheritdoc/>
    protected override byte[] OnFault(in Reply reply) =>
        FaultText.Of(reply.Fault, reply.Outcome, reply.Payload, isWrite: kind != NodeRequestKind.ListClients);

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => write(writer, _replies);
}
