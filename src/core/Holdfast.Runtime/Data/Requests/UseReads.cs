using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>Reads of a key's idle time or frequency. Replicas don't agree on these, so they never come from the log.</summary>
internal static class UseReads
{
    public static bool IsOne(in Request request) =>
        request is { Operation: Operation.Measure, Argument: (long)UseMeasure.IdleTime or (long)UseMeasure.Frequency };

    /// <summary>Whether the reply to such a read shows only that the key exists, like one from the log.</summary>
    public static bool LacksResult(in Reply reply) => (reply.Flags & ReplyFlags.Found) != ReplyFlags.None
        && !reply.Payload.SequenceEqual(UseMeasures.Told) && !reply.Payload.SequenceEqual(UseMeasures.NotKept);
}
