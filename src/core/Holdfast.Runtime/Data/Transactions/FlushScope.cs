using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>The databases that the flushes of a transaction empty.</summary>
internal readonly record struct FlushScope(DatabaseSet Databases)
{
    /// <summary>The flags of its transaction's steps.</summary>
    public TransactionFlags Flags => TransactionFlags.Flushes | (Databases.IsAll ? TransactionFlags.None : TransactionFlags.OfDatabase);

    /// <summary>The scope of a request, whose argument is zero for all databases, or one more than the database's number.</summary>
    public static FlushScope Of(in Request flush) => new(flush.Argument == 0 ? DatabaseSet.All : DatabaseSet.Of((int)flush.Argument - 1));

    public bool Covers(int database) => Databases.Contains(database);

    public FlushScope Union(FlushScope? other) => new(Databases.Union(other?.Databases ?? default));

    public void WriteRequests(IBufferWriter<byte> batch)
    {
        foreach (int database in Databases.IsAll ? [-1] : Databases.Enumerate())
        {
            new Request { Operation = Operation.Flush, Argument = database + 1 }.Write(batch);
        }
    }

    /// <summary>Names the databases in a step.</summary>
    public void Describe(ref TransactionBody step) =>
        (step.Database, step.OtherDatabases) = Databases.IsAll ? default : (Databases.First, Databases.Others.Bits);
}
