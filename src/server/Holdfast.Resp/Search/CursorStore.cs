using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Search;
using Holdfast.Search.Aggregation;

namespace Holdfast.Resp.Search;

/// <summary>A buffered result, and how far its user has read it.</summary>
internal sealed record ResultCursor(string User, CatalogEntry Index, AggregateResult Result, int Position, int PageRows, int IdleMs)
{
    /// <summary>The next page, given the client's COUNT or zero. As in Redis, only a page that isn't full closes the cursor.</summary>
    public CursorMove NextPage(int count)
    {
        int rows = count > 0 ? count : PageRows;
        int end = Position + Math.Min(rows, Result.Count - Position);
        return new(Position, end, rows, Closes: end - Position < rows);
    }
}

/// <summary>The change of a cursor when a page is read.</summary>
internal readonly record struct CursorMove(int Start, int End, int PageRows, bool Closes);

/// <summary>The cursors of a node. Thread-safe.</summary>
internal sealed class CursorStore(BudgetShare replies, IRespClock clock, ulong seed)
{
    public const int MaxCursors = 128;

    private readonly Lock _lock = new();
    private readonly SeededRandom _random = new(seed);

    // The least recently used one is first.
    private readonly List<Entry> _entries = [];

    private long MaxBytes => replies.LimitBytes / 4;

    /// <summary>Returns the ID. Clients abandon cursors, so a full store closes old ones rather than refuse new ones.</summary>
    public long Open(ResultCursor cursor)
    {
        long bytes = cursor.Result.Bytes;
        if (bytes > MaxBytes)
        {
            throw new SearchException($"ERR {BufferBudget.DescribeTooLarge("the result of the cursor", MaxBytes)}");
        }

        lock (_lock)
        {
            Expire();
            while (_entries.Sum(static entry => entry.Memory.Bytes) + bytes > MaxBytes)
            {
                Evict(static entry => entry.Memory.Bytes);
            }

            if (_entries.Count == MaxCursors)
            {
                Evict(static _ => 1);
            }

            // Random, so that other nodes and later processes don't repeat it. Redis OM keeps it in 32 bits.
            long id = 0;
            while (id == 0 || EntryOf(id) is not null)
            {
                id = _random.Next(int.MaxValue);
            }

            // The command has reserved this memory, and is about to release it.
            _entries.Add(new Entry(id, cursor, new Reservation(replies), clock.MonotonicMs + cursor.IdleMs));
            _entries[^1].Memory.Add(bytes);
            return id;
        }
    }

    public ResultCursor? Find(long id, string user, byte[] index)
    {
        lock (_lock)
        {
            Expire();
            return EntryOf(id)?.Cursor is { } cursor && cursor.User == user
                && (cursor.Index.Name.AsSpan().SequenceEqual(index) || cursor.Index.HasAlias(index))
                ? cursor
                : null;
        }
    }

    /// <summary>False if the cursor is no longer at the start of the move.</summary>
    public bool TryMove(long id, CursorMove move)
    {
        lock (_lock)
        {
            if (EntryOf(id) is not { } entry || entry.Cursor.Position != move.Start)
            {
                return false;
            }

            ResultCursor next = entry.Cursor with { Position = move.End, PageRows = move.PageRows };
            _entries.Remove(entry);
            _entries.Add(entry with { Cursor = next, ExpiresMs = clock.MonotonicMs + next.IdleMs });
            if (move.Closes)
            {
                Close(id);
            }

            return true;
        }
    }

    /// <summary>The open cursors of all indexes, and of one.</summary>
    public (long All, long OfIndex) Count(CatalogEntry index)
    {
        lock (_lock)
        {
            return (_entries.Count, _entries.Count(entry => entry.Cursor.Index.IsSameIndex(index)));
        }
    }

    public void Close(long id)
    {
        lock (_lock)
        {
            if (EntryOf(id) is { } entry)
            {
                _entries.Remove(entry);
                entry.Memory.Dispose();
            }
        }
    }

    public void Expire()
    {
        lock (_lock)
        {
            for (int i = _entries.Count - 1; i >= 0; i--)
            {
                if (_entries[i].ExpiresMs <= clock.MonotonicMs)
                {
                    Close(_entries[i].Id);
                }
            }
        }
    }

    private Entry? EntryOf(long id) => _entries.Find(entry => entry.Id == id);

    // Takes from the user who holds the most, so that one application's leak spares the others.
    private void Evict(Func<Entry, long> weight) =>
        Close(_entries.GroupBy(static entry => entry.Cursor.User, StringComparer.Ordinal).MaxBy(held => held.Sum(weight))!.First().Id);

    private sealed record Entry(long Id, ResultCursor Cursor, Reservation Memory, long ExpiresMs);
}
