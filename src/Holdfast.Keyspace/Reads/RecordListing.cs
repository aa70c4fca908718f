using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Goes through records in key order.</summary>
internal static class RecordListing
{
    /// <summary>Visits the records of a query, up to a revision, whose deadline is after a time.</summary>
    public static ListResult List<TCursor, TVisitor>(
        TCursor cursor, Revision through, ulong asOfMs, in ListQuery query, ref TVisitor visitor)
        where TCursor : struct, IRecordCursor
        where TVisitor : IPairVisitor, allows ref struct
    {
        (int count, int skipped, int lastKeyBytes) = (0, 0, 0);
        long bytes = 0;
        for (Record record = cursor.Current; record.IsBefore(query.End); record = cursor.Current)
        {
            if (query.IsFull(count, bytes, lastKeyBytes))
            {
                return new ListResult(count, bytes, More: true);
            }

            bool passes = record.IsPast(asOfMs) || record.Revision > through || (record.Type != KeyType.String && IsHidden(record, query));
            if (passes && skipped++ >= Math.Max(query.MaxSkipped, 1))
            {
                return new ListResult(count, bytes, More: true) { NextKey = record.Key.ToArray() };
            }

            if (!passes)
            {
                ValueView value = query.KeysOnly && record.Type == KeyType.String
                    ? new ValueView(record.Revision, record.DeadlineMs, default)
                    : record.ViewAt(asOfMs);
                visitor.Visit(new PairView(record.Slot, record.Key, value));
                (count, lastKeyBytes) = (count + 1, record.Key.Length);
                bytes += record.Key.Length
                    + (!query.WithElements ? Math.Min(value.Value.Length, query.ShownBytes) : value.IsLong ? query.MaxBytes : value.Bytes);
            }

            cursor.MoveNext();
        }

        return new ListResult(count, bytes, More: false);
    }

    /// <summary>Whether there is a record, and its key is before an end; an empty end is none.</summary>
    public static bool IsBefore(this Record record, ReadOnlySpan<byte> end) =>
        !record.IsNone && (end.IsEmpty || record.Key.SequenceCompareTo(end) < 0);

    private static bool IsHidden(Record collection, in ListQuery query) =>
        query.StringsOnly || (collection.Type == KeyType.Space && !(query.WithSpaces && SpaceName.IsKey(collection.Key)));
}
