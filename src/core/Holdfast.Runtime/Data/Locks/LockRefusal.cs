using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>The reply to a step or commit that may not wait for a lock. Nodes recognize it by its text.</summary>
internal static class LockRefusal
{
    private static ReadOnlySpan<byte> ByDraft => "a key is reserved by an older script"u8;

    private static ReadOnlySpan<byte> ByTransaction => "a key is locked by an older transaction"u8;

    /// <summary>Creates one. <paramref name="lostHome"/> is the partition without a leader that has to decide the holder, if any.</summary>
    public static Reply Create(bool isByDraft, PartitionId? lostHome) => new()
    {
        Fault = FaultCode.Overloaded,
        Outcome = Outcome.NotApplied,
        Flags = ReplyFlags.AsWhole,
        Revision = new Revision(lostHome?.Value + 1UL ?? 0),
        Payload = isByDraft ? ByDraft : ByTransaction,
    };

    public static bool Is(in Reply reply) =>
        IsByDraft(reply) || (reply.Fault == FaultCode.Overloaded && reply.Payload.SequenceEqual(ByTransaction));

    /// <summary>Whether the holder is a draft, which will probably change the key.</summary>
    public static bool IsByDraft(in Reply reply) => reply.Fault == FaultCode.Overloaded && reply.Payload.SequenceEqual(ByDraft);

    /// <summary>The partition that must have a leader before a retry can succeed; null if the reply names none.</summary>
    public static PartitionId? LostHomeOf(in Reply reply) =>
        reply.Revision.Value > 0 && Is(reply) ? new PartitionId((uint)reply.Revision.Value - 1) : null;
}
