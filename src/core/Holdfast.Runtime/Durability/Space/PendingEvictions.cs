using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Durability.Space;

/// <summary>The keys of a partition that its leader has chosen to evict, until their entries are applied. Their memory counts as free, and none is chosen twice.</summary>
internal sealed class PendingEvictions
{
    private readonly Queue<(LogIndex Index, Revision Revision, long Bytes)> _proposed = new();
    private readonly HashSet<Revision> _revisions = [];
    private readonly List<EvictionCandidate> _chosen = [];
    private readonly ArrayBufferWriter<byte> _victims = new();
    private Term _term;

    /// <summary>The memory of those that were proposed, as of the last <see cref="Settle"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>How many there are, likewise.</summary>
    public int Count => _revisions.Count;

    public bool Has(in EvictionCandidate candidate) => _revisions.Contains(candidate.Revision);

    /// <summary>Forgets those whose entries were applied, or are of a term that has ended.</summary>
    public void Settle(RaftNode raft, LogIndex applied)
    {
        while (_proposed.TryPeek(out (LogIndex Index, Revision Revision, long Bytes) first) && (first.Index <= applied || _term != raft.Term))
        {
            _proposed.Dequeue();
            _revisions.Remove(first.Revision);
            Bytes -= first.Bytes;
        }
    }

    /// <summary>Adds a key to the next entry; false when it is no longer as it was sampled.</summary>
    public bool TryChoose(KeyspaceState state, in EvictionCandidate candidate)
    {
        if (!state.Eviction.TryAddVictim(candidate, _victims))
        {
            return false;
        }

        _chosen.Add(candidate);
        _revisions.Add(candidate.Revision);
        return true;
    }

    /// <summary>Proposes the entry; false when no key was chosen, or the log takes nothing now.</summary>
    public bool TryPropose(Replica replica, ArrayBufferWriter<byte> command)
    {
        if (_chosen.Count == 0)
        {
            return false;
        }

        command.ResetWrittenCount();
        CommandCodec.Encode(Command.Evict(_victims.WrittenSpan), command);
        bool isAccepted = replica.Propose(command.WrittenSpan, out EntryId entry) == ProposeResult.Accepted;
        _term = replica.Raft.Term;
        foreach (EvictionCandidate victim in _chosen)
        {
            if (isAccepted)
            {
                _proposed.Enqueue((entry.Index, victim.Revision, victim.Bytes));
                Bytes += victim.Bytes;
            }
            else
            {
                _revisions.Remove(victim.Revision);
            }
        }

        _chosen.Clear();
        _victims.ResetWrittenCount();
        return isAccepted;
    }
}
