using Holdfast.Api;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>The databases that a flush empties: one, or all.</summary>
/// <param name="Argument">As in the request: zero for all, and otherwise one more than the database's number.</param>
internal readonly record struct FlushScope(long Argument)
{
    public bool IsOfAll => Argument == 0;

    /// <summary>What the steps of its transaction say of it.</summary>
    public TransactionFlags Flags => TransactionFlags.Flushes | (IsOfAll ? TransactionFlags.None : TransactionFlags.OfDatabase);

    /// <summary>The database; zero if it is about all.</summary>
    public byte Database => (byte)Math.Max(0, Argument - 1);

    public static FlushScope Of(in Request flush) => new(flush.Argument);

    public bool Covers(int database) => IsOfAll || database == Database;

    public Request ToRequest() => new() { Operation = Operation.Flush, Argument = Argument };
}
