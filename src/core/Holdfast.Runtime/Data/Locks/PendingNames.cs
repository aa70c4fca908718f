using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>The keys of the commands that are in a leader's log, but not applied yet.</summary>
internal static class PendingNames
{
    /// <summary>False if some are unknown, because their command is in pieces.</summary>
    public static bool TryVisit<TVisitor>(PartitionReplica leader, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        bool hasPending = leader.StateIndex < leader.Raft.LastIndex;
        bool knowsAll = true;
        foreach (ref readonly Entry entry in hasPending ? leader.Raft.EntriesFrom(leader.StateIndex.Next).Span : default)
        {
            knowsAll &= !entry.CompletesCommand();
            if (entry.Kind == EntryKind.Command)
            {
                StoredNames.VisitEntry(entry.Data.Span, ref visitor);
            }
        }

        return knowsAll;
    }
}
