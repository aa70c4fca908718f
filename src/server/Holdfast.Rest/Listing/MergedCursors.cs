using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Listing;

/// <summary>All partitions' cursors as one, in the order of unsigned bytes: a heap by the key that each stands at.</summary>
internal sealed class MergedCursors : IDisposable
{
    /// <summary>How many items the pages of all partitions hold together at most, within the bounds of one page.</summary>
    private const int ItemsHeld = 16 * 1024;
    private const int MinPageItems = 16;

    /// <summary>Other requests wait while an engine fills a page.</summary>
    private const int MaxPageItems = 250;

    /// <summary>Of a folder one key is enough, but beside folders there may be many keys.</summary>
    private const int FolderPageItems = 100;

    private readonly ListingRange _range;
    private readonly ListingCursor[] _cursors;
    private readonly PriorityQueue<ListingCursor, ListingCursor> _heap = new(
        Comparer<ListingCursor>.Create(static (left, right) => left.Key.SequenceCompareTo(right.Key)));

    /// <summary>Cursors over so many partitions. Nothing is asked yet.</summary>
    public MergedCursors(int partitions, in ListingQuery query, RestCall call, GateCallPool calls)
    {
        // Of a page of which only some are shown there can be too few.
        KeyRights keys = call.Login.User.Permissions.ListedAt(query.Needs, query.Range.Start);
        bool isWhole = query.Type is null && keys.AllowsRange(query.Range.Start, query.Range.End, KeyAccess.Read);
        int mostItems = query.Folders.Delimiters.Count > 0 ? FolderPageItems : MaxPageItems;
        int pageItems = (int)Math.Min(isWhole ? query.Limit : mostItems, Math.Clamp(ItemsHeld / partitions, MinPageItems, mostItems));
        _range = query.Range;
        _cursors = query.Range.IsEmpty ? [] : new ListingCursor[partitions];
        for (int i = 0; i < _cursors.Length; i++)
        {
            _cursors[i] = new ListingCursor(new PartitionId((uint)i), query, pageItems, calls.Rent(call));
        }
    }

    /// <summary>The cursor that stands at the first of the keys that are left; null at the end.</summary>
    public ListingCursor? First => _heap.TryPeek(out ListingCursor? cursor, out _) ? cursor : null;

    /// <summary>Whether anything follows the pair that <see cref="First"/> stands at.</summary>
    public bool HasNext => _heap.Count > 1 || First is { HasNext: true };

    /// <summary>How stale the pages that came may be, in ms; null when that isn't known of each.</summary>
    public uint? StalenessMs => _cursors.All(cursor => cursor.StalenessMs is not null) ? _cursors.Max(cursor => cursor.StalenessMs) : null;

    /// <summary>Asks all partitions for their first pages at once.</summary>
    public ValueTask<Problem?> OpenAsync(CancellationToken cancellation) =>
        AskAsync(_cursors, cursor => cursor.AskFirstPageAsync(cancellation), cancellation);

    /// <summary>Moves past the pair that <see cref="First"/> stands at, asking for its partition's next page where it must.</summary>
    public ValueTask<Problem?> MoveAsync(CancellationToken cancellation) => MoveAsync(_heap.Dequeue(), cancellation);

    /// <summary>Moves past all keys with the prefix of the one that <see cref="First"/> stands at. However many they are, each partition is asked once at most.</summary>
    public async ValueTask<Problem?> LeaveAsync(byte[] prefix, CancellationToken cancellation)
    {
        ListingRange rest = _range.After(prefix);
        List<ListingCursor> used = [];
        while (First is { } cursor && cursor.Key.StartsWith(prefix))
        {
            _heap.Dequeue();
            if (cursor.TryLeave(prefix))
            {
                _heap.Enqueue(cursor, cursor);
            }
            else if (cursor.HasNextPage && !rest.IsEmpty)
            {
                used.Add(cursor);
            }
        }

        return await AskAsync([.. used], cursor => cursor.AskPageFromAsync(rest.Start, cancellation), cancellation);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (ListingCursor cursor in _cursors)
        {
            cursor.Dispose();
        }
    }

    private async ValueTask<Problem?> AskAsync(ListingCursor[] cursors, Converter<ListingCursor, ValueTask> ask, CancellationToken cancellation)
    {
        ValueTask[] asked = Array.ConvertAll(cursors, ask);
        for (int i = 0; i < asked.Length; i++)
        {
            await asked[i];
            if ((cursors[i].TakePage() ?? await MoveAsync(cursors[i], cancellation)) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    /// <summary>Moves a cursor that is out of the heap, since its key is what the heap orders it by. A page may have nothing that the user may read.</summary>
    private async ValueTask<Problem?> MoveAsync(ListingCursor cursor, CancellationToken cancellation)
    {
        bool moved = cursor.TryMove();
        while (!moved && cursor.HasNextPage)
        {
            await cursor.AskNextPageAsync(cancellation);
            if (cursor.TakePage() is { } problem)
            {
                return problem;
            }

            moved = cursor.TryMove();
        }

        if (moved)
        {
            _heap.Enqueue(cursor, cursor);
        }

        return null;
    }
}
