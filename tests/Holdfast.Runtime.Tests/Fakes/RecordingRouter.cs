using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>Refuses every request at once, and remembers who has replies.</summary>
internal sealed class RecordingRouter : IRequestRouter
{
    public Queue<EngineSession> WithReplies { get; } = new();

    public ConnectionQueues Replies { get; } = new(new BudgetShare("replies", BufferBudget.AmpleBytes), engines: 1);

    public RequestBuffers Buffers { get; } = new();

    public RequestCounts Counts { get; } = new();

    public void Route(EngineSession session, ReadOnlySpan<byte> requests)
    {
        while (Request.TryRead(requests, out Request request, out int consumed) == OperationStatus.Done)
        {
            session.Refuse(new NodeId(0), request.Id, FaultCode.Starting, Outcome.NotApplied, "refused");
            requests = requests[consumed..];
        }
    }

    public PartitionId? PartitionOfRead(in Request read) => null;

    public void HasReplies(EngineSession session) => WithReplies.Enqueue(session);

    public void Answered(EngineSession session, in OpenRequest request, in Handover handover, in Reply reply)
    {
    }

    public void AnsweredNode(EngineSession session, in Handover handover, in Reply reply)
    {
    }

    public void Run(EngineSession session, ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
    }
}
