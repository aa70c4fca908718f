using Holdfast.Api;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Which reads count as uses of their keys, and those that ask about uses.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>To be called before <see cref="Read"/>, because it also prefetches the keys of a query.</summary>
    public void NoteUsesOfQuery(scoped in Request read)
    {
        if (read.Operation == Operation.Query)
        {
            State.Uses.NoteCall(read.Value, _slots.Of(read.Value, PartitionBy));
        }
    }

    /// <summary>
    /// To be called right after <see cref="Read"/>. Listings don't count as uses, nor do reads of a key's existence, type or deadline.
    /// </summary>
    public void NoteUses(scoped in Request read, ref Reply reply)
    {
        if (reply.Flags != ReplyFlags.Found)
        {
            return;
        }

        if (read.Operation == Operation.Get || read is { Operation: Operation.Measure, Argument: (long)UseMeasure.Touch })
        {
            State.Uses.NoteFound();
        }
        else if (read is { Operation: Operation.Measure, Argument: (long)UseMeasure.IdleTime or (long)UseMeasure.Frequency })
        {
            long? told = State.Uses.OfFound((UseMeasure)read.Argument);
            reply.Number = told ?? 0;
            reply.Payload = told is null ? UseMeasures.NotKept : UseMeasures.Told;
        }
    }
}
