using System.Runtime.CompilerServices;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// The linearizable reads of a group that wait at its leader. A read takes its place in the log at its arrival: after every
/// proposal of its own session, and before any later one. It is answered once leadership was confirmed by a round that was sent
/// after its arrival (Ongaro §6.4) and its place is applied; or right before the first entry that was proposed after it is applied,
/// since the commit of that entry, whose acknowledgements were sent after the read came, confirms leadership as well.
/// </summary>
/// <remarks>
/// When the leader steps down, a read that a write of its session has followed can't be retried elsewhere, because it could see that
/// write. The reads are then <i>stranded</i>: they stay until the log shows whether the write was committed.
/// </remarks>
internal sealed class ReadQueue
{
    private readonly Queue<WaitingRead> _plain = new();
    private readonly Queue<WaitingRead> _ordered = new();
    private readonly Queue<WaitingRead> _stranded = new();
    private ulong _granted;
    private LogIndex _grantedIndex;
    private bool _hasUnrequested;
    private bool _hasUnwitnessed;

    /// <summary>How many wait.</summary>
    public int Count
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _plain.Count + _ordered.Count + _stranded.Count;
    }

    /// <summary>Whether reads from before a loss of leadership are still here.</summary>
    public bool HasStranded => _stranded.Count > 0;

    /// <summary>The context under which reads that arrive now are to be confirmed.</summary>
    public ulong OpenContext { get; private set; } = 1;

    /// <summary>Adds a read.</summary>
    /// <param name="request">The read.</param>
    /// <param name="arrival">The last entry of the log, and the leader's term, at the read's arrival.</param>
    /// <param name="own">The session's last unapplied entry here, or the one that advances the time for the read; else zero.</param>
    /// <param name="isWitnessed">Whether the follower that forwarded it has confirmed the leadership (docs/adr/0067).</param>
    public void Add(in PendingRequest request, EntryId arrival, LogIndex own, bool isWitnessed = false)
    {
        var read = new WaitingRead(request, arrival, own, OpenContext);
        if (own > LogIndex.Zero || request.Session.OrderedReads > 0)
        {
            request.Session.OrderedReads++;
            _ordered.Enqueue(read);
        }
        else
        {
            _plain.Enqueue(read);
        }

        _hasUnrequested = true;
        _hasUnwitnessed |= !isWitnessed;
    }

    /// <summary>Whether reads arrived since the last call, for which a confirmation under <paramref name="context"/> is to be requested.</summary>
    /// <param name="context">Their context.</param>
    /// <param name="areWitnessed">Whether each of them is witnessed.</param>
    public bool TryClose(out ulong context, out bool areWitnessed)
    {
        (context, areWitnessed) = (OpenContext, !_hasUnwitnessed);
        if (!_hasUnrequested)
        {
            return false;
        }

        _hasUnrequested = _hasUnwitnessed = false;
        OpenContext++;
        return true;
    }

    /// <summary>Leadership was confirmed for a context and all before it.</summary>
    public void Grant(in ReadGrant grant)
    {
        if (grant.Context > _granted)
        {
            _granted = grant.Context;
            _grantedIndex = LogIndex.Max(_grantedIndex, grant.Index);
        }
    }

    /// <summary>Takes the next read that may be answered from the state at <paramref name="applied"/>.</summary>
    public bool TryTakeReady(LogIndex applied, out PendingRequest request) =>
        TryTakeReady(_plain, applied, out request) || Leaves(TryTakeReady(_ordered, applied, out request), request);

    /// <summary>Takes the next read that must be answered before <paramref name="next"/> is applied, and may be.</summary>
    public bool TryTakeBefore(EntryId next, out PendingRequest request) =>
        TryTakeBefore(_stranded, next, out request) || TryTakeBefore(_plain, next, out request)
        || Leaves(TryTakeBefore(_ordered, next, out request), request);

    /// <summary>No read that waits can be confirmed any more.</summary>
    public void Strand()
    {
        foreach (WaitingRead read in _ordered)
        {
            read.Request.Session.OrderedReads--;
        }

        // The sort is stable, and of one session the plain reads came first.
        foreach (WaitingRead read in _plain.Concat(_ordered).OrderBy(read => read.Arrival.Index))
        {
            _stranded.Enqueue(read);
        }

        _plain.Clear();
        _ordered.Clear();
    }

    /// <summary>Whether a write that followed a stranded read may still commit. An entry of a later term proves that it won't.</summary>
    public bool WaitsForWrites(PartitionId partition, Term applied) =>
        _stranded.Any(read => read.Arrival.Term >= applied && IsFollowedByWrite(read, partition));

    /// <summary>Takes the stranded reads, in order.</summary>
    public void TakeStranded(List<PendingRequest> taken) => Take(_stranded, _ => true, taken);

    /// <summary>Takes the stranded reads that arrived before an entry was proposed, in order.</summary>
    public void TakeStrandedBefore(LogIndex entry, List<PendingRequest> taken)
    {
        while (_stranded.TryPeek(out WaitingRead read) && read.Arrival.Index < entry)
        {
            taken.Add(_stranded.Dequeue().Request);
        }
    }

    /// <summary>Takes the stranded reads that a write of their session has followed.</summary>
    public void TakeFollowedByWrites(PartitionId partition, List<PendingRequest> taken) =>
        Take(_stranded, read => IsFollowedByWrite(read, partition), taken);

    /// <summary>Takes all reads whose deadline passed.</summary>
    public void TakeLate(long nowMicros, List<PendingRequest> late)
    {
        if (Count == 0)
        {
            return;
        }

        bool IsLate(WaitingRead read) => read.Request.DeadlineMicros <= nowMicros;

        Take(_stranded, IsLate, late);
        Take(_plain, IsLate, late);
        int others = late.Count;
        Take(_ordered, IsLate, late);
        for (int i = others; i < late.Count; i++)
        {
            late[i].Session.OrderedReads--;
        }
    }

    private static bool IsFollowedByWrite(in WaitingRead read, PartitionId partition) =>
        read.Request.Session.LastProposed(partition, read.Arrival.Term) > read.Arrival.Index
        && ClientKey.Of(read.Request.Session, read.Request.Decode()) is not null;

    private static bool Leaves(bool isTaken, in PendingRequest ordered)
    {
        if (isTaken)
        {
            ordered.Session.OrderedReads--;
        }

        return isTaken;
    }

    private bool TryTakeReady(Queue<WaitingRead> queue, LogIndex applied, out PendingRequest request)
    {
        request = default;
        if (!queue.TryPeek(out WaitingRead read)
            || read.Context > _granted
            || LogIndex.Max(read.Own, _grantedIndex) > applied)
        {
            return false;
        }

        request = queue.Dequeue().Request;
        return true;
    }

    private static bool TryTakeBefore(Queue<WaitingRead> queue, EntryId next, out PendingRequest request)
    {
        request = default;
        if (!queue.TryPeek(out WaitingRead read) || read.Arrival.Index >= next.Index || read.Arrival.Term != next.Term)
        {
            return false;
        }

        request = queue.Dequeue().Request;
        return true;
    }

    private static void Take(Queue<WaitingRead> queue, Predicate<WaitingRead> match, List<PendingRequest> taken)
    {
        for (int remaining = queue.Count; remaining > 0; remaining--)
        {
            WaitingRead read = queue.Dequeue();
            if (match(read))
            {
                taken.Add(read.Request);
            }
            else
            {
                queue.Enqueue(read);
            }
        }
    }

    private readonly record struct WaitingRead(PendingRequest Request, EntryId Arrival, LogIndex Own, ulong Context);
}
