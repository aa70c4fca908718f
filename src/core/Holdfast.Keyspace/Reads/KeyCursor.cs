using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Decides which records clients see: those up to a revision that have not expired at a time, and whose type is not hidden.
/// </summary>
internal readonly record struct KeyView(Revision Through, ulong TimeMs)
{
    /// <summary>Whether spaces are shown, for backups. Their drafts never are.</summary>
    public bool WithSpaces { get; init; }

    /// <summary>The slots that have arrived since that revision, if any.</summary>
    public SlotMask? Arrived { get; init; }

    /// <summary>Shows expired keys too, for operations that delete keys or count the stored ones.</summary>
    public static KeyView OfStored(Revision through) => new(through, TimeMs: 0);

    /// <summary>Whether there is a record, and its type is not hidden.</summary>
    public static bool IsVisible(Record record) => !record.IsNone && !record.IsHidden;

    /// <summary>Whether a lookup finds a record of any revision.</summary>
    public static bool Shows(Record record, ulong timeMs) => IsVisible(record) && !record.IsPast(timeMs);

    /// <summary>Whether a record was stored here, as it is, at that revision.</summary>
    public bool Includes(Record record) => record.Revision <= Through && Arrived?.Contains(record.Slot) != true;

    public bool Shows(Record record) =>
        Includes(record) && !record.IsPast(TimeMs) && (IsVisible(record) || (WithSpaces && SpaceName.IsKey(record.Key)));

    public KeyCursor<TCursor> Over<TCursor>(TCursor records)
        where TCursor : struct, IRecordCursor => new(records, this);
}

/// <summary>
/// Walks over keys, and returns only the records that a <see cref="KeyView"/> shows. Each of the others still takes a step, so that a
/// walk can limit its work. For deletions by prefix, that count is part of what the log means.
/// </summary>
internal struct KeyCursor<TCursor>(TCursor records, KeyView view)
    where TCursor : struct, IRecordCursor
{
    /// <summary>The key at this step, even if it is not shown: where to resume.</summary>
    public ReadOnlySpan<byte> Position => records.Current.Key;

    /// <summary>Whether a step is left before a key. An empty key is the end of all keys.</summary>
    public bool IsBefore(ReadOnlySpan<byte> end) =>
        records.Current is { IsNone: false } record && (end.IsEmpty || record.Key.SequenceCompareTo(end) < 0);

    /// <summary>The record at this step; false if it is not shown.</summary>
    public bool TryGet(out Record record)
    {
        Record stored = records.Current;
        record = view.Shows(stored) ? stored : Record.None;
        return !record.IsNone;
    }

    public void MoveNext() => records.MoveNext();

    /// <summary>Starts to load the next records into the cache, so that their cache misses overlap.</summary>
    public readonly unsafe void Prefetch(int count)
    {
        for (TCursor ahead = records; count > 0 && !ahead.Current.IsNone; count--, ahead.MoveNext())
        {
            CacheLine.Fetch(ahead.Current.Address);
            CacheLine.Fetch(ahead.Current.Address + CacheLine.Size);
        }
    }
}
