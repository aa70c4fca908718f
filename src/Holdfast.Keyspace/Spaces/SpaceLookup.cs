using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>What the engine reads of spaces without a call.</summary>
public static class SpaceLookup
{
    /// <summary>Whether a partition holds a space, in constant time.</summary>
    public static bool HasSpaces(this KeyspaceState state) => state.Table.Spaces > 0;

    /// <summary>The header of a space, which may be absent.</summary>
    public static SpaceHeader SpaceHeaderOf(this KeyspaceState state, Slot slot, ReadOnlySpan<byte> key) =>
        (state.FindSpace(slot, key) is { IsNone: false } record ? SpaceView.Of(record) : default).Header;

    /// <summary>The spaces of a partition, without those that have nothing but a revision.</summary>
    public static IReadOnlyList<SpaceTally> TallySpaces(this KeyspaceState state)
    {
        if (!state.HasSpaces())
        {
            return [];
        }

        List<SpaceTally> spaces = [];
        TreeCursor cursor = state.Table.Seek(SpaceName.Prefix, exclusive: false);
        for (; cursor.Current is { IsNone: false } record && SpaceName.IsReserved(record.Key); cursor.MoveNext())
        {
            if (record is { Type: KeyType.Space, Collection.Count: > 1 } && SpaceName.OfKey(record.Key) is { } name)
            {
                var view = SpaceView.Of(record);
                spaces.Add(new SpaceTally(name.ToString(), view.Revision, view.Header.Compacted, view.SizeWith(record.Collection.Bytes)));
            }
        }

        return spaces;
    }

    /// <summary>The record of a space, which <see cref="KeyspaceState.TryGet"/> hides; none if it is absent.</summary>
    internal static Record FindSpace(this KeyspaceState state, Slot slot, ReadOnlySpan<byte> key) =>
        state.Table.Find(state.PlaceOf(slot, key), slot, key) is { IsNone: false, Type: KeyType.Space } record ? record : Record.None;
}
