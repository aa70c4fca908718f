using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Which reads count as uses of their keys, and those that ask about uses.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>For a query that runs on a copy of its keys. One that runs here notes its uses itself.</summary>
    public void NoteUsesOfQuery(scoped in Request read)
    {
        if (IsUse(read))
        {
            State.Uses.NoteCall(read.Value, _slots.Of(read.Value, PartitionBy));
        }
    }

    /// <summary>
    /// To be called right after <see cref="Read"/>. Listings don't count as uses, nor do reads of a key's existence, type or deadline.
    /// </summary>
    public void NoteUses(scoped in Request read, ref Reply reply)
    {
        bool asksForUses = UseReads.IsOne(read);
        if (reply.Flags != ReplyFlags.Found)
        {
            // A draft that has created the key needs to know the policy.
            if (asksForUses && reply.Fault == FaultCode.None && !State.Uses.Keeps((UseMeasure)read.Argument))
            {
                reply.Payload = UseMeasures.NotKept;
            }

            return;
        }

        if (read.Operation == Operation.Get || read is { Operation: Operation.Measure, Argument: (long)UseMeasure.Touch })
        {
            State.Uses.NoteFound();
        }
        else if (asksForUses)
        {
            long? told = State.Uses.OfFound((UseMeasure)read.Argument);
            reply.Number = told ?? 0;
            reply.Payload = told is null ? UseMeasures.NotKept : UseMeasures.Told;
        }
    }

    // A draft may fetch a key that it doesn't use. Its commit reports those that it has used.
    private static bool IsUse(scoped in Request query) => !KeyContent.IsFetch(query);
}
