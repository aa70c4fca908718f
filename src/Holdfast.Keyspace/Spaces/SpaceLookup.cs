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
        (state.TryGet(slot, key, out ValueView value) && value.Type == KeyType.Space ? SpaceView.Of(value.Collection) : default).Header;
}
