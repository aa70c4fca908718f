using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Reads a page of a history.</summary>
internal sealed unsafe class ChangeReader(ChangeBlocks blocks)
{
    private readonly EarlierValues _values = new();

    // By chain, its last change that this page may reach, up to the query's LastOnlyUntil.
    private readonly Dictionary<nint, Revision> _lastOfChain = [];

    /// <summary>Visits the changes of a query, which start at or after a position.</summary>
    public ChangesResult Read<TVisitor>(long start, Revision last, in ChangeQuery query, ref TVisitor visitor)
        where TVisitor : IChangeVisitor, allows ref struct
    {
        blocks.NoteRead(last);
        FindLastOfChains(start, query);
        Revision through = query.After;
        long given = 0;
        long scanned = 0;
        bool hasMore = false;
        for (long position = start, end = blocks.End; position < end;)
        {
            Change change = blocks.At(position);
            position = blocks.After(position, change.Size);
            if (change.Revision <= query.After)
            {
                continue;
            }

            hasMore = (given >= query.MaxBytes || scanned >= query.MaxScannedBytes) && scanned > 0 && change.Revision > through;
            if (hasMore)
            {
                break;
            }

            through = change.Revision;
            scanned += change.Size;
            if ((change.Fields.Kind is ChangeKind.Flush or ChangeKind.Slots || change.Key.StartsWith(query.Prefix))
                && !IsSuperseded(change) && (query.WithEvents || change.Fields.Kind != ChangeKind.Events))
            {
                bool hasValue = change.Fields.Kind != ChangeKind.Put || change.Fields.ValueLength <= query.MaxStringBytes;
                visitor.Visit(new ChangeView(change, hasValue ? _values : null));
                given += Change.HeadSize + change.Key.Length + (hasValue ? change.Fields.ValueLength : 0)
                    + (change.Transaction.IsNone ? 0 : TransactionId.Size);
            }
        }

        _values.Release();
        return new ChangesResult(hasMore ? through : last, hasMore, HasGap: false);
    }

    private bool IsSuperseded(Change change) =>
        change.IsLong && _lastOfChain.TryGetValue((nint)change.Chained.Chain, out Revision last) && change.Revision < last;

    private void FindLastOfChains(long position, in ChangeQuery query)
    {
        _lastOfChain.Clear();
        long end = query.LastOnlyUntil > query.After ? blocks.End : position;
        for (long scanned = 0; position < end && scanned < query.MaxScannedBytes;)
        {
            Change change = blocks.At(position);
            if (change.Revision > query.LastOnlyUntil)
            {
                return;
            }

            if (change.IsLong)
            {
                _lastOfChain[(nint)change.Chained.Chain] = change.Revision;
            }

            scanned += change.Revision > query.After ? change.Size : 0;
            position = blocks.After(position, change.Size);
        }
    }
}
