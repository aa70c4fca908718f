using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Lists, scans and counts the current keys.</summary>
internal sealed class KeyReader(TableSet tables, KeyspaceClock clock)
{
    // The keys that one page of a count examines; fewer if each is matched against patterns.
    private const int MaxCounted = 4096;

    // Examining a key is a cache miss, which takes as long as copying this many bytes.
    private const int WorkPerCountedKey = 512;

    private readonly HashRun _run = new();

    private KeyView View => new(clock.Revision, clock.ActingMs);

    /// <inheritdoc cref="KeyspaceState.Scan"/>
    public ScanCursor Scan<TVisitor>(ScanCursor from, ScanCursor end, int count, ref TVisitor visitor, int? database = null)
        where TVisitor : IPairVisitor, allows ref struct =>
        RecordListing.Scan(_run, tables.Current, View, from, end, count, ref visitor, database);

    /// <inheritdoc cref="KeyspaceState.List"/>
    public ListResult List<TVisitor>(in ListQuery query, ref TVisitor visitor)
        where TVisitor : IPairVisitor, allows ref struct =>
        RecordListing.List(tables.Current.Seek(query.Start, query.StartExclusive && !query.Start.IsEmpty), View, query, ref visitor);

    /// <summary>As <see cref="KeyspaceState.CountRange"/>. The work is in the unit of <see cref="CallRunner.Work"/>.</summary>
    public KeyTally Count(ReadOnlySpan<byte> start, bool afterStart, in CountedKeys counted, long limit, out long work)
    {
        var count = new KeyTally { Next = [] };
        int left = Math.Max(1, MaxCounted / (1 + counted.PatternCount));
        KeyCursor<TreeCursor> cursor = View.Over(tables.Current.Seek(start, afterStart && !start.IsEmpty));
        for (work = 0; cursor.IsBefore(counted.End); work += WorkPerCountedKey, cursor.MoveNext())
        {
            bool counts = cursor.TryGet(out Record record) && counted.Match(record.Key);
            if (left-- == 0 || (counts && count.Keys >= limit))
            {
                return count with { Next = cursor.Position.ToArray(), HasNext = counts };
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
        }

        return count;
    }
}
