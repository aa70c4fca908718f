using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>An item of a batch as the reply that its operation gets when it is a request of its own.</summary>
public static class ItemReply
{
    /// <summary>The reply; it shares the item's payload.</summary>
    public static Reply Of(scoped in BatchItem item, Operation operation)
    {
        // An item tells of an absent key by its flags alone. That is a fault only where the key is a source.
        bool isFound = (item.Flags & BatchItemFlags.Found) != BatchItemFlags.None;
        bool lacksSource = !isFound && item.Fault == FaultCode.None && operation is Operation.Copy or Operation.Rename;
        FaultCode fault = lacksSource ? FaultCode.NotFound : item.Fault;
        return new Reply
        {
            Fault = fault,
            Outcome = fault == FaultCode.None ? Outcome.Done : Outcome.NotApplied,
            Flags = isFound ? ReplyFlags.Found : ReplyFlags.None,
            Revision = item.Revision,
            Number = NumberOf(item, operation),
            TimeToLiveMs = item.TimeToLiveMs,
            Payload = item.Payload,
        };
    }

    private static long NumberOf(in BatchItem item, Operation operation) => operation switch
    {
        Operation.Get or Operation.Measure or Operation.Append => item.Length,
        Operation.Expire => (item.Flags & BatchItemFlags.Changed) != BatchItemFlags.None ? 1 : 0,
        Operation.Deadline => (long)item.DeadlineMs,
        _ => item.Number,
    };
}
