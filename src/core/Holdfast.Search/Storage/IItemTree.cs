using Holdfast.Json;

namespace Holdfast.Search;

/// <summary>The items of one index (<see cref="IndexLayout"/>), in the order of their bytes. Reading neighbors in turn is cheap.</summary>
public interface IItemTree
{
    long Count { get; }

    /// <summary>The nodes that its items refer to.</summary>
    IndexVectors Vectors { get; }

    /// <summary>Valid until the next change.</summary>
    ReadOnlySpan<byte> this[long position] { get; }

    /// <summary>The position of the first item that is not before these bytes.</summary>
    long PositionOf(scoped ReadOnlySpan<byte> start);

    /// <summary>Any item that starts with a name; empty if there is none.</summary>
    ReadOnlySpan<byte> Find(scoped ReadOnlySpan<byte> name);

    /// <summary>Adds an item, or replaces the one with the same first bytes.</summary>
    void Put(ReadOnlySpan<byte> item, int nameBytes);

    /// <summary>Removes the item that starts with a name, if there is one.</summary>
    void Remove(ReadOnlySpan<byte> name);
}

/// <summary>A stored hash or document. It stays unchanged while its reader is suspended.</summary>
public interface IStoredValue : IItemReader
{
    /// <summary>The group time at which the key or one of its fields next expires; zero for never.</summary>
    ulong NextDeadlineMs { get; }

    bool TryGetField(scoped ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value);

    /// <summary>False if the field has expired.</summary>
    bool TryGetFieldAt(long position, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value);
}

/// <summary>The keyspace, as an update or a query sees it.</summary>
public interface IIndexHost
{
    /// <summary>Counts steps of about 20 ns. It may suspend the caller, or abort it with an exception.</summary>
    void Meter(long steps);

    /// <summary>A hash that clients can't predict.</summary>
    ulong HashOf(ReadOnlySpan<byte> bytes);

    /// <summary>A key of the index's type; null if there is none. Valid until the next call.</summary>
    IStoredValue? Open(ushort slot, ReadOnlySpan<byte> key);
}
