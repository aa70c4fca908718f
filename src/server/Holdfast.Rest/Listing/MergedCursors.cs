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

    private readonly LayoutRetry _retry;
    private readonly ListingQuery _query;
    private readonly RestCall _call;
    private readonly GateCallPool _calls;
    private readonly PriorityQueue<ListingCursor, ListingCursor> _heap = new(
        Comparer<ListingCursor>.Create(static (left, right) => left.Key.SequenceCompareTo(right.Key)));

    private ListingCursor[] _cursors = [];

    // The keys that are still to be listed, as of the last request for a page.
    private ListingRange _rest;

    /// <summary>Creates the cursors, without sending a request yet.</summary>
    public MergedCursors(LayoutRetry retry, in ListingQuery query, RestCall call, GateCallPool calls) =>
        (_retry, _query, _rest, _call, _calls) = (retry, query, query.Range, call, calls);

    /// <summary>The cursor that stands at the first of the keys that are left; null at the end.</summary>
    public ListingCursor? First => _heap.TryPeek(out ListingCursor? cursor, out _) ? cursor : null;

    /// <summary>Whether anything follows the pair that <see cref="First"/> stands at.</summary>
    public bool HasNext => _heap.Count > 1 || First is { HasNext: true };

    /// <summary>How stale the pages that came may be, in ms; null when that isn't known of each.</summary>
    public uint? StalenessMs => _cursors.All(cursor => cursor.StalenessMs is not null) ? _cursors.Max(cursor => cursor.StalenessMs) : null;

    /// <summary>Requests the first pages of all partitions concurrently.</summary>
    public async ValueTask<Problem?> OpenAsync(CancellationToken cancellation) =>
        await RecoverAsync(await StartAsync(cancellation), cancellation);

    /// <summary>Moves past the pair that <see cref="First"/> stands at, and requests its partition's next page if needed.</summary>
    public ValueTask<Problem?> MoveAsync(CancellationToken cancellation)
    {
        ListingCursor cursor = _heap.Dequeue();
        ReadOnlySpan<byte> key = cursor.Key;
        if (cursor.TryMove())
        {
            _heap.Enqueue(cursor, cursor);
        }
        else if (cursor.HasNextPage)
        {
            _rest = _rest with { Start = key.ToArray(), AfterStart = true };
            return ContinueAsync(cursor, cancellation);
        }

        return default;
    }

    /// <summary>Moves past all keys with the prefix of the one that <see cref="First"/> stands at. However many they are, each partition is asked once at most.</summary>
    public async ValueTask<Problem?> LeaveAsync(byte[] prefix, CancellationToken cancellation)
    {
        ListingRange rest = _rest = _rest.After(prefix);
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

        Fault? fault = await RequestAsync([.. used], cursor => cursor.AskPageFromAsync(rest.Start, cancellation), cancellation);
        return await RecoverAsync(fault, cancellation);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (ListingCursor cursor in _cursors)
        {
            cursor.Dispose();
        }
    }

    private ValueTask<Fault?> StartAsync(CancellationToken cancellation)
    {
        Dispose();
        _heap.Clear();

        // Nothing moves in a snapshot, so it only needs a layout in which each of its partitions is an owner.
        SlotLayout layout = _query.Moment.IsNone ? _retry.Layout : new SlotLayout(_query.MomentPartitions);
        IReadOnlyList<PartitionId> partitions = layout.Owners;

        // Of a page of which only some are shown there can be too few.
        ListingQuery query = _query with { Range = _rest };
        KeyRights keys = _call.Login.User.Permissions.ListedAt(query.Needs, _rest.Start);
        bool isWhole = query.Type is null && keys.AllowsRange(_rest.Start, _rest.End, KeyAccess.Read);
        int maxItems = query.Folders.Delimiters.Count > 0 ? FolderPageItems : MaxPageItems;
        int pageItems = (int)Math.Min(isWhole ? query.Limit : maxItems, Math.Clamp(ItemsHeld / partitions.Count, MinPageItems, maxItems));
        _cursors = _rest.IsEmpty
            ? []
            : [.. partitions.Select(id => new ListingCursor(id, layout.VersionOf(id), query, pageItems, _calls.Rent(_call)))];
        return RequestAsync(_cursors, cursor => cursor.AskFirstPageAsync(cancellation), cancellation);
    }

    private async ValueTask<Problem?> ContinueAsync(ListingCursor cursor, CancellationToken cancellation) =>
        await RecoverAsync(await MoveAsync(cursor, cancellation), cancellation);

    /// <summary>After slots have moved, all cursors start again behind the last key that was listed.</summary>
    private async ValueTask<Problem?> RecoverAsync(Fault? fault, CancellationToken cancellation)
    {
        while (fault is { } failure)
        {
            if (!await _retry.ShouldRetryAsync(failure.Code, cancellation))
            {
                return Problem.Of(failure);
            }

            fault = await StartAsync(cancellation);
        }

        return null;
    }

    private async ValueTask<Fault?> RequestAsync(
        ListingCursor[] cursors, Converter<ListingCursor, ValueTask> ask, CancellationToken cancellation)
    {
        ValueTask[] asked = Array.ConvertAll(cursors, ask);
        for (int i = 0; i < asked.Length; i++)
        {
            await asked[i];
            if ((cursors[i].TakePage() ?? await MoveAsync(cursors[i], cancellation)) is { } fault)
            {
                return fault;
            }
        }

        return null;
    }

    /// <summary>Moves a cursor that is out of the heap, since its key is what the heap orders it by. A page may have nothing that the user may read.</summary>
    private async ValueTask<Fault?> MoveAsync(ListingCursor cursor, CancellationToken cancellation)
    {
        bool moved = cursor.TryMove();
        while (!moved && cursor.HasNextPage)
        {
            await cursor.AskNextPageAsync(cancellation);
            if (cursor.TakePage() is { } fault)
            {
                return fault;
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
