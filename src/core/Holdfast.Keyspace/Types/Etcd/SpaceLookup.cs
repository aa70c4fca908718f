using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The memory use of a space.</summary>
/// <param name="Bytes">Its size, as in <see cref="SpaceSize.Bytes"/>.</param>
/// <param name="HistoryBytes">The part of its size that compaction can free.</param>
public readonly record struct SpaceUsage(long Bytes, long HistoryBytes)
{
    internal static SpaceUsage Of(Record record) => record.IsNone ? default : new(record.Collection.Bytes, record.Collection.HistoryBytes);
}

/// <summary>What the engine reads of spaces without a call.</summary>
public static class SpaceLookup
{
    /// <summary>The memory use of a space, which may be absent.</summary>
    public static SpaceUsage SpaceUsageOf(this KeyspaceState state, Slot slot, ReadOnlySpan<byte> key) =>
        SpaceUsage.Of(state.FindSpace(slot, key));

    /// <summary>Adds up the history that each space of a partition has beyond a size.</summary>
    /// <returns>The sum, and a number that changes whenever a sweep advances.</returns>
    public static (long Bytes, long SweepMark) SpaceHistoryBeyond(this KeyspaceState state, long keptBytes)
    {
        (long bytes, long mark) = (0, 0);
        TreeCursor cursor = state.Table.Seek(SpaceName.Prefix, exclusive: false);
        for (; cursor.Current is { IsNone: false } record && SpaceName.IsReserved(record.Key); cursor.MoveNext())
        {
            if (record.Type == KeyType.Space && SpaceName.IsKey(record.Key))
            {
                bytes += Math.Max(0, record.Collection.HistoryBytes - keptBytes);
                VersionId swept = SpaceView.Of(record).Head.Swept;
                mark += swept.Revision + swept.Index;
            }
        }

        return (bytes, mark);
    }

    /// <summary>Whether a partition holds a space, in constant time.</summary>
    public static bool HasSpaces(this KeyspaceState state) => state.Table.Hidden > 0;

    /// <summary>The header of a space, which may be absent.</summary>
    public static SpaceHeader SpaceHeaderOf(this KeyspaceState state, Slot slot, ReadOnlySpan<byte> key) =>
        state.FindSpace(slot, key) is { IsNone: false } record
            ? SpaceView.Of(record).Header
            : new SpaceView(Block.None, count: 0, state.Store.SpaceFloor).Header;

    /// <summary>The names of all spaces of a partition.</summary>
    public static IReadOnlyList<string> SpaceNames(this KeyspaceState state)
    {
        if (!state.HasSpaces())
        {
            return [];
        }

        List<string> names = [];
        TreeCursor cursor = state.Table.Seek(SpaceName.Prefix, exclusive: false);
        for (; cursor.Current is { IsNone: false } record && SpaceName.IsReserved(record.Key); cursor.MoveNext())
        {
            if (record.Type == KeyType.Space && SpaceName.OfKey(record.Key) is { } name)
            {
                names.Add(name.ToString());
            }
        }

        return names;
    }

    /// <summary>The spaces of a partition: either those that have nothing but a revision, or all others.</summary>
    public static IReadOnlyList<SpaceTally> TallySpaces(this KeyspaceState state, bool empty = false)
    {
        if (!state.HasSpaces())
        {
            return [];
        }

        List<SpaceTally> spaces = [];
        TreeCursor cursor = state.Table.Seek(SpaceName.Prefix, exclusive: false);
        for (; cursor.Current is { IsNone: false } record && SpaceName.IsReserved(record.Key); cursor.MoveNext())
        {
            if (record.Type == KeyType.Space && (record.Collection.Count > 1) != empty && SpaceName.OfKey(record.Key) is { } name)
            {
                var view = SpaceView.Of(record);
                (long bytes, long history) = SpaceUsage.Of(record);
                spaces.Add(new(name.ToString(), view.Revision, view.Header.Compacted, view.SizeWith(bytes))
                {
                    HistoryBytes = history,
                    HasAlarm = view.HasAlarm,
                });
            }
        }

        return spaces;
    }

    /// <summary>The record of a space, which <see cref="KeyspaceState.TryGet"/> hides; none if it is absent.</summary>
    internal static Record FindSpace(this KeyspaceState state, Slot slot, ReadOnlySpan<byte> key) =>
        state.Table.Find(slot, key) is { IsNone: false, Type: KeyType.Space } record ? record : Record.None;
}
