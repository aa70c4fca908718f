namespace Holdfast.Api;

/// <summary>
/// A blocking command's pop or move that has not waited for its turn (docs/adr/0057). The leader proposes it only if a key has more
/// elements than blocked clients. Otherwise the leader declines it without a log entry.
/// </summary>
public static class GuardedPop
{
    /// <summary>The <see cref="Request.Argument"/> of such a call, or of a batch that pops from the batch's key.</summary>
    public const long Mark = 0x6472617567;

    /// <summary>The reply to one that was declined.</summary>
    public static Reply Declined => new() { Fault = FaultCode.ConditionFailed, Outcome = Outcome.NotApplied, Flags = ReplyFlags.Gap };

    /// <summary>Whether a request is one.</summary>
    public static bool IsGuarded(in Request request) => request.Argument == Mark && request.Operation is Operation.Call or Operation.Batch;

    /// <summary>Whether a reply is <see cref="Declined"/>.</summary>
    public static bool IsDeclined(in Reply reply) => reply is { Fault: FaultCode.ConditionFailed, Flags: ReplyFlags.Gap };
}
