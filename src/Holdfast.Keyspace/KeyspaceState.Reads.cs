using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Reading.</content>
public sealed partial class KeyspaceState
{
    /// <summary>How many keys one step of counting looks at; fewer where each is held against patterns.</summary>
    private const int MaxCounted = 4096;

    /// <summary>A key that is looked at comes from anywhere in memory, which takes as long as copying so many bytes.</summary>
    private const int CountedWork = 512;

    /// <summary>Looks an ordinary key up. Spaces are hidden here, and from all listings and counts.</summary>
    public bool TryGet(Slot slot, ReadOnlySpan<byte> key, out ValueView value)
    {
        Record record = _found = _state.Find(_state.PlaceOf(slot, key), slot, key);
        bool found = !record.IsNone && !IsPast(record) && record.Type != KeyType.Space;
        value = found ? record.ViewAt(_actingMs) : default;
        return found;
    }

    /// <summary>How many keys a numbered database has, counted as <see cref="Count"/> does: constant time.</summary>
    public long CountIn(int database) => _state.Databases.KeysIn(database);

    internal KeyPlace PlaceOf(Slot slot, ReadOnlySpan<byte> key) => _state.PlaceOf(slot, key);

    internal int Prefetch(ReadOnlySpan<KeyPlace> places, bool forWrites) => _state.Hashes.Prefetch(places, forWrites);

    /// <summary>
    /// Gives pairs in the order of (slot, hash), from <paramref name="from"/> to before <paramref name="end"/>: at least
    /// <paramref name="count"/> if there are that many, and then those of the same cursor; fewer where keys are passed over whose
    /// deadline has passed. Returns where to go on, or <see cref="ScanCursor.Zero"/> at the end. A key present from the first to the last
    /// call of an iteration is given at least once.
    /// </summary>
    public ScanCursor Scan<TVisitor>(ScanCursor from, ScanCursor end, int count, ref TVisitor visitor)
        where TVisitor : IPairVisitor, allows ref struct =>
        Scan(_state, Revision, _actingMs, from, end, count, ref visitor);

    // Gives the records up to a revision whose deadline is after a time.
    private ScanCursor Scan<TVisitor>(RecordTable state, Revision through, ulong asOfMs, ScanCursor from, ScanCursor end, int count, ref TVisitor visitor)
        where TVisitor : IPairVisitor, allows ref struct
    {
        ulong limit = Math.Min(end.Value, ScanCursor.End.Value);
        if (from.Value >= limit)
        {
            return ScanCursor.Zero;
        }

        int looked = 0;
        ulong last = 0;
        _run.Seek(state.Hashes, from.Value << KeyPlace.CursorShift);
        while (_run.TryNext(out PlacedRecord placed))
        {
            ulong cursor = placed.Order >> KeyPlace.CursorShift;
            if (cursor >= limit)
            {
                return ScanCursor.Zero;
            }

            if (looked >= Math.Max(count, 1) && cursor != last)
            {
                return new ScanCursor(cursor);
            }

            Record record = placed.Record;
            if (!record.IsPast(asOfMs) && record.Revision <= through && record.Type != KeyType.Space)
            {
                visitor.Visit(new PairView(record.Slot, record.Key, record.ViewAt(asOfMs)));
            }

            last = cursor;
            looked++;
        }

        return ScanCursor.Zero;
    }

    /// <summary>Gives pairs in the order of unsigned key bytes.</summary>
    public ListResult List<TVisitor>(in ListQuery query, ref TVisitor visitor)
        where TVisitor : IPairVisitor, allows ref struct =>
        RecordListing.List(_state.Seek(query.Start, query.StartExclusive && !query.Start.IsEmpty), Revision, _actingMs, query, ref visitor);

    /// <summary>Counts keys in the order of unsigned bytes: a step, which looks at a bounded number of them.</summary>
    /// <param name="start">The first key; empty for the first there is.</param>
    /// <param name="afterStart">Whether that key itself is left out.</param>
    /// <param name="counted">Which keys count.</param>
    /// <param name="limit">The most keys to count.</param>
    public KeyTally CountRange(ReadOnlySpan<byte> start, bool afterStart, in CountedKeys counted, long limit)
    {
        var count = new KeyTally { Next = [] };
        int left = Math.Max(1, MaxCounted / (1 + counted.PatternCount));
        _frame.Work = 0;
        TreeCursor cursor = _state.Seek(start, afterStart && !start.IsEmpty);
        for (Record record = cursor.Current; record.IsBefore(counted.End); record = cursor.Current)
        {
            bool counts = !IsPast(record) && record.Type != KeyType.Space && counted.Match(record.Key);
            if (left-- == 0 || (counts && count.Keys >= limit))
            {
                return count with { Next = record.Key.ToArray(), HasNext = counts };
            }

            if (counts)
            {
                count = count with
                {
                    Keys = count.Keys + 1,
                    Bytes = count.Bytes + record.LogicalBytes - record.Key.Length,
                    Expiring = count.Expiring + (record.HasDeadline ? 1 : 0),
                };
            }

            CountCallWork(CountedWork);
            cursor.MoveNext();
        }

        return count;
    }
}
