using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Reading the state as it was at an earlier moment.</content>
public sealed partial class KeyspaceState
{
    private readonly Dictionary<TransactionId, KeyspaceCut> _cuts = [];

    // They have collections in common with the present state.
    private readonly Queue<KeyspaceCut> _endedCuts = new();

    /// <summary>Whether items that were removed from a large collection may still count in <see cref="UsedBytes"/>.</summary>
    public bool HoldsRemovedItems =>
        _walk is not null || _cuts.Count + _endedCuts.Count + _state.Abandoned.Count > 0
        || _state.IsScrubbingTrees || _state.Records.Blocks.HasEnded;

    // Those that can't be read any more, until somebody hears of it.
    private readonly Dictionary<TransactionId, CutLoss> _lostCuts = [];

    /// <summary>The most memory that all cuts together may take: the one that needs more is lost.</summary>
    public long MaxCutBytes { get; set; } = long.MaxValue;

    /// <summary>Whether the moments that transactions ask for are kept here: they are for whoever reads them, and no part of the state.</summary>
    public bool KeepsMoments { get; set; }

    /// <summary>Keeps the state as it is now for <see cref="ListCut"/>, until <see cref="EndCut"/>. Does nothing when that cut is there.</summary>
    /// <param name="id">The transaction that made it.</param>
    public void BeginCut(TransactionId id)
    {
        if (!_cuts.ContainsKey(id))
        {
            _cuts.Add(id, new KeyspaceCut(_arena, Revision, TimeMs, Count - CountPast(), _state.Records.Blocks));
        }
    }

    /// <summary>The number of keys in a cut; null when it can't be read.</summary>
    public long? CountCut(TransactionId id, out CutLoss loss)
    {
        loss = _lostCuts.GetValueOrDefault(id);
        return _cuts.TryGetValue(id, out KeyspaceCut? cut) ? cut.Count : null;
    }

    /// <summary>
    /// As <see cref="List"/>, of a cut. Whoever reads values goes forward alone: what lies before the start is given up. Keys alone can be read again.
    /// </summary>
    public CutLoss? ListCut<TVisitor>(TransactionId id, in ListQuery query, ref TVisitor visitor, out ListResult result)
        where TVisitor : IPairVisitor, allows ref struct
    {
        result = default;
        if (!_cuts.TryGetValue(id, out KeyspaceCut? cut))
        {
            return _lostCuts.GetValueOrDefault(id);
        }

        if (!query.KeysOnly)
        {
            cut.Reach(query.Start);
        }

        bool exclusive = query.StartExclusive && !query.Start.IsEmpty;
        CutCursor cursor = cut.Seek((cut.Left ?? _state).Seek(query.Start, exclusive), query.Start, exclusive);
        result = RecordListing.List(cursor, cut.Revision, cut.TimeMs, query, ref visitor);
        return null;
    }

    /// <summary>As <see cref="Scan"/>, of a cut; what was kept of it comes last.</summary>
    public CutLoss? ScanCut<TVisitor>(TransactionId id, ScanCursor from, ScanCursor end, int count, ref TVisitor visitor, out ScanCursor next)
        where TVisitor : IPairVisitor, allows ref struct
    {
        next = ScanCursor.Zero;
        if (!_cuts.TryGetValue(id, out KeyspaceCut? cut))
        {
            return _lostCuts.GetValueOrDefault(id);
        }

        next = Scan(cut.Left ?? _state, cut.Revision, cut.TimeMs, from, end, count, ref visitor);
        ulong before = next == ScanCursor.Zero ? end.Value : next.Value;
        for (TreeCursor kept = cut.Kept; !kept.Current.IsNone; kept.MoveNext())
        {
            Record record = kept.Current;
            ulong at = _state.PlaceOf(record).Order >> KeyPlace.CursorShift;
            if (at >= from.Value && at < before && !record.IsPast(cut.TimeMs) && record.Type != KeyType.Space)
            {
                visitor.Visit(new PairView(record.Slot, record.Key, record.ViewAt(cut.TimeMs)));
            }
        }

        return null;
    }

    /// <summary>The revision and the group time, in ms, that a cut is of; null when it isn't kept.</summary>
    public (Revision Revision, ulong TimeMs)? PositionOf(TransactionId id) => _cuts.TryGetValue(id, out KeyspaceCut? cut) ? (cut.Revision, cut.TimeMs) : null;

    /// <summary>Gives up a cut, if it is there. <see cref="Reclaim(long)"/> frees what it held.</summary>
    public void EndCut(TransactionId id)
    {
        _lostCuts.Remove(id);
        if (_cuts.Remove(id, out KeyspaceCut? cut))
        {
            if (cut.HasCollections && cut.Left is null)
            {
                _endedCuts.Enqueue(cut);
            }
            else
            {
                _leftBehind.Enqueue(cut.Heap);
            }

            if (cut.Left is { } left)
            {
                EndReading(left);
            }
        }
    }

    private void FreeEndedCuts(ref long budget)
    {
        while (budget > 0 && _endedCuts.TryPeek(out KeyspaceCut? cut) && cut.FreeKept(ref budget))
        {
            _leftBehind.Enqueue(_endedCuts.Dequeue().Heap);
        }
    }

    // What they had in common with a state goes with that.
    private void LeaveEndedCuts()
    {
        while (_endedCuts.TryDequeue(out KeyspaceCut? cut))
        {
            _leftBehind.Enqueue(cut.Heap);
        }
    }

    private void KeepMoment(in TransactionBody step)
    {
        if (KeepsMoments && step.Is(TransactionFlags.Cuts))
        {
            BeginCut(step.Id);
        }
    }

    // Also while the cuts are gone through, which may lose some of theirs.
    private void LoseCut(TransactionId id, CutLoss loss)
    {
        EndCut(id);
        _lostCuts.Add(id, loss);
    }

    private void KeepForCuts(Record record)
    {
        long usedBytes = -1;
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (!cut.Needs(record))
            {
                continue;
            }

            usedBytes = usedBytes < 0 ? _cuts.Values.Sum(other => other.Heap.UsedBytes) : usedBytes;
            if (usedBytes + record.Size > MaxCutBytes)
            {
                usedBytes -= cut.Heap.UsedBytes;
                LoseCut(id, CutLoss.TooMuchChanged);
            }
            else
            {
                usedBytes += record.Size;
                cut.Keep(record);
            }
        }
    }

    // A flush frees nothing that a cut still shows. That is no harm until others need the room.
    private void LoseFlushedCuts()
    {
        foreach ((TransactionId id, KeyspaceCut cut) in _cuts)
        {
            if (cut.Left is { } left && Math.Min(left.UsedBytes, _state.UsedBytes) > MaxCutBytes)
            {
                LoseCut(id, CutLoss.TooMuchChanged);
            }
        }
    }

    // The keys that wait to be removed, since their deadline has passed. Only where very many do, not all of them are seen.
    private long CountPast()
    {
        long past = 0;
        for (TreeCursor next = _state.ByDeadline(); past < MaxCounted && !next.Current.IsNone && IsPast(next.Current); next.MoveNext())
        {
            past += next.Current.Type == KeyType.Space ? 0 : 1;
        }

        return past;
    }
}
