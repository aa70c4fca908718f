using Holdfast.Api;

namespace Holdfast.Runtime.Groups;

/// <content>Which reads count as uses of their keys.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>To be called right after <see cref="Read"/>. Asking whether a key exists, its type or its deadline is no use, and neither is a listing.</summary>
    public void NoteUses(in Request read, in Reply reply)
    {
        if (read.Operation == Operation.Get && reply.Flags == ReplyFlags.Found)
        {
            State.NoteUseOfFound();
        }
        else if (read.Operation == Operation.Query)
        {
            State.NoteUses(read.Value, _slots.Of(read.Value, PartitionBy));
        }
    }
}
