using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Durability.Wal;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Counts replies, and records where the time of slow requests went.</summary>
/// <param name="options">The node's configuration.</param>
/// <param name="counts">Receives the counts and the slow requests.</param>
/// <param name="logTimes">When this engine's log batches were written; null on a proxy.</param>
/// <param name="clock">The engine's time.</param>
internal sealed class RequestMetrics(EngineOptions options, RequestCounts counts, BatchTimes? logTimes, RaftClock clock)
{
    /// <inheritdoc cref="IRequestRouter.Answered"/>
    public void CountReply(EngineSession session, in OpenRequest request, in Handover handover, in Reply reply)
    {
        // A proxy that reached the wrong node retries at the right one.
        if (session.IsForwarder && reply.Fault == FaultCode.NoLeader)
        {
            return;
        }

        long micros = clock.Micros - request.AskedMicros;
        counts.Add(request.Operation, reply.Fault, reply.Outcome, micros);
        if (session.IsForwarder || session.IsDirected)
        {
            counts.AddDirected(request.Operation);
        }

        if (counts.Slow.Keeps(micros) && RequestCounts.IsTimed(request.Operation))
        {
            RecordSlow(session, request, handover.Micros, reply, isOfNode: false);
        }
    }

    /// <inheritdoc cref="IRequestRouter.AnsweredNode"/>
    public void TimeReplyToNode(EngineSession session, in Handover handover, in Reply reply)
    {
        if (handover.Micros > 0 && counts.Slow.Keeps(clock.Micros - handover.Micros))
        {
            RecordSlow(session, new OpenRequest(handover.Operation, handover.Micros), handover.Micros, reply, isOfNode: true);
        }
    }

    private void RecordSlow(EngineSession session, in OpenRequest request, long sentMicros, in Reply reply, bool isOfNode)
    {
        long nowMicros = clock.Micros;
        sentMicros = request.StepsMicros > 0 ? request.StepsMicros : sentMicros;
        var slow = new SlowRequest
        {
            UnixMs = options.UnixOffsetMs + (nowMicros / 1_000),
            Operation = request.Operation,
            Partition = reply.Partition,
            ServedBy = reply.ServedBy,
            IsOfNode = isOfNode,
            Micros = nowMicros - request.AskedMicros,
            Queued = sentMicros > 0 ? sentMicros - request.AskedMicros : 0,
        };
        slow = sentMicros == 0 ? slow
            : request.StepsMicros > 0 ? slow with { Steps = nowMicros - sentMicros }
            : reply.ServedBy != options.Self ? slow with { Elsewhere = nowMicros - sentMicros }
            : WithLogTimes(slow, sentMicros);
        counts.Slow.Add(slow);
        session.NoteSlow(reply.Id, slow);
    }

    /// <summary>A majority may have had the entry before this node's own disk did. The rest of the time then counts as theirs.</summary>
    private SlowRequest WithLogTimes(SlowRequest slow, long proposedMicros)
    {
        if (logTimes is null || !logTimes.TryFind(proposedMicros, out long submitted, out long completed) || submitted == 0)
        {
            return slow with { Majority = clock.Micros - proposedMicros };
        }

        long written = completed == 0 ? submitted : completed;
        return slow with { Log = submitted - proposedMicros, Disk = written - submitted, Majority = clock.Micros - written };
    }
}
