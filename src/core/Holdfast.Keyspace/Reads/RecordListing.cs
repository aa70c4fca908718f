using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Visits the records that a view shows, of the current table or of a cut.</summary>
internal static class RecordListing
{
    /// <summary>Visits the records of a query in key order.</summary>
    public static ListResult List<TCursor, TVisitor>(
        TCursor records, KeyView view, in ListQuery query, ref TVisitor visitor, KeyspaceCut? cut = null)
        where TCursor : struct, IRecordCursor
        where TVisitor : IPairVisitor, allows ref struct
    {
        (int count, int skipped) = (0, 0);
        long bytes = 0;
        KeyCursor<TCursor> cursor = (view with { WithSpaces = query.WithSpaces }).Over(records);
        for (; cursor.IsBefore(query.End); cursor.MoveNext())
        {
            if (query.IsFull(count, bytes))
            {
                return new ListResult(count, bytes, More: true);
            }

            bool passes = !cursor.TryGet(out Record record) || (query.StringsOnly && record.Type != KeyType.String);
            if (passes && skipped++ >= Math.Max(query.MaxSkipped, 1))
            {
                return new ListResult(count, bytes, More: true) { NextKey = cursor.Position.ToArray() };
            }

            if (!passes)
            {
                ValueView value = query.KeysOnly && record.Type == KeyType.String
                    ? new ValueView(record.Revision, record.DeadlineMs, default)
                    : record.ViewAt(view.TimeMs);
                var pair = new PairView(record.Slot, record.Key, value) { Edited = query.KeysOnly ? null : cut?.FindEdited(record.Key) };
                visitor.Visit(pair);
                count++;
                bytes += record.Key.Length + (!query.WithElements || value.Type == KeyType.String
                    ? Math.Min(pair.StringLength, query.ShownBytes)
                    : value.IsLong ? query.MaxBytes : value.Bytes);
            }
        }

        return new ListResult(count, bytes, More: false);
    }

    /// <inheritdoc cref="KeyspaceState.Scan"/>
    public static ScanCursor Scan<TVisitor>(
        HashRun run, RecordTable table, KeyView view, ScanCursor from, ScanCursor end, int count, ref TVisitor visitor,
        int? database = null)
        where TVisitor : IPairVisitor, allows ref struct
    {
        ulong limit = Math.Min(end.Value, ScanCursor.End.Value);
        if (from.Value >= limit)
        {
            return ScanCursor.Zero;
        }

        int looked = 0;
        ulong last = 0;
        run.Seek(table.Hashes, from.Value << KeyPlace.CursorShift);
        if (database is not null)
        {
            ReadDatabase(run, table, database.Value, from.Value << KeyPlace.CursorShift);
        }

        while (run.TryNext(out PlacedRecord placed))
        {
            ulong cursor = placed.Order >> KeyPlace.CursorShift;
            if (cursor >= limit)
            {
                return ScanCursor.Zero;
            }

            if (looked >= Math.Max(count, 1) && cursor - last >= ScanCursor.PageGap)
            {
                return new ScanCursor(cursor);
            }

            Record record = placed.Record;
            if (view.Shows(record))
            {
                visitor.Visit(new PairView(record.Slot, record.Key, record.ViewAt(view.TimeMs)));
            }

            last = cursor;
            looked++;
        }

        return ScanCursor.Zero;
    }

    // The run gets the database's keys as its last bucket.
    private static void ReadDatabase(HashRun run, RecordTable table, int database, ulong fromOrder)
    {
        run.Begin(last: ulong.MaxValue);
        foreach ((byte[] start, byte[] end) in DatabaseRanges.Of(database))
        {
            TreeCursor keys = table.Seek(start, exclusive: false);
            for (; keys.Current is { IsNone: false } record && (end.Length == 0 || record.Key.SequenceCompareTo(end) < 0); keys.MoveNext())
            {
                if (table.PlaceOf(record.Slot, record.Key).Order is var order && order >= fromOrder)
                {
                    run.Add(new PlacedRecord(order, record));
                }
            }
        }

        _ = run.End();
    }
}
