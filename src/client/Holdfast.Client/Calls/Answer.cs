using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Client.Calls;

/// <summary>A reply with bytes of its own, for callers that outlive the connection's buffer.</summary>
internal sealed record Answer
{
    public Answer(scoped in Reply reply)
    {
        Fault = reply.Fault;
        Outcome = reply.Outcome;
        Flags = reply.Flags;
        Revision = reply.Revision;
        Number = reply.Number;
        TimeToLive = TimeLeft.Of(reply.TimeToLiveMs);
        RetryAfterMs = reply.RetryAfterMs;
        Payload = reply.Payload.ToArray();
    }

    public FaultCode Fault { get; }

    public Outcome Outcome { get; }

    public ReplyFlags Flags { get; }

    public Revision Revision { get; }

    public long Number { get; }

    public TimeSpan? TimeToLive { get; }

    public uint RetryAfterMs { get; }

    public byte[] Payload { get; }

    /// <summary>Whether the call failed because its <see cref="Call.SlotVersion"/> is not that of <see cref="Caller.Layout"/>.</summary>
    public bool HasMoved => Fault == FaultCode.Moved;

    public bool Found => (Flags & ReplyFlags.Found) != ReplyFlags.None;

    public bool Created => (Flags & ReplyFlags.Created) != ReplyFlags.None;

    public bool More => (Flags & ReplyFlags.More) != ReplyFlags.None;

    /// <summary>Nodes of 0.4.0 report a wrong type as <c>unsupported</c>, with the real code as the number.</summary>
    public FailureCause Cause => Fault == FaultCode.WrongType || (Fault == FaultCode.Unsupported && Number == (long)FaultCode.WrongType)
        ? FailureCause.WrongType
        : FailureCause.None;

    /// <summary>The index of the operation that failed a batch; null when it failed as a whole.</summary>
    public int? BatchIndexOf(Operation operation) => operation == Operation.Batch ? FaultTable.FailedOperation(Fault, Flags, Number) : null;

    public Fault ToFault() => new(Fault, Outcome, Encoding.UTF8.GetString(Payload), Revision, RetryAfterMs);
}
