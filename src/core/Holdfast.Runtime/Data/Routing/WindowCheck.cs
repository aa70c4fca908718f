using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// Finds out whether a lane's window is filled by requests that wait at the leader, for example behind a long script (docs/adr/0016).
/// It sends a write that changes nothing. The leader replies to that after all earlier writes that it has proposed, so any other earlier
/// request is queued there, or behind a request in pieces. A timeout couldn't distinguish those from the writes of a slow disk, which the
/// window must limit.
/// </summary>
internal sealed class WindowCheck(Router router, RoutingTable table) : IReplySink
{
    private readonly Dictionary<ulong, (ForwardLane Lane, ulong Order)> _inFlight = [];

    private EngineSession Session => field ??= new EngineSession(router, this, isForwarder: false) { IsCounted = false };

    /// <summary>Checks the requests up to <paramref name="order"/>, unless the lane has a check in flight.</summary>
    public void Send(ForwardLane lane, ulong order, long nowMicros)
    {
        ulong id = lane.Partition.Value + 1UL;
        if (_inFlight.TryAdd(id, (lane, order)))
        {
            long deadlineMicros = nowMicros + (Limits.DefaultTimeoutMs * 1000L);
            var write = PendingRequest.Of(Session, NoOpWrite.For(id, lane.Partition, table.KeyIn(lane.Partition)), deadlineMicros);
            router.Forwarder.ForwardAside(lane.Target, lane.Partition, write, isLargeStep: false);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            if (_inFlight.Remove(reply.Id, out (ForwardLane Lane, ulong Order) check) && reply.Outcome == Outcome.Done)
            {
                router.Forwarder.CountAsQueued(check.Lane, check.Order);
            }

            replies = replies[consumed..];
        }
    }
}
