using System.Numerics;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The numbered databases that a flush empties.</summary>
/// <param name="Bits">Bit n stands for database n.</param>
public readonly record struct DatabaseSet(ushort Bits)
{
    /// <summary>All databases.</summary>
    public static DatabaseSet All => new((1 << KeyDatabase.Count) - 1);

    /// <summary>Whether it has all databases.</summary>
    public bool IsAll => this == All;

    /// <summary>The lowest of its databases.</summary>
    public byte First => (byte)BitOperations.TrailingZeroCount((uint)Bits);

    /// <summary>Its databases but the first.</summary>
    public DatabaseSet Others => new((ushort)(Bits & (Bits - 1)));

    /// <summary>One database.</summary>
    public static DatabaseSet Of(int database) => new((ushort)(1 << database));

    /// <summary>The databases of a step that flushes.</summary>
    public static DatabaseSet Of(in TransactionBody step) =>
        step.Is(TransactionFlags.OfDatabase) ? Of(step.Database).Union(new(step.OtherDatabases)) : All;

    /// <summary>Whether it has a database.</summary>
    public bool Contains(int database) => (Bits & (1 << database)) != 0;

    /// <summary>The databases of both sets.</summary>
    public DatabaseSet Union(DatabaseSet other) => new((ushort)(Bits | other.Bits));

    /// <summary>Its databases in ascending order.</summary>
    public IEnumerable<int> Enumerate() => Enumerable.Range(0, KeyDatabase.Count).Where(Contains);
}
