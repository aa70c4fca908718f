using Holdfast.Primitives;

namespace Holdfast.Consensus;

/// <summary>Whether a follower can believe what a leader sends, before anything is done with it.</summary>
internal static class AppendCheck
{
    /// <summary>What is wrong with an append, or with the snapshot that a chunk is of, to finish "replica 2 ..."; null when nothing is.</summary>
    public static string? FaultOf(RaftLog log, in Message message)
    {
        EntryId previous = message.LogPosition;
        foreach (ref readonly Entry entry in message.Entries.Span)
        {
            if (entry.Id.Index != previous.Index.Next || entry.Id.Term < previous.Term || entry.Id.Term > message.Term)
            {
                return $"sent entry {entry.Id} after {previous} in term {message.Term}";
            }

            if (entry.Kind == EntryKind.Configuration
                && !(Configuration.TryDecode(entry.Data.Span, out Configuration? configuration) && configuration!.Voters.Count > 0))
            {
                return $"sent a configuration at {entry.Id} that this version can't read";
            }

            previous = entry.Id;
        }

        return FindConflict(log, message);
    }

    /// <summary>
    /// A leader holds all that is committed (leader completeness, Ongaro §3.6.3). Where logs agree on an entry they agree on all before it,
    /// so the last one that is committed here is enough to compare.
    /// </summary>
    private static string? FindConflict(RaftLog log, in Message message)
    {
        EntryId last = message.LogPosition;
        if (last.Index > log.Commit)
        {
            return null;
        }

        int committed = (int)Math.Min(log.Commit - last.Index, (ulong)message.Entries.Length);
        last = committed > 0 ? message.Entries.Span[committed - 1].Id : last;
        return log.TryTerm(last.Index, out Term term) && term != last.Term
            ? $"claims to lead term {message.Term} with entry {last}, "
                + $"which conflicts with the committed entry {new EntryId(term, last.Index)}"
            : null;
    }
}
