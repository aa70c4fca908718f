using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>Lets a partition free the results of the writes that have passed a slow one (docs/adr/0009).</summary>
internal sealed class ResultReleaser(Router router) : IReplySink
{
    private readonly Dictionary<ulong, ForwardLane> _inFlight = [];
    private ulong _lastId;

    private EngineSession Session => field ??= new EngineSession(router, this, isForwarder: false) { IsCounted = false };

    /// <summary>Sends the lane's closed numbers if needed. It doesn't wait for an earlier release, which may be lost.</summary>
    public void SendIfNeeded(ForwardLane lane, long nowMicros)
    {
        if (lane.Session.NeedsRelease && router.ServerOf(lane.Partition) is { } leader)
        {
            _inFlight.Add(++_lastId, lane);
            var release = new Request
            {
                Id = _lastId,
                Operation = Operation.ReleaseResults,
                Partition = lane.Partition,
                Value = lane.Session.TakeRelease(),
            };
            var pending = PendingRequest.Of(Session, release, nowMicros + (Limits.DefaultTimeoutMs * 1000L));
            router.Forwarder.ForwardAside(leader, lane.Partition, pending, isLargeStep: false);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        while (Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done)
        {
            if (_inFlight.Remove(reply.Id, out ForwardLane? lane) && reply.Outcome != Outcome.Done)
            {
                lane.Session.OnReleaseFailed();
            }

            replies = replies[consumed..];
        }
    }
}
