using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>A reply as a value that outlives its buffer.</summary>
internal sealed record ClientAnswer
{
    public ulong Id { get; init; }

    public FaultCode Fault { get; init; }

    public Outcome Outcome { get; init; }

    public ReplyFlags Flags { get; init; }

    public Revision Revision { get; init; }

    public long Number { get; init; }

    public ulong TimeToLiveMs { get; init; }

    public uint StalenessMs { get; init; }

    public string Payload { get; init; } = "";

    /// <summary>A copy of a reply.</summary>
    public static ClientAnswer Of(in Reply reply) => new()
    {
        Id = reply.Id,
        Fault = reply.Fault,
        Outcome = reply.Outcome,
        Flags = reply.Flags,
        Revision = reply.Revision,
        Number = reply.Number,
        TimeToLiveMs = reply.TimeToLiveMs,
        StalenessMs = reply.StalenessMs ?? 0,
        Payload = Encoding.Latin1.GetString(reply.Payload),
    };

    /// <summary>An operation with what this tells of it.</summary>
    public ClientOperation Complete(ClientOperation operation) => operation with
    {
        Outcome = Fault switch
        {
            FaultCode.None => OperationOutcome.Done,
            FaultCode.ConditionFailed or FaultCode.NotAnInteger or FaultCode.Overflow => OperationOutcome.Refused,
            _ => Outcome == Outcome.NotApplied ? OperationOutcome.NotApplied : OperationOutcome.Unknown,
        },
        Fault = Fault,
        Found = Flags.HasFlag(ReplyFlags.Found),
        Created = Flags.HasFlag(ReplyFlags.Created),
        Read = Fault != FaultCode.None ? ""
            : operation.Call is not null ? CollectionCall.TextOf(Payload)
            : operation.Operation == Operation.Get ? Payload : "",
        Revision = Revision.Value,
        Number = Number,
        TimeToLiveMs = TimeToLiveMs,
        StalenessMs = StalenessMs,
        Told = Fault != FaultCode.None ? [] : operation.Operation switch
        {
            Operation.Batch => KeyAnswer.OfBatch(operation.Parts, Payload),
            Operation.List => [.. operation.Told, .. KeyAnswer.OfPage(Payload)],
            _ => [],
        },
    };
}
