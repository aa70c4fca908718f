using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>A key that was looked up: its place, and its record if it has one.</summary>
internal readonly ref struct KeyTarget(Slot slot, ReadOnlySpan<byte> key, KeyPlace place, Record stored, bool isPresent)
{
    public Slot Slot { get; } = slot;

    public ReadOnlySpan<byte> Key { get; } = key;

    public KeyPlace Place { get; } = place;

    /// <summary>The record in the indexes, even if it has expired and waits to be replaced or removed.</summary>
    public Record Stored { get; } = stored;

    /// <summary>The record that operations see: none once it has expired.</summary>
    public Record Record { get; } = isPresent ? stored : Record.None;
}
