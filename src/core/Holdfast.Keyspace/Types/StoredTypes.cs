using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The storage of every type in <see cref="TypeTable"/> other than strings.</summary>
internal static class StoredTypes
{
    public static IReadOnlyList<StoredType> All { get; } =
    [
        new StoredList(),
        new StoredSet(),
        new StoredSortedSet(),
        new StoredHash(),
        new StoredStream(),
        new StoredSpace(),
        new StoredDocument(),
    ];

    private static readonly StoredType?[] ByNumber =
        [.. Enumerable.Range(0, TypeTable.MaxTypes).Select(static number => All.SingleOrDefault(type => (int)type.Number == number))];

    /// <summary>The storage of a type; null for strings, and for a number that this version doesn't know.</summary>
    public static StoredType? Find(KeyType type) => (int)type < ByNumber.Length ? ByNumber[(int)type] : null;

    /// <summary>The storage of a record's or a validated log's type.</summary>
    public static StoredType Of(KeyType type) => Find(type) ?? throw Invariant.Unreachable("every collection type is listed");
}
