using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// Makes a follower's stale reads of spaces see all that the leader's replies have shown to this node's clients, as on an etcd member.
/// Each such reply names a committed entry, and a read waits until the replica has applied it. That needs no message, and so no quorum.
/// </summary>
internal sealed class SpaceReads(PartitionReplica replica)
{
    /// <summary>How long a read waits for entries that the replica has not received. It is long enough for an election.</summary>
    private const long MaxWaitMicros = 2_000_000;

    private readonly Queue<(PendingRequest Read, LogIndex Needed, long SinceMicros)> _waiting = new();
    private EntryId _shown;

    /// <summary>Whether a read has stopped waiting, and the replica has not caught up since.</summary>
    private bool _isLagging;

    public int Count => _waiting.Count;

    /// <summary>Whether a read would have to wait.</summary>
    public bool IsBehind => replica.StateIndex < _shown.Index;

    /// <summary>Adds the term and the applied entry to the reply to a call on a space, in fields that such replies don't use.</summary>
    public void Stamp(ref Reply reply, EntryId applied)
    {
        if (reply.Fault == FaultCode.None)
        {
            reply.TimeToLiveMs = SpaceCalls.TermOf(replica.Machine.State.SlotVersion, replica.Raft.Term.Value);
            reply.Number = applied.Term == replica.Raft.Term ? (long)applied.Index.Value : 0;
        }
    }

    /// <summary>Takes a stamped reply of another node. Returns whether the replica now has entries to apply.</summary>
    public bool Observe(in Reply reply)
    {
        var entry = new EntryId(new Term(SpaceCalls.RaftTermIn(reply.SpaceTerm())), new LogIndex((ulong)reply.Number));
        if (entry.Index <= _shown.Index)
        {
            return false;
        }

        _isLagging &= replica.Raft.Commit < _shown.Index;
        _shown = entry;
        return Commit();
    }

    /// <summary>Commits the shown entry if it has arrived. Returns whether the replica now has entries to apply.</summary>
    public bool Commit()
    {
        LogIndex before = replica.Raft.Commit;
        if (before < _shown.Index)
        {
            replica.Raft.LearnApplied(_shown);
        }

        return replica.Raft.Commit > before;
    }

    public void Add(in PendingRequest read, long nowMicros) => _waiting.Enqueue((read, _shown.Index, nowMicros));

    /// <summary>Takes the reads that the replica can answer now, and those for which it is not worth waiting any longer.</summary>
    public void Take(long nowMicros, List<PendingRequest> ready, List<PendingRequest> late)
    {
        while (_waiting.TryPeek(out (PendingRequest Read, LogIndex Needed, long SinceMicros) first))
        {
            bool lacksEntries = replica.Raft.Commit < first.Needed;
            _isLagging = lacksEntries && (_isLagging || nowMicros - first.SinceMicros >= MaxWaitMicros);
            if (replica.StateIndex < first.Needed && !_isLagging && nowMicros < first.Read.DeadlineMicros)
            {
                break;
            }

            (replica.StateIndex < first.Needed ? late : ready).Add(_waiting.Dequeue().Read);
        }
    }

    public void TakeAll(List<PendingRequest> reads)
    {
        reads.AddRange(_waiting.Select(static waiting => waiting.Read));
        _waiting.Clear();
    }
}
